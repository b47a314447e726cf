// Reads a pipeline's design from JSON, except for its steps and its promises.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "scenarios/pipeline/children.h"
#include "scenarios/pipeline/coverage_points.h"
#include "scenarios/pipeline/dead_letters.h"
#include "scenarios/pipeline/default_api.h"
#include "scenarios/pipeline/listing.h"
#include "scenarios/pipeline/mistakes.h"
#include "scenarios/pipeline/read_servers.h"
#include "scenarios/pipeline/reading.h"
#include "scenarios/pipeline/statements.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using enum BrokerKind;
using Kind = json::Value::Kind;
using Role = Section::Role;

/// The limit on the threads of all handlers together, because each thread needs its own stack.
constexpr std::uint64_t most_threads = 10'000;

void read_poll(Section& in, Design& design, Poll& poll) {
    poll.table = in.name("rows");
    if (poll.table.empty())
        in.reject("", "found an object without \"rows\", which names the table to poll");
    if (design.tables[table_named(in, "rows", poll.table, design)].is_keyed)
        in.reject("rows", "found a keyed table, whose rows are no messages; poll another table");
    poll.every = in.duration("every", 1s, 10ms, "the time between two polls");
    poll.older_than = in.duration("older_than", {}, {}, "how old a row must be");
    poll.where = in.name("where");
    poll.locks = in.flag("lock", false, "whether each row is handled under FOR UPDATE SKIP LOCKED");
}

void subscribe(Section& in, Design& design, Handler& handler, const std::string& name) {
    const BrokerKind broker = design.broker.kind;
    join_group(in, design, handler, name);
    handler.extends_every = in.duration(
        "extend", {}, {}, "SQS, Redis: how often it restarts the timeout of what it holds");
    if (handler.extends_every > 0s && !is_one_of(broker, {sqs, redis}))
        in.reject("extend",
                  "found an extension, which only sqs and redis have; raise the "
                  "queue's timeout");
    if (handler.extends_every > 0s && handler.extends_every < 100ms)
        in.reject("extend", "found less than 100ms, which is the least that is allowed");
}

Handler read_handler(Section& in, Design& design, const std::string& name) {
    const json::Value* const on = in.take("on");
    if (on == nullptr || (on->kind != Kind::text && on->kind != Kind::object))
        in.reject("on", "wanted is \"on\": \"request\", the name of a queue, or {\"rows\": TABLE}");
    Handler handler{.name = name,
                    .trigger = on->kind == Kind::object ? Trigger::rows
                               : on->text == "request"  ? Trigger::request
                                                        : Trigger::queue};
    const bool serves = handler.trigger == Trigger::request;
    const bool polls = handler.trigger == Trigger::rows;
    const BrokerKind broker = design.broker.kind;
    handler.count = in.number("count", 1, {serves ? 1U : 0U, most_instances}, "its processes");
    handler.concurrency =
        in.number("concurrency", serves ? 100 : 1, {1, 1000}, "the threads of each process");
    handler.between_messages = in.rate("rate", "the most messages that each process starts");
    in.set_applies(polls || (!serves && broker != rocketmq));
    handler.batch =
        in.number("batch", polls ? 10 : 1, {1, 10'000}, "the messages that it fetches at once");
    in.set_applies(true);
    if (polls) in.object("on", [&](Section& inner) { read_poll(inner, design, handler.poll); });
    if (handler.trigger == Trigger::queue) subscribe(in, design, handler, on->text);
    const bool keeps_order = !polls && !serves && design.queues[handler.queue].is_ordered;
    const bool has_batches = polls || (!serves && is_one_of(broker, {redis, kafka, sqs}));
    in.set_applies(has_batches);
    const std::size_t rest =
        in.word("rest_of_batch", keeps_order ? 1 : 0, {"go_on", "give_back", "fail_all"},
                "what happens to the rest of a batch after a failure", {"fail_all"});
    handler.gives_rest_back = rest == 1;
    handler.fails_whole_batch = rest == 2 && has_batches && handler.batch > 1;
    if (rest == 2 && !handler.fails_whole_batch)
        design.warnings.push_back(fmt::format(
            R"("fail_all" in {} was not tested: it needs a "batch" above 1, and sqs, redis or kafka)",
            name));
    if (rest == 2 && polls)
        in.reject("rest_of_batch", R"(found "fail_all", which needs a handler of a queue)");
    in.set_applies(true);
    read_steps(in, design, handler);
    return handler;
}

Operation read_operation(Section& in, const Design& design) {
    using enum Operation::Kind;
    static constexpr auto kinds =
        std::to_array<std::string_view>({"scale", "deploy", "partitions", "skip"});
    const std::size_t kind = in.reader().alternative(kinds, 0);
    Operation operation{.kind = static_cast<Operation::Kind>(kind)};
    const std::string name = in.name(kinds[kind]);
    in.reader().require({"at"});
    in.set_role(Role::load);
    operation.at = in.duration("at", {}, 1ms, "when the operator does it");
    if (operation.kind == scale || operation.kind == deploy) {
        operation.target = index_named(in, kinds[kind], name, design.handlers, "handler");
        if (design.handlers[operation.target].trigger == Trigger::request)
            in.reject(kinds[kind], "found the handler of requests, allowed are the others");
    } else {
        operation.target = index_named(in, kinds[kind], name, design.queues, "queue");
    }
    if (operation.kind == deploy) {
        operation.every = in.duration("every", 10s, {}, "from one process to the next");
        operation.down = in.duration("down", 2s, 1ms, "how long each process is away");
    }
    if (operation.kind == partitions && design.broker.kind != kafka)
        in.reject("partitions", "found more partitions, which needs the broker kafka");
    if (operation.kind == scale || operation.kind == partitions) {
        in.reader().require({"to"});
        const json::NumberRange range =
            operation.kind == scale
                ? json::NumberRange{0, most_instances}
                : json::NumberRange{design.queues[operation.target].partitions, 2000};
        operation.to = in.number("to", 0, range, "the new number");
    }
    return operation;
}

void read_operations(Section& in, Design& design) {
    constexpr std::size_t most_operations = 100;
    in.set_role(Role::load);
    in.list_setting("operations", "a list of operations", "what an operator does");
    const json::Value* const list = in.take("operations");
    if (list == nullptr) return;
    if (list->kind != Kind::list || list->children.size() > most_operations)
        in.reject("operations", fmt::format("found {}, wanted is a list of up to {} operations",
                                            json::describe(*list), most_operations));
    for (const json::Value& item : list->children)
        in.stand_in(
            fmt::format("operations/{}", design.operations.size()), item, true,
            [&](Section& inner) { design.operations.push_back(read_operation(inner, design)); });
    for (std::size_t index = 0; index < design.operations.size(); ++index)
        design.operations[index].index = index;
    std::ranges::stable_sort(design.operations, {}, &Operation::at);
}

Table read_table(Section& all, const std::string& name) {
    if (name == inbox_table)
        all.reject(name, "found a table that every pipeline has already; remove this entry");
    Table table{name};
    const auto read_kind = [&](Section& in, std::string_view key) {
        const std::size_t kind = in.word(
            key, 0, {"plain", "unique", "keyed"},
            "unique takes one row for each message, and keyed has one for each session", {"plain"});
        table.is_unique = kind == 1;
        table.is_keyed = kind == 2;
    };
    if (all.take(name)->kind != Kind::object) {
        read_kind(all, name);
        return table;
    }
    all.object(name, [&](Section& in) {
        in.reader().require({"kind"});
        read_kind(in, "kind");
        in.set_role(Role::load);
        if (table.is_keyed) table.counter = in.amount("counter", "each counter at the start");
    });
    return table;
}

Service read_service(Section& in, const std::string& name, const json::Value& all) {
    Service service{name, read_performance(in, 10ms)};
    service.honours_keys =
        in.flag("honours_keys", false, "whether it ignores a key that it has seen");
    in.set_applies(service.honours_keys);
    service.key_lifetime =
        in.duration("key_lifetime", {}, {}, "how long it remembers a key; 0s means for ever");
    service.undoes = in.name("undoes");
    std::vector<Service> others;
    for (const json::Value& each : all.children)
        if (each.key != name) others.push_back({each.key});
    if (!service.undoes.empty()) index_named(in, "undoes", service.undoes, others, "other service");
    return service;
}

void read_stores(Section& in, Design& design) {
    read_queues(in, design);
    in.each_named("tables", [&](Section& all, const std::string& name) {
        design.tables.push_back(read_table(all, name));
    });
    in.object("database", [&](Section& inner) {
        read_database(inner, design);
        design.database = read_performance(inner, {});
    });
    in.each_named("services", [&](Section& all, const std::string& name) {
        if (is_server_name(name) || std::ranges::contains(design.tables, name, &Table::name))
            all.reject(name, "found a name that a table or a server has; choose another");
        all.object(name, [&](Section& inner) {
            design.services.push_back(read_service(inner, name, *in.take("services")));
        });
    });
}

void read_handlers(Section& in, Design& design) {
    const auto has_api = [&] {
        return std::ranges::count(design.handlers, Trigger::request, &Handler::trigger) > 0;
    };
    in.each_named("handlers", [&](Section& all, const std::string& name) {
        if (name == "kafka") all.reject(name, "found the name of Kafka's nodes; choose another");
        const bool had_api = has_api();
        all.object(name, [&](Section& inner) {
            design.handlers.push_back(read_handler(inner, design, name));
            if (had_api && design.handlers.back().trigger == Trigger::request)
                inner.reject("on", "found a second handler of requests, allowed is one");
        });
    });
    if (design.handlers.empty())
        in.reject("handlers", "found no \"handlers\"; 'init pipeline' writes an example");
    if (!has_api()) add_default_api(in, design);
}

/// Runs the checks that need the whole design, such as whether every queue has a publisher.
void check_whole(Section& in, const Design& design) {
    std::vector<bool> is_published(design.queues.size());
    std::uint64_t threads = 0;
    for (std::size_t index = 0; index < design.handlers.size(); ++index) {
        const Handler& handler = design.handlers[index];
        for_each_step(handler, [&](const Step& step) {
            if (step.verb == Verb::publish) is_published[step.target] = true;
        });
        threads += std::uint64_t{most_processes(design, index)} * handler.concurrency;
    }
    for (std::size_t queue = 0; queue < design.queues.size(); ++queue)
        if (!is_published[queue] && !design.queues[queue].is_dead_letter_queue)
            in.reject("queues", fmt::format("found the queue {}, to which no step publishes",
                                            design.queues[queue].name));
    if (threads > most_threads)
        in.reject("handlers",
                  fmt::format("found {} threads in all, allowed are {}", threads, most_threads));
    for (const Queue& queue : design.unused_queues)
        if (const json::Value* const entry = design.written.find("queues")->find(queue.name);
            entry != nullptr && entry->children.size() > (entry->find("dead_letters") ? 1U : 0U))
            in.reject("queues", fmt::format("found settings for the dead-letter queue {}, which no "
                                            "handler reads; remove them",
                                            queue.name));
    for (const Queue& queue : design.queues)
        if (design.broker.kind == rocketmq && queue.is_dead_letter_queue &&
            groups_that_feed(design, queue).size() > 1)
            in.reject("queues", fmt::format("found several groups with the dead-letter queue {}, "
                                            "but on RocketMQ each group has its own",
                                            queue.name));
}

}  // namespace

Design read_design(json::Reader& system) {
    Design design;
    design.written = json::object_value();
    for (const char* const key : {"broker", "queues", "tables", "database", "services", "users",
                                  "handlers", "operations", "promises"})
        if (const json::Value* const value = system.take(key))
            design.written.children.push_back(value->key == "broker" ? broker_object(*value)
                                                                     : *value);
    // Report unknown keys first. A misspelled section is a more useful error than the missing
    // values that it causes.
    system.finish();
    Section in(system, design, "");
    if (const json::Value* const broker = design.written.find("broker"))
        in.stand_in("broker", *broker, true,
                    [&](Section& inner) { read_broker(inner, design.broker); });
    else if (in.take("queues") != nullptr)
        in.reject("queues", "found queues without a \"broker\", such as \"broker\": \"kafka\"");
    read_stores(in, design);
    read_users(in, design);
    read_handlers(in, design);
    read_operations(in, design);
    check_whole(in, design);
    // Without tables, asynchronous replication does no harm, so do not list it as a bad value.
    // Whether there are tables is known only after the steps are read, because a step can add the
    // inbox table.
    for (scenarios::Setting& setting : design.settings)
        if (design.tables.empty() && setting.path == "database.replication")
            setting.mistakes.clear();
    match_marks(in, design);
    trace_children(in, design);
    find_final_queues(design);
    read_promises(in, design);
    write_statements(design);
    add_coverage_points(design);
    add_listing(design);
    warn_of_idle_dead_letter_queues(design);
    warn_of_hidden_races(design);
    return design;
}

}  // namespace redeliver::pipeline
