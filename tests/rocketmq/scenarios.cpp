// Plays the scenarios of Scenarios.java against the simulated broker and its clients, and prints
// the same lines. Delay levels keep their real lengths here, because simulated time is free.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "model/rocketmq/part/broker.h"
#include "sim/world.h"

namespace {

using namespace redeliver;
using namespace model::rocketmq;
using namespace std::chrono_literals;
using enum TransactionState;

sim::Process& self() { return *sim::Process::current(); }

/// One world with a broker, and a client node that plays a script.
class Scenario final : sim::Supervisor {
public:
    using Script = std::function<std::string(Scenario&)>;
    struct Seen {
        Received received;
        sim::WallTime at;
    };

    static void play(const char* name, const Script& script, sim::Duration disk_stall = {}) {
        Scenario scenario(disk_stall);
        const auto body = [&](sim::Process&) { scenario.outcome_ = script(scenario); };
        scenario.world_.add_node({.name = "client", .boot = [&](sim::World& world, sim::NodeId id) {
                                      world.spawn(id, body);
                                  }});
        scenario.world_.loop().run(scenario);
        scenario.world_.stop();
        fmt::print("{}: {}\n", name, scenario.outcome_);
    }

    SendStatus send(const std::string& body, Message message = {}) {
        message.topic = "topic";
        message.body = body;
        return Producer(broker_, "senders").send(sim::subject_of(self().node()), message);
    }

    /// The listener fails the first attempts at the message "a".
    void consume(Listener listener = Listener::concurrent, std::optional<std::uint32_t> limit = {},
                 int failures = 0) {
        self().spawn([this, listener, limit, failures](sim::Process&) {
            int attempts = 0;
            Consumer(broker_, {"group", listener, limit}).listen([&](const Received& message) {
                seen.push_back({message, self().wall_now()});
                return message.body != "a" || ++attempts > failures;
            });
        });
    }

    /// `check` gets the number of the check, from 1. Without it, no producer answers checks.
    SendStatus transact(const std::function<TransactionState()>& local,
                        const std::function<TransactionState(int)>& check,
                        std::uint32_t delay_level = 0) {
        Producer producer(broker_, "producers");
        if (check)
            producer.answer_checks([this, check](const Received&) { return check(++checks); });
        return producer.send_in_transaction(sim::subject_of(self().node()),
                                            {.topic = "topic", .delay_level = delay_level}, local);
    }

    /// Counts the messages that the broker shows in this state.
    std::ptrdiff_t count(const std::string& state) const {
        std::vector<model::Table> tables;
        broker_.tables(tables);
        return std::ranges::count(tables.at(0).rows, state, [](const auto& row) { return row[3]; });
    }

    std::string deliveries(sim::Duration wait = 3h) const {
        self().sleep_for(wait);
        std::string bodies;
        for (const Seen& each : seen) bodies += each.received.body;
        return "deliveries=" + bodies;
    }

    /// The level after which the broker has delivered each new copy of "a".
    std::string levels() const {
        const std::vector<sim::Duration> all = default_delay_levels();
        std::string text;
        Seen last{{}, sim::wall_start};
        for (const Seen& each : seen) {
            if (each.received.body != "a") continue;
            const auto level =
                std::ranges::find(all, std::chrono::floor<std::chrono::seconds>(each.at - last.at));
            if (each.received.offset != last.received.offset && level != all.end())
                text += fmt::format("{}{}", text.empty() ? "" : ",", level - all.begin() + 1);
            last = each;
        }
        return " levels=" + text;
    }

    std::string retries(Listener listener, std::optional<std::uint32_t> limit, int failures) {
        send("a");
        send("b");
        consume(listener, limit, failures);
        const std::string order = deliveries(5h);
        std::set<std::uint64_t> ids;
        for (const Seen& each : seen) ids.insert(each.received.message_id);
        return fmt::format("{}{} message_ids={} dead_letters={}", order, levels(), ids.size(),
                           count("dead letter"));
    }

    std::string transaction_result() const {
        self().sleep_for(5min);
        return fmt::format("queued={} parked={}", count("waiting"), count("parked"));
    }
    std::string result_and_checks() const {
        const std::string result = transaction_result();
        return fmt::format("{} checks={}", result, checks);
    }

    std::vector<Seen> seen;
    int checks = 0;

private:
    explicit Scenario(sim::Duration disk_stall)
        : broker_({world_, [this](const model::Part&,
                                  sim::NodeSpec node) { return world_.add_node(std::move(node)); }},
                  {.topics = {{"topic"}},
                   .groups = {{"group", "topic"}},
                   .flush = Flush::sync,
                   .disk_stall = disk_stall,
                   .transaction_check_max = 3}) {}

    std::optional<sim::Ending> ending(sim::Instant) const override {
        if (outcome_.empty()) return {};
        return sim::Ending::settled;
    }

    sim::StackPool stacks_;
    sim::World world_{{}, stacks_};
    SimulatedBroker broker_;
    std::string outcome_;
};

std::string defaults() {
    const Options broker;
    const ConsumerOptions consumer;
    std::string text = "levels=";
    for (const sim::Duration level : broker.delay_levels)
        text += level >= 1h     ? fmt::format("{}h,", level / 1h)
                : level >= 1min ? fmt::format("{}m,", level / 1min)
                                : fmt::format("{}s,", level / 1s);
    text.pop_back();
    return fmt::format(
        "{} flush={} flush_interval={} sync_flush_timeout={} timer_precision={} timer_max_delay={} "
        "transaction_timeout={} transaction_check_interval={} transaction_check_max={} "
        "consumer_timeout={} lock_lease={} lock_validity={} lock_renewal={} suspend_time={}",
        text, broker.flush == Flush::sync ? "SYNC_FLUSH" : "ASYNC_FLUSH",
        broker.flush_interval / 1ms, broker.sync_flush_timeout / 1ms, broker.timer_precision / 1ms,
        broker.timer_max_delay / 1ms, broker.transaction_timeout / 1ms,
        broker.transaction_check_interval / 1ms, broker.transaction_check_max,
        broker.consumer_timeout / 1ms, broker.lock_lease / 1ms, consumer.lock_validity / 1ms,
        consumer.lock_renewal / 1ms, consumer.suspend_time / 1ms);
}

void play_delays() {
    Scenario::play("short_level_overtakes", [](Scenario& s) {
        s.consume();
        s.send("a", {.topic = {}, .delay_level = 2});
        s.send("b", {.topic = {}, .delay_level = 1});
        const std::string order = s.deliveries(1min);
        return fmt::format("{} early={}", order, s.seen.at(1).at < sim::wall_start + 5s);
    });
    Scenario::play("level_above_the_last", [](Scenario& s) {
        s.consume();
        s.send("a", {.topic = {}, .delay_level = 19});
        const std::string order = s.deliveries();
        return order + s.levels();
    });
    Scenario::play("timer_rounds_up", [](Scenario& s) {
        s.consume();
        const sim::WallTime second = sim::wall_start + 10s;
        s.send("a", {.topic = {}, .deliver_at = second - 700ms});
        const std::string order = s.deliveries(1min);
        return fmt::format("{} before_the_full_second={}", order, s.seen.at(0).at < second);
    });
    Scenario::play("timer_too_far_ahead", [](Scenario& s) {
        const auto is_refused = [&](sim::Duration delay) {
            return s.send("a", {.topic = {}, .deliver_at = sim::wall_start + delay}) ==
                   SendStatus::illegal;
        };
        return fmt::format("refused={}", !is_refused(71h) && is_refused(73h));
    });
}

void play_retries() {
    using enum Listener;
    Scenario::play("concurrent_default",
                   [](Scenario& s) { return s.retries(concurrent, {}, 100); });
    Scenario::play("concurrent_limit_2", [](Scenario& s) { return s.retries(concurrent, 2, 100); });
    Scenario::play("orderly_default", [](Scenario& s) { return s.retries(orderly, {}, 20); });
    Scenario::play("orderly_limit_2", [](Scenario& s) { return s.retries(orderly, 2, 100); });
}

/// A local transaction or a check that always gives this answer.
auto answer(TransactionState state) {
    return [state](auto...) { return state; };
}

auto commit_after(sim::Duration time) {
    return [time] {
        self().sleep_for(time);
        return commit;
    };
}

void play_half_messages() {
    Scenario::play("half_commit", [](Scenario& s) {
        std::ptrdiff_t before = 0;
        s.transact(
            [&] {
                before = s.count("waiting");
                return commit;
            },
            answer(unknown));
        return fmt::format("queued_before={} {}", before, s.transaction_result());
    });
    Scenario::play("half_rollback", [](Scenario& s) {
        s.transact(answer(rollback), answer(commit));
        return s.transaction_result();
    });
    Scenario::play("half_second_check_commits", [](Scenario& s) {
        s.transact(answer(unknown), [](int n) { return n == 2 ? commit : unknown; });
        return s.result_and_checks();
    });
    Scenario::play("half_checks_run_out", [](Scenario& s) {
        s.transact(answer(unknown), answer(unknown));
        return s.result_and_checks();
    });
    Scenario::play("half_without_producer", [](Scenario& s) {
        s.transact(answer(unknown), nullptr);
        return s.result_and_checks();
    });
    Scenario::play("half_commit_after_parking", [](Scenario& s) {
        s.transact(commit_after(5min), answer(unknown));
        return s.transaction_result();
    });
    // The first check comes after 30 s.
    Scenario::play("half_commit_after_check_rollback", [](Scenario& s) {
        s.transact(commit_after(35s), answer(rollback));
        return s.transaction_result();
    });
    Scenario::play("half_commit_after_check_commit", [](Scenario& s) {
        s.transact(commit_after(35s), answer(commit));
        return s.transaction_result();
    });
    Scenario::play("half_commit_after_check_unknown", [](Scenario& s) {
        s.transact(commit_after(35s), [](int n) { return n == 1 ? unknown : commit; });
        return s.result_and_checks();
    });
    Scenario::play("half_with_delay", [](Scenario& s) {
        return fmt::format("refused={}",
                           s.transact(answer(commit), answer(commit), 1) == SendStatus::illegal);
    });
}

std::string stalled_disk(Scenario& s) {
    const bool has_timed_out = s.send("a") == SendStatus::flush_disk_timeout;
    return fmt::format("status={} queued={}", has_timed_out ? "FLUSH_DISK_TIMEOUT" : "other",
                       s.count("waiting"));
}

}  // namespace

int main() {
    fmt::print("defaults: {}\n", defaults());
    play_delays();
    play_retries();
    play_half_messages();
    Scenario::play("stalled_disk", stalled_disk, 1h);
}
