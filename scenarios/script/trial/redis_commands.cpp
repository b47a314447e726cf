#include "scenarios/script/trial/redis_commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>

#include "model/redis/protocol/access.h"
#include "model/redis/resp/read_command.h"
#include "model/redis/resp/write_reply.h"
#include "scenarios/json/printable.h"
#include "scenarios/script/trial/script.h"
#include "sim/ascii.h"

namespace redeliver::script {

namespace {

namespace redis = model::redis;

constexpr std::size_t longest_words = 100;

/// The writes that have changed nothing if they reply 0.
constexpr auto counting_writes = std::to_array<std::string_view>(
    {"del", "srem", "zrem", "hdel", "zremrangebyscore", "setnx", "hsetnx", "sadd", "expire",
     "pexpire", "expireat", "pexpireat", "persist"});

bool has_option(const RedisWords& words, std::size_t first, std::string_view option) {
    return std::ranges::any_of(words | std::views::drop(first), [&](const std::string& each) {
        return sim::lower_case(each) == option;
    });
}

/// The lifetime that the command gives a key, or the idle time from which it claims entries.
std::optional<Duration> threshold_in(const RedisWords& words) {
    const auto at = [&](std::size_t index, Duration unit) -> std::optional<Duration> {
        std::uint32_t amount = 0;
        if (index >= words.size()) return {};
        std::from_chars(words[index].data(), words[index].data() + words[index].size(), amount);
        return amount * unit;
    };
    const std::string& name = words.front();
    constexpr Duration second = std::chrono::seconds{1};
    constexpr Duration millisecond = std::chrono::milliseconds{1};
    if (name == "setex" || name == "expire") return at(2, second);
    if (name == "psetex" || name == "pexpire") return at(2, millisecond);
    if (name == "xautoclaim" || name == "xclaim") return at(4, millisecond);
    for (std::size_t index = 3; (name == "set" || name == "xpending") && index < words.size();
         ++index)
        if (const std::string option = sim::lower_case(words[index]);
            option == "ex" || option == "px" || option == "idle")
            return at(index + 1, option == "ex" ? second : millisecond);
    return {};
}

void label(redis::Xadd& add, Script& script, const RedisWords& words, MessageId owner) {
    const std::vector<std::optional<std::string>> texts(words.begin(), words.end());
    const MessageId named = script.message_in(texts, owner);
    const MessageId message = named == MessageId::none ? owner : named;
    const pipeline::Design& servers = script.design.servers;
    const pipeline::Queue* const queue = servers.broker.kind == pipeline::BrokerKind::redis
                                             ? find_named(servers.queues, add.key)
                                             : nullptr;
    if (queue != nullptr && !queue->groups.empty() &&
        script.message_called(add.body.value(0)) == MessageId::none)
        throw std::logic_error(fmt::format(
            "found an XADD to {}, which consume() reads; use publish() instead", add.key));
    if (queue != nullptr && queue->is_final && message == MessageId::none)
        throw std::logic_error("this dead letter belongs to no message; call about(id) before it");
    if (queue != nullptr && queue->is_final)
        script.transport->dead_letter_owners.emplace(message, "");
    add.label = queue != nullptr && queue->is_final ? model::dead_letter_label_of(message)
                                                    : model::label_of(message);
}

}  // namespace

std::vector<RedisWords> commands_in(const Call& call) {
    std::vector<RedisWords> commands;
    bool starts = true;
    for (const std::optional<std::string>& word : call.arguments) {
        if (std::exchange(starts, !word)) commands.emplace_back();
        if (word) commands.back().push_back(*word);
    }
    return commands;
}

std::string operation_of(const RedisWords& words) {
    const std::string& name = words.front();
    if (name == "setnx" || (name == "set" && has_option(words, 3, "nx"))) return "SET NX";
    if (name == "xreadgroup" && words.back() != ">") return "XREADGROUP own";
    return sim::upper_case(name);
}

std::string text_of(const RedisWords& words) {
    std::string text = sim::upper_case(words.front());
    for (const std::string& word : words | std::views::drop(1)) text.append(" ").append(word);
    return scenarios::printable(text, longest_words);
}

std::string resp_of(const redis::Reply& reply) {
    std::string bytes;
    redis::resp::write_reply(reply, redis::resp::Protocol::resp2, bytes);
    return bytes;
}

std::string shown(std::string_view resp) {
    std::string text;
    for (const auto each : std::views::split(resp, std::string_view("\r\n"))) {
        const std::string_view line(each.begin(), each.end());
        const bool is_header = line.starts_with('*') || line.starts_with('$');
        if (line.empty() || (is_header && !line.ends_with("-1"))) continue;
        text.append(text.empty() ? "" : ", ")
            .append(is_header                                                 ? "nil"
                    : resp.size() == line.size() + 2 || line.starts_with(':') ? line.substr(1)
                                                                              : line);
    }
    return text.empty() ? "nothing" : scenarios::printable(text, longest_words);
}

redis::Command command_of(Script& script, const RedisWords& words, MessageId owner,
                          const Call& call) {
    redis::Command command = redis::resp::read_command(words, redis::Configuration::Version::v7_0);
    if (auto* const add = std::get_if<redis::Xadd>(&command)) label(*add, script, words, owner);
    if (const auto threshold = threshold_in(words)) {
        if (script.observer != nullptr) script.observer->note_threshold(*threshold, call.site);
        if (words.front().starts_with('x'))
            script.system_context().note_patience(std::min(*threshold, longest_awaited));
        // A key of a message may be a lock or a lease, and a loop may wait for its end.
        else if (owner != MessageId::none && *threshold <= std::chrono::minutes{10} &&
                 script.design.longest_pause() > Duration{})
            script.await_loops(*threshold);
    }
    return command;
}

redis::Reply run_on_server(model::ScriptContext& server, redis::Command command) {
    // As in MULTI or in a Lua script, a read does not block.
    if (auto* const read = std::get_if<redis::Xread>(&command)) read->block.reset();
    if (auto* const read = std::get_if<redis::Xreadgroup>(&command)) read->block.reset();
    return server.call_as_client(command);
}

bool record_change(Script& script, model::ScriptContext& server, const RedisWords& words,
                   const redis::Command& command, std::string_view reply) {
    const std::string& name = words.front();
    const bool has_failed =
        reply.starts_with('-') ||
        ((reply.starts_with("$-1") || reply.starts_with("*0") || reply.starts_with("*-1")) &&
         name != "getset");
    // The model records the commands of streams by itself.
    if (name.starts_with('x') || !is_write(command) || has_failed ||
        (reply.starts_with(":0") && std::ranges::contains(counting_writes, name)))
        return false;
    const std::string result = shown(reply);
    const std::string text = text_of(words);
    const std::size_t space = std::min(text.find(' '), text.size() - 1);
    server.show(
        sim::upper_case(words.front()), text.substr(space + 1) + ": " + result,
        result == "OK" ? "runs " + text : fmt::format("runs {}, which gives {}", text, result));
    sim::World& world = script.world();
    const sim::StepNumber step = world.recorder().last();
    if (model::Recording* const recording = script.system_context().annotated();
        recording != nullptr && words.size() > 1) {
        recording->remarks[step].place = "Redis " + words[1];
        recording->remarks[step].depends_on = std::exchange(script.key_writes[words[1]], step);
    }
    return true;
}

}  // namespace redeliver::script
