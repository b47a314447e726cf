// The trials without faults of an application, and what they teach.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/tester/scripted_job.h"

namespace redeliver::tester {
namespace baselines_test {

using namespace std::chrono_literals;
using recorded::ScriptedJob;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::ThrowsMessage;

Record with_steps(const std::vector<std::string>& names) {
    Record record = recorded::record_of({});
    for (const std::string& name : names) record.events.push_back({.what = name});
    return record;
}

TEST(RequestProfile, ExpectsNoStepThatOnlyAFreshProcessTakes) {
    const Record fresh = with_steps({"SELECT settings", "INSERT"});
    const Record kept = with_steps({"INSERT"});
    RequestProfile profile;
    profile.learn({&fresh, &kept});
    EXPECT_TRUE(profile.has_all_steps(with_steps({"INSERT", "ROLLBACK"})));
    EXPECT_FALSE(profile.has_all_steps(with_steps({"SELECT settings"})));
}

TEST(RequestProfile, TakesATimerForNewOnlyIfNoBaselineHasAsMany) {
    RequestProfile profile;
    profile.learn_timers({{"api", {2, 0}}});
    profile.learn_timers({{"api", {1, 1}}});
    EXPECT_FALSE(profile.has_new_timer({{"api", {2, 1}}}));
    EXPECT_TRUE(profile.has_new_timer({{"api", {3, 0}}}));
    EXPECT_TRUE(profile.has_new_timer({{"worker", {0, 0}}}));
}

TEST(ServiceRoles, DoublesServicesThatReactAndNoScheduler) {
    tester::Setup setup = ScriptedJob::two_services();
    const Record baseline = {
        .events = {{.at = 1ms, .message = 1, .service = "api", .connection = 1},
                   {.at = 60s, .message = 1, .service = "worker", .connection = 2}}};
    EXPECT_THAT(ServiceRoles().scalable_in(baseline, setup), ElementsAre("api"));
    setup.replicas = {"api=1"};
    EXPECT_THAT(ServiceRoles().scalable_in(baseline, setup), IsEmpty());
}

TEST(BackgroundWork, StoresTheIdleWatchAndOnlyTheSecondStart) {
    ScriptedJob it;
    it.change = [](const TrialPlan&, Record& record) { record.later_timers["worker"] = 24h; };
    it.background.watch_idle();
    it.prepare({Processes::fresh});
    EXPECT_EQ(it.job.evidence->find(Purpose::idle, 1), nullptr);
    it.background.start_second_time();
    EXPECT_EQ(it.job.evidence->unlocked().with(Purpose::idle).size(), 2U);
    EXPECT_THAT(it.facts.roles.with_long_timers, ElementsAre("worker"));
}

TEST(BackgroundWork, WatchesTheScheduleOnlyAfterWritesWithoutARequest) {
    ScriptedJob quiet;
    quiet.background.watch_idle();
    EXPECT_FALSE(quiet.background.watch_schedule());

    ScriptedJob busy;
    busy.writes_without_request = ScriptedJob::order;
    busy.background.watch_idle();
    EXPECT_TRUE(busy.background.watch_schedule());
}

TEST(BackgroundWork, RefusesAScheduleWithoutAnEffect) {
    ScriptedJob it({.messages = 1, .services = {"cron: sleep 600"}, .is_scheduled = true});
    EXPECT_THAT([&] { it.background.find_scheduled_runs(); },
                ThrowsMessage<NotTestable>(HasSubstr("no scheduled run has an effect")));
}

Record learn(ScriptedJob& it) {
    it.background.watch_idle();
    const Record first = it.baselines.run_first();
    it.background.start_second_time();
    it.asked.clear();
    return it.baselines.learn_by_data(first);
}

TEST(ApplicationBaselines, NeedNoFurtherStartIfKeptProcessesAgree) {
    ScriptedJob it;
    learn(it);
    EXPECT_THAT(it.asked, ElementsAre("request", "request", "probe", "request"));
    EXPECT_NE(it.job.evidence->reference(), nullptr);
    EXPECT_FALSE(it.job.evidence->facts().needs_fresh_processes);
    EXPECT_TRUE(it.baselines.take_spare(Processes::fresh));
    EXPECT_FALSE(it.baselines.take_spare(Processes::fresh));
}

TEST(ApplicationBaselines, AskForFreshProcessesIfAServiceRemembersARequest) {
    ScriptedJob it;
    ClientId served{};
    it.writes = [&](int n) {
        const ClientId api = it.worker("api").client;
        return std::exchange(served, api) == api ? recorded::Writes() : ScriptedJob::order(n);
    };
    learn(it);
    EXPECT_THAT(it.asked, Contains("start for the baselines"));
    EXPECT_TRUE(it.job.evidence->facts().needs_fresh_processes);
}

TEST(ApplicationBaselines, RefuseEachHostThatIsNotIgnored) {
    ScriptedJob it;
    it.setup.ignored = {"metrics.test"};
    it.refused = {"metrics.test"};
    it.background.watch_idle();
    EXPECT_NO_THROW(it.baselines.run_first());
    it.refused = {"metrics.test", "bank.test"};
    EXPECT_THAT([&] { it.baselines.run_first(); },
                ThrowsMessage<NotTestable>(HasSubstr("could not reach bank.test, so")));
}

Setup with_flow() { return {.messages = 1, .services = {"api: sleep 600"}, .flows = {"true"}}; }

TEST(FlowOperations, RefuseAFlowThatSendsNoRequest) {
    ScriptedJob it(with_flow());
    it.change = [&](const TrialPlan&, Record&) {
        it.pool.stop(it.worker(std::string(prepare_name)));
    };
    const auto all = [](const std::string&, std::size_t) { return FoundOperation::State::chosen; };
    EXPECT_THAT([&] { it.operations.survey(all); },
                ThrowsMessage<NotTestable>(HasSubstr("the flow 'true' sends no HTTP/1 request")));
    // The idle watch has come first, so that the flow's writes do not pass for background.
    EXPECT_NE(it.job.evidence->find(Purpose::idle), nullptr);
}

TEST(FlowOperations, PassTheSharedWaitBeforeAnotherOperationGetsItsTurn) {
    ScriptedJob it(with_flow());
    it.add_baselines();
    it.shared_wait.set_omission({.processes = live_services(it.pool)});
    it.shared_wait.store({{}, it.next_record(it.writes)});
    it.operations.park();
    EXPECT_THAT(it.asked, ElementsAre("wait"));
}

}  // namespace baselines_test
}  // namespace redeliver::tester
