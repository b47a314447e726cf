#include "model/rabbitmq/wire/definitions.h"

#include <regex>

#include "model/rabbitmq/wire/arguments.h"
#include "model/rabbitmq/wire/json.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

/// The members of an object (`F`) or the elements of an array (`A`), which may be absent.
FieldTable inside(const Field* field, char type) {
    if (field == nullptr) return {};
    if (field->type != type)
        throw std::invalid_argument((field->name.empty() ? "an entry" : quote(field->name)) +
                                    (type == 'F' ? " must be an object" : " must be an array"));
    return Reader(field->bytes).fields(type);
}

std::string required(const FieldTable& entry, const std::string& name) {
    const auto text = text_argument(entry, name);
    if (!text) throw std::invalid_argument("an entry has no " + quote(name));
    return *text;
}

std::string vhost_of(const FieldTable& entry) {
    return text_argument(entry, "vhost").value_or("/");
}

bool is_durable(const FieldTable& entry) {
    return !find_field(entry, "durable") || flag_argument(entry, "durable");
}

std::function<bool(const std::string&)> matcher_for(const std::string& pattern) try {
    return [compiled = std::regex(pattern)](const std::string& name) {
        return std::regex_search(name, compiled);
    };
} catch (const std::regex_error&) {
    throw std::invalid_argument("the policy pattern " + quote(pattern) + " is not valid");
}

}  // namespace

Definitions::Definitions(const std::string& text) {
    if (text.empty()) return;
    try {
        read(table_of_json(text));
        Node node;
        declare_in(node);
    } catch (const std::exception& error) {
        throw std::invalid_argument("cannot use RabbitMQ's definitions file: " +
                                    printable(error.what()));
    }
}

void Definitions::read(const FieldTable& file) {
    // The model has one virtual host.
    std::set<std::string> vhosts;
    for (const Field& queue : inside(find_field(file, "queues"), 'A'))
        vhosts.insert(vhost_of(inside(&queue, 'F')));
    if (vhosts.size() > 1)
        throw std::invalid_argument("it has queues in several virtual hosts: export only one");
    const auto entries = [&](const std::string& section) {
        std::vector<FieldTable> all;
        for (const Field& element : inside(find_field(file, section), 'A'))
            if (FieldTable entry = inside(&element, 'F');
                vhosts.empty() || !find_field(entry, "vhost") || vhosts.contains(vhost_of(entry)))
                all.push_back(std::move(entry));
        return all;
    };

    for (const FieldTable& entry : entries("policies")) {
        const Field* const priority = find_field(entry, "priority");
        policies_.push_back({matcher_for(required(entry, "pattern")),
                             text_argument(entry, "apply-to").value_or("all"),
                             priority ? priority->integer().value_or(0) : 0,
                             rules_from(inside(find_field(entry, "definition"), 'F'), "")});
    }
    // An export has everything in the broker, so what the model lacks may be of no concern.
    std::set<std::string> lacking = {"amq.headers", "amq.match"};
    const auto skip = [&](const std::string& name, const std::string& why) {
        lacking.insert(name);
        skipped_.push_back(quote(name) + " in the definitions file is skipped, because " + why);
    };
    for (const FieldTable& entry : entries("exchanges")) {
        const std::string name = required(entry, "name");
        if (name.empty() || name.starts_with("amq.")) continue;
        try {
            ExchangeSettings settings = exchange_settings_from(
                required(entry, "type"), inside(find_field(entry, "arguments"), 'F'));
            settings.is_durable = is_durable(entry);
            settings.is_auto_delete = flag_argument(entry, "auto_delete");
            settings.is_internal = flag_argument(entry, "internal");
            exchanges_[name] = settings;
        } catch (const Unsupported& unsupported) {
            skip(name, unsupported.what());
        }
    }
    for (const FieldTable& entry : entries("queues")) {
        const std::string name = required(entry, "name");
        FieldTable arguments = inside(find_field(entry, "arguments"), 'F');
        if (const auto type = text_argument(entry, "type"))
            arguments.push_back(text_field("x-queue-type", *type));
        try {
            QueueSettings settings = queue_settings_from(arguments);
            settings.is_durable = is_durable(entry);
            settings.is_auto_delete = flag_argument(entry, "auto_delete");
            settings.policy = policy_for(name, settings.type);
            queues_[name] = settings;
        } catch (const Unsupported& unsupported) {
            skip(name, unsupported.what());
        }
    }
    for (const FieldTable& entry : entries("bindings")) {
        const std::string source = required(entry, "source");
        const std::string destination = required(entry, "destination");
        if (text_argument(entry, "destination_type") == "exchange")
            skipped_.push_back("the binding of " + quote(source) + " to the exchange " +
                               quote(destination) + " is skipped: redeliver binds only queues");
        else if (!source.empty() && !lacking.contains(source) && !lacking.contains(destination))
            bindings_.emplace_back(source, destination,
                                   text_argument(entry, "routing_key").value_or(""));
    }
}

void Definitions::declare_in(Node& node) const {
    for (const auto& [name, settings] : exchanges_) node.exchanges().declare(name, settings);
    for (const auto& [name, settings] : queues_) node.declare_queue(name, settings);
    for (const auto& [exchange, queue, key] : bindings_) node.bind(exchange, queue, key);
}

QueueRules Definitions::policy_for(const std::string& queue, QueueType type) const {
    const char* const own_kind = type == QueueType::quorum ? "quorum_queues" : "classic_queues";
    const Policy* best = nullptr;
    for (const Policy& policy : policies_) {
        const std::string& kind = policy.applies_to;
        if ((kind == "all" || kind == "queues" || kind == own_kind) && policy.matches(queue) &&
            (best == nullptr || policy.priority > best->priority))
            best = &policy;
    }
    return best ? best->rules : QueueRules();
}

}  // namespace redeliver::model::rabbitmq::wire
