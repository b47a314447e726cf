// Parses the commands for counters and hashes, a few for strings, and those that read or remove
// from lists and sets.

#include <limits>

#include <fmt/format.h>

#include "model/redis/resp/command_table.h"

namespace redeliver::model::redis::resp {
namespace {

// NOLINTBEGIN(misc-const-correctness): the table of commands wants readers of one type.

constexpr std::string_view out_of_range = "ERR value is out of range, must be positive";

template <std::int64_t by>
Command read_step(Request& request) {
    return Incrby{.key = request.word(1), .by = by};
}

Command read_incrby(Request& request) {
    return Incrby{.key = request.word(1), .by = request.integer(2)};
}

Command read_decrby(Request& request) {
    const std::int64_t by = request.integer(2);
    if (by == std::numeric_limits<std::int64_t>::min())
        request.refuse("ERR decrement would overflow");
    return Incrby{.key = request.word(1), .by = -by};
}

Command read_mget(Request& request) { return Mget{request.words_from(1)}; }

Command read_setnx(Request& request) {
    return Set{.key = request.word(1),
               .value = request.word(2),
               .condition = Set::Condition::if_absent,
               .answer = Set::Answer::number};
}

Command read_getset(Request& request) {
    return Set{.key = request.word(1), .value = request.word(2), .answer = Set::Answer::old_value};
}

/// SETEX and PSETEX.
template <redis::Unit unit>
Command read_setex(Request& request) {
    constexpr std::int64_t factor = unit == redis::Unit::seconds ? 1000 : 1;
    const std::int64_t time = request.integer(2);
    if (time <= 0 || time > std::numeric_limits<std::int64_t>::max() / factor)
        request.refuse(fmt::format("ERR invalid expire time in '{}' command",
                                   unit == redis::Unit::seconds ? "setex" : "psetex"));
    return Set{.key = request.word(1),
               .value = request.word(3),
               .expiry = ExpireIn{Milliseconds{time * factor}}};
}

template <Hset::Answer answer>
Command read_hset(Request& request) {
    if (request.size() % 2 != 0)
        request.refuse(fmt::format("ERR wrong number of arguments for '{}' command",
                                   answer == Hset::Answer::ok ? "hmset" : "hset"));
    Hset hset{.key = request.word(1), .answer = answer};
    for (std::size_t i = 2; i < request.size(); i += 2)
        hset.fields.emplace_back(request.word(i), request.word(i + 1));
    return hset;
}

Command read_hsetnx(Request& request) {
    return Hset{.key = request.word(1),
                .fields = {{request.word(2), request.word(3)}},
                .condition = Hset::Condition::if_absent};
}

template <Hget::Answer answer>
Command read_hget(Request& request) {
    return Hget{.key = request.word(1), .field = request.word(2), .answer = answer};
}

template <typename OnFields>
Command read_fields(Request& request) {
    return OnFields{request.word(1), request.words_from(2)};
}

template <Hgetall::Answer answer>
Command read_hgetall(Request& request) {
    return Hgetall{.key = request.word(1), .answer = answer};
}

Command read_hincrby(Request& request) {
    return Hincrby{.key = request.word(1), .field = request.word(2), .by = request.integer(3)};
}

template <Smembers::Answer answer>
Command read_smembers(Request& request) {
    return Smembers{.key = request.word(1), .answer = answer};
}

Command read_sismember(Request& request) {
    return Sismember{.key = request.word(1), .member = request.word(2)};
}

Command read_lrange(Request& request) {
    const std::int64_t first = request.integer(2);
    return Lrange{.key = request.word(1), .first = first, .last = request.integer(3)};
}

Command read_llen(Request& request) {
    return Lrange{.key = request.word(1), .answer = Lrange::Answer::length};
}

template <Pop::End end>
Command read_pop(Request& request) {
    if (request.size() > 3)
        request.refuse(fmt::format("ERR wrong number of arguments for '{}' command",
                                   end == Pop::End::head ? "lpop" : "rpop"));
    Pop pop{.key = request.word(1), .end = end};
    if (request.size() == 2) return pop;
    const std::int64_t count = request.integer(2, out_of_range);
    if (count < 0) request.refuse(out_of_range);
    pop.count = static_cast<std::uint64_t>(count);
    return pop;
}

// NOLINTEND(misc-const-correctness)

}  // namespace

std::span<const CommandEntry> hash_commands() {
    static constexpr CommandEntry commands[] = {
        {"decr", 2, Access::grows, read_step<-1>},
        {"decrby", 3, Access::grows, read_decrby},
        {"getset", 3, Access::grows, read_getset},
        {"hdel", -3, Access::writes, read_fields<Hdel>},
        {"hexists", 3, Access::reads, read_hget<Hget::Answer::exists>},
        {"hget", 3, Access::reads, read_hget<Hget::Answer::value>},
        {"hgetall", 2, Access::reads, read_hgetall<Hgetall::Answer::everything>},
        {"hincrby", 4, Access::grows, read_hincrby},
        {"hkeys", 2, Access::reads, read_hgetall<Hgetall::Answer::fields>},
        {"hlen", 2, Access::reads, read_hgetall<Hgetall::Answer::length>},
        {"hmget", -3, Access::reads, read_fields<Hmget>},
        {"hmset", -4, Access::grows, read_hset<Hset::Answer::ok>},
        {"hset", -4, Access::grows, read_hset<Hset::Answer::added>},
        {"hsetnx", 4, Access::grows, read_hsetnx},
        {"hvals", 2, Access::reads, read_hgetall<Hgetall::Answer::values>},
        {"incr", 2, Access::grows, read_step<1>},
        {"incrby", 3, Access::grows, read_incrby},
        {"llen", 2, Access::reads, read_llen},
        {"lpop", -2, Access::writes, read_pop<Pop::End::head>},
        {"lrange", 4, Access::reads, read_lrange},
        {"mget", -2, Access::reads, read_mget},
        {"psetex", 4, Access::grows, read_setex<redis::Unit::milliseconds>},
        {"rpop", -2, Access::writes, read_pop<Pop::End::tail>},
        {"scard", 2, Access::reads, read_smembers<Smembers::Answer::count>},
        {"setex", 4, Access::grows, read_setex<redis::Unit::seconds>},
        {"setnx", 3, Access::grows, read_setnx},
        {"sismember", 3, Access::reads, read_sismember},
        {"smembers", 2, Access::reads, read_smembers<Smembers::Answer::members>},
        {"srem", -3, Access::writes, read_fields<Srem>},
    };
    return commands;
}

}  // namespace redeliver::model::redis::resp
