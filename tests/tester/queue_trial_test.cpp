// Trials in front of a real Redis: small workers in Python, with a queue in a list.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <vector>

#include "tester/campaign/running/process_runner.h"
#include "tester/verdict/checks.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"
#include "tests/tester/workers.h"

namespace redeliver::tester {
namespace queue_trial_test {

using namespace std::chrono_literals;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

class QueueTrialTest : public testing::Test {
protected:
    void SetUp() override {
        if (std::system("command -v redis-server >/dev/null") != 0)
            GTEST_SKIP() << "there is no redis-server";
    }

    /// Two workers with this mistake, and three messages.
    ProcessRunner workers(const std::string& mistake, std::chrono::seconds patience = 10s) const {
        const std::string worker =
            (house::source_root() / "tests/workers/queue_worker.py").string();
        const tester::Setup setup = {.redis = "real",
                                     .publish = "python3 " + worker + " publish {keys}",
                                     .effects_in = "paid",
                                     .patience = patience};
        return runner_of({"python3", worker, mistake, "{name}"}, setup, folder_.path());
    }
    static std::vector<Breach> breaches(ProcessRunner& workers, const PlannedFault& fault) {
        const Record record = workers.run({.fault = fault});
        EXPECT_TRUE(record.was_struck);
        return judge(record, {{1, 1}, {2, 1}, {3, 1}});
    }

    const PlannedFault killed_at_work = {{"SADD", 1}, Fault::killed_before};

private:
    cli::TemporaryFolder folder_;
};

TEST_F(QueueTrialTest, KnowsStepsByWhatTheyNameOrGet) {
    ProcessRunner right = workers("none");
    const Record record = right.run({});
    EXPECT_EQ(record.ending, Record::Ending::settled);
    EXPECT_EQ(record.effects, (Effects{{1, 1}, {2, 1}, {3, 1}}));
    for (std::uint32_t message = 1; message <= 3; ++message) {
        EXPECT_THAT(record.steps, Contains(Step{"SADD", message}));
        EXPECT_THAT(record.steps, Contains(Step{"LREM", message}));
        EXPECT_FALSE(record.traits.at({"SADD", message}).is_late);
    }
    EXPECT_TRUE(record.traits.at({"BLMOVE", 1}).is_late);
}

TEST_F(QueueTrialTest, WaitsUntilARestartedWorkerHasDoneWhatWasLeft) {
    ProcessRunner right = workers("none");
    right.run({});
    EXPECT_THAT(breaches(right, killed_at_work), IsEmpty());
    EXPECT_THAT(breaches(right, {{"LREM", 2}, Fault::answer_lost}), IsEmpty());
}

TEST_F(QueueTrialTest, SeesWhatDiesWithItsWorker) {
    ProcessRunner wrong = workers("pops");
    wrong.run({});
    EXPECT_THAT(breaches(wrong, killed_at_work), ElementsAre(Breach{Promise::none_lost, 1}));
}

TEST_F(QueueTrialTest, SeesWhatNobodyLooksAtAgain) {
    ProcessRunner wrong = workers("forgets", 3s);
    wrong.run({});
    EXPECT_THAT(breaches(wrong, killed_at_work), ElementsAre(Breach{Promise::none_stuck, 1}));
}

TEST_F(QueueTrialTest, LetsTheServerForgetAStep) {
    ProcessRunner right = workers("none");
    right.run({});
    // It is done again, and noted in a set.
    EXPECT_THAT(breaches(right, {{"LREM", 2}, Fault{"forgotten"}}), IsEmpty());
    // The effect itself was in the server.
    EXPECT_THAT(breaches(right, {{"SADD", 2}, Fault{"forgotten"}}), IsEmpty());
}

TEST_F(QueueTrialTest, LetsTheServerRunOutOfMemory) {
    ProcessRunner right = workers("none");
    right.run({});
    const Record record = right.run({.fault = PlannedFault{{"SADD", 1}, Fault{"memory full"}}});
    EXPECT_TRUE(record.was_struck);
    // The client takes every refusal for its end.
    EXPECT_FALSE(record.ended.empty());
}

}  // namespace queue_trial_test
}  // namespace redeliver::tester
