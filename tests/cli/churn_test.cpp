// A connection may open or close at any moment of any fault. Each seed is another churn.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace churn_test {

using testing::HasSubstr;
using testing::Not;

class Churn : public testing::TestWithParam<int> {
protected:
    void expect_pass(std::vector<std::string> arguments) const {
        arguments.insert(arguments.begin(),
                         {"test", "--horizon", "3m", "--jobs", "1", "--verbose"});
        const Finished run =
            run_program({.arguments = std::move(arguments),
                         .environment = {"PATH=" + std::string(std::getenv("PATH"))},
                         .folder = folder.path()});
        EXPECT_EQ(run.exit_code, 0) << run.out << run.err;
        EXPECT_THAT(run.out + run.err, Not(HasSubstr("internal error")));
    }

    TemporaryFolder folder;
    std::string worker = (house::source_root() / "tests/workers/churning_worker.py").string();
    std::string seed = std::to_string(GetParam());
};

TEST_P(Churn, ARightWorkerPassesEveryDefaultFault) {
    expect_pass({"--messages", "1", "--", "python3", "-B", worker, seed, "work"});
}

TEST_P(Churn, ARightApplicationPassesEveryDefaultFault) {
    if (!std::filesystem::exists("/usr/bin/redis-server"))
        GTEST_SKIP() << "there is no redis-server";
    const std::string command = "python3 -B " + worker + " " + seed;
    expect_pass(
        {"--service", "billing: " + command + " work", "--request", command + " send {key}"});
}

INSTANTIATE_TEST_SUITE_P(Seeds, Churn, testing::Values(1, 2));

}  // namespace churn_test
}  // namespace redeliver::cli
