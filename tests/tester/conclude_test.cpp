#include "tester/trial/decide/conclude.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/tester/snapshots.h"

namespace redeliver::tester {
namespace conclude_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

class ConcludeTest : public testing::Test, protected Scene {
protected:
    Record ending(const Messages& left = {}) {
        Record record;
        conclusion = conclude(trial, known, left, record);
        return record;
    }

    Conclusion conclusion;
};

TEST_F(ConcludeTest, SaysWhereAMessageIsLeftAndForWhom) {
    pending().worker().service = "billing";
    const Record record = ending({1});
    EXPECT_EQ(record.ending, Record::Ending::unfinished);
    EXPECT_THAT(record.last_seen_in, ElementsAre(Pair(1, "orders")));
    EXPECT_THAT(record.owed_to, ElementsAre(Pair(1, "billing")));
}

TEST_F(ConcludeTest, LetsALibraryKeepAMessageAsFailedAndSaysSo) {
    library().put("failed", State::untracked);
    EXPECT_EQ(ending({1}).ending, Record::Ending::settled);
    EXPECT_THAT(conclusion.taken_for_dead_letters, ElementsAre("failed"));
}

TEST_F(ConcludeTest, GivesUpAJobByWhereItRestsAndNotByTheName) {
    library().missing().put("parked", State::untracked);
    trial.faults.recurring = {.at = {"SET", 1}, .times = 2, .most = 2};
    EXPECT_THAT(ending({1}).given_up, ElementsAre(Pair(1, "parked")));
    EXPECT_THAT(ending({1}).left, IsEmpty());
    known.visited = {"parked"};
    EXPECT_THAT(ending({1}).left, ElementsAre(1));
    known.visited = {};
    trial.faults.recurring->times = 1;
    EXPECT_THAT(ending({1}).given_up, IsEmpty());
}

TEST_F(ConcludeTest, TakesAJobWithOnlyItsRecordForStuck) {
    library().missing().put("job:{}", State::untracked).is_own = true;
    trial.backlog->queues = {"job:{}"};
    EXPECT_THAT(ending().left, ElementsAre(1));
    known.lasting_records = {"job:{}"};
    EXPECT_THAT(ending().left, IsEmpty());
}

TEST_F(ConcludeTest, DoubtsInRealTimeWhatATimerMayStillRecover) {
    library().real_time().pending();
    EXPECT_EQ(ending({1}).ending, Record::Ending::unfinished);
    worker().activity->threads = 2;
    EXPECT_THAT(ending({1}).why, HasSubstr("a message stayed in 'orders' for 10 s"));
}

TEST_F(ConcludeTest, DoubtsInRealTimeAWorkerThatKeepsLooking) {
    real_time().pending().trial.progress.has_onlooker = true;
    EXPECT_THAT(ending({1}).why, HasSubstr("keeps looking at a pending message"));
}

TEST_F(ConcludeTest, NeedsNoCommitOfAMessageThatIsDone) {
    log().put("orders", State::delivered);
    EXPECT_THAT(ending().left, IsEmpty());
    missing();
    EXPECT_THAT(ending().left, ElementsAre(1));
    real_time();
    EXPECT_THAT(ending().why, HasSubstr("was not processed within 10 s"));
}

TEST_F(ConcludeTest, TakesForLostWhatOnlyADesertedGroupOwes) {
    log().pending().groups().subscribers = {{"billing", false}, {"billing-2", true}};
    const Record record = ending();
    EXPECT_TRUE(record.has_new_group);
    EXPECT_THAT(record.left, IsEmpty());
}

TEST_F(ConcludeTest, FollowsAMessageIntoATopicThatNobodyReads) {
    log().missing().put("parked", State::untracked);
    const Record record = ending();
    EXPECT_THAT(record.in_unread_topic, ElementsAre(1));
    EXPECT_THAT(record.last_seen_in, ElementsAre(Pair(1, "parked")));
}

TEST_F(ConcludeTest, WantsThePoisonMessageInAnotherTopic) {
    log().message(2) = {.key = "p-2", .role = Role::poison};
    put("orders", State::settled, 2);
    EXPECT_TRUE(ending().is_poison_dropped);
    put("parked", State::untracked, 2);
    EXPECT_FALSE(ending().is_poison_dropped);
}

TEST_F(ConcludeTest, LetsThePoisonMessageHoldUpOthersOnlyIfOrderMatters) {
    log().baseline().message(2) = {.key = "p-2", .role = Role::poison};
    trial.count.first_effect = 61s;
    EXPECT_EQ(ending().held_up, 61s);
    trial.plan.is_ordered = true;
    EXPECT_EQ(ending().held_up, 0s);
}

TEST_F(ConcludeTest, BlamesTheWorkerOutsideTheGroupOrElseAllMembers) {
    add_worker();
    log().trial.memory.has_given_up_on_members = true;
    EXPECT_FALSE(ending().is_deafness_hidden);
    EXPECT_THAT(conclusion.deaf, ElementsAre(0, 1));
    groups().members.erase(worker(1).port);
    EXPECT_TRUE(ending().is_deafness_hidden);
    EXPECT_THAT(conclusion.deaf, ElementsAre(1));
}

}  // namespace conclude_test
}  // namespace redeliver::tester
