// Trials of real processes: small workers in Python, right ones and wrong ones.

#include "tester/campaign/running/process_runner.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/evidence/promise.h"
#include "tester/world/process/not_testable.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"
#include "tests/tester/workers.h"

namespace redeliver::tester {
namespace process_runner_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const PlannedFault killed_before_ack = {{"XACK", 1}, Fault::killed_before};
const PlannedFault killed_after_ack = {{"XACK", 1}, Fault::killed_after};
const PlannedFault read_lost = {{"XREADGROUP", 1}, Fault::answer_lost};
const PlannedFault paused_at_ack = {{"XACK", 2}, Fault::paused};

TEST(ProcessRunner, SeesTheSameStepsInEveryTrial) {
    Workers workers("none");
    const Record first = workers.run({.processes = Processes::fresh});
    EXPECT_EQ(first.ending, Record::Ending::settled);
    EXPECT_EQ(first.effects, (Effects{{1, 1}, {2, 1}, {3, 1}}));
    EXPECT_EQ(workers.calibration().longest_threshold, std::chrono::seconds{30});
    for (int i = 0; i < 10; ++i) EXPECT_EQ(workers.run().steps, first.steps);
}

TEST(ProcessRunner, TellsOfEveryMessageOfABatch) {
    Workers workers("none");
    std::vector<std::uint32_t> delivered;
    const Record record = workers.run();
    for (const Event& event : record.events)
        if (event.deliveries == 1) delivered.push_back(event.message);
    EXPECT_THAT(delivered, ElementsAre(1, 2, 3));
}

TEST(ProcessRunner, HasNothingAgainstRightWorkers) {
    Workers workers("none");
    for (const PlannedFault& fault :
         {killed_before_ack, killed_after_ack, read_lost, paused_at_ack})
        EXPECT_THAT(workers.breaches(fault), IsEmpty()) << fault.fault.name;
}

TEST(ProcessRunner, TakesATransactionForOneStep) {
    const std::string name = "EXEC (INCR XACK)";
    Workers workers("counts_in_one");
    std::vector<Step> transactions;
    const Record record = workers.run();
    for (const Step& step : record.steps)
        if (step.command != "XREADGROUP") transactions.push_back(step);
    EXPECT_THAT(transactions,
                testing::UnorderedElementsAre(Step{name, 1}, Step{name, 2}, Step{name, 3}));
}

TEST(ProcessRunner, HitsTheWindowBetweenTheEffectAndItsAcknowledgement) {
    Workers workers("no_unique_key");
    EXPECT_THAT(workers.breaches(killed_before_ack), ElementsAre(Breach{Promise::none_twice, 1}));
    EXPECT_THAT(workers.breaches(killed_after_ack), IsEmpty());
    EXPECT_THAT(workers.breaches(paused_at_ack), ElementsAre(Breach{Promise::none_twice, 2}));
}

TEST(ProcessRunner, HitsTheWindowBetweenTheAcknowledgementAndTheEffect) {
    Workers workers("acknowledges_first");
    EXPECT_THAT(workers.breaches(killed_before_ack), IsEmpty());
    EXPECT_THAT(workers.breaches(killed_after_ack), ElementsAre(Breach{Promise::none_lost, 1}));
}

const PlannedFault charge_lost = {{"POST /charges", 1}, Fault::answer_lost};
const PlannedFault charge_failed = {{"POST /charges", 2}, Fault{"failed"}};
const PlannedFault charge_slow = {{"POST /charges", 3}, Fault{"slow"}};

TEST(ProcessRunner, TakesCallsOfTheServiceForSteps) {
    Workers right("charges_once", "300");
    EXPECT_EQ(right.run().effects, (Effects{{1, 1}, {2, 1}, {3, 1}}));
    for (const PlannedFault& fault : {charge_lost, charge_failed, charge_slow, killed_before_ack})
        EXPECT_THAT(right.breaches(fault), IsEmpty()) << fault.fault.name;
}

TEST(ProcessRunner, SeesWhoIsChargedAgain) {
    Workers workers("charges_again", "300");
    EXPECT_THAT(workers.breaches(charge_lost), ElementsAre(Breach{Promise::none_twice, 1}));
    EXPECT_THAT(workers.breaches(charge_failed), IsEmpty());
    // Others claim the message while its worker waits for the service.
    EXPECT_THAT(workers.breaches(charge_slow), ElementsAre(Breach{Promise::none_twice, 3}));
}

TEST(ProcessRunner, SeesWhatNobodyClaims) {
    Workers workers("reads_only_new");
    // It had read two at once.
    EXPECT_THAT(workers.breaches(read_lost),
                ElementsAre(Breach{Promise::none_stuck, 1}, Breach{Promise::none_stuck, 2}));
}

TEST(ProcessRunner, SeesAWorkerThatEndsAlthoughItsPeerDoesTheWork) {
    Workers workers("ends_when_cut");
    EXPECT_THAT(workers.breaches(read_lost), ElementsAre(Breach{Promise::all_at_work, 0}));
}

TEST(ProcessRunner, NeverMakesOldWhatALiveWorkerHasInHand) {
    // Its work takes ten times as long as others wait, but by the machine's clock.
    Workers workers("short_threshold");
    EXPECT_THAT(workers.run().taken, IsEmpty());
    EXPECT_GE(workers.calibration().hold, *workers.calibration().longest_threshold);
    EXPECT_THAT(workers.run({.clock = Clock::runs}).taken, testing::Not(IsEmpty()));
}

TEST(ProcessRunner, WaitsForWhoeverClaimsByATimer) {
    Workers workers("claims_by_timer");
    workers.run();
    EXPECT_THAT(workers.breaches(killed_before_ack), IsEmpty());
    EXPECT_THAT(workers.breaches(read_lost), IsEmpty());
    // The reader ends with its connection, and the other thread goes on.
    EXPECT_THAT(workers.breaches({{"XACK", 1}, Fault::request_lost}), IsEmpty());
}

TEST(ProcessRunner, SeesWhoClaimsAtOnce) {
    Workers workers("steals");
    workers.run();
    EXPECT_GE(workers.calibration().hold, *workers.calibration().shortest_threshold);
    EXPECT_THAT(workers.run({.clock = Clock::runs}).taken, testing::Not(IsEmpty()));
}

TEST(ProcessRunner, KnowsWhoWaitsForALock) {
    Workers workers("one_leads");
    const Record first = workers.run({.processes = Processes::fresh});
    EXPECT_EQ(first.ending, Record::Ending::settled);
    // The other one gets it, and is believed to have it in the next trial.
    EXPECT_THAT(workers.breaches(paused_at_ack), IsEmpty());
    EXPECT_EQ(workers.run().steps, first.steps);
}

const PlannedFault group_lost = {{"XGROUP CREATE", 0}, Fault::request_lost};

TEST(ProcessRunner, StrikesWorkersWhileTheyStart) {
    Workers right("none");
    // Both end when their first connection breaks, and are started again.
    EXPECT_THAT(right.breaches(group_lost), IsEmpty());
    EXPECT_THAT(right.breaches({{"XREADGROUP", 0}, Fault::killed_after}), IsEmpty());
    EXPECT_THAT(right.breaches(killed_before_ack), IsEmpty());
    const Record record = right.run({.processes = Processes::fresh});
    ASSERT_FALSE(record.start.empty());
    EXPECT_EQ(record.start.front(), (Step{"XGROUP CREATE", 0, 1}));
}

TEST(ProcessRunner, SaysWhenAStepDoesNotCome) {
    Workers workers("none");
    const Record record = workers.run({.fault = PlannedFault{{"XACK", 3, 7}, Fault::paused}});
    EXPECT_FALSE(record.was_struck);
    EXPECT_EQ(record.ending, Record::Ending::settled);
}

/// Why the command cannot be tested, and then its output.
std::string refusal(const std::vector<std::string>& command, const Setup& setup = {}) {
    const cli::TemporaryFolder folder;
    try {
        runner_of(command, setup, folder.path()).run({});
    } catch (const NotTestable& error) {
        return std::string(error.what()) + "|" + (error.log() ? error.log()->text() : "");
    }
    return "it can be tested";
}

TEST(ProcessRunner, SaysWhyACommandCannotBeTested) {
    EXPECT_THAT(refusal({"sh", "-c", "echo no settings; exit 2"}),
                HasSubstr("exited with exit code 2 before it got a message|no settings"));
    EXPECT_THAT(refusal({"sleep", "1000"}, {.start_timeout = std::chrono::seconds{1}}),
                HasSubstr("REDIS_URL"));
    const cli::TemporaryFolder folder;
    const std::string worker = (house::source_root() / "tests/workers/worker.py").string();
    EXPECT_THAT(
        refusal({"python3", worker, "none", "{name}", folder.path().string()}, {.stream = "jobs"}),
        HasSubstr("your worker reads the stream 'orders', but --stream is 'jobs'"));
}

TEST(MessageNumbers, GoOnWhereTheLastRunEnded) {
    const cli::TemporaryFolder folder;
    const auto reserve = [&](std::uint32_t count) {
        return MessageNumbers(MessageTemplate("order=o-{n}"), folder.path()).reserve(count);
    };
    // Other tests that run in this working folder may hold some numbers.
    const std::uint64_t first = reserve(6);
    EXPECT_GE(reserve(1), first + 6);
}

TEST(MessageNumbers, KeepTwoRunsApartAfterOneHasOnlyAsked) {
    const cli::TemporaryFolder folder;
    MessageNumbers one(MessageTemplate("order=o-{n}"), folder.path() / "one");
    MessageNumbers other(MessageTemplate("order=o-{n}"), folder.path() / "other");
    one.next();
    const std::uint64_t first = one.reserve(5);
    EXPECT_GE(other.reserve(1), first + 5);
}

TEST(MessageNumbers, StartAfterTheKeysInExistingEffects) {
    const cli::TemporaryFolder folder;
    MessageNumbers numbers(MessageTemplate("order=o-{n}"), folder.path());
    numbers.start_after("paid o-41\npaid o-7\n", MessageTemplate("order=o-{n}"));
    EXPECT_GT(numbers.reserve(1), 41u);
}

}  // namespace process_runner_test
}  // namespace redeliver::tester
