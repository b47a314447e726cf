// Systems for test_verdicts.py, which says what each of them must show.

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>

#include <redeliver/redeliver.h>

using namespace std::chrono_literals;

struct Done {
    std::string order;
};

struct NoServer : redeliver::System {
    NoServer() {
        message("o-1", [this] { record(Done{"o-1"}); });
        actor("idler", [] { std::this_thread::sleep_for(10ms); });
        at_most_once<Done>();
    }
};

/// Correct: a job whose worker died is taken again when its lease is over.
struct LeasedJobs : redeliver::System {
    redeliver::Database database{*this, "CREATE TABLE jobs (id text PRIMARY KEY, due bigint)"};
    redeliver::Duration lease = setting("lease", 30s);
    LeasedJobs() {
        message("o-1", [this] {
            auto client = database.client();
            while (
                !client.query("INSERT INTO jobs VALUES ($1, $2) ON CONFLICT DO NOTHING", {"o-1", 0})
                     .arrived())
                std::this_thread::sleep_for(100ms);
        });
        actor("worker", [this] {
            auto client = database.client();
            for (;; std::this_thread::sleep_for(500ms)) {
                const std::int64_t now = std::chrono::duration_cast<std::chrono::microseconds>(
                                             std::chrono::system_clock::now().time_since_epoch())
                                             .count();
                auto due = client.query("SELECT id FROM jobs WHERE due < $1", {now});
                if (!due.arrived() || due->rows.empty()) continue;
                const std::string id(due->at(0, "id").text());
                if (!client
                         .query("UPDATE jobs SET due = $1 WHERE id = $2", {now + lease.count(), id})
                         .arrived())
                    continue;
                record(Done{id});
                client.query("DELETE FROM jobs WHERE id = $1", {id});
            }
        });
        at_least_once<Done>();
    }
};

struct AlwaysTwice : redeliver::System {
    redeliver::Redis redis{*this};
    AlwaysTwice() {
        message("o-1", [this] {
            record(Done{"o-1"});
            record(Done{"o-1"});
        });
        at_most_once<Done>();
    }
};

/// Its only timer is a constant, so nothing tells the referee how long to wait.
struct RunsAgainLater : redeliver::System {
    bool is_queued = false;
    RunsAgainLater() {
        message("o-1", [this] { is_queued = true; });
        actor("worker", [this] {
            for (int polls = 0;; ++polls, sleep_for(500ms))
                if (is_queued && (polls == 1 || polls == 60)) record(Done{"o-1"});
        });
        at_most_once<Done>();
    }
};

/// Begins to read after a minute, and never recovers what it had read before a crash.
struct WorksLate : redeliver::System {
    redeliver::Redis redis{*this};
    redeliver::Duration delay = setting("delay", 60s);
    bool is_declared = setting("declared", "no", {"no", "yes"}) == "yes";
    WorksLate() {
        if (is_declared) delays_work_by(delay + 5s);
        message("o-1", [this] { redis.client().add("orders", {{"id", "o-1"}}); });
        actor("worker", [this] {
            redeliver::RedisClient client = redis.client();
            const redeliver::Group group{"orders"};
            client.create(group);
            while (now() < redeliver::sim::wall_start + delay) sleep_for(1s);
            while (true) {
                const auto entries = client.read(group, "worker", 1);
                if (!entries.arrived()) continue;
                for (const redeliver::Entry& entry : entries.value()) {
                    record(Done{"o-1"});
                    client.acknowledge(group, entry);
                }
            }
        });
        at_least_once<Done>();
    }
};

/// The promises that fit any broker, on Redis. Each mistake breaks one of them.
struct OnRedis : redeliver::System {
    redeliver::Redis redis{*this};
    std::string mistake =
        setting("mistake", "none", {"none", "drop", "reverse", "dawdle", "ack_first", "give_up"});

    OnRedis() {
        workload("o-", [this](const redeliver::Arrival& order) {
            const bool is_poison = order.content == redeliver::model::Content::poison;
            redis.client().add("orders",
                               {{"id", name_of(order.id)}, {"poison", is_poison ? "yes" : "no"}});
        });
        actor("worker", [this] { work(); });
        none_lost<Done>();
        in_order<Done>();
        done_within<Done>(10s);
        settled_after<Done>();
        dead_letters_are_deserved();
    }

    void work() {
        redeliver::RedisClient client = redis.client();
        const redeliver::Group group{"orders"};
        client.create(group);
        sleep_for(mistake == "dawdle" ? 20s : 3s);
        while (true) {
            auto entries = client.read(group, "worker", 20);
            if (!entries.arrived()) continue;
            if (mistake == "reverse") std::ranges::reverse(entries.value());
            for (const redeliver::Entry& entry : entries.value()) {
                if (mistake == "drop") continue;
                if (mistake == "ack_first") client.acknowledge(group, entry);
                if (entry["poison"] == "yes" || mistake == "give_up")
                    client.dead_letter("dead", entry);
                else
                    record(Done{entry.about()});
                client.acknowledge(group, entry);
            }
        }
    }
};

// NOLINTNEXTLINE(misc-const-correctness): the standard fixes this signature.
int main(int argc, char** argv) {
    return redeliver::main<NoServer, LeasedJobs, AlwaysTwice, RunsAgainLater, WorksLate, OnRedis>(
        argc, argv);
}
