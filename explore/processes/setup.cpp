#include "explore/processes/setup.h"

#include <utility>

#include "scenarios/format/reader.h"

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
    // An @ in a parameter, as in `?user=me@shop`, ends no password.
    if (url.find_first_of("/?", begin + 3) < at) return url;
    const auto colon = url.find(':', begin + 1);
    return colon < at ? url.erase(colon, at - colon) : url;
}

Setup read_setup(scenarios::json::Reader& in) {
    const auto seconds = [&](std::string_view key,
                             std::uint32_t most) -> std::optional<std::chrono::seconds> {
        if (in.take(key) == nullptr) return {};
        std::uint32_t count = 0;
        in.number(key, count, {1, most});
        return std::chrono::seconds{count};
    };
    Setup setup;
    in.number("workers", setup.workers, {1, most_workers});
    in.number("messages", setup.messages, {1, most_messages});
    setup.message = in.text("message").value_or(setup.message);
    setup.poison = in.text("poison");
    setup.broker = in.text("broker");
    setup.topics = in.text_list("topics");
    setup.queues = in.text_list("queues");
    setup.definitions = in.text("definitions");
    bool is_isolated = false;
    in.boolean("isolate", is_isolated);
    if (is_isolated) setup.is_isolated = true;
    setup.allowed_ports = in.text_list("allow_ports");
    setup.stream = in.text("stream");
    setup.redis = in.text("redis");
    setup.publish = in.text("publish");
    in.boolean("producer", setup.is_producer);
    setup.postgres = in.text("postgres");
    setup.effects = in.text("effects");
    setup.effects_in = in.text("effects_in");
    setup.effects_output = in.text("effects_output");
    setup.answer = in.text("answer");
    in.boolean("restarts", setup.is_supervised);
    setup.patience = seconds("patience_s", most_patience).value_or(setup.patience);
    setup.start_timeout = seconds("start_timeout_s", most_patience);
    in.boolean("real_time", setup.is_real_time);
    setup.horizon = seconds("horizon_s", most_horizon);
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
    put_text("broker", setup.broker);
    const auto put_texts = [&](const char* key, const std::vector<std::string>& texts) {
        Value list = scenarios::json::list_value();
        for (const std::string& text : texts) list.children.push_back(text_value(text));
        if (!texts.empty()) put(object, key, std::move(list));
    };
    put_texts("topics", setup.topics);
    put_texts("queues", setup.queues);
    put_text("definitions", setup.definitions);
    // No file can take the fence down. Only the command line can.
    if (setup.is_isolated == true)
        put(object, "isolate", Value{.kind = Value::Kind::boolean, .text = "true"});
    put_texts("allow_ports", setup.allowed_ports);
    put_text("stream", setup.stream);
    put_text("redis", setup.redis);
    put_text("publish", setup.publish);
    if (setup.is_producer)
        put(object, "producer", Value{.kind = Value::Kind::boolean, .text = "true"});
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
    if (setup.horizon)
        put(object, "horizon_s", number_value(static_cast<std::uint64_t>(setup.horizon->count())));
}

}  // namespace redeliver::processes
