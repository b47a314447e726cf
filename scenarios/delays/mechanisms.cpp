// The ways to run a task later. In each class, `scheduler` is how the shop schedules a task.
// Workers run due tasks in `work`, except with the timing wheel, where the shop runs them.

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "model/database/part/info.h"
#include "model/redis/part/info.h"
#include "scenarios/delays/mechanism.h"
#include "scenarios/delays/timing_wheel.h"
#include "scenarios/own/absent_part.h"
#include "scenarios/own/database.h"
#include "scenarios/own/rabbitmq.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/rocketmq.h"
#include "sim/words.h"

namespace redeliver::delays {

namespace {

using namespace std::chrono_literals;
using sim::WallTime;
using std::chrono::milliseconds;

struct Claimed {
    static constexpr std::string_view sentence = "{who} has claimed {message}";
};
struct ClaimedByOther {
    static constexpr std::string_view sentence = "{who} is too late to claim {message}";
};
struct Selected {
    static constexpr std::string_view sentence = "the SELECT of {who} returns {message}";
};
struct SelectWaited {
    static constexpr std::string_view sentence =
        "the SELECT of {who} has waited, and only now returns {message}";
    std::int64_t waited_ms;
};
struct Overdue {
    static constexpr std::string_view sentence = "{who} finds that the row of {message} is overdue";
};
struct Placed {
    static constexpr std::string_view sentence = "{who} puts {message} into a slot of its wheel";
    std::uint32_t level;
    std::uint32_t slot;
};
struct MovedDown {
    static constexpr std::string_view sentence =
        "{who} moves {message} down to a finer level of its wheel";
    std::uint32_t level;
    std::uint32_t slot;
};

constexpr std::string_view schema = "CREATE TABLE tasks (id text PRIMARY KEY, due timestamptz)";

std::int64_t microseconds_of(WallTime time) { return time.time_since_epoch().count(); }

bool succeeded(const Outcome<SqlAnswer>& outcome) { return outcome.arrived() && outcome->ok(); }

/// Pollers wake at multiples of their period, as cron jobs do, so they compete for the same tasks.
void sleep_until_next_poll(Duration period) {
    System::sleep_for(period - (System::now() - sim::wall_start) % period);
}

/// Runs a task that a broker has delivered. Brokers use their own clock and precision, so a task
/// can arrive early. The body holds the due time, and with `check_due_time` the worker waits for
/// it.
bool run_message(const Application& app, MessageId task, const std::string& body) {
    app.system.decided("check_due_time", task);
    const Duration left = WallTime{Duration{std::stoll(body)}} - System::now();
    if (app.settings.checks_due_time && left > 0s) System::sleep_for(left);
    return app.run(task);
}

bool insert(const Application& app, DatabaseClient& client, const Task& task) {
    return succeeded(client.query("INSERT INTO tasks VALUES ($1, $2) ON CONFLICT DO NOTHING",
                                  {app.system.name_of(task.id), microseconds_of(task.due)}));
}

bool erase(const Application& app, DatabaseClient& client, MessageId task) {
    return succeeded(client.query("DELETE FROM tasks WHERE id = $1", {app.system.name_of(task)}));
}

class OnRocketMq final : public Mechanism {
public:
    explicit OnRocketMq(Application app) : app_(std::move(app)) {}

    Schedule scheduler() override {
        return [this, producer = broker_.producer()](const Task& task) mutable {
            rocketmq::Message message{"tasks", std::to_string(microseconds_of(task.due))};
            app_.system.decided("mechanism", task.id);
            if (app_.settings.mechanism == "rocketmq_timer")
                message.deliver_at = task.due;
            else  // The first level that is at least as long as the delay, or else the last level.
                message.delay_level = rocketmq::delay_level_for(task.delay - 1us);
            return producer.send(task.id, message) == rocketmq::SendStatus::ok;
        };
    }

    void work() override {
        broker_.consumer({.group = "workers"}).listen([this](const rocketmq::Received& message) {
            return run_message(app_, message.message, message.body);
        });
    }

private:
    Application app_;
    RocketMq broker_{app_.system,
                     {.topics = {{"tasks", static_cast<std::uint32_t>(app_.settings.workers)}},
                      .groups = {{"workers", "tasks"}},
                      .flush = app_.settings.flushes_each_send ? rocketmq::Flush::sync
                                                               : rocketmq::Flush::async}};
};

/// A task waits in a queue without consumers. When its TTL ends, it is dead-lettered to `due`.
class OnRabbitMq final : public Mechanism {
public:
    explicit OnRabbitMq(Application app) : app_(std::move(app)) {}

    Schedule scheduler() override {
        return [this, channel = broker_.channel()](const Task& task) mutable {
            if (!channel.is_open()) channel = broker_.channel();
            rabbitmq::Message message{.routing_key = queue_for(task.delay),
                                      .body = std::to_string(microseconds_of(task.due))};
            app_.system.decided("ttl", task.id);
            if (!app_.settings.has_queue_for_each_delay) message.expiration = task.delay;
            return channel.publish(task.id, message, {.is_mandatory = true}) ==
                   rabbitmq::Published::sent;
        };
    }

    void work() override {
        while (true) {
            rabbitmq::Channel channel = broker_.channel();
            channel.consume({.queue = "due", .prefetch = 1});
            while (const auto message = channel.next()) {
                if (run_message(app_, message->message, message->body)) {
                    channel.ack(*message);
                    continue;
                }
                System::sleep_for(1s);
                channel.nack(*message, rabbitmq::Settlement::requeue);
            }
            System::sleep_for(1s);
        }
    }

private:
    std::string queue_for(Duration delay) const {
        return app_.settings.has_queue_for_each_delay ? "wait." + sim::length(delay) : "wait";
    }

    rabbitmq::Definitions definitions() const {
        rabbitmq::Definitions all{.exchanges = {{"expired"}},
                                  .queues = {{"due"}},
                                  .bindings = {{"expired", "due", "due"}}};
        for (const Duration delay : {app_.settings.cancel_after, app_.settings.remind_after}) {
            if (all.queues.back().name == queue_for(delay)) continue;
            rabbitmq::QueueRules rules{.dead_letter_exchange = "expired",
                                       .dead_letter_routing_key = "due"};
            if (app_.settings.has_queue_for_each_delay) rules.message_ttl = delay;
            all.queues.push_back({queue_for(delay), {.arguments = rules}});
        }
        return all;
    }

    Application app_;
    RabbitMq broker_{app_.system, definitions()};
};

/// A sorted set, in which the score of a task is its due time in milliseconds.
class OnRedis final : public Mechanism {
public:
    explicit OnRedis(Application app) : app_(std::move(app)) {}

    Schedule scheduler() override {
        return [this, client = redis_.client()](const Task& task) mutable {
            const auto due = std::chrono::ceil<milliseconds>(task.due.time_since_epoch());
            const auto added = client.zadd("tasks", app_.system.name_of(task.id), due.count());
            return added.arrived() && added.value();
        };
    }

    void work() override { work_with(app_.run); }

    /// Polls for due tasks forever. A task claimed by lease is removed when `run` returns true.
    void work_with(const std::function<bool(MessageId)>& run) {
        RedisClient client = redis_.client();
        while (true)
            if (!poll(client, run)) sleep_until_next_poll(app_.settings.poll_period);
    }

private:
    static std::int64_t now_ms() { return System::now().time_since_epoch() / 1ms; }

    /// Tries to claim and run one due task. Returns true if the caller should poll again at once.
    bool poll(RedisClient& client, const std::function<bool(MessageId)>& run) {
        const auto due = client.zrange_by_score("tasks", now_ms());
        if (!due.arrived() || due->empty()) return false;
        const std::string name = due->front().member;
        const MessageId task = app_.system.message_named(name).value();
        const bool has_lease = app_.settings.claims_with_lease;
        // A lease only postpones the task, so the task comes back unless this worker finishes it.
        const auto claimed =
            has_lease ? client.zclaim("tasks", name, now_ms(), now_ms() + app_.settings.lease / 1ms)
                      : client.zrem("tasks", name);
        if (!claimed.arrived()) return false;
        if (!claimed.value()) {
            app_.system.record(task, ClaimedByOther{});
            return true;
        }
        app_.system.decided("claim", task);
        app_.system.record(task, Claimed{});
        if (run(task) && has_lease) client.zrem("tasks", name);
        return true;
    }

    Application app_;
    Redis redis_{app_.system, Redis::Commands::all};
};

/// The table records each task, and workers poll only the sorted set. No transaction covers both.
class OnRedisAndTable final : public Mechanism {
public:
    explicit OnRedisAndTable(Application app) : app_(std::move(app)) {}

    Schedule scheduler() override {
        return [this, client = database_.client(),
                add = sorted_set_.scheduler()](const Task& task) mutable {
            app_.system.decided("reconcile", task.id);
            return insert(app_, client, task) && add(task);
        };
    }

    void work() override {
        DatabaseClient client = database_.client();
        sorted_set_.work_with(
            [&](MessageId task) { return app_.run(task) && erase(app_, client, task); });
    }

    void reconcile() override {
        DatabaseClient client = database_.client();
        const Schedule add = sorted_set_.scheduler();
        // ZADD overwrites a lease, so the workers first get time for one poll and one lease.
        const Duration grace = app_.settings.poll_period + app_.settings.lease;
        while (true) {
            sleep_until_next_poll(1min);
            const auto overdue = client.query("SELECT id, due FROM tasks WHERE due <= $1",
                                              {microseconds_of(System::now() - grace)});
            if (!succeeded(overdue)) continue;
            for (const std::vector<SqlValue>& row : overdue->rows) {
                const MessageId task = app_.system.message_named(row[0].text()).value();
                app_.system.record(task, Overdue{});
                add({.id = task, .due = WallTime{Duration{row[1].integer()}}});
            }
        }
    }

private:
    Application app_;
    OnRedis sorted_set_{app_};
    Database database_{app_.system, schema};
};

class InTable final : public Mechanism {
public:
    explicit InTable(Application app) : app_(std::move(app)) {}

    Schedule scheduler() override {
        return [this, client = database_.client()](const Task& task) mutable {
            return insert(app_, client, task);
        };
    }

    void work() override {
        // A SELECT may have to wait for the work of another poller.
        DatabaseClient client =
            database_.client(app_.system.longest_work(app_.settings.work_time) + 1s);
        while (true) {
            const bool has_run = succeeded(client.query("BEGIN")) && poll(client);
            client.query(has_run ? "COMMIT" : "ROLLBACK");
            if (!has_run) sleep_until_next_poll(app_.settings.poll_period);
        }
    }

private:
    /// Runs and deletes one due task, and returns true on success. Unless `lock` is `none`, the row
    /// lock claims the task until the transaction ends or the worker crashes.
    bool poll(DatabaseClient& client) {
        const WallTime began = System::now();
        const auto due = client.query(select_, {microseconds_of(began)});
        if (!succeeded(due) || due->rows.empty()) return false;
        const MessageId task = app_.system.message_named(due->at(0, "id").text()).value();
        app_.system.decided("lock", task);
        if (const Duration took = System::now() - began; took > 100ms)
            app_.system.record(task, SelectWaited{took / 1ms});
        else
            app_.system.record(task, Selected{});
        return app_.run(task) && erase(app_, client, task);
    }

    std::string lock_clause() const {
        if (app_.settings.lock == "none") return "";
        return app_.settings.lock == "for_update" ? " FOR UPDATE" : " FOR UPDATE SKIP LOCKED";
    }

    Application app_;
    Database database_{app_.system, schema};
    std::string select_ =
        "SELECT id FROM tasks WHERE due <= $1 ORDER BY due LIMIT 1" + lock_clause();
};

/// A timing wheel in the memory of the shop, which also runs the tasks.
class InWheel final : public Mechanism {
public:
    explicit InWheel(Application app) : app_(std::move(app)) {}

    Schedule scheduler() override {
        // Only the shop's processes hold this shared_ptr, so a crash of the shop frees the wheel.
        const auto memory = std::make_shared<Memory>(TimingWheel(
            app_.settings.tick, static_cast<std::size_t>(app_.settings.slots), trial_time()));
        memory_ = memory;
        ++changes_;
        System::spawn([this, memory] { turn(memory->wheel); });
        DatabaseClient client = database_.client();
        app_.system.decided("rebuild");
        while (app_.settings.rebuilds && !rebuild(*memory, client)) System::sleep_for(1s);
        return [this, memory, client](const Task& task) mutable {
            app_.system.decided("rebuild", task.id);
            if (app_.settings.rebuilds && !insert(app_, client, task)) return false;
            add(*memory, task.id, task.due);
            return true;
        };
    }

    void tables(std::vector<model::Table>& all) const override {
        model::Table table{"timing wheel", {{"level"}, {"tick"}, {"span"}, {"slots"}}, {}, "shop"};
        if (const auto memory = memory_.lock())
            for (const TimingWheel::Level& level : memory->wheel.levels())
                table.rows.push_back(
                    {std::to_string(table.rows.size() + 1), sim::length(level.tick),
                     sim::length(level.tick * app_.settings.slots), contents_of(level)});
        all.push_back(std::move(table));
    }

    std::uint64_t changes() const override { return 2 * changes_ + (memory_.expired() ? 1 : 0); }

private:
    struct Memory {
        explicit Memory(TimingWheel empty) : wheel(std::move(empty)) {}
        TimingWheel wheel;
        /// After a crash, a task can come both from the database and from the repeated request.
        std::set<MessageId> known;
    };

    static Duration trial_time() { return System::now() - sim::wall_start; }

    bool rebuild(Memory& memory, DatabaseClient& client) {
        const auto all = client.query("SELECT id, due FROM tasks");
        if (!succeeded(all)) return false;
        for (const std::vector<SqlValue>& row : all->rows)
            add(memory, app_.system.message_named(row[0].text()).value(),
                WallTime{Duration{row[1].integer()}});
        return true;
    }

    void add(Memory& memory, MessageId task, WallTime due) {
        if (!memory.known.insert(task).second) return;
        const Duration tick = app_.settings.tick;
        Duration time = due - sim::wall_start;
        app_.system.decided("rounding", task);
        if (app_.settings.rounds_up) time = (time + tick - 1us) / tick * tick;
        catch_up(memory.wheel);
        place<Placed>(memory.wheel, {task, time});
    }

    /// The thread that drives the wheel. It sleeps for at most 1 s, the shortest allowed delay, so
    /// that it does not oversleep a task that is added meanwhile.
    void turn(TimingWheel& wheel) {
        while (true) {
            catch_up(wheel);
            const Duration now = trial_time();
            System::sleep_for(std::min<Duration>(wheel.next_expiry().value_or(now + 1s) - now, 1s));
        }
    }

    void catch_up(TimingWheel& wheel) {
        for (const TimingWheel::Timer& timer : wheel.advance(trial_time()))
            place<MovedDown>(wheel, timer);
    }

    template <class Event>
    void place(TimingWheel& wheel, const TimingWheel::Timer& timer) {
        ++changes_;
        if (const auto place = wheel.add(timer))
            return app_.system.record(timer.task, Event{place->level, place->slot});
        // The work gets a thread of its own, so that it does not hold up the wheel.
        System::spawn([this, task = timer.task] {
            while (!app_.run(task)) System::sleep_for(1s);
            DatabaseClient client = database_.client();
            while (app_.settings.rebuilds && !erase(app_, client, task)) System::sleep_for(1s);
        });
    }

    /// Lists the occupied slots of a level and their tasks: `30: task-2, 47: task-1 task-3`.
    std::string contents_of(const TimingWheel::Level& level) const {
        std::string text;
        for (std::size_t slot = 0; slot < level.slots.size(); ++slot) {
            if (level.slots[slot].empty()) continue;
            text += (text.empty() ? "" : ", ") + std::to_string(slot) + ":";
            for (const auto& timer : level.slots[slot])
                text += " " + app_.system.name_of(timer.task);
        }
        return text;
    }

    Application app_;
    Database database_{app_.system, schema};
    std::weak_ptr<Memory> memory_;
    std::uint64_t changes_ = 0;
};

}  // namespace

std::unique_ptr<Mechanism> make_mechanism(const Application& application) {
    // Declare every server, even an unused one: reports need the same kinds of step and faults
    // whatever the settings are.
    for (const model::PartInfo* const part :
         {&rocketmq::rocketmq_part(), &rabbitmq::rabbitmq_part(), &model::scripted_redis_part(),
          &model::postgres_part()})
        own::declare_part(application.system, *part);
    const std::string& name = application.settings.mechanism;
    if (name == "rabbitmq") return std::make_unique<OnRabbitMq>(application);
    if (name == "redis") return std::make_unique<OnRedis>(application);
    if (name == "redis_and_table") return std::make_unique<OnRedisAndTable>(application);
    if (name == "table") return std::make_unique<InTable>(application);
    if (name == "wheel") return std::make_unique<InWheel>(application);
    return std::make_unique<OnRocketMq>(application);
}

}  // namespace redeliver::delays
