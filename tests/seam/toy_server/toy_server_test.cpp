// A server that the tester does not know, with a fault and a backlog of its own.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/campaign/run.h"
#include "tester/evidence/server_faults.h"
#include "tester/world/servers/http_stub.h"
#include "tests/seam/toy_server/toy_queue.h"
#include "tests/source_root.h"

namespace redeliver::tester {
namespace {

const Fault shredded{toy::shredded.name};

Result test_worker(const std::string& habit, std::vector<Fault> only = {}) {
    const std::string worker = house::source_root() / "tests/seam/toy_server/worker.py";
    const Topology topology = {
        .services = {{.command = {"python3", worker, habit}, .broker = "Toy"}},
        .servers = {{"Toy", [](const auto&) { return std::make_unique<toy::Queue>(); },
                     toy::faults},
                    {"HTTP", [](const auto&) { return http_stub(); }, http_stub_faults()}},
        .entry = "Toy"};
    Listener listener;
    return run({.setup = {.messages = 1},
                .only = std::move(only),
                .jobs = 1,
                .folder = testing::TempDir() + "redeliver-toy-server"},
               topology, listener);
}

TEST(ToyServer, PassesARightWorkerUnderItsOwnFaultAndTheGeneralOnes) {
    const Result result = test_worker("waits");
    ASSERT_TRUE(result.campaign) << result.summary.stopped;
    EXPECT_TRUE(result.summary.passes);
    std::vector<std::string> tried;
    for (const Tried& each : result.campaign->tried)
        tried.push_back(std::string(each.fault.fault.name) + " " + each.fault.at.command);
    EXPECT_THAT(tried, testing::IsSupersetOf({"shredded TAKE", "killed before DONE",
                                              "failed POST /charges", "long outage idle"}));
}

TEST(ToyServer, FindsTheLossThatItsOwnFaultCauses) {
    const Result result = test_worker("drops", {shredded, Fault::killed_before});
    ASSERT_TRUE(result.campaign) << result.summary.stopped;
    ASSERT_EQ(result.campaign->findings.size(), 1U);
    const Finding& finding = result.campaign->findings.front();
    EXPECT_EQ(finding.breach.promise, Promise::none_lost);
    EXPECT_EQ(finding.plan.fault, (PlannedFault{{"TAKE", 1}, shredded}));
    EXPECT_TRUE(finding.is_confirmed());
    EXPECT_THAT(finding.record.events,
                testing::Contains(testing::Field(&Event::sentence, toy::shredded.sentence)));
}

}  // namespace
}  // namespace redeliver::tester
