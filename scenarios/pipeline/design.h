#pragma once

#include <algorithm>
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

/// Every pipeline can use this table. Its key is the message together with the handler.
inline constexpr std::string_view inbox_table = "processed_messages";

enum class BrokerKind : std::uint8_t { redis, kafka, rabbitmq, sqs, rocketmq, pulsar };

struct Broker {
    BrokerKind kind = BrokerKind::rabbitmq;
    bool confirms = true;
    bool flushes = false;

    // Kafka
    std::uint32_t brokers = 3;
    std::size_t acks = 0;  ///< all, 1 or 0.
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
    std::uint32_t attempts = 0;  ///< 0 leaves the limit to the broker.
    std::string dead = {};
    std::uint32_t partitions = 3;
    bool is_ordered = false;
    std::optional<Duration> retry_delay = {};
    /// The consumer groups that read it.
    std::vector<std::string> groups = {};
    /// The delays with which steps publish to it.
    std::set<Duration> delays = {};
    /// If it carries the children of messages, how many each message has.
    std::uint32_t children = 0;
    /// It says so itself, or another queue names it under `dead`.
    bool is_dead_letter_queue = false;
    /// It is a dead-letter queue, and no handler tries its messages again.
    bool is_final = false;
};

struct Table {
    std::string name;
    bool is_unique = false;
    /// It has one row for each session from the start, whose counter has this value.
    bool is_keyed = false;
    std::int64_t counter = 0;
    /// As in Queue.
    std::uint32_t children = 0;
};

/// How a service or the database responds to load.
struct Performance {
    Distribution time = {};
    std::uint32_t failures_per_million = 0;
    std::uint32_t capacity = 0;  ///< 0 means no limit.
    bool refuses = false;
};

struct Service {
    std::string name;
    Performance performance = {};
    bool honours_keys = false;
    /// Zero means for ever.
    Duration key_lifetime{};
    /// The service whose call it takes back.
    std::string undoes = {};
    /// As in Queue.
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

/// What a step demands of the row of a key.
struct Condition {
    enum class Kind : std::uint8_t { none, newer, unchanged, at_least, below } kind = Kind::none;
    std::int64_t amount = 0;
};

/// An index in Design::coverage_points.
using PointIndex = std::optional<std::size_t>;

struct Step;
struct Steps : std::vector<Step> {
    using vector::vector;
    /// Nothing for steps that the story does not write, such as the default `nack`.
    PointIndex point = {};
};

/// What follows a step that fails. If `on_no_answer` is absent, `on_error` covers that case too.
struct ErrorBranches {
    std::optional<Steps> on_error;
    std::optional<Steps> on_no_answer;
};

struct Step {
    Verb verb = Verb::work;
    /// The table, mark, service or queue, and the index of all but a mark.
    std::string name = {};
    std::size_t target = 0;
    Distribution time = {};
    /// The delay of a message or a row, or the expiry of a mark.
    Duration after{};
    /// The status that it gives a row, and the one that the row must have. Both may be empty.
    std::string status = {};
    std::string where = {};
    Condition condition = {};
    /// What it adds to the counter.
    std::int64_t add = 0;
    bool locks = false;
    /// A `delete` takes the effect of its row back, and does not only clean up.
    bool undoes = false;
    /// It is done once for each of so many children, which it creates.
    std::uint32_t children = 0;
    /// It is about one child, and not about the whole message.
    bool is_for_child = false;
    /// Poison and flaky messages fail here, as they do in `work`.
    bool can_reject = false;
    /// statements.h lists its parameters.
    std::string sql = {};
    /// A publish without one uses the session of the message.
    Key key = Key::none;
    bool waits = true;
    bool covers_batch = false;
    /// All messages of a session share the mark.
    bool is_for_session = false;
    /// An `unmark` leaves alone what another message has set.
    bool checks_owner = false;
    /// A `join` waits for the rows that exist so far, and not for all children.
    bool joins_rows = false;
    Duration timeout{};
    std::uint32_t tries = 1;
    Duration backoff{};
    std::optional<Steps> if_exists = {};
    /// On a keyed table and in a `join`, the story calls it `else`.
    std::optional<Steps> if_missing = {};
    ErrorBranches errors = {};
    PointIndex point = {};
    /// An index in Design::lines. Nothing for the default `nack`.
    std::optional<std::size_t> line = {};
};

/// `ack`, `insert orders`
std::string words_of(const Step& step);

inline bool is_statement(const Step& step) {
    using enum Verb;
    const Verb verb = step.verb;
    return verb == read || verb == insert || verb == update || verb == remove || verb == write ||
           verb == join;
}

/// Whether it can change a table.
inline bool is_write(const Step& step) {
    return is_statement(step) && step.verb != Verb::read && step.verb != Verb::join;
}

/// Whether it can have `on_error`.
inline bool can_fail(const Step& step) {
    using enum Verb;
    const Verb verb = step.verb;
    return verb != rollback && verb != ack && verb != nack && verb != reply && verb != pause;
}

/// The back-off doubles up to this.
inline Duration longest_backoff(const Step& step) {
    constexpr int most_growth = 64;
    return most_growth * step.backoff;
}

enum class Trigger : std::uint8_t { request, queue, rows };

/// Polls a table.
struct Poll {
    std::string table;
    Duration every{};
    Duration older_than{};
    std::string where = {};
    bool locks = false;
    /// It takes the latest due time as $1.
    std::string select = {};
    /// Locks the polled row, with the parameters of a step.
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
    /// One failure brings the whole batch back, as with AWS Lambda.
    bool fails_whole_batch = false;
    /// Reached when such a failure brings back a message that had succeeded.
    PointIndex whole_batch_point = {};
    /// An index in Design::lines.
    std::size_t line = 0;
    /// Zero switches each of these off.
    Duration extends_every{};
    Duration between_messages{};
    Steps steps = {};
    ErrorBranches errors = {};
    /// From this attempt on, `on_give_up` takes the place of `errors`. 0 means never.
    std::uint32_t gives_up_after = 0;
    std::optional<Steps> on_give_up = {};
};

/// A message, or one of its children.
struct Item {
    MessageId message = MessageId::none;
    /// From 1, or 0 for the message itself.
    std::uint32_t child = 0;
    auto operator<=>(const Item&) const = default;
};

/// A table or a service. With a status, only the rows that have it count.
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
    /// `card_exactly_once`
    std::string name = {};
    Effect effect = {};
    /// For the promises that relate two effects. Optional for `adds`.
    Effect other = {};
    std::vector<std::string> statuses = {};
    std::int64_t amount = 0;
    /// The limits of `between`. For `recovers`, the time to recover and the latency after it.
    Duration earliest{};
    Duration latest{};
    /// For `recovers`: when the overload ends, if that is later than the last fault.
    Duration from{};
    /// For `recovers`: how many of the later messages must succeed, in millionths.
    std::uint32_t share = 1'000'000;
};

/// Whether it is about more than the number, the order and the times of one kind of effect.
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
    /// The index of the handler for the first two kinds, and of the queue for the others.
    std::size_t target = 0;
    std::uint32_t to = 0;
    Duration every{};
    Duration down{};
};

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

    /// The members of `system` as the story has them, without `kind`.
    scenarios::json::Value written;
    /// All that `--set` can change, with the values of this design.
    std::vector<scenarios::Setting> settings;
    /// The keys that the story sets and that its broker does not have.
    std::vector<std::string> ignored;
    std::vector<scenarios::CoveragePoint> coverage_points;
    std::vector<std::string> warnings;
    std::vector<model::HandlerLine> lines;
};

/// How many processes of this handler run at some time in a trial.
std::uint32_t most_processes(const Design& design, std::size_t handler);

/// The attempts after which the broker dead-letters a message of this queue. 0 if it never does.
std::uint32_t attempt_limit(const Design& design, const Queue& queue);

/// Whether the step takes a session's mark that its own handler releases.
bool is_session_lock(const Handler& handler, const Step& step);

/// See SystemKind::longest_timer. Zero if the design has none.
Duration longest_timer(const Design& design);

/// The queue, table, service or handler with this name, or null.
template <class Named>
auto* find_named(Named& all, std::string_view name) {
    const auto found =
        std::ranges::find_if(all, [&](const auto& each) { return each.name == name; });
    return found == all.end() ? nullptr : &*found;
}

/// How many children of a message have an effect on this table or service. 0 if the message has.
std::uint32_t children_at(const Design& design, std::string_view effect);
/// `row in orders`, `update of stock`, `call to card`
std::string noun_of(const Design& design, const Effect& effect);

/// Calls `visit` with the key that the story uses and the steps, for each branch of the step.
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

/// The same for the lists of a handler that the story writes, from `steps` on.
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

/// Calls `visit` for each step, also in branches.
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
