// Executes the commands for counters and hashes, and those that read or remove from lists and sets.

#include <algorithm>
#include <charconv>

#include "model/redis/execution/call.h"
#include "model/redis/execution/held.h"

namespace redeliver::model::redis {
namespace {

/// Parses an integer, but only in its canonical form: `+1` and `01` are rejected, as in Redis.
/// Source: string2ll in redis/src/util.c.
std::optional<std::int64_t> number_in(std::string_view text) {
    std::int64_t number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, number);
    if (error != std::errc{} || end != last || std::to_string(number) != text) return {};
    return number;
}

/// Adds `by` to a stored counter, which is 0 if `before` is null. Returns the sum or the error.
std::variant<std::int64_t, Refused> counted(const std::string* before, std::int64_t by,
                                            std::string_view not_a_number) {
    const auto number = before ? number_in(*before) : 0;
    if (!number) return Refused{Refusal::as_worded, std::string(not_a_number)};
    std::int64_t sum = 0;
    if (__builtin_add_overflow(*number, by, &sum))
        return Refused{Refusal::as_worded, "ERR increment or decrement would overflow"};
    return sum;
}

template <typename Held>
void delete_if_empty(Call& call, const std::string& key, const Held& held) {
    if (held.empty()) remove_key(call, key, KeyRemoved::Cause::deleted);
}

Tree text_or_null(const std::string* text) { return text ? bulk(*text) : Tree{}; }

void note_change(Call& call, const std::string& key, const Command& command) {
    call.written(key);
    if (call.is_logged()) call.propagate(command);
}

}  // namespace

Reply execute(Call& call, const Incrby& command) {
    Value* const value = call.keys.find(command.key);
    if (value && !value->string()) return Refused{Refusal::wrong_type};
    const auto sum = counted(value ? value->string() : nullptr, command.by,
                             "ERR value is not an integer or out of range");
    if (const auto* const refused = std::get_if<Refused>(&sum)) return *refused;
    const std::int64_t number = std::get<std::int64_t>(sum);
    if (value)
        value->held = std::to_string(number);
    else
        call.keys.add(command.key, {.held = std::to_string(number), .expires_at = {}});
    note_change(call, command.key, command);
    return number;
}

Reply execute(Call& call, const Mget& command) {
    Tree reply = array({});
    for (const std::string& key : command.keys) {
        const Value* const value = call.keys.find(key);
        reply.children.push_back(text_or_null(value ? value->string() : nullptr));
    }
    return reply;
}

Reply execute(Call& call, const Hset& command) {
    auto [hash, is_other_type] = find_held<StringHash>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    const bool only_new = command.condition == Hset::Condition::if_absent;
    if (only_new && hash && hash->find(command.fields.front().first)) return std::int64_t{0};
    if (!hash) hash = &create_held<StringHash>(call, command.key);
    std::int64_t added = 0;
    for (const auto& [field, value] : command.fields) added += hash->put(field, value);
    note_change(call, command.key, command);
    return command.answer == Hset::Answer::ok ? Reply(Ok{}) : Reply(added);
}

Reply execute(Call& call, const Hget& command) {
    const auto [hash, is_other_type] = find_held<StringHash>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    const std::string* const value = hash ? hash->find(command.field) : nullptr;
    if (command.answer == Hget::Answer::exists) return std::int64_t{value != nullptr};
    return value ? Reply(Text{*value}) : Reply(Nil{});
}

Reply execute(Call& call, const Hmget& command) {
    const auto [hash, is_other_type] = find_held<StringHash>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    Tree reply = array({});
    for (const std::string& field : command.fields)
        reply.children.push_back(text_or_null(hash ? hash->find(field) : nullptr));
    return reply;
}

Reply execute(Call& call, const Hgetall& command) {
    using Answer = Hgetall::Answer;
    const auto [hash, is_other_type] = find_held<StringHash>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    if (command.answer == Answer::length) return static_cast<std::int64_t>(hash ? hash->size() : 0);
    Tree reply = command.answer == Answer::everything ? map({}) : array({});
    if (!hash) return reply;
    for (const auto& [field, value] : *hash) {
        if (command.answer != Answer::values) reply.children.push_back(bulk(field));
        if (command.answer != Answer::fields) reply.children.push_back(bulk(value));
    }
    return reply;
}

Reply execute(Call& call, const Hdel& command) {
    const auto [hash, is_other_type] = find_held<StringHash>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    std::int64_t removed = 0;
    if (!hash) return removed;
    for (const std::string& field : command.fields) removed += hash->erase(field);
    if (removed == 0) return removed;
    delete_if_empty(call, command.key, *hash);
    note_change(call, command.key, command);
    return removed;
}

Reply execute(Call& call, const Hincrby& command) {
    auto [hash, is_other_type] = find_held<StringHash>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    const auto sum = counted(hash ? hash->find(command.field) : nullptr, command.by,
                             "ERR hash value is not an integer");
    if (const auto* const refused = std::get_if<Refused>(&sum)) return *refused;
    if (!hash) hash = &create_held<StringHash>(call, command.key);
    hash->put(command.field, std::to_string(std::get<std::int64_t>(sum)));
    note_change(call, command.key, command);
    return std::get<std::int64_t>(sum);
}

/// Returns the members sorted by their bytes. A real server's order changes with each restart.
Reply execute(Call& call, const Smembers& command) {
    const auto [set, is_other_type] = find_held<StringSet>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    if (command.answer == Smembers::Answer::count)
        return static_cast<std::int64_t>(set ? set->size() : 0);
    Tree reply{.kind = Tree::Kind::set};
    if (set)
        for (const std::string& member : *set) reply.children.push_back(bulk(member));
    return reply;
}

Reply execute(Call& call, const Sismember& command) {
    const auto [set, is_other_type] = find_held<StringSet>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    return std::int64_t{set && set->contains(command.member)};
}

Reply execute(Call& call, const Srem& command) {
    const auto [set, is_other_type] = find_held<StringSet>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    std::int64_t removed = 0;
    if (!set) return removed;
    for (const std::string& member : command.members)
        removed += static_cast<std::int64_t>(set->erase(member));
    if (removed == 0) return removed;
    delete_if_empty(call, command.key, *set);
    note_change(call, command.key, command);
    return removed;
}

Reply execute(Call& call, const Lrange& command) {
    const auto [list, is_other_type] = find_held<StringList>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    const auto size = static_cast<std::int64_t>(list ? list->size() : 0);
    if (command.answer == Lrange::Answer::length) return size;
    const auto counted_from_start = [size](std::int64_t place) {
        return place < 0 ? place + size : place;
    };
    Tree reply = array({});
    const std::int64_t last = std::min(counted_from_start(command.last), size - 1);
    for (auto i = std::max<std::int64_t>(counted_from_start(command.first), 0); i <= last; ++i)
        reply.children.push_back(bulk((*list)[static_cast<std::size_t>(i)]));
    return reply;
}

Reply execute(Call& call, const Pop& command) {
    const auto [list, is_other_type] = find_held<StringList>(call, command.key);
    if (is_other_type) return Refused{Refusal::wrong_type};
    if (!list) return command.count ? Reply(NilArray{}) : Reply(Nil{});
    Tree popped = array({});
    while (!list->empty() && popped.children.size() < command.count.value_or(1)) {
        const bool from_head = command.end == Pop::End::head;
        popped.children.push_back(bulk(from_head ? list->front() : list->back()));
        if (from_head)
            list->pop_front();
        else
            list->pop_back();
    }
    if (popped.children.empty()) return popped;
    delete_if_empty(call, command.key, *list);
    note_change(call, command.key, command);
    return command.count ? Reply(popped) : Reply(Text{popped.children.front().text});
}

}  // namespace redeliver::model::redis
