#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/init.h"
#include "cli/syntax.h"
#include "cli/test.h"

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
    void add_typed(TestOptions& options) const;

    std::vector<std::string> files_;
    std::vector<std::string> worker_;
    std::optional<std::string> workers_;
    std::optional<std::string> messages_;
    std::optional<std::string> message_;
    std::optional<std::string> poison_;
    std::optional<std::string> broker_;
    std::vector<std::string> topics_;
    std::optional<std::string> stream_;
    std::optional<std::string> redis_;
    std::optional<std::string> publish_;
    std::optional<std::string> postgres_;
    std::optional<std::string> effects_;
    std::optional<std::string> effects_in_;
    std::optional<std::string> effects_output_;
    std::optional<std::string> start_timeout_;
    std::optional<std::string> answer_;
    std::optional<std::string> patience_;
    std::optional<std::string> seconds_;
    std::optional<std::string> accept_;
    std::optional<std::string> case_;
    std::optional<std::string> out_;
    std::vector<std::string> only_;
    std::vector<std::string> with_;
    std::vector<std::string> without_;
    std::optional<std::string> horizon_;
    std::optional<std::string> jobs_;
    std::vector<std::string> queues_;
    std::optional<std::string> definitions_;
    std::vector<std::string> allowed_ports_;
    bool isolate_ = false;
    bool no_isolation_ = false;
    bool producer_ = false;
    bool real_time_ = false;
    std::optional<std::string> faults_;
    std::optional<std::string> random_;
    std::optional<std::string> seed_;
    bool at_start_ = false;
    bool restart_ = false;
    std::optional<std::string> first_;
    bool json_ = false;
};

}  // namespace redeliver::cli
