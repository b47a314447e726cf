#include <gmock/gmock.h>

#include "model/sqs/core/service.h"

namespace redeliver::model::sqs {
namespace service_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;

// What takes too long for the conformance test, which runs in real time.
class SqsService : public testing::Test {
protected:
    SqsService() { service.advance(sim::wall_start); }

    void wait(sim::Duration time) { service.advance(service.now() + time); }

    std::vector<std::string> receive(const std::string& queue) {
        std::vector<std::string> bodies;
        for (const StoredMessage& stored : service.receive(queue, {.max_messages = 10}))
            bodies.push_back(stored.message.body);
        return bodies;
    }

    Service service;
};

TEST_F(SqsService, HidesAMessageForExactlyTheVisibilityTimeout) {
    service.set_queue("q", {});
    service.send("q", {"a"});
    receive("q");
    EXPECT_EQ(service.next_deadline(), sim::wall_start + 30s);

    wait(30s - 1us);
    EXPECT_THAT(receive("q"), IsEmpty());
    wait(1us);
    EXPECT_THAT(receive("q"), ElementsAre("a"));
}

TEST_F(SqsService, ExtendsATimeoutToTwelveHoursAfterTheReceive) {
    service.set_queue("q", {.visibility_timeout = 2h});
    const Receipt receipt = {service.send("q", {"a"}), 1};
    wait(5h);
    receive("q");
    wait(1h);

    EXPECT_EQ(service.change_visibility("q", receipt, 11h + 1s), VisibilityChange::too_long);
    EXPECT_EQ(service.change_visibility("q", receipt, 11h), VisibilityChange::changed);
}

TEST_F(SqsService, ForgetsADeduplicationIdAfterFiveMinutes) {
    service.set_queue("q", {.is_fifo = true});
    const MessageId first = service.send("q", {.body = "a", .deduplication_id = "d"});
    wait(5min - 1us);
    EXPECT_EQ(service.send("q", {.body = "b", .deduplication_id = "d"}), first);
    wait(1us);
    service.send("q", {.body = "c", .deduplication_id = "d"});

    EXPECT_THAT(receive("q"), ElementsAre("a", "c"));
}

TEST_F(SqsService, CountsTheRetentionOfADeadLetterFromTheSendUnlessTheQueueIsFifo) {
    for (const bool is_fifo : {false, true}) {
        service.set_queue("dead", {.is_fifo = is_fifo});
        service.set_queue(
            "q", {.is_fifo = is_fifo, .dead_letter_queue = "dead", .max_receive_count = 1});
        service.send("q", {"a"});
        receive("q");
        wait(24h);
        receive("q");
        wait(3 * 24h);

        EXPECT_EQ(receive("dead").size(), is_fifo ? 1U : 0U);
    }
}

TEST_F(SqsService, RepeatsAReceiveWithTheSameAttemptIdForFiveMinutes) {
    service.set_queue("q", {.is_fifo = true, .visibility_timeout = 1h});
    service.send("q", {"a"});
    const Receive attempt{.attempt_id = "first"};
    service.receive("q", attempt);

    wait(5min - 1us);
    EXPECT_THAT(service.receive("q", {.attempt_id = "other"}), IsEmpty());
    EXPECT_THAT(service.receive("q", attempt),
                ElementsAre(Field(&StoredMessage::receive_count, 1U)));
    wait(1us);
    EXPECT_THAT(service.receive("q", attempt), IsEmpty());
}

TEST_F(SqsService, ReportsWhatHappensToAMessage) {
    service.set_queue("dead", {});
    service.set_queue("q", {.dead_letter_queue = "dead", .max_receive_count = 1});
    const MessageId id = service.send("q", {"a"});
    receive("q");
    wait(30s);
    receive("q");
    receive("dead");
    service.delete_message("dead", {id, 2});

    using enum Event::Kind;
    const auto is = [](Event::Kind kind) { return Field(&Event::kind, kind); };
    EXPECT_THAT(service.take_events(), ElementsAre(is(sent), is(received), is(visible_again),
                                                   is(dead_lettered), is(received), is(deleted)));
}

}  // namespace service_test
}  // namespace redeliver::model::sqs
