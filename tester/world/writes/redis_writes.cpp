#include "tester/world/writes/redis_writes.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <ranges>
#include <span>
#include <utility>

#include "model/redis/wire/step_names.h"
#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

using RedisWords = model::redis::wire::Words;

/// More entries than this are not read again after each request.
constexpr std::size_t most_entries_to_reread = 1000;

/// It does no harm that some of them are other arguments.
std::span<const std::string> possible_keys(const RedisWords& words) {
    static const std::set<std::string_view> with_several = {
        "BITOP",    "BLMOVE",   "BLMPOP",    "BLPOP", "BRPOP", "BRPOPLPUSH", "BZMPOP", "BZPOPMAX",
        "BZPOPMIN", "COPY",     "DEL",       "LMOVE", "LMPOP", "MGET",       "MSET",   "MSETNX",
        "RENAME",   "RENAMENX", "RPOPLPUSH", "SMOVE", "SORT",  "UNLINK",     "ZMPOP"};
    const std::string& command = words.front();
    if (words.size() < 2 || command.starts_with("EVAL") || command == "XREADGROUP") return {};
    return std::span(words).subspan(1, with_several.contains(command) ? words.size() - 1 : 1);
}

bool increments_or_appends(const RedisWords& words) {
    static const std::set<std::string_view> commands = {"APPEND", "DECR",   "DECRBY", "LINSERT",
                                                        "LPUSH",  "LPUSHX", "RPUSH",  "RPUSHX",
                                                        "XADD",   "ZINCRBY"};
    const auto has_option = [&](std::string_view option) {
        return std::ranges::count(words, option, sim::upper_case) > 0;
    };
    return commands.contains(words.front()) || words.front().starts_with("INCR") ||
           (words.front() == "ZADD" && has_option("INCR")) ||
           (words.front() == "BITFIELD" && has_option("INCRBY"));
}

/// A larger number is a Unix time or an id.
bool may_be_a_total(const RedisValue& value, const std::string& entry) {
    constexpr double limit = 1e9;
    const auto found = value.entries.find(entry);
    const bool has_values =
        value.kind == model::Place::Kind::value || value.kind == model::Place::Kind::map;
    if (!has_values || found == value.entries.end() || found->second.empty()) return false;
    char* end = nullptr;
    const double number = std::strtod(found->second.c_str(), &end);
    return end == found->second.c_str() + found->second.size() && std::abs(number) < limit;
}

}  // namespace

void RedisWrites::begin() {
    known_ = read_all();
    older_.clear();
    for (const auto& [key, value] : known_)
        if (value.expires_at) older_[key] = {value, *value.expires_at - redis_.now()};
    uses_.clear();
    written_.clear();
    deferred_.clear();
    writes_.clear();
    left_out_.clear();
    // The built-in Redis can only show all of its data at once.
    std::size_t entries = 0;
    for (const auto& [key, value] : known_) entries += value.entries.size();
    defers_all_ = !redis_.backend().is_real() && entries > most_entries_to_reread;
}

void RedisWrites::executed(const std::vector<model::redis::wire::ExecutedCommand>& commands,
                           bool changed_data) {
    for (const auto& [database, words] : commands)
        for (const std::string& name : possible_keys(words)) {
            const RedisKey key = {database, name};
            const std::string& command = words.front();
            if (model::redis::wire::is_read_only(command)) {
                if (!known_.contains(key)) continue;
                if (command == "HGET" || command == "HMGET")
                    uses_[key].read_fields.insert(words.begin() + 2, words.end());
                else if (command.contains("GET"))
                    uses_[key].is_read = true;
            } else if (changed_data) {
                written_.insert(key);
                Use& use = uses_[key];
                use.is_written = true;
                use.is_incremented |= command.starts_with("INCR") || command.starts_with("DECR");
                use.grows |= increments_or_appends(words);
                if (command.starts_with("HINCRBY") && words.size() > 2)
                    use.growing_fields.insert(words[2]);
            }
        }
}

void RedisWrites::rolled_back() {
    // Later, a key that is gone could seem to have expired.
    for (const auto& [key, use] : uses_) written_.insert(key);
    read_written_keys();
}

void RedisWrites::rewound(model::redis::Milliseconds distance) {
    for (auto& [key, value] : known_)
        if (value.expires_at) *value.expires_at -= distance;
}

std::vector<Write> RedisWrites::take_recent() {
    read_written_keys();
    return std::exchange(writes_, {});
}

std::vector<Write> RedisWrites::take_all() {
    read_written_keys();
    Values found = read_all();
    for (const auto& [key, value] : known_) found.try_emplace(key);
    for (const RedisKey& key : deferred_) found.try_emplace(key);
    for (auto& [key, value] : found) {
        const RedisValue& old = known_[key];
        const bool is_deferred = deferred_.contains(key);
        const bool may_have_expired =
            value.entries.empty() && (old.expires_at || old.entries.empty());
        if (is_deferred && may_have_expired) {
            uses_[key].is_missed = true;
            update_left_out(key, uses_[key]);
        } else if (!may_have_expired && (is_deferred || old.entries != value.entries)) {
            compare(key, std::move(value));
        }
    }
    deferred_.clear();
    return std::exchange(writes_, {});
}

RedisWrites::Values RedisWrites::read_all() {
    Values values;
    for (const std::uint32_t database : redis_.databases())
        values.merge(values_in(database, redis_.backend().snapshot(database)));
    return values;
}

void RedisWrites::read_written_keys() {
    std::map<std::uint32_t, RedisWords> wanted;
    for (const RedisKey& key : std::exchange(written_, {})) {
        if (redis_.is_queue(key.database, key.name) && !uses_[key].is_reported) {
            // A queue must end without the trial's items, which says nothing about older ones.
            if (const RedisValue& old = known_[key];
                !old.entries.empty() && old.kind != model::Place::Kind::stream)
                left_out_[place_of(key)].insert(key);
            continue;
        }
        if (defers_all_ || known_[key].entries.size() > most_entries_to_reread)
            deferred_.insert(key);
        else
            wanted[key.database].push_back(key.name);
    }
    for (const auto& [database, names] : wanted) {
        Values found = values_in(database, redis_.backend().snapshot_of_keys(database, names));
        for (const std::string& name : names)
            compare({database, name}, std::move(found[{database, name}]));
    }
}

bool RedisWrites::has_expired(const RedisValue& value) const {
    return value.expires_at && *value.expires_at < redis_.now() && redis_.has_own_clock();
}

void RedisWrites::note_expiry(const RedisKey& key, const RedisValue& old, const RedisValue& found) {
    Use& use = uses_[key];
    if (found.entries.empty()) {
        if (!old.entries.empty() && !has_expired(old)) use.expiry.reset();
        return;
    }
    if (!use.is_written && old.entries == found.entries) return;
    KeyExpiry expiry = {
        .place = place_of(key),
        .is_counter = use.is_incremented && found.kind == model::Place::Kind::value};
    if (found.expires_at)
        expiry.lifetime = use.expiry && found.expires_at == old.expires_at
                              ? use.expiry->lifetime
                              : *found.expires_at - redis_.now();
    use.expiry = std::move(expiry);
}

std::vector<KeyExpiry> RedisWrites::expiries() const {
    std::vector<KeyExpiry> all;
    for (const auto& [key, use] : uses_)
        if (use.expiry && !redis_.is_queue(key.database, key.name)) all.push_back(*use.expiry);
    return all;
}

std::vector<OlderKeys> RedisWrites::older_keys() const {
    std::map<std::string, OlderKeys> places;
    for (const auto& [key, first] : older_) {
        const RedisValue& now = known_.at(key);
        const auto use = uses_.find(key);
        const bool is_written = use != uses_.end() && use->second.is_written;
        OlderKeys& keys = places[place_of(key)];
        // A key that is written with the same value is refreshed, which is neither.
        if (is_written && (use->second.is_missed || now.entries != first.first.entries))
            ++keys.replaced;
        if (is_written || has_expired(now) || now.entries != first.first.entries) continue;
        ++keys.kept;
        keys.lifetime = std::max(keys.lifetime, first.second);
    }
    std::vector<OlderKeys> all;
    for (auto& [place, keys] : places) {
        keys.place = place;
        all.push_back(std::move(keys));
    }
    return all;
}

void RedisWrites::compare(const RedisKey& key, RedisValue found) {
    Use& use = uses_[key];
    if (redis_.is_queue(key.database, key.name) && !use.is_reported) return;
    RedisValue old = std::exchange(known_[key], found);
    note_expiry(key, old, found);
    const auto counted_part = [&](RedisValue value) {
        if (value.expires_at)
            std::erase_if(value.entries,
                          [&](const auto& entry) { return !use.counts(entry.first); });
        return value;
    };
    if (has_expired(old)) {
        if (use.is_reported) use.expired.push_back(counted_part(old));
        old = {};
    }

    std::set<std::string> changed = changed_entries(old, found);
    // A number that is read and then set to another is a counter too.
    for (const std::string& entry : changed) {
        const bool was_read = use.read_fields.erase(entry) > 0 || use.is_read;
        if (was_read && may_be_a_total(old, entry) && may_be_a_total(found, entry))
            use.growing_fields.insert(entry);
    }
    if (!changed.empty()) use.is_read = false;

    if (found.expires_at && !old.expires_at) changed.insert_range(found.entries | std::views::keys);
    if (found.expires_at || (old.expires_at && found.entries.empty())) use.hidden.merge(changed);
    std::erase_if(use.hidden, [&](const std::string& entry) { return use.counts(entry); });
    update_left_out(key, use);

    const auto report = [&](const RedisValue& before, const RedisValue& after) {
        for (Write& write : writes_between(key, before, after)) {
            writes_.push_back(std::move(write));
            use.is_reported = true;
        }
    };
    // A delete would also have removed what has expired, such as a dead holder's count in a
    // reentrant lock.
    if (found.entries.empty() && !old.entries.empty())
        for (const RedisValue& value : std::exchange(use.expired, {})) report(value, {});
    report(counted_part(std::move(old)), counted_part(std::move(found)));
}

void RedisWrites::update_left_out(const RedisKey& key, const Use& use) {
    if (use.is_missed || !use.hidden.empty())
        left_out_[place_of(key)].insert(key);
    else if (const auto keys = left_out_.find(place_of(key)); keys != left_out_.end())
        keys->second.erase(key);
}

std::set<std::string> RedisWrites::left_out() const {
    std::set<std::string> places;
    for (const auto& [place, keys] : left_out_)
        if (!keys.empty()) places.insert(place);
    return places;
}

}  // namespace redeliver::tester
