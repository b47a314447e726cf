#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

/// The commands that workers use to keep state next to their streams: counters, hashes, and reading
/// or removing from lists and sets. A hash, list or set is deleted when it becomes empty.
namespace redeliver::model::redis {

/// INCR, DECR, INCRBY and DECRBY. Replies with the new number.
struct Incrby {
    std::string key{};
    std::int64_t by = 1;
};

/// MGET. Replies with an array of strings, which has a null for each key that holds no string.
struct Mget {
    std::vector<std::string> keys{};
};

/// HSET, HMSET and HSETNX.
struct Hset {
    enum class Condition : std::uint8_t { always, if_absent };
    /// Selects the reply: the number of new fields, or Ok for HMSET.
    enum class Answer : std::uint8_t { added, ok };
    std::string key{};
    std::vector<std::pair<std::string, std::string>> fields{};
    Condition condition = Condition::always;
    Answer answer = Answer::added;
};

/// HGET, which replies Text or Nil, and HEXISTS, which replies 1 or 0.
struct Hget {
    enum class Answer : std::uint8_t { value, exists };
    std::string key{};
    std::string field{};
    Answer answer = Answer::value;
};

/// HMGET. Replies an array, with nulls for fields that are missing.
struct Hmget {
    std::string key{};
    std::vector<std::string> fields{};
};

/// HGETALL, which replies a map, HKEYS and HVALS, which reply arrays, and HLEN.
struct Hgetall {
    enum class Answer : std::uint8_t { everything, fields, values, length };
    std::string key{};
    Answer answer = Answer::everything;
};

/// HDEL. Replies with the number removed.
struct Hdel {
    std::string key{};
    std::vector<std::string> fields{};
};

/// HINCRBY. Replies with the new number.
struct Hincrby {
    std::string key{};
    std::string field{};
    std::int64_t by = 1;
};

/// SMEMBERS, which replies a set, and SCARD.
struct Smembers {
    enum class Answer : std::uint8_t { members, count };
    std::string key{};
    Answer answer = Answer::members;
};

/// SISMEMBER. Replies 1 or 0.
struct Sismember {
    std::string key{};
    std::string member{};
};

/// SREM. Replies with the number removed.
struct Srem {
    std::string key{};
    std::vector<std::string> members{};
};

/// LRANGE and LLEN. `first` and `last` are inclusive, zero-based indexes. Negative ones count from
/// the end.
struct Lrange {
    enum class Answer : std::uint8_t { elements, length };
    std::string key{};
    std::int64_t first = 0;
    std::int64_t last = -1;
    Answer answer = Answer::elements;
};

/// LPOP and RPOP. Without a count, the reply is Text or Nil. With a count, it is an array, or
/// NilArray if the key is missing.
struct Pop {
    enum class End : std::uint8_t { head, tail };
    std::string key{};
    std::optional<std::uint64_t> count = {};
    End end = End::head;
};

}  // namespace redeliver::model::redis
