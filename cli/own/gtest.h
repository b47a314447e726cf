#pragma once

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "cli/own/redeliver.h"

namespace redeliver::own {

/// Runs a check, and names its output files after the current test. Further checks under the same
/// test name get a suffix (`-2`, `-3`), so that they do not overwrite those files.
inline CheckResult run_in_test(Check check) {
    const testing::TestInfo& test = *testing::UnitTest::GetInstance()->current_test_info();
    static std::map<std::string, int> runs;
    std::string name = std::string(test.test_suite_name()) + "." + test.name();
    const std::string filter = " --gtest_filter=" + name;
    if (const int run = ++runs[name]; run > 1) name += "-" + std::to_string(run);
    for (char& each : name)
        if (each == '/') each = '-';  // The names of parameterized tests contain slashes.
    return check.named(name, testing::internal::GetArgvs().front() + filter)
        .heeding(testing::Test::HasFailure)
        .run();
}

}  // namespace redeliver::own

/// Runs a check, and fails the test unless every promise holds:
/// `EXPECT_REDELIVER(redeliver::check<Payments>())`.
#define EXPECT_REDELIVER(check)                                             \
    if (const auto redeliver_result = ::redeliver::own::run_in_test(check); \
        redeliver_result.holds) {                                           \
        SUCCEED();                                                          \
    } else                                                                  \
        ADD_FAILURE() << redeliver_result.text
