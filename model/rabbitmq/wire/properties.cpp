#include "model/rabbitmq/wire/properties.h"

#include <algorithm>
#include <charconv>

#include "model/rabbitmq/wire/arguments.h"
#include "model/rabbitmq/wire/json.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

using std::chrono::milliseconds;

/// The wire type of each property, in the order of `Properties::Index`: `s` is a short string, `F`
/// a table, and a digit a number of that many bytes.
constexpr std::string_view property_types = "ssF11ssss8ssss";

constexpr std::pair<std::string_view, Properties::Index> named_properties[] = {
    {"correlation_id", Properties::correlation_id},
    {"message_id", Properties::message_id},
    {"type", Properties::type},
    {"reply_to", Properties::reply_to},
    {"content_type", Properties::content_type},
    {"content_encoding", Properties::content_encoding}};

void set_header(FieldTable& headers, Field field) {
    std::erase_if(headers, [&](const Field& each) { return each.name == field.name; });
    headers.push_back(std::move(field));
}

void add_deaths(FieldTable& headers, const std::vector<Death>& deaths, sim::Duration clock_ahead) {
    const auto describe = [&](const std::string& prefix, const Death& death) {
        set_header(headers, text_field(prefix + "exchange", death.exchange));
        set_header(headers, text_field(prefix + "queue", death.queue));
        set_header(headers, text_field(prefix + "reason", std::string(name_of(death.reason))));
    };
    std::vector<Field> entries;
    for (const Death& death : deaths) {
        const auto time = std::chrono::floor<std::chrono::seconds>(death.time - clock_ahead);
        FieldTable entry = {number_field("count", static_cast<std::int64_t>(death.count)),
                            text_field("reason", std::string(name_of(death.reason))),
                            text_field("queue", death.queue),
                            number_field("time", time.time_since_epoch().count(), 'T'),
                            text_field("exchange", death.exchange),
                            array_field("routing-keys", {text_field("", death.routing_key)})};
        if (death.original_expiration)
            entry.push_back(
                text_field("original-expiration",
                           std::to_string(*death.original_expiration / milliseconds{1})));
        entries.push_back(table_field("", entry));
        if (death.is_first) describe("x-first-death-", death);
    }
    describe("x-last-death-", deaths.front());
    set_header(headers, array_field("x-death", entries));
}

}  // namespace

Properties Properties::read(std::string_view bytes) {
    Reader in(bytes);
    Properties properties;
    const std::uint64_t flags = in.number(2);
    for (std::size_t i = 0; i < count; ++i) {
        if ((flags >> (15 - i) & 1U) == 0) continue;
        const char kind = property_types[i];
        properties.values[i] = kind == 's' ? in.short_text()
                               : kind == 'F'
                                   ? in.long_text()
                                   : std::string(in.take(static_cast<std::size_t>(kind - '0')));
    }
    properties.header_table();
    return properties;
}

std::string Properties::write() const {
    Writer out;
    std::uint64_t flags = 0;
    for (std::size_t i = 0; i < count; ++i) {
        if (!values[i]) continue;
        flags |= 1U << (15 - i);
        switch (property_types[i]) {
        case 's': out.short_text(*values[i]); break;
        case 'F': out.long_text(*values[i]); break;
        default: out.bytes += *values[i];
        }
    }
    return Writer().number(flags, 2).bytes + out.bytes;
}

FieldTable Properties::header_table() const {
    return values[headers] ? Reader(*values[headers]).fields('F') : FieldTable();
}

Message published_message(const std::string& exchange, const std::string& routing_key,
                          Properties properties, const std::string& body) {
    const auto& values = properties.values;
    Message message{exchange, routing_key, body, {}, values[Properties::delivery_mode] == "\2"};
    if (const auto& priority = values[Properties::priority])
        message.priority = static_cast<std::uint8_t>(priority->front());
    FieldTable headers = properties.header_table();
    for (const Field& header : headers) {
        if (header.name != "CC" && header.name != "BCC") continue;
        if (header.type != 'A')
            throw Refusal(Code::precondition_failed,
                          "invalid message: the header " + header.name + " is not an array");
        for (const Field& key : Reader(header.bytes).fields('A'))
            if (key.type == 'S') message.copy_keys.push_back(key.bytes);
    }
    if (std::erase_if(headers, [](const Field& header) { return header.name == "BCC"; }) > 0)
        properties.values[Properties::headers] = table_field("", headers).bytes;
    message.properties = properties.write();
    if (const auto& text = values[Properties::expiration]) {
        std::int64_t number = -1;
        const char* const end = text->data() + text->size();
        if (std::from_chars(text->data(), end, number).ptr != end || number < 0 ||
            number > max_ttl_ms)
            throw Refusal(Code::precondition_failed, "invalid expiration " + quote(*text));
        message.expiration = milliseconds{number};
    }
    return message;
}

Message message_of_fields(const MessageFields& fields, const std::string& queue) {
    Properties properties;
    properties.values[Properties::content_type] = "application/json";
    properties.values[Properties::delivery_mode] = "\2";
    FieldTable headers;
    MessageFields members;
    std::optional<std::string> body;
    for (const auto& [name, value] : fields) {
        if (!name.starts_with('@')) {
            members.emplace_back(name, value);
            continue;
        }
        const std::string bare = name.substr(1);
        const auto* const property = std::ranges::find_if(
            named_properties, [&](const auto& each) { return each.first == bare; });
        if (property != std::end(named_properties))
            properties.values[property->second] = value;
        else if (bare == "value")
            body = value;
        else if (bare != "key")
            headers.push_back(text_field(bare, value));
    }
    // Always send a header table, even an empty one. Many workers read it without checking for
    // null.
    properties.values[Properties::headers] = table_field("", headers).bytes;
    return {"", queue, body ? *body : json_object(members), properties.write()};
}

std::string delivered_properties(const Delivery& delivery, QueueType queue_type,
                                 sim::Duration clock_ahead) {
    const Message& message = delivery.message;
    const bool has_count = queue_type == QueueType::quorum && delivery.earlier_deliveries > 0;
    if (message.deaths.empty() && !has_count) return message.properties;
    Properties properties = Properties::read(message.properties);
    FieldTable headers = properties.header_table();
    if (has_count)
        set_header(headers, number_field("x-delivery-count", delivery.earlier_deliveries));
    if (!message.deaths.empty()) {
        add_deaths(headers, message.deaths, clock_ahead);
        properties.values[Properties::expiration].reset();
    }
    properties.values[Properties::headers] = table_field("", headers).bytes;
    return properties.write();
}

std::string text_of(const std::string& body, const std::string& properties) {
    const Properties read = Properties::read(properties);
    std::string text = body;
    for (const auto& [name, index] : named_properties)
        if (read.values[index] && index >= Properties::correlation_id)
            text.append(" ").append(name).append("=").append(*read.values[index]);
    for (const Field& header : read.header_table())
        text.append(" ").append(header.name).append("=").append(header.text());
    return text;
}

}  // namespace redeliver::model::rabbitmq::wire
