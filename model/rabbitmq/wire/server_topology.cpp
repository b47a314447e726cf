// The part of `Server` that declares, binds and deletes exchanges and queues.

#include "model/rabbitmq/wire/arguments.h"
#include "model/rabbitmq/wire/server.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

constexpr std::size_t max_queues = 10'000;

const std::string& queue_name(const Channel& channel, const Command& command) {
    if (!command.texts[0].empty()) return command.texts[0];
    if (channel.last_queue.empty()) throw Refusal(Code::not_found, "no previously declared queue");
    return channel.last_queue;
}

}  // namespace

void Server::guess_queue(const std::string& name) {
    node_.declare_queue(name, definitions_.queue_settings(name, {}, {}));
    guessed_queues_.insert(name);
}

// Under `redeliver test`, creates a queue that a worker uses without declaring it. In production,
// another program has often declared it. If a definitions file lists the queues, none is created.
void Server::assume_queue(const std::string& name) {
    if (!options_.is_test || definitions_.has_queues() || node_.queues().contains(name) ||
        name.empty() || name.starts_with("amq.") || node_.queues().size() >= max_queues)
        return;
    guess_queue(name);
    const bool is_quorum = node_.queues().at(name).settings.type == QueueType::quorum;
    note("no worker declared the queue " + quote(name) +
         " before using it, so redeliver created it as a " +
         (is_quorum ? "quorum queue" : "durable classic queue"));
}

void Server::assume_exchange(const std::string& name) {
    if (name == "amq.headers" || name == "amq.match") exchange_settings_from("headers", {});
    if (!options_.is_test || definitions_.has_queues() || node_.exchanges().contains(name) ||
        name.starts_with("amq."))
        return;
    node_.exchanges().declare(
        name, {.type = ExchangeType::topic,
               .alternate_exchange_of_policy = definitions_.alternate_exchange_for(name)});
    guessed_exchanges_.insert(name);
    note("no worker declared the exchange " + quote(name) +
         " before using it, so redeliver created it as a topic exchange: give its type and "
         "bindings with --definitions");
}

const Queue& Server::named_queue(const Connection& connection, const Channel& channel,
                                 const Command& command) {
    const std::string& name = queue_name(channel, command);
    assume_queue(name);
    return node_.queue_for(name, connection.id);
}

const Queue& Server::open_reply_queue(const Connection& connection, Channel& channel,
                                      bool is_auto_ack) {
    if (node_.queues().contains(channel.reply_queue))
        throw Refusal(Code::precondition_failed, "reply consumer already set");
    if (!is_auto_ack) throw Refusal(Code::precondition_failed, "reply consumer cannot acknowledge");
    channel.reply_queue = std::string(reply_to_name) + "." + std::to_string(++last_name_);
    node_.declare_queue(channel.reply_queue,
                        {.is_durable = false, .is_auto_delete = true, .owner = connection.id});
    return node_.queues().at(channel.reply_queue);
}

void Server::declare_exchange(Connection& connection, const Command& command) {
    const std::string& name = command.texts[0];
    if (const bool is_passive = command.bit(0); is_passive) {
        assume_exchange(name);
        node_.exchanges().at(name);
        return connection.confirm(command);
    }
    ExchangeSettings settings = exchange_settings_from(command.texts[1], command.table);
    settings.is_durable = command.bit(1);
    settings.is_auto_delete = command.bit(2);
    settings.is_internal = command.bit(3);
    settings.alternate_exchange_of_policy = definitions_.alternate_exchange_for(name);
    if (guessed_exchanges_.erase(name) > 0 && node_.exchanges().contains(name))
        node_.exchanges().change(name, settings);
    node_.exchanges().declare(name, settings);
    connection.confirm(command);
}

void Server::declare_queue(Connection& connection, Channel& channel, const Command& command) {
    std::string name = command.texts[0];
    if (name.starts_with(reply_to_name)) {
        // Declaring a direct reply-to queue creates nothing. A responder does it to check whether
        // the requester is still connected.
        if (name != reply_to_name && !node_.queues().contains(name)) node_.queue_for(name, 0);
        return connection.confirm(command, Writer().short_text(name).number(0, 4).number(1, 4));
    }
    if (const bool is_passive = command.bit(0); is_passive) {
        name = named_queue(connection, channel, command).name;
    } else {
        if (name.starts_with("amq.") && !node_.queues().contains(name))
            throw Refusal(Code::access_refused,
                          "queue name '" + name + "' contains reserved prefix 'amq.*'");
        if (name.empty()) name = "amq.gen-" + std::to_string(++last_name_);
        if (node_.queues().size() >= max_queues && !node_.queues().contains(name))
            throw Refusal(Code::precondition_failed, "the limit of 10000 queues is reached");
        const QueueSettings settings =
            definitions_.queue_settings(name, command.table,
                                        {.is_durable = command.bit(1),
                                         .is_auto_delete = command.bit(3),
                                         .owner = command.bit(2) ? connection.id : 0});
        if (guessed_queues_.contains(name) && node_.queues().contains(name)) {
            // Validate the settings on a temporary `Node`, which throws if they are invalid.
            Node().declare_queue(name, settings);
            node_.change_queue(name, settings);
        }
        guessed_queues_.erase(name);
        node_.declare_queue(name, settings);
        if (settings.expires && work_queues_.carries_work(node_.queues().at(name)))
            note("redeliver deletes no queue because of x-expires");
    }
    const Queue& queue = node_.queues().at(name);
    channel.last_queue = name;
    connection.confirm(command, Writer()
                                    .short_text(name)
                                    .number(queue.messages.ready().size(), 4)
                                    .number(queue.consumers.size(), 4));
}

void Server::bind(Connection& connection, const Channel& channel, const Command& command) {
    const std::string& queue = queue_name(channel, command);
    const std::string& exchange = command.texts[1];
    const std::string& key =
        command.texts[0].empty() && command.texts[2].empty() ? queue : command.texts[2];
    if (command.method == Method::queue_bind) {
        assume_exchange(exchange);
        node_.exchanges().at(exchange);
        node_.bind(exchange, named_queue(connection, channel, command).name, key);
        if (options_.is_test) work_queues_.note_binding(node_.queues().at(queue), exchange, key);
    } else {
        if (node_.queues().contains(queue)) node_.queue_for(queue, connection.id);
        node_.exchanges().unbind(exchange, queue, key);
    }
    connection.confirm(command);
}

void Server::delete_queue(Connection& connection, const Channel& channel, const Command& command) {
    const std::string& name = queue_name(channel, command);
    if (node_.queues().contains(name)) {
        const Queue& queue = node_.queue_for(name, connection.id);
        const bool if_unused = command.bit(0);
        const bool if_empty = command.bit(1);
        const std::string where = "queue '" + name + "' in vhost '/'";
        if (queue.settings.type == QueueType::quorum && (if_unused || if_empty))
            throw Refusal(
                Code::not_implemented,
                "cannot delete " + where + ": quorum queues have no if-unused or if-empty");
        if (if_unused && !queue.consumers.empty())
            throw Refusal(Code::precondition_failed, where + " in use");
        if (if_empty && !queue.messages.ready().empty())
            throw Refusal(Code::precondition_failed, where + " not empty");
    }
    connection.confirm(command, Writer().number(node_.delete_queue(name), 4));
}

}  // namespace redeliver::model::rabbitmq::wire
