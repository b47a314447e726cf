// The command line of a program that somebody writes for a system: it is about that one alone.

#include <redeliver/redeliver.h>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "cli/command_line.h"

namespace redeliver {
namespace own_program_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct Printed {
    std::string label;
};

/// Prints a label as often as it is given one.
struct Printing : System {
    Redis redis{*this};
    Duration idle =
        setting("idle", std::chrono::seconds{30}, {.says = "when a label is taken over"});

    Printing() {
        redis.publish("labels", {{"label", "a"}});
        actor("printer", [this] { print(); });
        at_most_once<Printed>();
    }

    void print() {
        RedisClient client = redis.client();
        const Group group{"labels"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto labels = client.claim(group, "printer", idle);
            if (!labels.arrived() || labels->empty()) labels = client.read(group, "printer");
            if (!labels.arrived()) continue;
            for (const Entry& entry : labels.value()) {
                record(Printed{std::string(entry["label"])});
                client.acknowledge(group, entry);
            }
        }
    }
};

struct Told {
    int exit_code = 0;
    std::string out;
};

/// Every suite runs in a process of its own, where no other test has added a system.
Told tell(std::vector<const char*> arguments) {
    own::kind_for<Printing>();
    arguments.insert(arguments.begin(), "printing");
    testing::internal::CaptureStdout();
    const int exit_code =
        cli::run_command_line(static_cast<int>(arguments.size()), arguments.data());
    return {exit_code, testing::internal::GetCapturedStdout()};
}

TEST(OwnProgram, ShowsItsOwnStoriesWords) {
    EXPECT_EQ(tell({"list"}).out, "printing  printer with redis.\n");
    EXPECT_EQ(tell({"list", "--settings"}).out,
              "idle  when a label is taken over. Default: 30s. Allowed: a duration.\n");
    EXPECT_THAT(tell({"list", "--promises"}).out,
                AllOf(HasSubstr("printed_at_most_once"), Not(HasSubstr("answered"))));
    // It has neither a database nor users.
    EXPECT_THAT(tell({"list", "--faults"}).out,
                AllOf(HasSubstr("crash_worker"), HasSubstr("trim_stream"),
                      Not(HasSubstr("hold_locks")), Not(HasSubstr("retry_storm"))));
}

TEST(OwnProgram, TeachesWithItsOwnStory) {
    const Told help = tell({"--help"});
    EXPECT_EQ(help.exit_code, 0);
    EXPECT_THAT(help.out, AllOf(HasSubstr("sweep --vary idle="), HasSubstr("Exit codes:"),
                                Not(HasSubstr("crash-before-xack"))));
    EXPECT_THAT(tell({"explain", "--help"}).out, Not(HasSubstr("crash-before-xack")));
}

TEST(OwnProgram, CountsNothingAsLostOrKeptThatNobodyAwaits) {
    const Told told = tell({"run", "--seeds", "1", "--set", "faults.random={}"});
    EXPECT_THAT(told.out, testing::ContainsRegex("printing +1 +- +0 +0 +- +- "));
}

TEST(OwnProgram, NeedsNoNameForItsOnlyStory) {
    const Told told = tell({"explore", "--only", "crash", "--jobs", "1", "--verbose"});
    EXPECT_EQ(told.exit_code, 1);  // Before its XACK a label was printed.
    EXPECT_THAT(told.out, AllOf(HasSubstr("story       printing: "), HasSubstr("XREADGROUP"),
                                HasSubstr("printed_at_most_once was expected to hold, but broke")));
}

}  // namespace own_program_test
}  // namespace redeliver
