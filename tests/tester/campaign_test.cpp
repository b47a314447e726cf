// What is planned and judged of trials of worker processes; none is started here.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <stdexcept>

#include "scenarios/json/bad_input.h"
#include "tester/campaign/confirming/campaign.h"
#include "tester/campaign/coverage/coverage.h"
#include "tester/campaign/state/evaluator.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/plan/plans.h"
#include "tester/setup/case.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace processes_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::Pair;
using testing::ThrowsMessage;
using testing::UnorderedElementsAre;

TEST(MessageTemplate, PutsTheNumberIntoEveryValue) {
    const MessageTemplate message("order=o-{n} cents=999 note='{n} \"times\"' empty=");
    EXPECT_THAT(message.fields(7), ElementsAre(Pair("order", "o-7"), Pair("cents", "999"),
                                               Pair("note", "7 \"times\""), Pair("empty", "")));
    EXPECT_EQ(message.key(7), "o-7");
}

TEST(MessageTemplate, FindsTheKeyWithinADocument) {
    EXPECT_EQ(MessageTemplate(R"(data='{"id": "p-{n}", "cents": 5}')").key(12), "p-12");
}

TEST(MessageTemplate, RefusesWhatTellsNoMessagesApart) {
    for (const char* const text : {"order=o", "", "order", "=x{n}", "a='{n}"})
        EXPECT_THROW(MessageTemplate{text}, std::invalid_argument) << text;
}

TEST(MessageTemplate, LetsTheMessagesOfATrialShareANumber) {
    MessageTemplate message("order=o-{n} account={k}");
    EXPECT_TRUE(message.is_ordered());
    EXPECT_FALSE(MessageTemplate("order=o-{n}").is_ordered());
    const auto account = message.fields(1).back();
    EXPECT_EQ(message.fields(2).back(), account);
    message.begin_anew(3);
    EXPECT_EQ(message.key(3), "o-3");
    EXPECT_NE(message.fields(3).back(), account);
    // It would be told by a number that changes from trial to trial.
    EXPECT_THROW(MessageTemplate("order=a-{k}-{n}"), std::invalid_argument);
    EXPECT_THROW(MessageTemplate("order={n}{k}"), std::invalid_argument);
}

Record record_with(Effects effects, std::vector<std::uint32_t> left = {}) {
    Record record;
    record.was_struck = true;
    record.effects = std::move(effects);
    record.left = std::move(left);
    return record;
}

const Effects both_once = {{1, 1}, {2, 1}};

TEST(WorkerJudgement, HasNothingAgainstEveryMessageDoneOnce) {
    EXPECT_THAT(judge(record_with(both_once), both_once), IsEmpty());
}

TEST(WorkerJudgement, TellsLostTwiceAndStuckApart) {
    EXPECT_THAT(judge(record_with({{2, 3}}), both_once),
                ElementsAre(Breach{Promise::none_lost, 1}, Breach{Promise::none_twice, 2}));
    // What is still pending may be done one day: it is stuck, not lost.
    EXPECT_THAT(judge(record_with({{2, 1}}, {1}), both_once),
                ElementsAre(Breach{Promise::none_stuck, 1}));
}

TEST(WorkerJudgement, BlamesAWorkerThatEndsAndNotItsMessages) {
    Record record = record_with({{2, 1}}, {1});
    record.ended.push_back({.name = "worker-1", .how = "exit code 1"});
    EXPECT_THAT(judge(record, both_once), ElementsAre(Breach{Promise::all_at_work, 0}));
}

TEST(WorkerJudgement, BlamesDeafWorkersAndNotTheMessagesThatTheyLeave) {
    Record record = record_with({{2, 1}}, {1});
    record.deaf.push_back({.name = "worker-1"});
    const Breach deaf = {Promise::none_deaf, 0};
    EXPECT_THAT(judge(record, both_once), ElementsAre(deaf));
    // Another worker was there, and could have finished the message.
    record.is_deafness_hidden = true;
    EXPECT_THAT(judge(record, both_once), ElementsAre(Breach{Promise::none_stuck, 1}, deaf));
}

TEST(WorkerJudgement, ReportsAPoisonMessageThatADeafWorkerLeaves) {
    Record record = record_with(both_once, {3});
    record.poison = 3;
    record.deaf.push_back({.name = "worker-1"});
    EXPECT_THAT(judge(record, both_once),
                ElementsAre(Breach{Promise::none_stuck, 3, true}, Breach{Promise::none_deaf, 0}));
}

TEST(WorkerJudgement, WantsNoMessageToTakeEffectAfterALaterOne) {
    const auto breaches = [](EffectOrder order, std::uint32_t times_of_first) {
        Record record = record_with({{1, times_of_first}, {2, 1}});
        record.order = std::move(order);
        return judge(record, both_once);
    };
    const Breach overtaken = {Promise::none_overtaken, 1};
    EXPECT_THAT(breaches({1, 2}, 1), IsEmpty());
    EXPECT_THAT(breaches({2, 1}, 1), ElementsAre(overtaken));
    EXPECT_THAT(breaches({1, 1, 2}, 2), ElementsAre(Breach{Promise::none_twice, 1}));
    EXPECT_THAT(breaches({1, 2, 1}, 2), ElementsAre(Breach{Promise::none_twice, 1}, overtaken));
    // A poisoned one is expected to take no effect, whenever that is.
    EXPECT_THAT(breaches({3, 1, 2}, 1), IsEmpty());
}

TEST(WorkerJudgement, SaysNothingOfWhatIsUndecided) {
    Record record = record_with({});
    record.ending = Record::Ending::undecided;
    EXPECT_THAT(judge(record, both_once), IsEmpty());
}

/// The injection points of a fault, for a worker that calls the HTTP stub for its first message.
std::vector<Step> points_of(Fault fault) {
    Record baseline;
    baseline.steps = {{"POST /charges", 1}, {"XACK", 1}};
    StepTraits& call = baseline.traits[baseline.steps.front()];
    call.is_for_broker = false;
    call.server = "HTTP";
    std::vector<Step> points;
    for (const PlannedFault& each : plan_singles(baseline, {fault}, both_once))
        points.push_back(each.at);
    return points;
}

TEST(WorkerPlans, HaveOutagesAtEachStepAndForEachIdleServer) {
    for (const Fault fault : faults_named("outage"))
        EXPECT_THAT(points_of(fault),
                    UnorderedElementsAre(Step{"idle"}, Step{"idle (HTTP)"},
                                         Step{"POST /charges", 1}, Step{"XACK", 1}));
    EXPECT_THAT(faults_named("outage"), ElementsAre(Fault::short_outage, Fault::long_outage));
}

TEST(WorkerPlans, PublishEachMessageTwiceAndOneAgainAfterItsWork) {
    EXPECT_THAT(points_of(Fault::published_twice),
                UnorderedElementsAre(Step{"publish", 1}, Step{"publish", 2}, Step{"idle", 1}));
}

TEST(WorkerPlans, RestartOnlyTheIdleBrokerWithoutItsData) {
    EXPECT_THAT(points_of(Fault::empty_restart), ElementsAre(Step{"idle"}));
}

/// Workers that do as a test says: two messages, a read and an acknowledgement each.
class Pretended {
public:
    /// What comes of each fault; of others, all is well.
    std::map<PlannedFault, Record> outcomes;
    std::vector<TrialPlan> asked;

    Record run(const TrialPlan& plan) {
        asked.push_back(plan);
        if (plan.fault && outcomes.contains(*plan.fault)) return outcomes.at(*plan.fault);
        Record record = record_with(both_once);
        record.steps = {{"XREADGROUP", 1}, {"XACK", 1}, {"XREADGROUP", 2}, {"XACK", 2}};
        record.keys = {"o-1", "o-2"};
        return record;
    }
};

CampaignResult try_all(Pretended& workers) {
    CampaignResult result;
    try_every_fault([&](const TrialPlan& plan) { return workers.run(plan); },
                    {.faults = {Fault::killed_before, Fault::answer_lost}, .expected = both_once},
                    [](const Record&) {}, result);
    return result;
}

TEST(WorkerCampaign, TriesEveryFaultAtEveryStepOnce) {
    Pretended workers;
    const CampaignResult result = try_all(workers);
    EXPECT_EQ(result.planned, 8u);
    std::set<PlannedFault> tried;
    for (const TrialPlan& plan : workers.asked)
        if (plan.fault) {
            EXPECT_TRUE(tried.insert(*plan.fault).second);
        }
    EXPECT_EQ(tried.size(), 8u);
    EXPECT_THAT(result.findings, IsEmpty());
}

TEST(WorkerCampaign, HasLongOutagesOnlyForIdleWorkersInRealTime) {
    Pretended workers;
    CampaignResult result;
    try_every_fault([&](const TrialPlan& plan) { return workers.run(plan); },
                    {.faults = {Fault::long_outage},
                     .expected = both_once,
                     .limits_long_outages = [] { return true; }},
                    [](const Record&) {}, result);
    ASSERT_EQ(result.tried.size(), 1u);
    EXPECT_EQ(result.tried.front().fault.at, Step{"idle"});
    EXPECT_TRUE(result.skips_long_outages);
}

TEST(WorkerCampaign, TriesAFindingAgainWithFreshProcesses) {
    const PlannedFault culprit = {{"XACK", 2}, Fault::killed_before};
    Pretended workers;
    workers.outcomes[culprit] = record_with({{1, 1}, {2, 2}});
    const CampaignResult result = try_all(workers);
    ASSERT_EQ(result.findings.size(), 1u);
    const Finding& finding = result.findings.front();
    EXPECT_EQ(finding.breach.promise, Promise::none_twice);
    EXPECT_EQ(finding.breach.message, 2U);
    EXPECT_EQ(finding.plan.fault, culprit);
    EXPECT_EQ(finding.hits, 5u);
    const auto fresh = std::ranges::count_if(workers.asked, [&](const TrialPlan& plan) {
        return plan.fault == culprit && plan.processes == Processes::fresh;
    });
    // Once at once, to tell of it, and five times in the end.
    EXPECT_EQ(fresh, 6);
}

TEST(WorkerCampaign, FindsTheFaultThatSpoilsTheLaterTrials) {
    Pretended workers;
    const auto run = [&](const TrialPlan& plan) {
        Record record = workers.run(plan);
        if (plan.fault && (plan.processes == Processes::kept || plan.has(Fault::long_outage)))
            record.left = {1};
        return record;
    };
    CampaignResult result;
    try_every_fault(
        run,
        {.faults = {Fault::killed_before, Fault::killed_after, Fault::request_lost,
                    Fault::answer_lost, Fault::long_outage},
         .expected = both_once},
        [](const Record&) {}, result);

    const auto confirmed = std::ranges::find_if(result.findings, &Finding::is_confirmed);
    ASSERT_NE(confirmed, result.findings.end());
    EXPECT_TRUE(confirmed->plan.has(Fault::long_outage));
}

TEST(WorkerCampaign, ConfirmsNothingByARepeatWhoseFaultNeverFired) {
    const PlannedFault culprit = {{"XACK", 2}, Fault::killed_before};
    Pretended workers;
    workers.outcomes[culprit] = record_with({{1, 1}, {2, 2}});
    const auto run = [&](const TrialPlan& plan) {
        Record record = workers.run(plan);
        record.was_struck &= plan.processes == Processes::kept;
        return record;
    };
    CampaignResult result;
    try_every_fault(
        run, {.faults = {Fault::killed_before}, .expected = both_once}, [](const Record&) {},
        result);
    ASSERT_EQ(result.findings.size(), 1u);
    EXPECT_GT(result.findings.front().tries, 0u);
    EXPECT_FALSE(result.findings.front().is_confirmed());
}

TEST(WorkerCampaign, KeepsAViolationOfATrialWhoseFaultNeverFired) {
    const PlannedFault culprit = {{"XACK", 2}, Fault::killed_before};
    Pretended workers;
    const auto run = [&](const TrialPlan& plan) {
        if (plan.fault != culprit) return workers.run(plan);
        Record record = record_with({{1, 1}, {2, 2}});
        record.was_struck = false;
        return record;
    };
    CampaignResult result;
    try_every_fault(
        run, {.faults = {Fault::killed_before}, .expected = both_once}, [](const Record&) {},
        result);
    ASSERT_EQ(result.findings.size(), 1u);
    EXPECT_EQ(result.findings.front().breach.promise, Promise::none_twice);
    EXPECT_EQ(result.findings.front().breach.message, 2U);
    EXPECT_FALSE(result.findings.front().plan.fault);
}

TEST(WorkerCampaign, TriesEveryKindOfFaultAtEveryCommandBeforeAnythingElse) {
    Pretended workers;
    try_all(workers);
    std::set<std::pair<Fault, std::string>> first;
    std::vector<PlannedFault> tried;
    for (const TrialPlan& plan : workers.asked)
        if (plan.fault) tried.push_back(*plan.fault);
    for (std::size_t i = 0; i < 4; ++i) first.emplace(tried[i].fault, tried[i].at.command);
    EXPECT_EQ(first.size(), 4u);
}

TEST(WorkerCampaign, StrikesEachCommandOfTheStartOnceWhereSomebodyAsks) {
    Pretended workers;
    const auto try_with = [&](const CampaignPlan& plan) {
        CampaignResult result;
        const auto run = [&](const TrialPlan& trial) {
            Record record = workers.run(trial);
            record.start = {{"XGROUP CREATE", 0, 1}, {"XGROUP CREATE", 0, 2}, {"XREADGROUP", 0, 1}};
            return record;
        };
        try_every_fault(
            run, plan, [](const Record&) {}, result);
        return result.starts;
    };
    // A paused worker would keep nothing from anybody.
    const std::vector<Fault> faults = {Fault::killed_after, Fault::answer_lost, Fault::paused};
    EXPECT_EQ(try_with({.faults = faults, .expected = both_once}).planned, 0u);
    const Further starts = try_with({.faults = faults, .has_starts = true, .expected = both_once});
    EXPECT_EQ(starts.planned, 4u);
    for (const Tried& tried : starts.tried) {
        EXPECT_EQ(tried.fault.at.message, 0u);
        EXPECT_EQ(tried.fault.at.occurrence, 1u);
    }
}

/// What has been tried when a finding is first told.
std::size_t tried_until_told(Pretended& workers, CampaignPlan plan, CampaignResult& result) {
    std::optional<std::size_t> tried;
    plan.faults = {Fault::killed_before, Fault::answer_lost};
    plan.expected = both_once;
    plan.on_confirmed = [&](const Finding&) {
        if (!tried) tried = result.tried.size();
    };
    try_every_fault([&](const TrialPlan& trial) { return workers.run(trial); }, plan,
                    [](const Record&) {}, result);
    return tried.value_or(0);
}

TEST(WorkerCampaign, TellsOfABreachOnceItHasComeAgain) {
    Pretended workers;
    workers.outcomes[{{"XACK", 1}, Fault::killed_before}] = record_with({{1, 2}, {2, 1}});
    CampaignResult result;
    EXPECT_EQ(tried_until_told(workers, {}, result), 2u);
    EXPECT_EQ(result.tried.size(), 8u);
    EXPECT_EQ(result.findings.size(), 1u);
    CampaignResult first;
    tried_until_told(workers, {.enough_findings = 1}, first);
    EXPECT_EQ(first.tried.size(), 2u);
    EXPECT_EQ(first.findings.size(), 1u);
}

TEST(WorkerCampaign, GoesOnUntilItHasAsManyDifferentFindingsAsAreEnough) {
    Pretended workers;
    workers.outcomes[{{"XACK", 1}, Fault::killed_before}] = record_with({{1, 2}, {2, 1}});
    workers.outcomes[{{"XACK", 1}, Fault::answer_lost}] = record_with({{1, 2}, {2, 1}});
    CampaignResult alike;
    tried_until_told(workers, {.enough_findings = 2}, alike);
    EXPECT_EQ(alike.tried.size(), 8u);

    workers.outcomes[{{"XACK", 1}, Fault::answer_lost}] = record_with({{1, 0}, {2, 1}});
    CampaignResult different;
    tried_until_told(workers, {.enough_findings = 2}, different);
    EXPECT_LT(different.tried.size(), 8u);
    EXPECT_EQ(different.findings.size(), 2u);
}

TEST(WorkerCampaign, HasItsFirstFindingWhenSomebodyEndsIt) {
    Pretended workers;
    workers.outcomes[{{"XACK", 1}, Fault::killed_before}] = record_with({{1, 2}, {2, 1}});
    CampaignResult result;
    const auto end_at_the_third = [&](std::size_t done, std::size_t) {
        if (done == 3) throw std::runtime_error("enough");
    };
    EXPECT_THROW(tried_until_told(workers, {.on_trial = end_at_the_third}, result),
                 std::runtime_error);
    ASSERT_EQ(result.findings.size(), 1u);
    EXPECT_EQ(result.findings.front().breach.promise, Promise::none_twice);
    EXPECT_EQ(result.findings.front().breach.message, 1U);
}

TEST(WorkerCampaign, TriesNoFaultWhereSlowWorkIsEnoughOfAFinding) {
    CampaignResult result;
    const auto run = [](const TrialPlan& plan) {
        Record record;
        record.effects = both_once;
        if (plan.clock == Clock::runs) record.taken.push_back({1, "worker-1", "worker-2"});
        return record;
    };
    const CampaignPlan plan{.faults = {Fault::killed_before},
                            .enough_findings = 1,
                            .expected = both_once,
                            .claims_too_early = [] { return true; }};
    try_every_fault(
        run, plan, [](const Record&) {}, result);
    ASSERT_EQ(result.findings.size(), 1u);
    EXPECT_EQ(result.findings.front().breach.promise, Promise::none_taken);
    EXPECT_EQ(result.findings.front().breach.message, 1U);
    EXPECT_EQ(result.planned, 0u);
}

TEST(WorkerCampaign, FindsAnEarlyClaimWithOneMessageOrInABatch) {
    for (const bool needs_idle_worker : {true, false}) {
        const auto run = [&](const TrialPlan& plan) {
            Record record;
            record.effects = both_once;
            if (plan.clock == Clock::runs && plan.is_single == needs_idle_worker)
                record.taken.push_back({1, "worker-1", "worker-2"});
            return record;
        };
        const CampaignPlan plan{.expected = both_once, .claims_too_early = [] { return true; }};
        CampaignResult result;
        try_every_fault(
            run, plan, [](const Record&) {}, result);
        ASSERT_EQ(result.findings.size(), 1u);
        EXPECT_EQ(result.findings.front().plan.is_single, needs_idle_worker);
        EXPECT_EQ(result.findings.front().hits, result.findings.front().tries);
    }
}

TEST(WorkerCampaign, StatesNoLimitOfAWorkerThatFailsWithoutAFault) {
    CampaignResult result;
    result.tried.emplace_back().limit = Limit{.fault = "a slow POST /charges"};
    result.findings.emplace_back().plan.fault = PlannedFault{{"XACK", 1}, Fault::killed_before};
    EXPECT_EQ(limits_in(result).size(), 1u);
    result.findings.emplace_back().plan.clock = Clock::runs;
    EXPECT_EQ(limits_in(result).size(), 0u);
}

TEST(WorkerCampaign, TriesAFindingLessOftenWhereThatTakesLong) {
    const PlannedFault culprit = {{"XACK", 2}, Fault::killed_before};
    Pretended workers;
    workers.outcomes[culprit] = record_with({{1, 1}, {2, 2}});
    workers.outcomes[culprit].took = std::chrono::seconds{6};
    const CampaignResult result = try_all(workers);
    ASSERT_EQ(result.findings.size(), 1u);
    EXPECT_EQ(result.findings.front().tries, 2u);
}

TEST(WorkerCampaign, CountsWhatWasNotReachedOrDecidedAsNeitherRightNorWrong) {
    const PlannedFault missed = {{"XACK", 1}, Fault::answer_lost};
    const PlannedFault open = {{"XACK", 2}, Fault::answer_lost};
    Pretended workers;
    workers.outcomes[missed] = record_with(both_once);
    workers.outcomes[missed].was_struck = false;
    workers.outcomes[open].ending = Record::Ending::undecided;
    const CampaignResult result = try_all(workers);
    std::map<Tried::Outcome, int> counts;
    for (const Tried& tried : result.tried) ++counts[tried.outcome];
    EXPECT_THAT(counts, UnorderedElementsAre(Pair(Tried::Outcome::as_promised, 6),
                                             Pair(Tried::Outcome::not_reached, 1),
                                             Pair(Tried::Outcome::undecided, 1)));
}

/// A campaign in which every fault fired and broke nothing.
class CoverageGaps : public testing::Test {
protected:
    CoverageGaps() {
        Pretended workers;
        result = try_all(workers);
        result.baseline.settling = {"XACK"};
    }
    std::vector<Gap> gaps(const tester::Setup& setup = {}) const {
        return gaps_of(result, {.faults = {Fault::killed_before}, .expected = both_once}, setup,
                       {.own_gaps = message_gaps(setup, result.baseline, {})}, "");
    }

    CampaignResult result;
};

TEST_F(CoverageGaps, AreEmptyWhenEveryStepWasTested) {
    EXPECT_THAT(gaps(), IsEmpty());
    EXPECT_TRUE(passes(result, gaps()));
    result.tried.back().outcome = Tried::Outcome::not_reached;
    EXPECT_FALSE(passes(result, gaps()));
}

TEST_F(CoverageGaps, PreventAPassIfTheAcknowledgementIsNotAStep) {
    result.baseline.settling = {"XDEL"};
    ASSERT_EQ(gaps().size(), 1u);
    EXPECT_THAT(gaps().front().text, HasSubstr("XDEL"));
    EXPECT_FALSE(passes(result, gaps()));
}

TEST_F(CoverageGaps, PreventAPassIfNoWorkerUsedTheDatabase) {
    const auto found = gaps({.postgres = "postgres://localhost/shop"});
    ASSERT_EQ(found.size(), 1u);
    EXPECT_EQ(found.front().kind, Gap::Kind::database);
    EXPECT_FALSE(passes(result, found));
}

TEST_F(CoverageGaps, NameAnUnusedOptionAndStillAllowAPass) {
    const auto found = gaps({.answer = "{}"});
    ASSERT_EQ(found.size(), 1u);
    EXPECT_THAT(found.front().text, HasSubstr("--answer"));
    EXPECT_TRUE(passes(result, found));
}

const Case recorded = {
    .setup = {.workers = 3,
              .messages = 5,
              .message = "id=\"p {n}\"",
              .poison = "id={n} bad=1",
              .stream = "jobs",
              .effects = "cat 'my file'",
              .effects_in = {},
              .answer = "{}",
              .is_supervised = true,
              .patience = std::chrono::seconds{30}},
    .fault = PlannedFault{{"XGROUP CREATE", 2, 3}, Fault::paused},
    .clock = Clock::stands,
    .breach = {Promise::none_lost, 4},
};

TEST(WorkerCase, IsReadAsItWasWritten) {
    EXPECT_EQ(read_case(write_case(recorded), "case.json"), recorded);
    Case calm = recorded;
    calm.fault.reset();
    calm.clock = Clock::runs;
    EXPECT_EQ(read_case(write_case(calm), "case.json"), calm);
}

/// As the first version was written.
constexpr const char* first_case = R"({
  "worker_case": 1,
  "workers": 2,
  "messages": 3,
  "message": "order=o-{n}",
  "poison": "order=p-{n} cents=none",
  "stream": "orders",
  "redis": "real",
  "publish": "node publish.js {keys}",
  "postgres": "postgres://shop@localhost/shop",
  "effects": "cat done.txt",
  "answer": "{}",
  "restarts": true,
  "patience_s": 10,
  "fault": {"kind": "killed before", "command": "XACK", "message": 1, "occurrence": 1},
  "breach": {"what": "TWICE", "message": 1}
}
)";

TEST(WorkerCase, OfTheFirstVersionIsWrittenInTheNewest) {
    const Case first = read_case(first_case, "case.json");
    EXPECT_EQ(first.setup.publish, "node publish.js {keys}");
    EXPECT_EQ(first.fault, (PlannedFault{{"XACK", 1}, Fault::killed_before}));
    EXPECT_EQ(write_case(first), replaced(first_case, "\"worker_case\": 1", "\"worker_case\": 17"));
}

TEST(WorkerCase, KeepsFaultsAtTheStartAndSeveralFaults) {
    Case overtaken = recorded;
    overtaken.breach.promise = Promise::none_overtaken;
    EXPECT_EQ(read_case(write_case(overtaken), "case.json"), overtaken);
    Case start = recorded;
    start.fault->at.message = 0;
    EXPECT_EQ(read_case(write_case(start), "case.json"), start);
    Case pair = recorded;
    pair.then = {{{"XACK", 1, 2}, Fault::answer_lost}, {{"XACK", 3}, Fault::paused}};
    EXPECT_EQ(read_case(write_case(pair), "case.json"), pair);
}

TEST(WorkerCase, KeepsInferredStepsAndTheStartTimeout) {
    Case inferred = recorded;
    inferred.fault->at.is_inferred = true;
    Case timed = recorded;
    timed.setup.start_timeout = std::chrono::seconds{90};
    for (const Case& each : {inferred, timed}) {
        EXPECT_EQ(read_case(write_case(each), "case.json"), each);
    }
}

TEST(WorkerCase, KeepsOutagesDeafWorkersAndTheOptionsForTime) {
    std::vector<Case> cases(7, recorded);
    cases[0].fault = {{"XACK", 1}, Fault::short_outage};
    cases[1].fault = {{"idle"}, Fault::empty_restart};
    cases[2].fault = {{"publish", 2}, Fault::published_twice};
    cases[3].then = {{{"idle (HTTP)"}, Fault::long_outage}};
    cases[4].breach = {Promise::none_deaf, 0};
    cases[5].setup.is_real_time = true;
    cases[6].setup.horizon = std::chrono::seconds{60};
    for (const Case& each : cases) {
        EXPECT_EQ(read_case(write_case(each), "case.json"), each);
    }
}

TEST(WorkerCase, RefusesAFaultAtAMomentThatCannotHaveIt) {
    for (const PlannedFault& fault : {PlannedFault{{"XACK", 1}, Fault::published_twice},
                                      PlannedFault{{"XACK", 1}, Fault::empty_restart},
                                      PlannedFault{{"publish", 1}, Fault::short_outage},
                                      PlannedFault{{"idle"}, Fault::paused}}) {
        Case wrong = recorded;
        wrong.fault = fault;
        EXPECT_THAT([&] { read_case(write_case(wrong), "case.json"); },
                    ThrowsMessage<scenarios::BadInput>(HasSubstr("/fault/command")));
    }
}

std::string with(std::string_view found, std::string_view replacement) {
    std::string text = write_case(recorded);
    return text.replace(text.find(found), found.size(), replacement);
}

TEST(WorkerCase, SaysWhatIsWrongWithAFile) {
    const auto refusal = [](const std::string& text, const std::vector<std::string>& words) {
        for (const std::string& word : words)
            EXPECT_THAT([&] { read_case(text, "case.json"); },
                        ThrowsMessage<scenarios::BadInput>(HasSubstr(word)));
    };
    refusal(with("\"worker_case\": 17", "\"worker_case\": 18"), {"case.json:2", "version 18"});
    refusal(with("\"workers\": 3", "\"workers\": 0"), {"case.json:3", "from 1 to 16"});
    refusal(with("\"paused\"", "\"pausd\""), {"/fault/kind", "\"pausd\"", "'paused'"});
    refusal(with("\"stream\"", "\"straem\""), {"'straem'", "'stream'"});
    refusal(with("\"breach\"", "\"then\": {}, \"breach\""), {"/then", "a list of faults"});
    refusal(with("\"breach\"", "\"then\": [{}], \"breach\""), {"/then/0", "'command' is missing"});
    refusal("{}", {"'worker_case' is missing"});
    refusal("[]", {"found a list"});
}

TEST(KnownBreaches, AreNoFindingsWhileOthersAre) {
    const PlannedFault culprit = {{"XACK", 2}, Fault::killed_before};
    Pretended workers;
    workers.outcomes[culprit] = record_with({{1, 1}, {2, 2}});
    const auto try_knowing = [&](const std::string& known) {
        CampaignResult result;
        try_every_fault([&](const TrialPlan& plan) { return workers.run(plan); },
                        {.faults = {Fault::killed_before},
                         .known = KnownBreaches(known, "known.txt"),
                         .expected = both_once},
                        [](const Record&) {}, result);
        return result.findings.size();
    };
    EXPECT_EQ(try_knowing("# accepted\nTWICE  killed before  XACK\n"), 0u);
    EXPECT_EQ(try_knowing("TWICE killed before XADD\nLOST killed before XACK"), 1u);
}

TEST(KnownBreaches, AreReadAsTheyAreWritten) {
    KnownBreaches known;
    known.add({Promise::none_twice},
              {.fault = PlannedFault{{"XGROUP CREATE", 1}, Fault{"memory full"}}});
    known.add({Promise::all_at_work}, {.fault = PlannedFault{{"XACK", 3}, Fault::answer_lost}});
    known.add({Promise::none_lost}, {.fault = PlannedFault{{"XACK", 3}, Fault::answer_lost},
                                     .then = {{{"POST /charges", 1}, Fault::paused}}});
    EXPECT_THAT(known.text(), HasSubstr("LOST  answer lost  XACK, then paused  POST /charges\n"));
    EXPECT_EQ(KnownBreaches(known.text(), "known.txt").text(), known.text());
    EXPECT_THAT([] { KnownBreaches("\nTWICE killed XACK", "known.txt"); },
                ThrowsMessage<scenarios::BadInput>(HasSubstr("known.txt:2: found 'killed XACK'")));
}

TEST(KnownBreaches, AreReadAsPeopleWriteThem) {
    const auto accepts = [](const std::string& text, const std::string& step) {
        return KnownBreaches(text, "known.txt")
            .has({Promise::none_twice, 1},
                 {.fault = PlannedFault{{step, 1}, Fault::killed_before}});
    };
    for (const char* const text :
         {"# ours\rTWICE  killed before  XACK\r", "# ours\r\nTWICE  killed before  XACK\r\n",
          "twice  Killed Before  xack", "TWICE\tkilled-before\tXACK\t# see #12, then fix it",
          "Version 2 # new\nTWICE  killed before  XACK # known"})
        EXPECT_TRUE(accepts(text, "XACK")) << text;
    EXPECT_FALSE(accepts("TWICE  killed before  XADD # not XACK", "XACK"));
    EXPECT_TRUE(accepts("TWICE  killed before  basic.ack #orders", "basic.ack #orders"));
    EXPECT_TRUE(accepts("TWICE  killed before  EVAL (Step #2) # ours", "EVAL (Step #2)"));
    EXPECT_THAT([] { KnownBreaches("\r\n\rTWICE killed", "known.txt"); },
                ThrowsMessage<scenarios::BadInput>(HasSubstr("known.txt:3: ")));
    EXPECT_THAT([] { KnownBreaches(std::string_view("T\0W\0", 4), "known.txt"); },
                ThrowsMessage<scenarios::BadInput>(HasSubstr("known.txt:1: found UTF-16")));
}

TEST(KnownBreaches, AllowOnlyThePoisonMessageToBeLostWithoutAFault) {
    const Breach poison = {Promise::none_lost, 1, true};
    const TrialPlan kill = {.fault = PlannedFault{{"XACK", 2}, Fault::killed_before}};
    KnownBreaches written;
    written.add(poison, {});
    EXPECT_THAT(written.text(), HasSubstr("version 13\nLOST  poison message\n"));
    const KnownBreaches known(written.text(), "known.txt");
    EXPECT_TRUE(known.has(poison, kill));
    EXPECT_FALSE(known.has({Promise::none_lost, 2}, kill));
    EXPECT_THAT(known.given_up(), IsEmpty());
    EXPECT_THAT(KnownBreaches("TWICE no fault", "known.txt").given_up(),
                ElementsAre(Promise::none_twice));
    EXPECT_THROW(KnownBreaches("DEAF no fault", "known.txt"), scenarios::BadInput);
}

TEST(KnownBreaches, TakeTheLongestNameOfAFault) {
    const KnownBreaches known("TWICE  failed in part  DeleteMessageBatch orders", "known.txt");
    const PlannedFault fault = {{"DeleteMessageBatch orders", 1}, Fault{"failed in part"}};
    EXPECT_TRUE(known.has({Promise::none_twice, 1}, {.fault = fault}));
}

TEST(KnownBreaches, AreWrittenInTheNewestVersion) {
    KnownBreaches known;
    known.add({Promise::none_deaf}, {.fault = PlannedFault{{"idle"}, Fault::long_outage}});
    known.add({Promise::none_twice},
              {.fault = PlannedFault{{"publish", 1}, Fault::published_twice}});
    EXPECT_THAT(known.text(), HasSubstr("\nversion 13\n"));
    EXPECT_EQ(KnownBreaches(known.text(), "known.txt").text(), known.text());
    EXPECT_THAT([] { KnownBreaches("\nversion 14", "known.txt"); },
                ThrowsMessage<scenarios::BadInput>(HasSubstr("known.txt:2: found version '14'")));
}

}  // namespace processes_test
}  // namespace redeliver::tester
