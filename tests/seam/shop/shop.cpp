// Systems with a workload, for test_shop.py. With the first argument --built-in, the shop is a
// second built-in system beside chat.

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include <redeliver/redeliver.h>

#include "memory_queue.h"

namespace shop {

using namespace std::chrono_literals;
using redeliver::SqlValue;
using Timer = redeliver::About::Timer;
using enum model::Meaning;

struct Charged {};

/// Stores payments in batches. It is also the system on which the cost of a message is measured.
struct Shop : redeliver::System {
    static constexpr std::string_view summary = "Payments in batches.";
    static constexpr bool runs_in_threads = true;
    static constexpr std::array<std::string_view, 4> default_promises = {
        "charged_at_most_once", "charged_none_lost", "charged_before_settling", "charged_in_order"};

    int replicas = setting("replication.factor", 3, {.says = "copies of a message", .most = 5});
    int in_sync = setting("min.insync.replicas", 2, {.says = "Copies that a write needs."});
    std::string acks = setting("acks", "all", {"0", "1", "all"}, {.mistakes = {"0"}});
    std::string deduplicates =
        setting("enable.deduplication", "true", {"true", "false"}, {.mistakes = {"false"}});
    int batch = setting("max.poll.records", 500);
    redeliver::Duration work_time =
        setting("work.ms", 0ms, {.least = 0, .most = 60'000'000, .timer = Timer::no});
    redeliver::Duration session = setting("session.timeout.ms", 45s, {.timer = Timer::threshold});
    redeliver::Duration poll = setting("max.poll.interval.ms", 5min, {.timer = Timer::threshold});
    redeliver::Duration retention = setting("retention.ms", 168h, {.timer = Timer::no});

    MemoryQueue queue{*this};
    redeliver::Database database{*this, R"(
        CREATE TABLE processed_messages (consumer text, message_id text, processed_at bigint,
                                         PRIMARY KEY (consumer, message_id));
        CREATE TABLE payments (order_id text, cents bigint))"};
    redeliver::Counter submissions = total("submissions");

    Shop() {
        if (in_sync > replicas) refuse("min.insync.replicas", "it exceeds replication.factor");
        workload("order-", "checkout", [this] { send(); });
        actor("payer", [this] { pay(); });
        counts_as<Charged>("payments");
        at_most_once<Charged>();
        none_lost<Charged>();
        settled_after<Charged>();
        in_sent_order<Charged>();
        done_within<Charged>(2s);
        dead_letters_are_deserved();
    }

    void send() {
        while (const auto order = next_arrival()) {
            submissions.add();
            if (acks != "0" || order->number != 2) queue.publish(order->id);
            MemoryQueue::note<accepted>(order->id);
        }
    }

    void pay() {
        auto client = database.client();
        while (true) {
            const auto count = std::min(queue.messages.size(), static_cast<std::size_t>(batch));
            if (count == 0) sleep_for(10ms);
            if (count == 0 || !charge(client, count)) {
                sleep_for(1ms);
                continue;
            }
            for (std::size_t each = 0; each < count; ++each) queue.settle_first();
        }
    }

    bool charge(redeliver::DatabaseClient& client, std::size_t count) {
        std::vector<SqlValue> marks;
        const std::int64_t time = now().time_since_epoch().count();
        for (std::size_t each = 0; each < count; ++each) {
            if (work_time > 0ms) work(queue.messages[each], work_time);
            marks.insert(marks.end(), {"payment", name_of(queue.messages[each]), time});
        }
        client.query("BEGIN");
        const auto marked = client.execute_batch(
            "INSERT INTO processed_messages VALUES ($1, $2, $3) ON CONFLICT DO NOTHING", marks);
        std::vector<SqlValue> payments;
        for (std::size_t each = 0; marked.arrived() && each < marked->affected.size(); ++each)
            if (marked->affected[each] == 1 || deduplicates == "false")
                payments.insert(payments.end(), {marks[3 * each + 1], 999});
        const auto paid = client.execute_batch("INSERT INTO payments VALUES ($1, $2)", payments);
        return client.query("COMMIT").arrived() && marked.arrived() && marked->ok() &&
               paid.arrived() && paid->ok();
    }
};

/// Its consumer does to each message what the setting `does` says.
struct Scripted : redeliver::System {
    std::string does =
        setting("does", "charge",
                {"charge", "swap", "forward", "settle", "drop", "delay", "wait_for_deadline",
                 "stall", "crash_once", "spawn", "crash_sender", "give_up_poison"});
    redeliver::Duration delay = setting("delay", 10min, {.timer = Timer::no});
    std::string declares_delay = setting("declares_delay", "true", {"true", "false"});
    redeliver::Duration threshold =
        setting("threshold", 0s, {.least = 0, .timer = Timer::threshold});

    MemoryQueue queue{*this};
    redeliver::Counter submissions = total("submissions");
    bool has_crashed = false;

    Scripted() {
        if (declares_delay == "true") wait_for(delay);
        workload("order-", "checkout", [this] { send(); });
        actor("payer", [this] {
            for (;; sleep_for(100ms))
                if (!queue.messages.empty()) handle(queue.messages.front());
        });
        at_most_once<Charged>();
        none_lost<Charged>();
        settled_after<Charged>();
        in_sent_order<Charged>();
    }

    void send() {
        std::optional<MessageId> held;
        while (const auto order = next_arrival()) {
            submissions.add();
            if (does == "crash_sender" && !std::exchange(has_crashed, true)) crash();
            if (does == "give_up_poison" && order->content == model::Content::poison) {
                MemoryQueue::note<published>(order->id);
                spawn([id = order->id] {
                    sleep_for(1s);
                    MemoryQueue::note<dead_lettered>(id);
                });
                continue;
            }
            if (does == "swap" && !held) {
                held = order->id;
                continue;
            }
            queue.publish(message_named(name_of(order->id)).value());
        }
        if (held) queue.publish(*held);
    }

    void handle(MessageId order) {
        if (does == "stall") return;
        if (does == "crash_once" && !std::exchange(has_crashed, true)) crash();
        if (does == "wait_for_deadline") queue.deadline = world().now() + delay;
        if (does == "delay" || does == "wait_for_deadline")
            for (const auto due = now() + delay; now() <= due;) sleep_for(100ms);
        queue.deadline.reset();
        if (does == "forward" || does == "drop") MemoryQueue::note<published>(order);
        if (does == "drop") MemoryQueue::note<dropped>(order);
        if (does == "forward" || does == "drop" || does == "settle")
            MemoryQueue::note<settled>(order);
        if (does == "spawn") {
            spawn([this, order] { record(order, Charged{}); });
            sleep_for(1ms);
        } else {
            record(order, Charged{});
        }
        queue.settle_first();
    }
};

}  // namespace shop

// NOLINTNEXTLINE(misc-const-correctness): the standard fixes this signature.
int main(int argc, char** argv) {
    if (argc < 2 || std::string_view(argv[1]) != "--built-in")
        return redeliver::main<shop::Shop, shop::Scripted>(argc, argv);
    add_system(redeliver::own::kind_of<shop::Shop>(), redeliver::scenarios::Origin::built_in);
    return redeliver::cli::run_command_line(argc - 1, argv + 1);
}
