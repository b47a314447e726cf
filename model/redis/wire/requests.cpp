// Classifies Redis requests for `redeliver test`, and predicts what each would return if executed
// now.

#include <algorithm>
#include <array>
#include <functional>

#include <fmt/format.h>

#include "model/redis/wire/command_access.h"
#include "model/redis/wire/faults.h"
#include "model/redis/wire/protocol.h"
#include "model/redis/wire/step_names.h"
#include "sim/ascii.h"

namespace redeliver::model::redis::wire {
namespace {

using Role = Request::Role;
using Meaning = Request::Meaning;
using Commands = std::set<std::string, std::less<>>;

/// Commands that are about the connection or the server, and never about data.
bool is_setup(std::string_view command) {
    static const Commands commands = {
        "ACL",        "AUTH",   "CLIENT",  "COMMAND",      "CONFIG",    "DISCARD",     "ECHO",
        "FUNCTION",   "HELLO",  "INFO",    "MULTI",        "PING",      "PSUBSCRIBE",  "QUIT",
        "RESET",      "SCRIPT", "SELECT",  "PUNSUBSCRIBE", "SUBSCRIBE", "UNSUBSCRIBE", "TIME",
        "SSUBSCRIBE", "ROLE",   "UNWATCH", "SUNSUBSCRIBE", "WAIT",      "WAITAOF",     "MONITOR"};
    return commands.contains(command);
}

/// Common commands that Redis refuses when its memory is full. Most scripts and transactions use
/// one.
bool needs_memory(std::string_view command) {
    static const Commands commands = {"EVAL",   "EVALSHA", "EXEC",  "HINCRBY", "HSET",  "INCR",
                                      "INCRBY", "LPUSH",   "RPUSH", "SADD",    "SET",   "SETEX",
                                      "SETNX",  "XADD",    "ZADD",  "HSETNX",  "FCALL", "PSETEX"};
    return commands.contains(command);
}

bool names_field_expiry(std::string_view text) {
    const std::string upper = sim::upper_case(text);
    return std::ranges::any_of(std::array{"HEXPIRE", "HPEXPIRE", "HSETEX", "HGETEX"},
                               [&](const char* command) { return upper.contains(command); });
}

void append(std::vector<std::string>& all, const std::vector<std::string>& more) {
    all.insert(all.end(), more.begin(), more.end());
}

model::Access access_of_all(const std::vector<ExecutedCommand>& commands) {
    model::Access all = model::Access::reads;
    for (const ExecutedCommand& each : commands)
        if (const model::Access own = access_of({sim::upper_case(each.words.front())});
            own != model::Access::reads && all != model::Access::unknown)
            all = own;
    return all;
}

}  // namespace

void RedisProtocol::describe(Client& client) {
    const Words& words = client.words;
    const std::string command = sim::upper_case(words.front());
    Request& request = client.request;
    request = {.role = is_setup(command) ? Role::setup : Role::ordinary,
               .name = command_name(words),
               .shape = words,
               .texts = Words(words.begin() + 1, words.end()),
               .faults = {faults::forgotten.name},
               .line = line_of_words(words)};
    request.access = access_of({command});
    if (request.name == command && words.size() > 1) request.target = words[1];
    if (needs_memory(command)) request.faults.insert(faults::memory_full.name);
    may_fields_expire_ |= command == "FCALL" || names_field_expiry(command);
    client.read = parse_stream_read(words);
    client.pop = parse_blocking_pop(words);
    // Inside a transaction nothing blocks, so such a pop only takes an element out of some data.
    if (client.pop && !client.transaction)
        for (const std::string& key : client.pop->keys) queues_.emplace(client.database, key);
    // Name the step after the alphabetically first key. Celery and Sidekiq shuffle their queues in
    // each request, and the step's name must stay the same.
    if (client.pop && !client.pop->keys.empty() && request.target == client.pop->keys.front())
        request.target = std::ranges::min(client.pop->keys);
    if (client.read && (client.read->block || !client.read->group.empty()))
        for (const auto& [key, after] : client.read->streams) queues_.emplace(client.database, key);
    describe_script(words, request);
    describe_stream_command(client);
    if (!client.transaction) return;

    // Queued commands have no effect before EXEC, so the whole transaction is one step at EXEC.
    Request& parts = client.transaction->parts;
    if (command == "EXEC") {
        request.name = transaction_name(client.transaction->commands);
        append(request.shape, parts.shape);
        request.texts = std::move(parts.texts);
        request.item_ids = std::move(parts.item_ids);
        request.is_script = parts.is_script;
        request.access = access_of_all(client.transaction->queued);
        request.line = fmt::format("MULTI; {}EXEC", parts.line);
        return;
    }
    if (request.role != Role::setup) {
        client.transaction->commands.push_back(request.is_script ? "EVAL" : request.name);
        client.transaction->queued.push_back({client.database, words});
        append(parts.shape, request.shape);
        append(parts.texts, request.texts);
        append(parts.item_ids, request.item_ids);
        constexpr std::size_t longest_line = 3000;
        if (parts.line.size() < longest_line)
            parts.line += request.line + "; ";
        else if (!parts.line.ends_with("...; "))
            parts.line += "...; ";
        parts.is_script = parts.is_script || request.is_script;
    }
    request.role = Role::setup;
    client.read.reset();
    client.pop.reset();
}

void RedisProtocol::describe_script(const Words& words, Request& request) {
    if (words.size() < 3 || !backend_->is_real()) return;
    const auto load = [&](const std::string& source) {
        changes_.reset();
        may_fields_expire_ |= names_field_expiry(source);
        const std::vector<std::string> hash =
            strings_in(backend_->ask(0, {"SCRIPT", "LOAD", source}));
        if (!hash.empty()) scripts_[sim::upper_case(hash.front())] = source;
    };
    if (request.name == "SCRIPT LOAD") return load(words[2]);
    if (request.name.starts_with("FCALL")) {
        request.name = "FCALL " + words[1];
    } else if (request.name.starts_with("EVAL")) {
        const bool is_hash = request.name.starts_with("EVALSHA");
        if (!is_hash) load(words[1]);
        const auto known = scripts_.find(is_hash ? sim::upper_case(words[1]) : "");
        if (is_hash && known == scripts_.end()) {
            // The server will answer NOSCRIPT, so this request does not count as a step of the
            // trial. The client's retry will.
            request.role = Role::setup;
            return;
        }
        const std::string& source = is_hash ? known->second : words[1];
        request.name = script_name(source, words);
    } else {
        return;
    }
    request.is_script = true;
    request.target.clear();
    request.texts.assign(words.begin() + 3, words.end());
    request.line = fmt::format("{} {}", request.name, line_of_words(request.texts));
    request.shape = {request.name};
    append(request.shape, request.texts);
}

void RedisProtocol::describe_stream_command(Client& client) {
    const Words& words = client.words;
    Request& request = client.request;
    const std::string& name = request.name;
    if (client.read && client.read->group.empty()) {
        // `$` means the end of the stream when the command arrives, and not when it is executed.
        StreamRead& read = *client.read;
        const auto& streams = data(client.database).streams;
        auto id = read.without_block.end() - std::ssize(read.streams);
        for (const auto& [key, after] : read.streams) {
            if (after == "$")
                *id = streams.contains(key) ? to_string(streams.at(key).last_id) : "0";
            ++id;
        }
    } else if (client.read) {
        request.meaning = Meaning::reads;
        request.idle_threshold = client.read->claim;
        for (const auto& [key, after] : client.read->streams)
            learn_group({client.database, key, client.read->group});
    } else if ((name == "XAUTOCLAIM" || name == "XCLAIM") && words.size() > 5) {
        request.meaning = Meaning::claims;
        request.idle_threshold = Milliseconds(leading_number(words[4]));
    } else if (name == "XPENDING") {
        request.role = Role::empty_poll;
        // The summary form of XPENDING has only counts, and lists no entries.
        request.meaning = words.size() > 3 ? Meaning::lists_pending : Meaning::claims;
        if (words.size() > 4 && sim::upper_case(words[3]) == "IDLE" && leading_number(words[4]) > 0)
            request.idle_threshold = Milliseconds(leading_number(words[4]));
    } else if (name == "XACK" || name == "XDEL" || name == "XACKDEL" || name == "XDELEX") {
        if (name.starts_with("XACK")) request.meaning = Meaning::settles;
        for (std::size_t i = 2; i < words.size(); ++i)
            request.item_ids.push_back(item_id(client.database, words[1], words[i]));
    } else if (name == "XGROUP CREATE" && words.size() > 4 && words[4] == "$") {
        notes_.insert(fmt::format(
            "the group '{}' starts at $, so it never reads messages that were published before the "
            "first worker started",
            words[3]));
    }
}

void RedisProtocol::predict(Client& client) {
    client.predicted_for = version_;
    Request& request = client.request;
    if (request.role == Role::setup) return;
    bool finds_something = false;
    std::optional<BlockTime> block;
    if (client.pop) {
        Words exists = {"EXISTS"};
        append(exists, client.pop->keys);
        // The built-in Redis has no blocking pops. Execute the command at once, so that the client
        // gets the error instead of blocking.
        finds_something =
            !backend_->is_real() || integer_in(backend_->ask(client.database, exists)) > 0;
        block = client.pop->block;
    } else if (client.read && client.read->group.empty()) {
        const std::string reply = backend_->ask(client.database, client.read->without_block);
        finds_something = !reply.starts_with("*-1");
        block = client.read->block;
    } else if (client.read || (request.meaning == Meaning::claims && request.idle_threshold)) {
        const Snapshot& now = data(client.database);
        const auto entries = client.read ? entries_read(*client.read, now, to_millis(now_))
                                         : entries_claimed(client.words, now, to_millis(now_));
        request.texts.clear();
        request.item_ids.clear();
        for (const auto& [key, id] : entries.value_or(Entries()))
            request.item_ids.push_back(item_id(client.database, key, to_string(id)));
        finds_something = !entries || !entries->empty();
        const auto is_source = [&](const auto& stream) {
            return source_ == ReadGroup{client.database, stream.first, client.read->group};
        };
        request.reads_published =
            client.read && entries && std::ranges::any_of(client.read->streams, is_source);
        const auto wants_new = [](const auto& stream) { return stream.second == ">"; };
        if (client.read && std::ranges::all_of(client.read->streams, wants_new))
            block = client.read->block;
    } else {
        return;
    }
    request.role = finds_something                 ? Role::ordinary
                   : block && !client.is_unblocked ? Role::waiting
                                                   : Role::empty_poll;
    request.timeout = block == BlockTime(0) ? std::nullopt : block;
}

/// Records that a worker reads this group. The first suitable group becomes `source_`, whose stream
/// gets the test's messages. Creates that group if the workers do not.
void RedisProtocol::learn_group(const ReadGroup& group) {
    if (read_groups_.insert(group).second) data_changed();
    if (!options_.publishes || (options_.stream && group.stream != *options_.stream)) return;
    const bool exists = find_group(data(group.database), group.stream, group.group) != nullptr;
    // Create the group only if it was missing at the first read. If the workers normally create it
    // and a fault prevents that, creating it here would hide their bug.
    if (!source_) creates_group_ = !exists;
    if (!source_) source_ = group;
    if (*source_ != group || exists || !creates_group_) return;
    backend_->ask(group.database, {"XGROUP", "CREATE", group.stream, group.group, "0", "MKSTREAM"});
    data_changed();
    notes_.insert(fmt::format("no worker created the group '{}' of '{}', so redeliver created it",
                              group.group, group.stream));
}

}  // namespace redeliver::model::redis::wire
