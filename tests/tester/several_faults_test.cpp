// Worker trials in which more than one fault strikes; no process is started here.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tester/campaign/confirming/campaign.h"
#include "tester/campaign/confirming/findings.h"

namespace redeliver::tester {
namespace several_faults_test {

using testing::ElementsAre;
using testing::IsEmpty;

const Effects both_once = {{1, 1}, {2, 1}};

/// Reads a message and acknowledges it, then the next one. What is struck is read again, but
/// whoever gets a message for the third time gives it up.
class Worker {
public:
    Record run(const TrialPlan& plan) {
        asked.push_back(plan);
        record_ = {};
        record_.keys = {"o-1", "o-2"};
        ahead_ = faults_of(plan);
        for (const std::uint32_t message : {1, 2}) {
            if (plan.messages > 0 && message > plan.messages) break;
            std::uint32_t reads = 0;
            std::uint32_t acknowledgements = 0;
            while (is_struck({"XREADGROUP", message, ++reads}) ||
                   is_struck({"XACK", message, ++acknowledgements})) {}
            if (reads < 3) record_.effects[message] = 1;
        }
        record_.was_struck = plan.fault && ahead_.empty();
        return record_;
    }

    std::vector<TrialPlan> asked;

private:
    bool is_struck(const Step& step) {
        record_.steps.push_back(step);
        Event event;
        event.message = step.message;
        event.what = step.command;
        record_.events.push_back(std::move(event));
        return std::erase_if(ahead_, [&](const auto& each) { return each.at == step; }) > 0;
    }

    Record record_;
    std::vector<PlannedFault> ahead_;
};

CampaignResult try_all(Worker& worker, CampaignPlan plan) {
    CampaignResult result;
    plan.faults = {Fault::killed_before};
    plan.expected = both_once;
    try_every_fault([&](const TrialPlan& trial) { return worker.run(trial); }, plan,
                    [](const Record&) {}, result);
    return result;
}

TEST(SeveralFaults, AreTriedOnlyWhereSomebodyAsks) {
    Worker worker;
    const CampaignResult result = try_all(worker, {});
    EXPECT_EQ(result.planned, 4u);
    EXPECT_THAT(result.pairs.tried, IsEmpty());
    EXPECT_THAT(result.findings, IsEmpty());
}

TEST(SeveralFaults, StrikeTwiceWhereTheFirstOneHasChangedSomething) {
    Worker worker;
    const CampaignResult result = try_all(worker, {.has_pairs = true});
    // Two steps behind each of the four. The second message goes its way when the first is struck.
    EXPECT_EQ(result.pairs.planned, 8u);
    EXPECT_EQ(result.pairs.left_out, 4u);
    for (const Tried& pair : result.pairs.tried) {
        EXPECT_EQ(pair.then.front().at.message, pair.fault.at.message);
        EXPECT_EQ(pair.outcome, Tried::Outcome::broken);
    }
    ASSERT_EQ(result.findings.size(), 1u);
    EXPECT_EQ(result.findings.front().breach.promise, Promise::none_lost);
    EXPECT_EQ(result.findings.front().breach.message, 1U);
    EXPECT_EQ(result.findings.front().plan.then.size(), 1u);
    EXPECT_EQ(result.findings.front().hits, 5u);
}

TEST(SeveralFaults, LeaveOutWhatBreaksAlone) {
    Worker worker;
    CampaignPlan plan{.has_pairs = true};
    plan.faults = {Fault::killed_before};
    plan.expected = both_once;
    CampaignResult result;
    const auto run = [&](const TrialPlan& trial) {
        Record record = worker.run(trial);
        if (trial.fault && trial.fault->at.command == "XACK") record.effects[1] = 2;
        return record;
    };
    try_every_fault(
        run, plan, [](const Record&) {}, result);
    for (const Tried& pair : result.pairs.tried) {
        EXPECT_EQ(pair.fault.at.command, "XREADGROUP");
        EXPECT_EQ(pair.then.front().at.command, "XREADGROUP");
    }
    EXPECT_EQ(result.pairs.planned, 2u);
}

TEST(SeveralFaults, AreNoFindingWhereTheyAreKnown) {
    Worker worker;
    const std::string known =
        "LOST killed before XREADGROUP, then killed before XREADGROUP\n"
        "LOST killed before XREADGROUP, then killed before XACK\n"
        "LOST killed before XACK, then killed before XREADGROUP\n";
    const CampaignResult result =
        try_all(worker, {.known = KnownBreaches(known, "known.txt"), .has_pairs = true});
    ASSERT_EQ(result.findings.size(), 1u);
    const std::vector<PlannedFault> faults = faults_of(result.findings.front().plan);
    EXPECT_EQ(faults.front().at.command, "XACK");
    EXPECT_EQ(faults.back().at.command, "XACK");
}

TEST(SeveralFaults, AreDrawnAgainByTheSameSeed) {
    const auto drawn = [](std::uint64_t seed) {
        Worker worker;
        const CampaignResult result = try_all(worker, {.random = 5, .seed = seed});
        EXPECT_EQ(result.random.planned, 5u);
        std::vector<std::vector<PlannedFault>> all;
        for (const Tried& each : result.random.tried) all.push_back(faults_of(plan_of(each)));
        return all;
    };
    EXPECT_EQ(drawn(1), drawn(1));
    EXPECT_NE(drawn(1), drawn(2));
}

TEST(SeveralFaults, EndWhereNothingIsLeftToBeDrawn) {
    Worker worker;
    const CampaignResult result = try_all(worker, {.random = 1000});
    EXPECT_EQ(result.random.tried.size(), 8u);
    EXPECT_EQ(result.random.planned, 8u);
}

/// The simplest trial that loses a message as `tried` does.
Finding simplified(const RunTrial& run, const CampaignPlan& plan, const Tried& tried) {
    Finding finding = {.breach = tried.breaches.front(), .plan = plan_of(tried), .record = {}};
    const CampaignResult result;
    Findings(run, plan, result).simplify({tried}, finding, plan.tries_of_a_finding);
    return finding;
}

TEST(SeveralFaults, AreShrunkToThoseThatDoIt) {
    Worker worker;
    const RunTrial run = [&](const TrialPlan& trial) { return worker.run(trial); };
    const CampaignPlan plan{.expected = both_once};
    const PlannedFault first = {{"XREADGROUP", 1}, Fault::killed_before};
    const PlannedFault second = {{"XACK", 1}, Fault::answer_lost};
    const PlannedFault other = {{"XACK", 2}, Fault::paused};
    const Tried tried{.fault = first,
                      .outcome = Tried::Outcome::broken,
                      .breaches = {{Promise::none_lost, 1}},
                      .then = {other, second}};
    const auto finding = simplified(run, plan, tried);
    ASSERT_TRUE(finding.is_confirmed());
    EXPECT_THAT(faults_of(finding.plan), ElementsAre(first, second));
}

TEST(SeveralFaults, KeepNoMessagesAndWorkersThatDoNotMatter) {
    Worker worker;
    const CampaignPlan plan{.expected = both_once, .workers = 2};
    const PlannedFault first = {{"XREADGROUP", 1}, Fault::killed_before};
    const PlannedFault second = {{"XACK", 1}, Fault::killed_before};
    const Tried tried{.fault = first, .breaches = {{Promise::none_lost, 1}}, .then = {second}};
    const RunTrial run = [&](const TrialPlan& trial) { return worker.run(trial); };
    const auto alone = simplified(run, plan, tried);
    EXPECT_EQ(alone.plan.messages, 1u);
    EXPECT_EQ(alone.plan.workers, 1u);
    EXPECT_EQ(alone.hits, 5u);

    // Here it takes two workers, and both messages.
    const RunTrial crowd = [&](const TrialPlan& trial) {
        const bool is_crowd = trial.messages == 0 && trial.workers == 0;
        return worker.run(is_crowd ? trial : TrialPlan{.fault = first});
    };
    const auto together = simplified(crowd, plan, tried);
    EXPECT_EQ(together.plan.messages, 0u);
    EXPECT_EQ(together.plan.workers, 0u);
    EXPECT_EQ(together.hits, 5u);
}

}  // namespace several_faults_test
}  // namespace redeliver::tester
