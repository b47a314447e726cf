#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace redeliver::model::redis {

/// The fields and values of a Redis hash, in insertion order. Real Redis keeps that order for a
/// small hash (see `hash-max-listpack-entries`), but not for a large one.
/// Source: hashTypeSet in redis/src/t_hash.c (7.0.15).
class StringHash {
public:
    using Field = std::pair<std::string, std::string>;

    std::size_t size() const { return fields_.size(); }
    bool empty() const { return fields_.empty(); }
    auto begin() const { return fields_.begin(); }
    auto end() const { return fields_.end(); }
    std::uint64_t payload_bytes() const;

    /// Returns the field's value, or null if the field does not exist.
    const std::string* find(std::string_view field) const;
    /// Sets a field, and returns whether it is new. An existing field keeps its position.
    bool put(std::string_view field, std::string value);
    /// Removes a field, and returns whether it existed.
    bool erase(std::string_view field);

    friend bool operator==(const StringHash&, const StringHash&) = default;

private:
    std::vector<Field> fields_;
};

}  // namespace redeliver::model::redis
