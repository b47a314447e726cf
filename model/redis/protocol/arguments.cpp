#include "model/redis/protocol/arguments.h"

#include <algorithm>
#include <iterator>
#include <type_traits>
#include <utility>

#include "model/redis/values/decimal.h"

namespace redeliver::model::redis {
namespace {

Words& operator<<(Words& words, Milliseconds time) { return words << time.count(); }
Words& operator<<(Words& words, WallMillis time) {
    return words << time.time_since_epoch().count();
}
Words& operator<<(Words& words, const Ids& ids) {
    for (const EntryId id : ids) words << id;
    return words;
}
Words& operator<<(Words& words, const std::vector<std::string>& keys) {
    for (const std::string& key : keys) words << key;
    return words;
}

template <typename Value>
Words& option(Words& words, std::string_view name, const std::optional<Value>& value) {
    if (value) words << name << *value;
    return words;
}

std::string text_of(Bound bound) {
    const std::string id = bound.id == min_entry_id   ? "-"
                           : bound.id == max_entry_id ? "+"
                                                      : to_string(bound.id);
    return bound.edge == Bound::Edge::exclusive ? "(" + to_string(bound.id) : id;
}

std::string text_of(std::optional<EntryId> position) {
    return position ? to_string(*position) : "$";
}

/// With all its digits, so that it reads back as the same number.
std::string text_of(Score score) { return to_text(score, Configuration::Version::v7_0); }

std::string text_of(ScoreBound bound) {
    return (bound.edge == ScoreBound::Edge::exclusive ? "(" : "") + text_of(bound.score);
}

void add_trim(Words& words, const Trim& trim) {
    const char* const sign = trim.precision == Trim::Precision::exact ? "=" : "~";
    if (const auto* const max_len = std::get_if<MaxLen>(&trim.keep))
        words << "MAXLEN" << sign << max_len->entries;
    else
        words << "MINID" << sign << std::get<MinId>(trim.keep).id;
    option(words, "LIMIT", trim.limit);
}

Words& operator<<(Words& words, const std::variant<AutoId, AutoSeq, EntryId>& id) {
    if (std::holds_alternative<AutoId>(id)) return words << "*";
    if (const auto* const seq = std::get_if<AutoSeq>(&id))
        return words << std::to_string(seq->ms) + "-*";
    return words << std::get<EntryId>(id);
}

void add_expiry(Words& words, const Set& set) {
    if (const auto* const in = std::get_if<ExpireIn>(&set.expiry)) words << "PX" << in->after;
    if (const auto* const at = std::get_if<ExpireAt>(&set.expiry)) words << "PXAT" << at->when;
    if (std::holds_alternative<KeepTtl>(set.expiry)) words << "KEEPTTL";
}

constexpr std::int64_t milliseconds_per_second = 1000;

void add_condition(Words& words, IfExpiry condition) {
    switch (condition) {
    case IfExpiry::whatever: return;
    case IfExpiry::is_absent: words << "NX"; return;
    case IfExpiry::is_present: words << "XX"; return;
    case IfExpiry::is_sooner: words << "GT"; return;
    case IfExpiry::is_later: words << "LT"; return;
    case IfExpiry::is_present_and_later:
        words << "XX"
              << "LT";
        return;
    }
}

/// Spells each command out.
struct Spell {
    Words& words;

    void operator()(const Xadd& c) const {
        words << "XADD" << c.key;
        if (c.if_missing == Xadd::IfMissing::skip) words << "NOMKSTREAM";
        if (c.trim) add_trim(words, *c.trim);
        words << c.id;
        for (std::size_t i = 0; i < c.body.size(); ++i) words << c.body.field(i) << c.body.value(i);
    }
    void operator()(const Xlen& c) const { words << "XLEN" << c.key; }
    void operator()(const Xdel& c) const { words << "XDEL" << c.key << c.ids; }
    void operator()(const Xtrim& c) const {
        words << "XTRIM" << c.key;
        add_trim(words, c.trim);
    }
    void operator()(const Xsetid& c) const {
        words << "XSETID" << c.key << c.last_id;
        option(words, "ENTRIESADDED", c.entries_added);
        option(words, "MAXDELETEDID", c.max_deleted_id);
    }
    void operator()(const Xrange& c) const {
        const bool forward = c.order == Xrange::Order::oldest_first;
        words << (forward ? "XRANGE" : "XREVRANGE") << c.key;
        words << text_of(forward ? c.start : c.end) << text_of(forward ? c.end : c.start);
        option(words, "COUNT", c.count);
    }
    void operator()(const Xread& c) const {
        words << "XREAD";
        if (c.count != 0) words << "COUNT" << c.count;
        option(words, "BLOCK", c.block) << "STREAMS";
        for (const auto& position : c.streams) words << position.key;
        for (const auto& position : c.streams)
            words << (position.from == Xread::Position::From::last_entry ? "+"
                                                                         : text_of(position.after));
    }
    void operator()(const Xreadgroup& c) const {
        words << "XREADGROUP"
              << "GROUP" << c.group << c.consumer;
        if (c.count != 0) words << "COUNT" << c.count;
        option(words, "BLOCK", c.block);
        if (c.acknowledgement == Xreadgroup::Acknowledgement::none) words << "NOACK";
        words << "STREAMS";
        for (const auto& position : c.streams) words << position.key;
        for (const auto& position : c.streams)
            words << (position.after == undelivered ? ">" : to_string(position.after));
    }
    void operator()(const XgroupCreate& c) const {
        words << "XGROUP"
              << "CREATE" << c.key << c.group << text_of(c.start);
        if (c.if_missing == XgroupCreate::IfMissing::create_stream) words << "MKSTREAM";
        option(words, "ENTRIESREAD", c.entries_read);
    }
    void operator()(const XgroupSetid& c) const {
        words << "XGROUP"
              << "SETID" << c.key << c.group << text_of(c.last_delivered_id);
        option(words, "ENTRIESREAD", c.entries_read);
    }
    void operator()(const XgroupDestroy& c) const {
        words << "XGROUP"
              << "DESTROY" << c.key << c.group;
    }
    void operator()(const XgroupCreateconsumer& c) const {
        words << "XGROUP"
              << "CREATECONSUMER" << c.key << c.group << c.consumer;
    }
    void operator()(const XgroupDelconsumer& c) const {
        words << "XGROUP"
              << "DELCONSUMER" << c.key << c.group << c.consumer;
    }
    void operator()(const Xack& c) const { words << "XACK" << c.key << c.group << c.ids; }
    void operator()(const XpendingSummary& c) const { words << "XPENDING" << c.key << c.group; }
    void operator()(const XpendingRange& c) const {
        words << "XPENDING" << c.key << c.group;
        if (c.min_idle_time != Milliseconds{0}) words << "IDLE" << c.min_idle_time;
        words << text_of(c.start) << text_of(c.end) << c.count;
        if (c.consumer) words << *c.consumer;
    }
    void operator()(const Xclaim& c) const {
        words << "XCLAIM" << c.key << c.group << c.consumer << c.min_idle_time << c.ids;
        if (const auto* const idle = std::get_if<Milliseconds>(&c.delivered))
            words << "IDLE" << *idle;
        if (const auto* const time = std::get_if<WallMillis>(&c.delivered))
            words << "TIME" << *time;
        option(words, "RETRYCOUNT", c.delivery_count);
        const bool forces = c.if_not_pending == Xclaim::IfNotPending::create;
        // In this order where a row is propagated; a rewritten log, which says no LASTID, has the
        // other.
        if (forces && c.last_delivered_id) words << "FORCE";
        if (c.reply == ClaimReply::ids_only) words << "JUSTID";
        if (forces && !c.last_delivered_id) words << "FORCE";
        option(words, "LASTID", c.last_delivered_id);
    }
    void operator()(const Xautoclaim& c) const {
        words << "XAUTOCLAIM" << c.key << c.group << c.consumer << c.min_idle_time;
        words << text_of(c.start) << "COUNT" << c.count;
        if (c.reply == ClaimReply::ids_only) words << "JUSTID";
    }
    void operator()(const XinfoStream& c) const {
        words << "XINFO"
              << "STREAM" << c.key;
    }
    void operator()(const XinfoStreamFull& c) const {
        words << "XINFO"
              << "STREAM" << c.key << "FULL"
              << "COUNT" << c.count;
    }
    void operator()(const XinfoGroups& c) const {
        words << "XINFO"
              << "GROUPS" << c.key;
    }
    void operator()(const XinfoConsumers& c) const {
        words << "XINFO"
              << "CONSUMERS" << c.key << c.group;
    }
    void operator()(const Set& c) const {
        words << "SET" << c.key << c.value;
        if (c.condition == Set::Condition::if_absent) words << "NX";
        if (c.condition == Set::Condition::if_present) words << "XX";
        if (c.answer == Set::Answer::old_value) words << "GET";
        add_expiry(words, c);
    }
    void operator()(const Get& c) const { words << "GET" << c.key; }
    void operator()(const Del& c) const { words << "DEL" << c.keys; }
    void operator()(const Exists& c) const { words << "EXISTS" << c.keys; }
    void operator()(const Pexpireat& c) const {
        words << "PEXPIREAT" << c.key << c.when;
        add_condition(words, c.condition);
    }
    void operator()(const Pexpire& c) const {
        if (c.unit == Unit::seconds)
            words << "EXPIRE" << c.key << c.after.count() / milliseconds_per_second;
        else
            words << "PEXPIRE" << c.key << c.after;
        add_condition(words, c.condition);
    }
    void operator()(const Pttl& c) const {
        words << (c.unit == Unit::seconds ? "TTL" : "PTTL") << c.key;
    }
    void operator()(const Persist& c) const { words << "PERSIST" << c.key; }
    void operator()(const Rename& c) const {
        words << (c.if_taken == Rename::IfTaken::overwrite ? "RENAME" : "RENAMENX") << c.from
              << c.to;
    }
    void operator()(const Type& c) const { words << "TYPE" << c.key; }
    void operator()(const Flushall&) const { words << "FLUSHALL"; }
    void operator()(const Restore& c) const {
        words << "RESTORE" << c.key << c.ttl_ms << c.payload;
        if (c.if_taken == Restore::IfTaken::replace) words << "REPLACE";
        if (c.from == Restore::From::epoch) words << "ABSTTL";
    }
    void operator()(const Ping& c) const {
        words << "PING";
        if (c.message) words << *c.message;
    }
    void operator()(const Echo& c) const { words << "ECHO" << c.message; }
    void operator()(const Help& c) const {
        words << (c.about == Help::About::xgroup ? "XGROUP" : "XINFO") << "HELP";
    }
    void operator()(const Watch& c) const { words << "WATCH" << c.keys; }
    void operator()(const Unwatch&) const { words << "UNWATCH"; }
    void operator()(const Multi&) const { words << "MULTI"; }
    void operator()(const Exec&) const { words << "EXEC"; }
    void operator()(const Discard&) const { words << "DISCARD"; }
    void operator()(const Flawed& c) const { words << c.words; }
    void operator()(const Hosted& c) const { words << c.words; }
    void operator()(const Zadd& c) const {
        words << "ZADD" << c.key;
        if (c.condition == Zadd::Condition::if_absent) words << "NX";
        if (c.condition == Zadd::Condition::if_present) words << "XX";
        if (c.moves == Zadd::Moves::upwards) words << "GT";
        if (c.moves == Zadd::Moves::downwards) words << "LT";
        if (c.answer == Zadd::Answer::changed) words << "CH";
        if (c.mode == Zadd::Mode::increment) words << "INCR";
        for (const auto& [score, member] : c.members) words << text_of(score) << member;
    }
    void operator()(const Zrem& c) const { words << "ZREM" << c.key << c.members; }
    void operator()(const Zcard& c) const { words << "ZCARD" << c.key; }
    void operator()(const Zscore& c) const { words << "ZSCORE" << c.key << c.member; }
    void operator()(const Zcount& c) const {
        words << "ZCOUNT" << c.key << text_of(c.min) << text_of(c.max);
    }
    void operator()(const Zrange& c) const {
        const bool reversed = c.order == Zrange::Order::descending;
        words << "ZRANGE" << c.key;
        if (const auto* const ranks = std::get_if<RankRange>(&c.range)) {
            words << ranks->first << ranks->last;
            if (reversed) words << "REV";
        } else {
            const auto& scores = std::get<ScoreRange>(c.range);
            words << text_of(reversed ? scores.max : scores.min);
            words << text_of(reversed ? scores.min : scores.max) << "BYSCORE";
            if (reversed) words << "REV";
            words << "LIMIT" << scores.offset << scores.count;
        }
        if (c.answer == Zrange::Answer::with_scores) words << "WITHSCORES";
    }
    void operator()(const Zpopmin& c) const {
        words << "ZPOPMIN" << c.key;
        if (c.count) words << std::to_string(*c.count);
    }
    void operator()(const Zremrangebyscore& c) const {
        words << "ZREMRANGEBYSCORE" << c.key << text_of(c.min) << text_of(c.max);
    }
    void operator()(const Push& c) const {
        words << (c.end == Push::End::head ? "LPUSH" : "RPUSH") << c.key << c.elements;
    }
    void operator()(const Sadd& c) const { words << "SADD" << c.key << c.members; }
    void operator()(const Incrby& c) const { words << "INCRBY" << c.key << c.by; }
    void operator()(const Mget& c) const { words << "MGET" << c.keys; }
    void operator()(const Hset& c) const {
        const bool is_new = c.condition == Hset::Condition::if_absent;
        words << (is_new ? "HSETNX" : c.answer == Hset::Answer::ok ? "HMSET" : "HSET") << c.key;
        for (const auto& [field, value] : c.fields) words << field << value;
    }
    void operator()(const Hget& c) const {
        words << (c.answer == Hget::Answer::exists ? "HEXISTS" : "HGET") << c.key << c.field;
    }
    void operator()(const Hmget& c) const { words << "HMGET" << c.key << c.fields; }
    void operator()(const Hgetall& c) const {
        constexpr const char* names[] = {"HGETALL", "HKEYS", "HVALS", "HLEN"};
        words << names[static_cast<std::size_t>(c.answer)] << c.key;
    }
    void operator()(const Hdel& c) const { words << "HDEL" << c.key << c.fields; }
    void operator()(const Hincrby& c) const { words << "HINCRBY" << c.key << c.field << c.by; }
    void operator()(const Smembers& c) const {
        words << (c.answer == Smembers::Answer::count ? "SCARD" : "SMEMBERS") << c.key;
    }
    void operator()(const Sismember& c) const { words << "SISMEMBER" << c.key << c.member; }
    void operator()(const Srem& c) const { words << "SREM" << c.key << c.members; }
    void operator()(const Lrange& c) const {
        if (c.answer == Lrange::Answer::length)
            words << "LLEN" << c.key;
        else
            words << "LRANGE" << c.key << c.first << c.last;
    }
    void operator()(const Pop& c) const {
        words << (c.end == Pop::End::head ? "LPOP" : "RPOP") << c.key;
        if (c.count) words << std::to_string(*c.count);
    }
};

}  // namespace

void Words::clear() {
    size_ = 0;
    if (pages_.empty()) return;
    if (std::next(pages_.begin()) != pages_.end()) pages_.erase_after(pages_.begin(), pages_.end());
    room_ = pages_.front();
}

void Words::grow() { words_.resize(2 * size_ + 16); }

inline char* Words::room_for(std::size_t bytes) {
    if (bytes > room_.size()) [[unlikely]]
        room_ = pages_.emplace_front(bytes + 256, '\0');
    return room_.data();
}

inline Words& Words::end_word(char* end) {
    const std::string_view word(room_.data(), end);
    room_ = room_.subspan(word.size());
    return *this << word;
}

Words& Words::operator<<(std::string&& word) {
    return end_word(std::copy_n(word.data(), word.size(), room_for(word.size())));
}

Words& Words::operator<<(std::int64_t number) {
    char* text = room_for(1 + longest_decimal);
    const auto bits = static_cast<std::uint64_t>(number);
    if (number < 0) *text++ = '-';
    return end_word(write_decimal(number < 0 ? 0 - bits : bits, text));
}

Words& Words::operator<<(EntryId id) {
    char* text = write_decimal(id.ms, room_for(2 * longest_decimal + 1));
    *text++ = '-';
    return end_word(write_decimal(id.seq, text));
}

void spell(const Command& command, Words& words) { std::visit(Spell{words}, command); }

std::vector<std::string> arguments(const Command& command) {
    Words words;
    spell(command, words);
    return {words.all().begin(), words.all().end()};
}

}  // namespace redeliver::model::redis
