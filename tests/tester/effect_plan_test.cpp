#include "tester/plan/effect_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/evidence/messages/statements.h"
#include "tester/plan/plans.h"
#include "tester/setup/worker_file.h"

namespace redeliver::tester::effect_plan_test {

using testing::ElementsAre;
using testing::UnorderedElementsAre;
using Names = std::vector<std::string>;

/// The steps of one service. Those that end in `!` write for good.
Record baseline_of(const Names& names) {
    Record record = {.application = ApplicationResult(), .uses_broker = false};
    TrialWrites writes;
    std::map<std::string, std::uint32_t> times;
    for (std::string name : names) {
        const bool lasts = name.ends_with('!');
        if (lasts) name.pop_back();
        const Step& step = record.steps.emplace_back(Step{name, 1, ++times[name]});
        record.traits[step] = {.is_for_broker = false,
                               .server = name.starts_with("POST") ? "HTTP" : "PostgreSQL",
                               .leaves_trace = lasts || name == "COMMIT",
                               .is_during_request = true,
                               .is_job = false,
                               .is_work = true};
        StepTraits& traits = record.traits[step];
        // A function's name ends in brackets, as in its statement.
        traits.access = traits.server == "HTTP" ? model::Access::writes : statement_access(name);
        traits.locks_rows = locks_rows(name);
        if (traits.server != "HTTP") traits.store = StepTraits::Store::with_log;
        if (lasts) writes.writing_steps.push_back({record.steps.size()});
    }
    record.application.value().writes = std::make_shared<TrialWrites>(writes);
    record.application.value().calls.emplace_back();
    return record;
}

Names sampled(Fault kind, const Names& steps, const std::vector<Fault>& complete = {}) {
    const Record record = baseline_of(steps);
    const std::set<Fault> kinds = {kind, Fault::killed_before};
    Names names;
    for (const PlannedFault& each :
         EffectPlan(record, record, record)
             .sample(plan_singles(record, {kinds.begin(), kinds.end()}, {{1, 1}}), complete))
        if (each.fault == kind)
            names.push_back(each.at.command + " " + std::to_string(each.at.occurrence));
    return names;
}

Names order() {
    return {"SELECT a", "COMMIT",   "SELECT a", "SELECT b",
            "UPDATE b", "INSERT c", "COMMIT!",  "POST /x!"};
}

TEST(EffectPlan, HoldsAStatementThatMayWriteAfterARead) {
    EXPECT_THAT(sampled(Fault::requests_overlap, {"SELECT a", "SELECT b", "SELECT f()", "COMMIT!"}),
                UnorderedElementsAre("SELECT a 1", "SELECT f() 1", "COMMIT 1"));
}

TEST(EffectPlan, EachKindHasItsPlaces) {
    EXPECT_THAT(sampled(Fault::killed_before, order()),
                UnorderedElementsAre("COMMIT 2", "POST /x 1"));
    EXPECT_THAT(sampled(Fault::killed_after, order()), ElementsAre("POST /x 1"));
    EXPECT_THAT(sampled(Fault::paused, order()), ElementsAre("POST /x 1"));
    EXPECT_THAT(sampled(Fault::terminated, order()), ElementsAre("SELECT a 1"));
    EXPECT_THAT(sampled(Fault::long_outage, order()),
                UnorderedElementsAre("idle (PostgreSQL) 1", "COMMIT 2", "POST /x 1"));
    EXPECT_THAT(sampled(Fault::requests_overlap, order()),
                UnorderedElementsAre("SELECT a 1", "UPDATE b 1", "COMMIT 2", "POST /x 1"));
}

TEST(EffectPlan, ALoopGetsFaultsAtItsEnds) {
    EXPECT_THAT(sampled(Fault::answer_lost, Names(5, "POST /x!")),
                ElementsAre("POST /x 1", "POST /x 5"));
    EXPECT_THAT(sampled(Fault::answer_lost,
                        {"UPDATE a!", "POST /x!", "UPDATE a!", "POST /y!", "UPDATE a!"}),
                testing::SizeIs(5));
    EXPECT_THAT(sampled(Fault::answer_lost,
                        {"INSERT a", "COMMIT!", "INSERT b", "COMMIT!", "INSERT c", "COMMIT!"}),
                testing::SizeIs(3));
}

TEST(EffectPlan, ReadsFillThePlanAndNoMore) {
    Names reads(150);
    for (std::size_t i = 0; i < reads.size(); ++i) reads[i] = "SELECT t" + std::to_string(i);
    EXPECT_THAT(sampled(Fault::request_lost, reads), testing::SizeIs(EffectPlan::roomy_sample));
    EXPECT_THAT(sampled(Fault::request_lost, reads, {Fault::request_lost}), testing::SizeIs(150));
}

TEST(EffectPlan, TheSearchHasOneOverlapAndOneRetryBetweenItsErrorsAndKills) {
    const Record record = baseline_of(order());
    Names kinds;
    for (const PlannedFault& each :
         EffectPlan(record, record, record).search(plan_singles(record, every_fault(), {{1, 1}})))
        kinds.emplace_back(each.fault.name);
    EXPECT_THAT(kinds, ElementsAre("killed before", "answer lost", "request retried",
                                   "request lost", "request lost", "requests overlap",
                                   "killed before", "killed after", "killed after"));
}

TEST(EffectPlan, AnOlderWorkerFileHasAllSteps) {
    EXPECT_TRUE(
        read_worker_file(R"({"worker_file": 10, "procfile": "P"})", "w.json").has_all_steps);
    EXPECT_FALSE(
        read_worker_file(R"({"worker_file": 11, "procfile": "P"})", "w.json").has_all_steps);
}

TEST(BacklogPlan, FailsAStepThatTheClaimOfAnotherJobCannotBe) {
    Record baseline =
        baseline_of({"SELECT jobs", "UPDATE jobs", "COMMIT!", "UPDATE jobs!", "INSERT paid!"});
    baseline.has_worker_clock = true;
    for (auto& [step, traits] : baseline.traits) traits.is_job = true;
    baseline.traits.at(baseline.steps.front()).is_fetch = true;

    EXPECT_EQ(plan_backlogs(baseline).at(0).at.command, "INSERT paid");
}

}  // namespace redeliver::tester::effect_plan_test
