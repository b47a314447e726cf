// A chat back end. A gateway saves each message and publishes it on a Redis stream. A group of
// workers stores the replies in PostgreSQL. One worker dies between its work and its XACK.
//
// This is blocking code, as in production. Each call is simulated, and any process can crash
// before or after it. A call whose answer has not `arrived()` may still have taken effect.
#pragma once

#include <redeliver/redeliver.h>

#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

using namespace std::chrono_literals;

// Workers record these events for the promise about poison. `delivery` is Redis's count.
struct Delivered {
    std::string run;
    std::string entry;  // A gateway that retries may publish a run twice.
    int delivery;
};
struct DeadLettered {
    std::string run;
    int delivery;
};

struct ChatApp : redeliver::System {
    static constexpr int workers = 3;
    static constexpr int most_deliveries = 3;
    static constexpr auto idle_threshold = 30s;

    /// The constructor defines the promises. `run` and `explore` require those that are named here,
    /// and only report the others.
    static constexpr auto default_promises = std::to_array<std::string_view>(
        {"replies_none_lost", "replies_at_most_once", "poison_is_isolated"});

    redeliver::Redis redis{*this};
    const redeliver::Group group{"runs"};
    redeliver::Database database{*this,
                                 "CREATE TABLE runs (id text PRIMARY KEY);"
                                 "CREATE TABLE replies (run text PRIMARY KEY)"};

    // Only the promises read these. Unlike a process's variables, they survive crashes.
    std::set<std::string> poison;
    std::set<std::string> dead_letters;
    std::map<std::string, redeliver::sim::Instant> last_delivery;

    ChatApp() {
        workload("run-", "gateway", [this] { gateway(); });
        actors("worker", workers,
               [this](int number) { worker("worker-" + std::to_string(number)); });

        // 1. Every accepted message gets a reply, or becomes a dead letter.
        none_lost("replies");
        // 2. No message gets a second reply.
        at_most_once("replies");
        // 3. Poison, which always fails, becomes a dead letter at its third delivery.
        promise_that_poison_is_isolated();
        // 4. A conversation's replies keep their order. A group of workers breaks this.
        in_order("replies");
    }

    /// Checks of the same name make up one promise. Each returns what is wrong, or nothing.
    void promise_that_poison_is_isolated() {
        using Wrong = std::optional<std::string>;
        const std::string name = "poison_is_isolated";
        const std::string sentence =
            "Only poison is dead-lettered, and all of it is: at its third delivery, or later if a "
            "fault interrupts that one.";
        at_every<DeadLettered>(name, sentence, [this](const DeadLettered& letter) -> Wrong {
            dead_letters.insert(letter.run);
            if (!poison.contains(letter.run)) return "is dead-lettered, although it is no poison";
            if (letter.delivery < 3) return "is dead-lettered before its third delivery";
            return {};
        });
        at_every<Delivered>(name, sentence, [this](const Delivered& now) -> Wrong {
            const auto before = std::exchange(last_delivery[now.entry], world().now());
            if (!poison.contains(now.run) || now.delivery <= 3 || had_fault_since(before))
                return {};
            return "is delivered more than three times, although no fault has interrupted it";
        });
        each_in_the_end(name, sentence, [this](redeliver::MessageId id) -> Wrong {
            if (!poison.contains(name_of(id)) || dead_letters.contains(name_of(id))) return {};
            return "is never dead-lettered";
        });
    }

    /// After a crash, `next_arrival` returns the same message again, as a user would retry it.
    void gateway() {
        redeliver::RedisClient stream = redis.client();
        redeliver::DatabaseClient sql = database.client();
        while (const auto message = next_arrival()) {
            const std::string run = name_of(message->id);
            if (message->content == redeliver::model::Content::poison) poison.insert(run);
            while (!insert(sql, "runs", run)) sleep_for(1s);
            while (!stream.add(group.stream, {{"run", run}}).arrived())  // XADD
                sleep_for(1s);
            record_accepted(message->id);  // The user is told that the message has arrived.
        }
    }

    void worker(const std::string& name) {
        redeliver::RedisClient stream = redis.client();
        redeliver::DatabaseClient sql = database.client();
        while (!stream.create(group).arrived()) sleep_for(1s);
        while (true) {
            // A delivered entry stays in the pending entries list (PEL) until its XACK. Take over
            // one that has been there for too long, or else read a new one.
            const auto idle = stream.pending(group, idle_threshold);  // XPENDING
            const bool claims = idle.arrived() && !idle->empty();
            const int delivery = claims ? idle->front().deliveries + 1 : 1;
            // XCLAIM, or XREADGROUP.
            const auto entries =
                claims ? stream.claim_entry(group, name, idle->front().id, idle_threshold)
                       : stream.read(group, name);
            if (entries.arrived() && !entries->empty())
                handle(entries->front(), delivery, stream, sql);
        }
    }

    /// Processes one entry. A return without an XACK leaves it pending, to be delivered again.
    void handle(const redeliver::Entry& entry, int delivery, redeliver::RedisClient& stream,
                redeliver::DatabaseClient& sql) {
        const std::string run(entry["run"]);
        record(Delivered{run, entry.id, delivery});
        if (work_or_fail(message_named(run).value(), redeliver::sim::uniform(50ms, 500ms))) {
            // The primary key makes this safe to repeat.
            if (!insert(sql, "replies", run)) return;
            // The worst moment: the reply is stored, but Redis does not know that.
            if (run == "run-2" && delivery == 1) crash();
        } else {
            if (delivery < most_deliveries) return;
            if (!stream.dead_letter("runs:dead", entry).arrived()) return;
            record(DeadLettered{run, delivery});
        }
        stream.acknowledge(group, entry);  // XACK
    }

    /// Returns true if the row is certainly stored, by this attempt or by an earlier one.
    static bool insert(redeliver::DatabaseClient& sql, const std::string& table,
                       const std::string& run) {
        const auto answer =
            sql.query("INSERT INTO " + table + " VALUES ($1) ON CONFLICT DO NOTHING", {run});
        return answer.arrived() && answer->ok();
    }
};
