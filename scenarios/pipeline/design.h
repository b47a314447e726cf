#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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
};

struct Table {
    std::string name;
    bool is_unique = false;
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
    pause
};

enum class Key : std::uint8_t { none, message, fresh };

struct Step;
using Steps = std::vector<Step>;

/// What follows a step that fails. If `on_no_answer` is absent, `on_error` covers that case too.
struct ErrorBranches {
    std::optional<Steps> on_error;
    std::optional<Steps> on_no_answer;
};

struct Step {
    Verb verb = Verb::work;
    /// The table, mark, service or queue, and the index of the last two.
    std::string name = {};
    std::size_t target = 0;
    Distribution time = {};
    /// The delay of a message or a row, or the expiry of a mark.
    Duration after{};
    /// A statement takes the message as $1, and the due time as $2 if it inserts.
    std::string sql = {};
    /// It changes only the row that was polled, whose due time is $2.
    bool is_for_polled_row = false;
    /// A publish without one uses the session of the message.
    Key key = Key::none;
    bool waits = true;
    bool covers_batch = false;
    Duration timeout{};
    std::uint32_t tries = 1;
    Duration backoff{};
    std::optional<Steps> if_exists = {};
    std::optional<Steps> if_missing = {};
    ErrorBranches errors = {};
};

/// `ack`, `insert orders`
std::string words_of(const Step& step);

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
    /// It takes the latest due time as $1.
    std::string select = {};
    /// Locks the row of the message $1 that is due at $2. Empty if rows are not locked.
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
    /// Zero switches each of these off.
    Duration extends_every{};
    Duration between_messages{};
    Steps steps = {};
    ErrorBranches errors = {};
};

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
    std::vector<Table> tables;
    Performance database;
    Duration database_timeout{};
    bool replicates_synchronously = false;
    std::vector<Service> services;
    std::vector<Handler> handlers;
    std::vector<Operation> operations;
    std::vector<own::PromiseTerms> promises;
    Duration user_timeout{};
    std::uint32_t user_tries = 0;
    bool has_marks = false;

    /// The members of `system` as the story has them, without `kind`.
    scenarios::json::Value written;
    /// All that `--set` can change, with the values of this design.
    std::vector<scenarios::Setting> settings;
    /// The keys that the story sets and that its broker does not have.
    std::vector<std::string> ignored;
};

/// How many processes of this handler run at some time in a trial.
std::uint32_t most_processes(const Design& design, std::size_t handler);

/// Calls `visit` for each step, also in branches.
template <class Visit>
void for_each_step(const Steps& steps, const Visit& visit) {
    for (const Step& step : steps) {
        visit(step);
        for (const auto* const branch :
             {&step.if_exists, &step.if_missing, &step.errors.on_error, &step.errors.on_no_answer})
            if (*branch) for_each_step(**branch, visit);
    }
}

template <class Visit>
void for_each_step(const Handler& handler, const Visit& visit) {
    for_each_step(handler.steps, visit);
    for (const auto* const branch : {&handler.errors.on_error, &handler.errors.on_no_answer})
        if (*branch) for_each_step(**branch, visit);
}

}  // namespace redeliver::pipeline
