#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/init.h"
#include "cli/syntax.h"
#include "cli/test.h"
#include "tester/topology/option_table.h"

namespace redeliver::cli {

/// The options of `redeliver test` as they are typed.
class TestArguments {
public:
    explicit TestArguments(Syntax command);
    TestArguments(const TestArguments&) = delete;
    TestArguments& operator=(const TestArguments&) = delete;

    /// Takes what stands behind `--`: the command to be tested, whose options are its own.
    void take_command(std::vector<std::string>& words);

    /// Throws UsageError, and scenarios::BadInput for a file.
    TestOptions options() const;
    /// The same words typed behind `redeliver init worker`, whose file they are to be written into.
    InitWorkerOptions init_options() const;

private:
    /// What was typed for one row of the table of options.
    struct Slot {
        bool is_given = false;
        std::optional<std::string> text;
        std::vector<std::string> texts;
    };

    tester::TypedOptions typed() const;
    /// Options on the command line override those of a file.
    void add_typed(TestOptions& options) const;

    std::vector<std::string> files_;
    std::vector<std::string> compose_files_;
    std::vector<std::string> worker_;
    std::map<std::string_view, Slot> slots_;
};

}  // namespace redeliver::cli
