#include "model/rabbitmq/wire/definitions.h"

#include <algorithm>

#include "model/rabbitmq/wire/arguments.h"
#include "model/rabbitmq/wire/json.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

using Object = IgnoredSettings::Object;

/// Returns the members of an object (`F`) or the elements of an array (`A`). Returns an empty table
/// for a null pointer.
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

std::vector<FieldTable> section_of(const FieldTable& file, const std::string& section) {
    std::vector<FieldTable> entries;
    for (const Field& element : inside(find_field(file, section), 'A'))
        entries.push_back(inside(&element, 'F'));
    return entries;
}

/// Returns the quoted value of a key, for a note. It does not throw for a value of the wrong type.
std::string shown(const FieldTable& entry, const std::string& key) {
    const Field* const field = find_field(entry, key);
    return quote(field ? field->text() : "");
}

/// Chooses the virtual host to load, because the model has only one. It is the host that has the
/// queues, or else the file's only host, or else `/`.
std::string vhost_to_load(const FieldTable& file) {
    std::set<std::string> names;
    for (const FieldTable& queue : section_of(file, "queues")) names.insert(vhost_of(queue));
    if (names.size() > 1)
        throw std::invalid_argument("it has queues in several virtual hosts: export only one");
    if (names.empty())
        for (const FieldTable& vhost : section_of(file, "vhosts"))
            names.insert(text_argument(vhost, "name").value_or("/"));
    return names.size() == 1 ? *names.begin() : "/";
}

/// Returns the virtual host's `default_queue_type`, or `classic` if it has none. An export may have
/// it in the host's entry, in its metadata, or in both.
std::string default_queue_type_of(const FieldTable& vhost) {
    for (const FieldTable& table : {vhost, inside(find_field(vhost, "metadata"), 'F')})
        if (const Field* const type = find_field(table, "default_queue_type");
            type && type->type == 'S' && type->bytes != "undefined")
            return type->bytes;
    return "classic";
}

bool restricts_access(const FieldTable& permission) {
    return std::ranges::any_of(permission, [](const Field& field) {
        return (field.name == "configure" || field.name == "write" || field.name == "read") &&
               field.text() != ".*";
    });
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
    ignored_.check(Object::file, file, "");
    const std::string vhost = vhost_to_load(file);
    // Without queues, nothing shows which virtual host the workers use, so all are merged.
    const bool merges_vhosts = section_of(file, "queues").empty();
    const auto entries = [&](const std::string& section) {
        std::vector<FieldTable> all = section_of(file, section);
        std::erase_if(all, [&](const FieldTable& entry) {
            if (merges_vhosts || !find_field(entry, "vhost") || vhost_of(entry) == vhost)
                return false;
            if (section != "permissions")
                ignored_.add("the virtual host " + quote(vhost_of(entry)), "");
            return true;
        });
        return all;
    };

    // The export of a single virtual host has that host's settings at the top level of the file.
    read_vhost(file, "");
    for (const FieldTable& entry : section_of(file, "vhosts")) {
        const std::string name = text_argument(entry, "name").value_or("/");
        const std::string owner = "the virtual host " + quote(name);
        if (name == vhost) {
            ignored_.check(Object::vhost, entry, owner);
            read_vhost(entry, owner);
        } else if (default_queue_type_of(entry) != "classic") {
            ignored_.add("'default_queue_type'", owner);
        }
    }
    for (const FieldTable& entry : entries("permissions"))
        if (restricts_access(entry))
            ignored_.add("the restricted permissions", "the user " + shown(entry, "user"));
    // Parameters configure shovels, federation, limits and operator policies. The note names only
    // the component, because the values may hold passwords.
    for (const FieldTable& entry : entries("parameters"))
        ignored_.add("the parameters of the component " + shown(entry, "component"), "");
    for (const FieldTable& entry : entries("policies")) read_policy(entry);
    for (const FieldTable& entry : entries("exchanges")) read_exchange(entry);
    for (const FieldTable& entry : entries("queues")) read_queue(entry);
    for (const FieldTable& entry : entries("bindings")) read_binding(entry);
    for (const char* const name : {"amq.direct", "amq.fanout", "amq.topic"}) {
        ExchangeSettings& settings = exchanges_[name] = Exchanges().at(name);
        settings.alternate_exchange_of_policy = alternate_exchange_for(name);
    }
    const std::vector<std::string> ignored = ignored_.notes();
    notes_.insert(notes_.begin(), ignored.begin(), ignored.end());
}

void Definitions::read_vhost(const FieldTable& entry, const std::string& owner) {
    const std::string type = default_queue_type_of(entry);
    if (type == "quorum")
        default_queue_type_ = QueueType::quorum;
    else if (type != "classic")
        ignored_.add("the default queue type " + quote(type), owner);
    ignored_.check(Object::vhost, inside(find_field(entry, "metadata"), 'F'), owner);
}

void Definitions::read_policy(const FieldTable& entry) {
    const std::string owner =
        "the policy " + shown(entry, find_field(entry, "name") ? "name" : "pattern");
    const FieldTable definition = inside(find_field(entry, "definition"), 'F');
    ignored_.check(Object::policy, entry, owner);
    ignored_.check(Object::policy_definition, definition, owner);
    // Unlike a name, a pattern may be longer than 255 bytes.
    const Field* const pattern = find_field(entry, "pattern");
    const Field* const priority = find_field(entry, "priority");
    policies_.push_back(
        {.pattern =
             Pattern(pattern && pattern->type == 'S' ? pattern->bytes : required(entry, "pattern")),
         .applies_to = text_argument(entry, "apply-to").value_or("all"),
         .priority = priority ? priority->integer().value_or(0) : 0,
         .rules = rules_from(definition, ""),
         .alternate_exchange = text_argument(definition, "alternate-exchange")});
}

void Definitions::read_exchange(const FieldTable& entry) {
    const std::string name = required(entry, "name");
    if (name.empty() || name.starts_with("amq.")) return;
    const FieldTable arguments = inside(find_field(entry, "arguments"), 'F');
    try {
        ExchangeSettings settings = exchange_settings_from(required(entry, "type"), arguments);
        settings.is_durable = is_durable(entry);
        settings.is_auto_delete = flag_argument(entry, "auto_delete");
        settings.is_internal = flag_argument(entry, "internal");
        settings.alternate_exchange_of_policy = alternate_exchange_for(name);
        exchanges_[name] = settings;
    } catch (const Unsupported& unsupported) {
        skip(name, unsupported.what());
        return;
    }
    ignored_.check(Object::exchange, entry, "the exchange " + quote(name));
    ignored_.check(Object::exchange_arguments, arguments, "the exchange " + quote(name));
}

void Definitions::read_queue(const FieldTable& entry) {
    const std::string name = required(entry, "name");
    FieldTable arguments = inside(find_field(entry, "arguments"), 'F');
    if (const auto type = text_argument(entry, "type");
        type && !queue_type_argument(arguments, "x-queue-type"))
        arguments.insert(arguments.begin(), text_field("x-queue-type", *type));
    try {
        queues_[name] = queue_settings(name, arguments,
                                       {.is_durable = is_durable(entry),
                                        .is_auto_delete = flag_argument(entry, "auto_delete")});
    } catch (const Unsupported& unsupported) {
        skip(name, unsupported.what());
        return;
    }
    ignored_.check(Object::queue, entry, "the queue " + quote(name));
    ignored_.check(Object::queue_arguments, arguments, "the queue " + quote(name));
}

void Definitions::read_binding(const FieldTable& entry) {
    const std::string source = required(entry, "source");
    const std::string destination = required(entry, "destination");
    if (text_argument(entry, "destination_type") == "exchange") {
        notes_.push_back("the binding of " + quote(source) + " to the exchange " +
                         quote(destination) + " is skipped: redeliver binds only queues");
    } else if (source == "amq.headers" || source == "amq.match") {
        ignored_.add("the bindings of the headers exchange " + quote(source), "");
    } else if (!source.empty() && !skipped_.contains(source) && !skipped_.contains(destination)) {
        ignored_.check(Object::binding, entry, "a binding to the queue " + quote(destination));
        bindings_.emplace_back(source, destination,
                               text_argument(entry, "routing_key").value_or(""));
    }
}

/// Skips an unsupported exchange or queue with a note. This is no error: an export has everything
/// in the broker, including objects that the workers never use.
void Definitions::skip(const std::string& name, const std::string& why) {
    skipped_.insert(name);
    notes_.push_back(quote(name) + " in the definitions file is skipped, because " + why);
}

void Definitions::declare_in(Node& node) const {
    for (const auto& [name, settings] : exchanges_) {
        node.exchanges().declare(name, settings);
        // `declare` leaves an existing built-in exchange unchanged, so apply its policy with
        // `change`.
        node.exchanges().change(name, settings);
    }
    for (const auto& [name, settings] : queues_) node.declare_queue(name, settings);
    for (const auto& [exchange, queue, key] : bindings_) node.bind(exchange, queue, key);
}

QueueSettings Definitions::queue_settings(const std::string& name, const FieldTable& arguments,
                                          const Lifetime& lifetime) {
    // As in RabbitMQ, a default type of quorum does not apply to transient, auto-delete or
    // exclusive queues.
    const bool may_be_quorum =
        lifetime.is_durable && !lifetime.is_auto_delete && lifetime.owner == 0;
    QueueSettings settings =
        queue_settings_from(arguments, may_be_quorum ? default_queue_type_ : QueueType::classic);
    settings.is_durable = lifetime.is_durable;
    settings.is_auto_delete = lifetime.is_auto_delete;
    settings.owner = lifetime.owner;
    if (const Policy* const policy = policy_for(
            name, settings.type == QueueType::quorum ? "quorum_queues" : "classic_queues"))
        settings.policy = policy->rules;
    return settings;
}

std::optional<std::string> Definitions::alternate_exchange_for(const std::string& exchange) {
    const Policy* const policy = policy_for(exchange, "exchanges");
    return policy ? policy->alternate_exchange : std::nullopt;
}

const Definitions::Policy* Definitions::policy_for(const std::string& name, std::string_view kind) {
    const Policy* best = nullptr;
    for (Policy& policy : policies_) {
        const bool applies = policy.applies_to == "all" || policy.applies_to == kind ||
                             (policy.applies_to == "queues" && kind != "exchanges");
        if (!applies || (best != nullptr && policy.priority <= best->priority)) continue;
        const Pattern::Search result = policy.pattern.search(name);
        if (result == Pattern::Search::found) best = &policy;
        if (result == Pattern::Search::abandoned && !std::exchange(policy.was_abandoned, true))
            notes_.push_back("the policy pattern " + quote(policy.pattern.text()) +
                             " takes too many steps for the name " + quote(name) +
                             ", so the policy does not apply to it: simplify the pattern");
    }
    return best;
}

}  // namespace redeliver::model::rabbitmq::wire
