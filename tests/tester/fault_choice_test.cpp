// Which kinds of fault `redeliver test` injects, given its options.

#include "tester/setup/fault_choice.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include <fmt/format.h>

#include "scenarios/json/bad_input.h"
#include "tester/setup/built_in.h"
#include "tester/setup/option_table.h"
#include "tester/setup/worker_file.h"

namespace redeliver::tester {
namespace fault_choice_test {

using testing::AllOf;
using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsSupersetOf;
using testing::Not;
using testing::ThrowsMessage;

Options file_with(const std::string& members) {
    return read_worker_file(R"({"command": ["true"], )" + members + "}", "worker.json");
}

FaultChoice choice_of(const Options& options) {
    return choose_faults(options, topology_of(options));
}

FaultChoice choice_with(const std::string& members) { return choice_of(file_with(members)); }

TEST(ChooseFaults, HasOutagesAndDuplicatesByDefault) {
    const FaultChoice choice = choice_of({});
    EXPECT_THAT(choice.faults, IsSupersetOf({Fault::killed_before, Fault::short_outage,
                                             Fault::long_outage, Fault::published_twice}));
    EXPECT_THAT(choice.faults, Not(Contains(Fault::empty_restart)));
    EXPECT_EQ(choice.left_out, "");
}

TEST(ChooseFaults, ShowsAFailingMessageUnlessTheUserDecides) {
    EXPECT_TRUE(choice_with("").shows_failing_message);
    for (const char* const members :
         {R"("without": ["always fails"])", R"("with": ["always fails"])", R"("only": ["paused"])"})
        EXPECT_FALSE(choice_with(members).shows_failing_message) << members;
}

TEST(ChooseFaults, LeavesOutAVariantWithItsBase) {
    const std::vector variants = {Fault::lasting_outage, Fault::idle_break, Fault::short_pause,
                                  Fault::slow_reply};
    EXPECT_THAT(choice_of({}).faults, IsSupersetOf(variants));
    EXPECT_THAT(choice_with(R"("without": ["outage", "paused", "slow"])").faults,
                Each(Not(testing::AnyOfArray(variants))));
}

TEST(ChooseFaults, AddsAndRemovesKinds) {
    const FaultChoice choice =
        choice_with(R"("with": ["empty restart", "paused"], "without": ["outage"])");
    EXPECT_THAT(choice.faults,
                AllOf(Contains(Fault::empty_restart), Contains(Fault::paused).Times(1),
                      Not(Contains(Fault::short_outage)), Not(Contains(Fault::long_outage))));
    EXPECT_THAT(choice.left_out, HasSubstr("--without leaves out: short outage, long outage"));
    EXPECT_THAT(
        choice_with(R"("only": ["outage"], "with": ["slow"], "without": ["long outage"])").faults,
        ElementsAre(Fault::short_outage, Fault{"slow"}));
}

TEST(ChooseFaults, GivesAFileOfAnyVersionTheSameKinds) {
    for (int version = 1; version <= 15; ++version) {
        const FaultChoice choice = choice_with(fmt::format(R"("worker_file": {})", version));
        EXPECT_EQ(choice.faults, choice_of({}).faults) << version;
        EXPECT_TRUE(choice.shows_failing_message) << version;
        EXPECT_EQ(choice.left_out, "") << version;
    }
}

TEST(ChooseFaults, TakesTheTableOfTheBrokerThatTheWorkersRead) {
    const auto own_faults = [](const std::string& members) {
        std::vector<std::string_view> names;
        for (const Fault fault : choice_with(members).faults)
            if (!general_row(fault) && fault != Fault::slow_reply) names.push_back(fault.name);
        return names;
    };
    EXPECT_THAT(own_faults(""),
                ElementsAre("failed", "silent connection", "break during recovery"));
    EXPECT_THAT(own_faults(R"("broker": "kafka")"),
                ElementsAre("failed", "killed late", "expelled", "joined", "slow", "leader moves",
                            "silent connection", "break during recovery"));
    EXPECT_THAT(own_faults(R"("broker": "rabbitmq")"),
                ElementsAre("failed", "timed out", "cancelled", "broker restarts", "blocked",
                            "silent connection", "break during recovery"));
    EXPECT_THAT(own_faults(R"("broker": "kafka", "producer": true)"),
                ElementsAre("failed", "leader moves", "silent connection"));
    EXPECT_THAT(own_faults(R"("broker": "sqs", "producer": true)"),
                ElementsAre("failed", "failed in part", "ignored", "delivered twice", "blocked",
                            "silent connection"));
}

TEST(OptionTable, EveryExampleIsReadAndWrittenAgain) {
    for (const OptionInfo& option : option_table()) {
        if (option.key.empty() || option.key == "command" || option.key == "accept") continue;
        const std::string member = fmt::format(R"("{}": {})", option.key, option.example);
        const Options read = file_with(member);
        ASSERT_TRUE(option.field.get(read)) << member;
        // A default is not written.
        if (!option.field.get(Options())) {
            EXPECT_THAT(worker_file_text(read), HasSubstr(member + ",\n"));
        }
        EXPECT_EQ(read_worker_file(worker_file_text(read), "again.json").setup, read.setup)
            << member;
    }
}

TEST(OptionTable, TypedOptionsOverrideAFile) {
    Options options = file_with(R"("effects": "cat done", "workers": 3, "isolate": true,
                                   "with": ["slow"], "without": ["outage", "paused"])");
    apply_typed({{"--effects-in", {"paid"}},
                 {"--no-isolation", {""}},
                 {"--horizon", {"2m"}},
                 {"--with", {"long-outage"}}},
                options);
    EXPECT_EQ(options.setup, (tester::Setup{.workers = 3,
                                            .is_isolated = false,
                                            .effects_in = "paid",
                                            .horizon = std::chrono::seconds{120}}));
    EXPECT_THAT(options.with, ElementsAre(Fault{"slow"}, Fault::long_outage));
    EXPECT_THAT(options.without, ElementsAre(Fault::short_outage, Fault::paused));
    apply_typed({{"--only", {"paused"}}}, options);
    EXPECT_THAT(choice_of(options).faults, ElementsAre(Fault::paused));
}

TEST(OptionTable, TypedHostsAddToThoseOfAFile) {
    Options options = file_with(R"("hosts": ["a.test:80", "a.test:81=redis", "B.test:80=http"])");
    apply_typed({{"--host", {"b.test:80=sqs", "a.test:8=http"}}}, options);
    EXPECT_THAT(options.setup.hosts,
                ElementsAre("a.test:80", "a.test:81=redis", "b.test:80=sqs", "a.test:8=http"));
}

TEST(OptionTable, NoFileTakesDownTheFence) {
    EXPECT_EQ(file_with(R"("isolate": false)").setup.is_isolated, std::nullopt);
}

TEST(WorkerFile, IsWrittenInTheNewestVersionAndReadAgain) {
    Options options = file_with(R"("with": ["empty restart"], "without": ["outage"], "jobs": 3,
                                       "horizon_s": 60, "real_time": true)");
    const std::string text = worker_file_text(options);
    EXPECT_THAT(text, HasSubstr("\n  \"worker_file\": 15,\n"));
    options = read_worker_file(text, "worker.json");
    EXPECT_THAT(options.with, ElementsAre(Fault::empty_restart));
    EXPECT_THAT(options.without, ElementsAre(Fault::short_outage, Fault::long_outage));
    EXPECT_EQ(options.jobs, 3U);
    EXPECT_EQ(options.setup.horizon, std::chrono::seconds{60});
    EXPECT_TRUE(options.setup.is_real_time);
}

TEST(WorkerFile, RefusesANewerVersionAndAnUnknownKind) {
    EXPECT_THAT([] { file_with(R"("worker_file": 16)"); },
                ThrowsMessage<scenarios::BadInput>(HasSubstr("/worker_file")));
    EXPECT_THAT(
        [] { file_with(R"("without": ["outag"])"); },
        ThrowsMessage<scenarios::BadInput>(AllOf(HasSubstr("/without"), HasSubstr("'outage'"))));
}

}  // namespace fault_choice_test
}  // namespace redeliver::tester
