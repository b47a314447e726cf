// Recognising messages by their keys, and by the ids that brokers and queue libraries give them.

#include "tester/evidence/messages/message_tracker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace redeliver::tester {
namespace message_tracker_test {

using model::Place;
using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;
using testing::Pair;

const std::string first_id = "7c1ab2a5-6b3a-4b0e-9f5d-0b2a2a4f4f11";
const std::string second_id = "e0e6a8f0-22a1-4c55-8f0e-57c7e4fd3c22";
const std::string shared_id = "5bd40d9f-3d0c-3c88-8f2b-0d5e8ac0f8e1";

/// A short form of what Celery puts into its list.
model::Item task(const std::string& order, const std::string& tag) {
    return {.text = R"({"args": ")" + order + R"(", "delivery_tag": ")" + tag +
                    R"(", "reply_to": ")" + shared_id + "\"}"};
}

class MessageTrackerTest : public testing::Test {
protected:
    MessageTrackerTest() {
        tracker.add("o-1");
        tracker.add("o-2");
    }
    void learn(const std::vector<Place>& published) {
        std::set<std::string> common_ids;
        tracker.learn_ids({}, published, common_ids);
    }
    Messages named_by(const std::string& text) {
        return tracker.named_by(model::Request{.texts = {text}});
    }

    MessageTracker tracker;
};

TEST_F(MessageTrackerTest, KnowsMessagesByTheirKeys) {
    EXPECT_THAT(named_by("paid:o-2"), ElementsAre(2));
    EXPECT_THAT(named_by("o-2 o-1"), ElementsAre(1, 2));
    EXPECT_THAT(named_by("paid:o-17"), IsEmpty());
    EXPECT_EQ(tracker.generalised("paid:o-2"), "paid:{}");
}

TEST_F(MessageTrackerTest, PrefersTheBrokersIdsToKeysInTheText) {
    tracker.add_item(2, {.id = "orders 2-1", .short_id = "2-1"});
    EXPECT_THAT(tracker.named_by(model::Request{.texts = {"o-1"}, .item_ids = {"orders 2-1"}}),
                ElementsAre(2));
    EXPECT_THAT(named_by("seen:2-1"), ElementsAre(2));
}

TEST_F(MessageTrackerTest, KnowsMessagesByTheIdsThatALibraryGivesThem) {
    learn({{.kind = Place::Kind::list,
            .name = "celery",
            .items = {task("o-1", first_id), task("o-2", second_id)}}});
    EXPECT_THAT(named_by("result:" + first_id), ElementsAre(1));
    EXPECT_THAT(named_by(second_id), ElementsAre(2));
    EXPECT_THAT(named_by(shared_id), IsEmpty());
}

TEST_F(MessageTrackerTest, LearnsNothingFromAnItemThatNamesSeveralMessages) {
    learn({{.kind = Place::Kind::list, .name = "celery", .items = {task("o-1 o-2", first_id)}}});
    EXPECT_THAT(named_by(first_id), IsEmpty());
}

TEST_F(MessageTrackerTest, FindsNumberedJobsWhereTheyAreListed) {
    learn({{.kind = Place::Kind::map,
            .name = "bull:payments:7",
            .items = {{.text = "data", .value = R"({"order":"o-2"})"}}}});
    EXPECT_THAT(tracker.locate(std::vector<model::Place>{
                    {.kind = Place::Kind::list, .name = "active", .items = {{.text = "7"}}},
                    {.kind = Place::Kind::set, .name = "workers", .items = {{.text = "here"}}}}),
                ElementsAre(Pair(2, ElementsAre(Field(&Location::place, "active")))));
}

}  // namespace message_tracker_test
}  // namespace redeliver::tester
