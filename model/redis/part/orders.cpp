#include "model/redis/part/orders.h"

#include <fmt/format.h>

#include <charconv>
#include <variant>

#include "model/redis/resp/command_table.h"
#include "model/redis/resp/inline_words.h"
#include "model/redis/resp/read_command.h"

namespace redeliver::model::redis_orders {

namespace {

constexpr std::string_view memory_words = "CONFIG SET maxmemory ";

std::optional<std::uint64_t> number_in(std::string_view text) {
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return {};
    return number;
}

template <class... Types>
bool is_any_of(const redis::Command& command) {
    return (std::holds_alternative<Types>(command) || ...);
}

/// Whether the command is allowed as an admin command. Those never block, and never add a stream
/// entry, because every entry must belong to one of the trial's messages.
bool is_for_operators(const redis::Command& command) {
    return is_any_of<redis::Xtrim, redis::Xdel, redis::Xsetid, redis::Xack, redis::XgroupCreate,
                     redis::XgroupSetid, redis::XgroupDestroy, redis::XgroupCreateconsumer,
                     redis::XgroupDelconsumer, redis::Del, redis::Flushall>(command);
}

}  // namespace

std::string limit_memory(std::uint64_t bytes) { return fmt::format("{}{}", memory_words, bytes); }

std::optional<std::uint64_t> memory_limit_in(std::string_view words) {
    if (!words.starts_with(memory_words)) return {};
    return number_in(words.substr(memory_words.size()));
}

std::optional<redis::Command> command_in(std::string_view words) {
    const auto split = redis::resp::split_inline(words);
    if (!split || split->empty()) return {};
    redis::Command command = redis::resp::read_command(*split, redis::Configuration::Version::v7_0);
    if (!is_for_operators(command)) return {};
    return command;
}

std::vector<redis::Command> commands_in(std::string_view words, const redis::Snapshot& data) {
    const auto split = redis::resp::split_inline(words);
    if (!split || split->empty()) return {};
    std::vector<redis::resp::Words> all = {*split};
    // Expands a `*` at word number `place`: makes one copy of the command for each name that
    // `names_of` returns for it.
    const auto name = [&](std::size_t place, const auto& names_of) {
        std::vector<redis::resp::Words> named;
        for (redis::resp::Words& each : all) {
            if (each.size() <= place || each[place] != anything) {
                named.push_back(std::move(each));
                continue;
            }
            for (const std::string& found : names_of(each)) {
                named.push_back(each);
                named.back()[place] = found;
            }
        }
        all = std::move(named);
    };
    const std::size_t stream = redis::resp::is_container(split->front()) ? 2 : 1;
    name(stream, [&](const auto&) {
        std::vector<std::string> names;
        names.reserve(data.streams.size());
        for (const auto& [key, held] : data.streams) names.push_back(key);
        return names;
    });
    const auto groups_of = [&](const redis::resp::Words& each) {
        const auto held = data.streams.find(each[stream]);
        return held == data.streams.end() ? std::vector<redis::GroupSnapshot>()
                                          : held->second.groups;
    };
    name(stream + 1, [&](const redis::resp::Words& each) {
        std::vector<std::string> names;
        for (const redis::GroupSnapshot& group : groups_of(each)) names.push_back(group.name);
        return names;
    });
    name(stream + 2, [&](const redis::resp::Words& each) {
        std::vector<std::string> names;
        for (const redis::GroupSnapshot& group : groups_of(each))
            if (group.name == each[stream + 1])
                for (const auto& consumer : group.consumers) names.push_back(consumer.name);
        return names;
    });
    std::vector<redis::Command> commands;
    commands.reserve(all.size());
    for (const redis::resp::Words& each : all)
        commands.push_back(redis::resp::read_command(each, redis::Configuration::Version::v7_0));
    return commands;
}

}  // namespace redeliver::model::redis_orders
