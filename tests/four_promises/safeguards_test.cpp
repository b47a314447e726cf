// Removes each safeguard from examples/four-promises, and sees the right promise break.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdio>
#include <set>
#include <stdexcept>
#include <string>

#include "examples/four-promises/chat.h"
#include "tests/source_root.h"
// CMakeLists.txt writes this file.
#include "four_promises_variants.h"

namespace redeliver {
namespace safeguards_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr auto crashes = R"({"crash_worker":[2,4]})";
constexpr auto no_faults = "{}";
constexpr auto healthy = R"({"runs":6})";
constexpr auto with_poison = R"({"runs":6,"poison":1})";

template <class Design>
TrialVerdicts trial(const std::string& workload, const std::string& faults, std::uint64_t seed) {
    return check<Design>()
        .set("workload=" + workload)
        .set("faults.random=" + faults)
        .run_seed(seed);
}

/// The required promises that break in any of 15 seeds.
template <class Design>
std::set<std::string> broken(const std::string& workload, const std::string& faults) {
    std::set<std::string> names;
    for (std::uint64_t seed = 1; seed <= 15; ++seed) {
        const TrialVerdicts verdicts = trial<Design>(workload, faults, seed);
        for (const char* const name :
             {"replies_none_lost", "replies_at_most_once", "poison_is_isolated", "nobody_throws"})
            if (verdicts.breaks(name)) names.emplace(name);
    }
    return names;
}

/// The example itself must keep every promise in the same trials, or they would prove nothing.
template <class Design>
std::set<std::string> broken_only_in(const std::string& workload, const std::string& faults) {
    EXPECT_THAT(broken<ChatApp>(workload, faults), IsEmpty());
    return broken<Design>(workload, faults);
}

TEST(Safeguards, WithoutTheUniqueKeyTheCrashBeforeXackRepeatsAReply) {
    EXPECT_THAT(broken_only_in<WithoutUniqueKey>(healthy, no_faults),
                ElementsAre("replies_at_most_once"));
}

TEST(Safeguards, AnXackBeforeTheWorkLosesAMessage) {
    EXPECT_THAT(broken_only_in<AcknowledgesFirst>(healthy, crashes),
                ElementsAre("replies_none_lost"));
}

TEST(Safeguards, WithoutClaimsTheMessageOfADeadWorkerIsLost) {
    EXPECT_THAT(broken_only_in<NeverClaims>(healthy, crashes), ElementsAre("replies_none_lost"));
}

TEST(Safeguards, WithoutARetryOfXaddAnAcceptedMessageIsLost) {
    EXPECT_THAT(broken_only_in<PublishesOnce>(healthy, R"({"lose_request":[2,4]})"),
                ElementsAre("replies_none_lost"));
}

TEST(Safeguards, WithoutDeadLettersPoisonIsNeverFinished) {
    EXPECT_THAT(broken_only_in<NeverGivesUp>(with_poison, no_faults),
                ElementsAre("poison_is_isolated", "replies_none_lost"));
}

TEST(Safeguards, WithoutRetriesAMessageThatFailsOnceIsDeadLettered) {
    const std::string flaky =
        R"({"runs":0,"messages":[{"number":1,"content":"flaky","failures":1}]})";
    EXPECT_THAT(broken_only_in<GivesUpAtOnce>(flaky, no_faults), ElementsAre("poison_is_isolated"));
}

TEST(Safeguards, PoisonIsDeadLetteredAtItsThirdDeliveryAndNoOther) {
    for (const char* const faults : {no_faults, crashes}) {
        EXPECT_THAT(broken_only_in<GivesUpAfterTwo>(with_poison, faults),
                    ElementsAre("poison_is_isolated"));
        EXPECT_THAT(broken_only_in<GivesUpAfterFour>(with_poison, faults),
                    ElementsAre("poison_is_isolated"));
    }
}

TEST(Safeguards, ACrashAtAnyStepOfThePoisonKeepsThePromises) {
    const CheckResult result = check<ChatApp>()
                                   .set(R"(workload={"runs":1,"poison":1})")
                                   .set(R"(expect.holds=["poison_is_isolated"])")
                                   .seeds(0)
                                   .every_pair_of({"crash"})
                                   .run();
    EXPECT_TRUE(result.holds) << result.text;
}

TEST(Safeguards, OnlyAGroupBreaksTheOrder) {
    const std::string slow_first = R"({"runs":0,"messages":[
        {"number":1,"session":1,"at":"100ms","work_time":"5s"},
        {"number":2,"session":1,"at":"200ms"}]})";
    EXPECT_TRUE(trial<ChatApp>(slow_first, no_faults, 1).breaks("replies_in_order"));
    EXPECT_TRUE(trial<HasOneWorker>(slow_first, no_faults, 1).holds("replies_in_order"));
}

std::string output_of(const std::string& command) {
    // The printed command is meant for a shell, so a shell has to run it.
    // NOLINTNEXTLINE(bugprone-command-processor)
    std::FILE* const pipe = ::popen(command.c_str(), "r");
    std::string text;
    for (int each = 0; pipe != nullptr && (each = std::fgetc(pipe)) != EOF;)
        text += static_cast<char>(each);
    if (pipe != nullptr) ::pclose(pipe);
    return text;
}

TEST(FourPromisesExample, ReportsTheSeedAndACommandThatReplaysTheViolation) {
    const std::string program = (house::build_folder() / "four-promises").string();
    const std::string report =
        trial<ChatApp>(R"({"runs":20,"sessions":1})", crashes, 7).report(program);
    ASSERT_THAT(report,
                AllOf(HasSubstr("seed 7\n"), HasSubstr("broke     replies_in_order: run-")));

    const std::size_t begin = report.find("run-");
    const std::string violation = report.substr(begin, report.find(" (step") - begin);
    EXPECT_THAT(output_of(report.substr(report.find(program))),
                AllOf(HasSubstr("seed 7"), HasSubstr(violation)));
}

TEST(FourPromisesExample, RefusesAWrongPromiseOrSetting) {
    EXPECT_THAT([] { return trial<ChatApp>(healthy, no_faults, 1).holds("replies_none_lots"); },
                testing::ThrowsMessage<std::invalid_argument>(HasSubstr("'replies_none_lost'")));
    EXPECT_THROW(trial<ChatApp>("{", no_faults, 1), std::invalid_argument);
}

}  // namespace safeguards_test
}  // namespace redeliver
