#include "explore/processes/setup.h"

#include <utility>

namespace redeliver::processes {

using scenarios::json::number_value;
using scenarios::json::text_value;
using scenarios::json::Value;

void put(Value& object, std::string key, Value value) {
    value.key = std::move(key);
    object.children.push_back(std::move(value));
}

std::string without_password(std::string url) {
    const auto begin = url.find("://");
    const auto at = url.find('@');
    if (begin == std::string::npos || at == std::string::npos) return url;
    const auto colon = url.find(':', begin + 1);
    return colon < at ? url.erase(colon, at - colon) : url;
}

Setup read_setup(Members& members) {
    Setup setup;
    setup.workers = members.number("workers", 1, most_workers, setup.workers);
    setup.messages = members.number("messages", 1, most_messages, setup.messages);
    setup.message = members.optional_text("message").value_or(setup.message);
    setup.poison = members.optional_text("poison");
    setup.stream = members.optional_text("stream");
    setup.redis = members.optional_text("redis");
    setup.publish = members.optional_text("publish");
    setup.postgres = members.optional_text("postgres");
    setup.effects = members.optional_text("effects");
    setup.effects_in = members.optional_text("effects_in");
    setup.effects_output = members.optional_text("effects_output");
    setup.answer = members.optional_text("answer");
    setup.is_supervised = members.boolean("restarts");
    const auto usual = static_cast<std::uint32_t>(setup.patience.count());
    setup.patience = std::chrono::seconds{members.number("patience_s", 1, most_patience, usual)};
    if (members.optional("start_timeout_s"))
        setup.start_timeout =
            std::chrono::seconds{members.number("start_timeout_s", 1, most_patience)};
    setup.is_real_time = members.boolean("real_time");
    if (members.optional("horizon_s"))
        setup.horizon = std::chrono::seconds{members.number("horizon_s", 1, most_horizon)};
    return setup;
}

void write_setup(const Setup& setup, Value& object) {
    const auto put_text = [&](const char* key, const std::optional<std::string>& text) {
        if (text) put(object, key, text_value(*text));
    };
    put(object, "workers", number_value(setup.workers));
    put(object, "messages", number_value(setup.messages));
    put(object, "message", text_value(setup.message));
    put_text("poison", setup.poison);
    put_text("stream", setup.stream);
    put_text("redis", setup.redis);
    put_text("publish", setup.publish);
    if (setup.postgres) put(object, "postgres", text_value(without_password(*setup.postgres)));
    put_text("effects", setup.effects);
    put_text("effects_in", setup.effects_in);
    put_text("effects_output", setup.effects_output);
    put_text("answer", setup.answer);
    if (setup.is_supervised)
        put(object, "restarts", Value{.kind = Value::Kind::boolean, .text = "true"});
    put(object, "patience_s", number_value(static_cast<std::uint64_t>(setup.patience.count())));
    if (setup.start_timeout)
        put(object, "start_timeout_s",
            number_value(static_cast<std::uint64_t>(setup.start_timeout->count())));
    if (setup.is_real_time)
        put(object, "real_time", Value{.kind = Value::Kind::boolean, .text = "true"});
    if (setup.horizon != Setup().horizon)
        put(object, "horizon_s", number_value(static_cast<std::uint64_t>(setup.horizon.count())));
}

}  // namespace redeliver::processes
