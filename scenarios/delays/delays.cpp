// The shop, its tasks, their settings and their promises. The ways to delay a task are in
// mechanisms.cpp.

#include "scenarios/delays/delays.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <span>
#include <utility>

#include "model/part.h"
#include "scenarios/delays/mechanism.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/story/embedded.h"
#include "sim/words.h"
#include "sim/world.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_delay_stories();
}

namespace redeliver::delays {

namespace {

using namespace std::chrono_literals;

struct OrderPlaced {
    static constexpr std::string_view sentence =
        "{who} takes an order, which {message} must cancel if it stays unpaid";
    std::int64_t delay_s;
};
struct ReminderSet {
    static constexpr std::string_view sentence = "{who} promises a reminder, which is {message}";
    std::int64_t delay_s;
};
struct Paid {
    static constexpr std::string_view sentence = "{who} pays the order of {message}";
};
struct Due {
    static constexpr std::string_view sentence = "{message} is due now";
};
struct Done {
    static constexpr std::string_view sentence = "{who} completes {message}";
    static constexpr std::string_view noun = "completion";
    std::int64_t late_ms;
};

sim::Instant instant_of(sim::WallTime time) { return sim::at(time - sim::wall_start); }

About length_of(std::string_view says, Duration least, Duration most,
                About::Timer timer = About::Timer::no) {
    return {.says = says, .least = least.count(), .most = most.count(), .timer = timer};
}

/// Describes a duration setting that defines the load or a promise's limit. Changing it is never
/// suggested as a fix.
About given(std::string_view says, Duration least, About::Role role = About::Role::load) {
    About about = length_of(says, least, 24h);
    about.role = role;
    return about;
}

}  // namespace

/// One trial of the delayed-task system. Its members survive crashes, as the shop's own database
/// would. The class is also a model::Part, so that a trial waits for pending tasks and the HTML
/// page shows the timing wheel.
class Delays final : public System, private model::Part, private sim::StepSink {
public:
    static constexpr std::string_view summary =
        "Run a task later, with RocketMQ, RabbitMQ, Redis, a polled table or a timing wheel.";
    static constexpr bool runs_in_threads = true;
    static std::span<const scenarios::EmbeddedFile> stories() {
        return scenarios::embedded_delay_stories();
    }

    Delays();

private:
    /// What a task is for. A message's `session` selects it: 1 is `unpaid_order`, 2 is `reminder`,
    /// and so on in a cycle.
    enum class Use : std::uint8_t { unpaid_order, reminder, paid_order };
    struct Entry {
        Task task;
        Use use{};
        bool is_paid = false;
        bool is_done = false;
    };

    Settings read_settings();
    bool flag(std::string_view name, std::string_view says);
    void run_shop();
    const Task& accept(const Arrival& arrival);
    void run_customer(sim::Process& self, Entry& entry);
    bool run_task(MessageId id);

    const model::PartInfo& info() const override {
        static constexpr model::PartInfo part{.name = "tasks"};
        return part;
    }
    void tables(std::vector<model::Table>& all) const override { mechanism_->tables(all); }
    std::uint64_t changes() const override { return mechanism_->changes(); }
    std::optional<model::Backlog> backlog() const override {
        // A task does not count as lost while it could still be done in time.
        if (undone_ == 0) return model::Backlog{};
        return model::Backlog{.next_deadline = last_due_ + settings_.max_lateness};
    }
    void observe(const sim::Step&) override { requests_.add(); }

    Settings settings_ = read_settings();
    std::unique_ptr<Mechanism> mechanism_ =
        make_mechanism({*this, settings_, [this](MessageId id) { return run_task(id); }});
    /// The customer's node, which pays orders and records when each task is due.
    sim::NodeId customer_ = add_node(*this, {.name = "customer"}, model::Role::user);
    std::map<MessageId, Entry> entries_;
    std::size_t undone_ = 0;
    sim::Instant last_due_{};

    Counter cancelled_ = total("cancelled");
    Counter reminded_ = total("reminded");
    Counter already_paid_ = total("already_paid");
    Counter late_ms_ = total("late_ms");
    Counter requests_ = total("requests");
};

Delays::Delays() {
    workload("task-", "shop", [this] { run_shop(); });
    if (settings_.mechanism != "wheel")
        actors("worker", settings_.workers, [this](int) { mechanism_->work(); });
    if (settings_.mechanism == "redis_and_table" && settings_.reconciles)
        actor("reconciler", [this] { mechanism_->reconcile(); });
    wait_for(settings_.work_time.longest());
    if (settings_.mechanism != "wheel")
        has_capacity(settings_.workers, settings_.work_time.mean(), "workers");
    limits_attempts_to(30);  // RocketMQ makes at most 17 attempts. The others have no limit.
    delays_work_by(std::max(settings_.cancel_after, settings_.remind_after) +
                   settings_.max_lateness);
    world().recorder().add_sink(*this, sim::kinds_of<sim::Sent>);

    using Finding = std::optional<std::string>;
    at_every<Done>("never_early", "No task is done before it is due.", [](const Done& done) {
        if (done.late_ms >= 0) return Finding{};
        return Finding{"is done " + sim::length(-done.late_ms * 1ms) + " early"};
    });
    at_every<Done>("never_too_late", "No task is done more than max_lateness after it is due.",
                   [this](const Done& done) {
                       if (done.late_ms * 1ms <= settings_.max_lateness) return Finding{};
                       return Finding{"is done " + sim::length(done.late_ms * 1ms) + " late"};
                   });
    at_least_once<Done>();
    at_most_once<Done>();
}

void Delays::run_shop() {
    const Mechanism::Schedule schedule = mechanism_->scheduler();
    while (const auto arrival = next_arrival()) {
        const Task& task = accept(*arrival);
        while (!schedule(task)) sleep_for(1s);
    }
}

const Task& Delays::accept(const Arrival& arrival) {
    const auto [found, is_new] = entries_.try_emplace(arrival.id);
    Entry& entry = found->second;
    // A request that is repeated after a crash keeps its due time.
    if (!is_new) return entry.task;
    entry.use = static_cast<Use>((arrival.key - 1) % 3);
    const bool is_reminder = entry.use == Use::reminder;
    const Duration delay = is_reminder ? settings_.remind_after : settings_.cancel_after;
    entry.task = {arrival.id, delay, now() + delay};
    if (is_reminder)
        record(arrival.id, ReminderSet{delay / 1s});
    else
        record(arrival.id, OrderPlaced{delay / 1s});
    ++undone_;
    last_due_ = std::max(last_due_, instant_of(entry.task.due));
    world().spawn(customer_, [this, &entry](sim::Process& self) { run_customer(self, entry); });
    return entry.task;
}

void Delays::run_customer(sim::Process& self, Entry& entry) {
    if (entry.use == Use::paid_order) {
        sleep_for(entry.task.delay / 2);
        entry.is_paid = true;
        record(entry.task.id, Paid{});
    }
    self.sleep_until(std::max(self.now(), instant_of(entry.task.due)));
    record(entry.task.id, Due{});
}

bool Delays::run_task(MessageId id) {
    if (!work_or_fail(id, settings_.work_time)) return false;
    Entry& entry = entries_.at(id);
    const bool was_done = std::exchange(entry.is_done, true);
    if (!was_done) --undone_;
    if (was_done && settings_.deduplicates) return true;
    // A delayed message cannot be cancelled, so the task must check whether the order is paid.
    (entry.use == Use::reminder ? reminded_ : entry.is_paid ? already_paid_ : cancelled_).add();
    const auto late =
        std::chrono::floor<std::chrono::milliseconds>(world().now() - instant_of(entry.task.due));
    if (!was_done && late > 0ms) late_ms_.add(static_cast<std::uint64_t>(late.count()));
    record(id, Done{late.count()});
    return true;
}

bool Delays::flag(std::string_view name, std::string_view says) {
    return setting(name, "true", {"true", "false"},
                   {.says = says, .mistakes = {"false"}, .without = "false"}) == "true";
}

Settings Delays::read_settings() {
    Settings all;
    all.mechanism = setting("mechanism", "table",
                            {"rocketmq_levels", "rocketmq_timer", "rabbitmq", "redis", "table",
                             "wheel", "redis_and_table"},
                            {.says = "what keeps a task until it is due",
                             // Moving to another server is never suggested as a fix.
                             .mistakes = {"rocketmq_levels", "rocketmq_timer", "rabbitmq", "redis",
                                          "table", "wheel", "redis_and_table"}});
    all.cancel_after =
        setting("cancel_after", 30min, given("the time that a customer has to pay an order", 1s));
    all.remind_after = setting("remind_after", 47min, given("the delay of a reminder", 1s));
    all.max_lateness =
        setting("max_lateness", 5min,
                given("how late a task may be done", 1ms, About::Role::limit_of_promise));
    all.workers = setting("workers", 2, {.says = "how many workers there are", .most = 100});
    all.work_time =
        setting("work_time", sim::fixed(10ms), length_of("how long a task takes", 1ms, 10min));
    all.deduplicates = flag("deduplication", "whether a task that runs again has no second effect");

    all.checks_due_time = flag(
        "check_due_time", "RocketMQ, RabbitMQ: whether a worker holds an early task until due");
    all.flushes_each_send =
        setting("flush", "sync", {"sync", "async"},
                {.says = "RocketMQ: flushDiskType", .mistakes = {"async"}}) == "sync";
    all.has_queue_for_each_delay =
        setting("ttl", "per_queue", {"per_queue", "per_message"},
                {.says = "RabbitMQ: a queue with x-message-ttl for each delay, or one queue with "
                         "an expiration on each message",
                 .mistakes = {"per_message"}}) == "per_queue";

    all.poll_period = setting(
        "poll_period", 5s,
        length_of("Redis, table: the time between two polls", 100ms, 1h, About::Timer::yes));
    all.claims_with_lease =
        setting("claim", "lease", {"lease", "zrem"},
                {.says = "Redis: a worker claims a task by postponing it, or by removing it",
                 .mistakes = {"zrem"}}) == "lease";
    all.lease = setting(
        "lease", 30s,
        length_of("Redis: how long a claim postpones a task", 1s, 1h, About::Timer::threshold));
    all.lock = setting("lock", "skip_locked", {"skip_locked", "for_update", "none"},
                       {.says = "table: FOR UPDATE SKIP LOCKED, FOR UPDATE, or no row lock",
                        .mistakes = {"none"}});
    all.reconciles = flag(
        "reconcile",
        "redis_and_table: whether overdue rows are added to the sorted set again, every minute");

    all.tick = setting("tick", 1s, length_of("wheel: the length of a slot in level 1", 1ms, 1min));
    all.slots =
        setting("slots", 60, {.says = "wheel: the slots in each level", .least = 2, .most = 1000});
    all.rounds_up = setting("rounding", "up", {"up", "down"},
                            {.says = "wheel: how a due time is rounded to a tick",
                             .mistakes = {"down"}}) == "up";
    all.rebuilds =
        flag("rebuild", "wheel: whether tasks are also stored, and loaded at each start");
    return all;
}

const scenarios::SystemKind& kind() { return own::kind_of<Delays>(); }

}  // namespace redeliver::delays
