#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/syntax/syntax.h"
#include "cli/workers/init.h"
#include "cli/workers/test.h"
#include "tester/setup/option_table.h"

namespace redeliver::cli {

/// Declares and validates the command-line options of `redeliver test`.
class TestArguments {
public:
    explicit TestArguments(Syntax command);
    TestArguments(const TestArguments&) = delete;
    TestArguments& operator=(const TestArguments&) = delete;

    /// Removes `--` and the worker's command after it from `words`, and keeps that command. Its
    /// options must not be parsed as ours.
    void take_command(std::vector<std::string>& words);

    /// Throws UsageError, and scenarios::BadInput for a file.
    TestOptions options() const;
    /// Returns the options for `redeliver init worker`, which takes the same arguments and saves
    /// them in a worker file.
    InitWorkerOptions init_options() const;

private:
    /// The command-line values for one row of tester::option_table().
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
