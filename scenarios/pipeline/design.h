#pragma once

#include <algorithm>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "model/handler_line.h"
#include "scenarios/json/value.h"
#include "scenarios/own/system.h"
#include "scenarios/story/system_kind.h"

/// A system that a story describes as queues, tables, services and handlers.
/// docs/guides/pipeline.md says what each member means.
namespace redeliver::pipeline {

/// The inbox table for deduplication, which every pipeline can use without declaring it. Its
/// primary key is the message and the handler.
inline constexpr std::string_view inbox_table = "processed_messages";

enum class BrokerKind : std::uint8_t { redis, kafka, rabbitmq, sqs, rocketmq, pulsar };

struct Broker {
    BrokerKind kind = BrokerKind::rabbitmq;
    bool confirms = true;
    bool flushes = false;

    // Kafka
    std::uint32_t brokers = 3;
    /// The producer's `acks` as an index: 0 is "all", 1 is "1", and 2 is "0".
    std::size_t acks = 0;
    std::uint32_t min_insync_replicas = 0;
    std::size_t protocol = 0;  ///< A kafka::GroupProtocol.
    Duration session_timeout{};
    Duration metadata_age{};
    Duration delivery_timeout{};
    std::uint32_t buffer = 0;
    Duration max_block{};
};

struct Queue {
    std::string name;
    Duration timeout{};
    /// Attempts before a message is dead-lettered. 0 means the broker's default.
    std::uint32_t attempts = 0;
    std::string dead = {};
    std::uint32_t partitions = 3;
    bool is_ordered = false;
    std::optional<Duration> retry_delay = {};
    /// The consumer groups that read this queue.
    std::vector<std::string> groups = {};
    /// The distinct delays (`after`) of the steps that publish to this queue.
    std::set<Duration> delays = {};
    /// The number of children per message if this queue carries a fan-out, or else 0.
    std::uint32_t children = 0;
    /// True if the story sets `dead_letters` on this queue, or another queue names it under `dead`.
    bool is_dead_letter_queue = false;
    /// True for a dead-letter queue whose messages no handler retries.
    bool is_final = false;
};

struct Table {
    std::string name;
    bool is_unique = false;
    /// A keyed table has one row per session (the messages that share a key), which exists from the
    /// start. `counter` is the initial value of each row's counter.
    bool is_keyed = false;
    std::int64_t counter = 0;
    /// The number of children per message if a fan-out writes to this table, or else 0.
    std::uint32_t children = 0;
};

/// How a service or the database responds to load.
struct Performance {
    Distribution time = {};
    std::uint32_t failures_per_million = 0;
    std::uint32_t capacity = 0;  ///< Concurrent requests. 0 means no limit.
    bool refuses = false;
};

struct Service {
    std::string name;
    Performance performance = {};
    bool honours_keys = false;
    /// How long the service remembers an idempotency key. Zero means forever.
    Duration key_lifetime{};
    /// The service whose call this one compensates, as a refund undoes a charge. May be empty.
    std::string undoes = {};
    /// The number of children per message if a fan-out calls this service, or else 0.
    std::uint32_t children = 0;
};

enum class Verb : std::uint8_t {
    work,
    begin,
    commit,
    rollback,
    read,
    insert,
    update,
    remove,
    mark,
    unmark,
    call,
    publish,
    ack,
    nack,
    reply,
    pause,
    write,
    join
};

enum class Key : std::uint8_t { none, message, fresh };

/// The `if` condition of a step on a keyed table, such as "newer" or "at least 1".
struct Condition {
    enum class Kind : std::uint8_t { none, newer, unchanged, at_least, below } kind = Kind::none;
    std::int64_t amount = 0;
};

/// An index in Design::coverage_points.
using PointIndex = std::optional<std::size_t>;

struct Step;
struct Steps : std::vector<Step> {
    using vector::vector;
    /// The coverage point of this list. Unset for steps that are not in the story, such as the
    /// default `nack`.
    PointIndex point = {};
};

/// The steps to run when a step fails. If `on_no_answer` is absent, `on_error` covers that case
/// too.
struct ErrorBranches {
    std::optional<Steps> on_error;
    std::optional<Steps> on_no_answer;
};

struct Step {
    Verb verb = Verb::work;
    /// `name` is the table, mark (a Redis key), service or queue that the step uses. `target` is
    /// its index in the Design's list. A mark has no index.
    std::string name = {};
    std::size_t target = 0;
    Distribution time = {};
    /// The delay of a `publish` or an `insert`, the expiry of a `mark`, or the length of a `pause`.
    Duration after{};
    /// `status` is the status that the step gives a row, and `where` is the status that the row
    /// must already have. Both may be empty.
    std::string status = {};
    std::string where = {};
    Condition condition = {};
    /// The amount that the step adds to the counter of a keyed row.
    std::int64_t add = 0;
    bool locks = false;
    /// For `delete`: the step compensates the row's effect, and is not just a clean-up.
    bool undoes = false;
    /// If not 0, the step fans out: it creates this many children, and runs once for each.
    std::uint32_t children = 0;
    /// True if the step handles one child of a fan-out, and not the whole message.
    bool is_for_child = false;
    /// For `publish`: poison and flaky messages fail at this step, as they do in `work`.
    bool can_reject = false;
    /// The step's SQL statement, if it has one. See Parameters in statements.h for its parameters.
    std::string sql = {};
    /// The idempotency key of a `call`, or the partition key of a `publish`. A publish with
    /// Key::none uses the message's session.
    Key key = Key::none;
    bool waits = true;
    bool covers_batch = false;
    /// For `mark` and `unmark`: all messages of a session share one mark (a Redis key), as with a
    /// lock.
    bool is_for_session = false;
    /// For `unmark`: the step does not delete a mark that another message has set.
    bool checks_owner = false;
    /// For `join`: the step waits only for the rows that exist so far, and not for all children.
    bool joins_rows = false;
    Duration timeout{};
    std::uint32_t tries = 1;
    Duration backoff{};
    std::optional<Steps> if_exists = {};
    /// The branch that the story calls `if_missing`, or `else` on a keyed table and in a `join`.
    std::optional<Steps> if_missing = {};
    ErrorBranches errors = {};
    PointIndex point = {};
    /// An index in Design::lines. Unset for the default `nack`.
    std::optional<std::size_t> line = {};
};

/// The step's verb and target, such as `ack` or `insert orders`.
std::string words_of(const Step& step);

inline bool is_statement(const Step& step) {
    using enum Verb;
    const Verb verb = step.verb;
    return verb == read || verb == insert || verb == update || verb == remove || verb == write ||
           verb == join;
}

/// Whether the step can change a table.
inline bool is_write(const Step& step) {
    return is_statement(step) && step.verb != Verb::read && step.verb != Verb::join;
}

/// Whether the step can fail, and so can have an `on_error` branch.
inline bool can_fail(const Step& step) {
    using enum Verb;
    const Verb verb = step.verb;
    return verb != rollback && verb != ack && verb != nack && verb != reply && verb != pause;
}

/// The limit of a step's backoff, which doubles after each try.
inline Duration longest_backoff(const Step& step) {
    constexpr int most_growth = 64;
    return most_growth * step.backoff;
}

enum class Trigger : std::uint8_t { request, queue, rows };

/// How a handler polls a table for rows, as an outbox relay does.
struct Poll {
    std::string table;
    Duration every{};
    Duration older_than{};
    std::string where = {};
    bool locks = false;
    /// The SQL that finds the due rows. $1 is the latest due time to include.
    std::string select = {};
    /// The SQL that locks one polled row. $1 is the message, $2 its due time and $3 the child.
    std::string lock = {};
};

struct Handler {
    std::string name;
    Trigger trigger = Trigger::request;
    std::size_t queue = 0;
    std::string group = {};
    Poll poll = {};
    std::uint32_t count = 1;
    std::uint32_t concurrency = 1;
    std::uint32_t batch = 1;
    bool gives_rest_back = false;
    /// If true, one failure causes the whole batch to be redelivered, as with AWS Lambda.
    bool fails_whole_batch = false;
    /// The coverage point for a failed batch that redelivers a message which had succeeded.
    PointIndex whole_batch_point = {};
    /// An index in Design::lines.
    std::size_t line = 0;
    /// How often the handler extends the timeout of its messages, and the least time between two
    /// messages (its rate limit). Zero disables either one.
    Duration extends_every{};
    Duration between_messages{};
    Steps steps = {};
    ErrorBranches errors = {};
    /// The delivery attempt (from 1) from which a failure runs `on_give_up` instead of `errors`. 0
    /// means never.
    std::uint32_t gives_up_after = 0;
    std::optional<Steps> on_give_up = {};
};

/// A message, or one of the child messages that a fan-out has split it into.
struct Item {
    MessageId message = MessageId::none;
    /// The child's number, from 1. 0 means the whole message.
    std::uint32_t child = 0;
    auto operator<=>(const Item&) const = default;
};

/// The side effect that a promise is about: rows in a table, or calls to a service. If `status` is
/// set, only rows with that status count.
struct Effect {
    std::string name = {};
    std::string status = {};
};

struct Promise {
    enum class Kind : std::uint8_t {
        at_most_once,
        at_least_once,
        exactly_once,
        in_order,
        newest_wins,
        never_negative,
        between,
        only_if,
        only_after,
        never_with,
        ends_as,
        adds,
        recovers
    } kind = Kind::exactly_once;
    /// The name that reports show, such as `card_exactly_once`.
    std::string name = {};
    Effect effect = {};
    /// The second effect of a promise that relates two, such as `only_if`. Optional for `adds`.
    Effect other = {};
    std::vector<std::string> statuses = {};
    std::int64_t amount = 0;
    /// For `between`: the lower and upper limit. For `recovers`: the time allowed for recovery, and
    /// the highest latency allowed afterwards.
    Duration earliest{};
    Duration latest{};
    /// For `recovers`: when the overload ends, if that is later than the last fault.
    Duration from{};
    /// For `recovers`: the share of messages that must succeed after the recovery, in millionths.
    std::uint32_t share = 1'000'000;
};

/// Whether the promise is about stored state or relates two effects. The other promises check only
/// the count, order or timing of one effect.
inline bool is_about_state(const Promise& promise) {
    using enum Promise::Kind;
    const Promise::Kind kind = promise.kind;
    return kind != at_most_once && kind != at_least_once && kind != exactly_once &&
           kind != in_order && kind != between && kind != recovers;
}

/// What an operator does during a trial.
struct Operation {
    enum class Kind : std::uint8_t { scale, deploy, partitions, skip } kind = Kind::scale;
    Duration at{};
    /// An index in Design::handlers for `scale` and `deploy`, and in Design::queues otherwise.
    std::size_t target = 0;
    std::uint32_t to = 0;
    Duration every{};
    Duration down{};
    std::size_t index = 0;  ///< Its position in the story, where it need not be sorted by time.
    /// The coverage point for a message that is handled at or after `at`.
    PointIndex point = {};
};

/// A process that is asked to stop is killed after this time, as in Kubernetes.
inline constexpr Duration grace_period = std::chrono::seconds{30};

struct Design {
    Broker broker;
    std::vector<Queue> queues;
    /// The dead-letter queues that no handler reads or publishes to. The others are in `queues`.
    std::vector<Queue> unused_queues;
    std::vector<Table> tables;
    Performance database;
    Duration database_timeout{};
    bool replicates_synchronously = false;
    std::vector<Service> services;
    std::vector<Handler> handlers;
    std::vector<Operation> operations;
    std::vector<Promise> promises;
    Duration user_timeout{};
    std::uint32_t user_tries = 0;
    bool has_marks = false;

    /// The story's `system` object as JSON, without `kind`.
    scenarios::json::Value written;
    /// Every setting that `--set` can change, with its value in this design.
    std::vector<scenarios::Setting> settings;
    /// The keys that the story sets but that have no effect, such as an option of another broker.
    std::vector<std::string> ignored;
    std::vector<scenarios::CoveragePoint> coverage_points;
    std::vector<std::string> warnings;
    std::vector<model::HandlerLine> lines;
};

/// The largest number of processes that this handler has during a trial, including scale-ups.
std::uint32_t most_processes(const Design& design, std::size_t handler);

/// When the operation has reached its last process, and that one has stopped or is back.
Duration end_of(const Design& design, const Operation& operation);

/// The attempts after which the broker dead-letters a message of this queue. 0 if it never does.
std::uint32_t attempt_limit(const Design& design, const Queue& queue);

/// Whether the step acquires a lock: it sets a mark (a Redis key) that the messages of a session
/// share, and the same handler also deletes that mark.
bool is_session_lock(const Handler& handler, const Step& step);

/// How long a message must be delayed for the design's own timers to fire, such as a lock's expiry
/// or a poll's `older_than`. Clean-up jobs, redrives and delays in branches do not count. Zero if
/// there is no such timer.
Duration longest_timer(const Design& design);

/// The queue, table, service or handler with this name, or null.
template <class Named>
auto* find_named(Named& all, std::string_view name) {
    const auto found =
        std::ranges::find_if(all, [&](const auto& each) { return each.name == name; });
    return found == all.end() ? nullptr : &*found;
}

/// The number of children per message that write to this table or call this service. 0 if whole
/// messages do.
std::uint32_t children_at(const Design& design, std::string_view effect);
/// Describes an effect for reports: `row in orders`, `update of stock` or `call to card`.
std::string noun_of(const Design& design, const Effect& effect);

/// Calls `visit(key, steps)` for each branch of the step. `key` is the branch's name in the story,
/// such as `on_error`.
template <class Owner, class Visit>
requires std::same_as<std::remove_const_t<Owner>, Step>
void for_each_branch(const Design& design, Owner& step, const Visit& visit) {
    if (step.if_exists) visit("if_exists", *step.if_exists);
    if (step.if_missing)
        visit(
            step.verb == Verb::join || design.tables[step.target].is_keyed ? "else" : "if_missing",
            *step.if_missing);
    if (step.errors.on_error) visit("on_error", *step.errors.on_error);
    if (step.errors.on_no_answer) visit("on_no_answer", *step.errors.on_no_answer);
}

/// Calls `visit(key, steps)` for each top-level list that the story gives the handler: `steps`,
/// `on_error`, `on_no_answer` and `on_give_up`. Default lists are skipped.
template <class Owner, class Visit>
requires std::same_as<std::remove_const_t<Owner>, Handler>
void for_each_list(const Design& design, Owner& handler, const Visit& visit) {
    const auto* const written = design.written.find("handlers")->find(handler.name);
    if (written == nullptr) return;
    visit("steps", handler.steps);
    for (const auto& [key, steps] : {std::pair{"on_error", &handler.errors.on_error},
                                     {"on_no_answer", &handler.errors.on_no_answer},
                                     {"on_give_up", &handler.on_give_up}})
        if (*steps && written->find(key) != nullptr) visit(key, **steps);
}

/// Calls `visit` for each step, including the steps in branches.
template <class List, class Visit>
requires std::same_as<std::remove_const_t<List>, Steps>
void for_each_step(List& steps, const Visit& visit) {
    for (auto& step : steps) {
        visit(step);
        for (auto* const branch :
             {&step.if_exists, &step.if_missing, &step.errors.on_error, &step.errors.on_no_answer})
            if (*branch) for_each_step(**branch, visit);
    }
}

template <class Owner, class Visit>
requires std::same_as<std::remove_const_t<Owner>, Handler>
void for_each_step(Owner& handler, const Visit& visit) {
    for_each_step(handler.steps, visit);
    for (auto* const branch :
         {&handler.errors.on_error, &handler.errors.on_no_answer, &handler.on_give_up})
        if (*branch) for_each_step(**branch, visit);
}

}  // namespace redeliver::pipeline
