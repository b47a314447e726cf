#pragma once

#include <cstdint>
#include <span>
#include <string_view>

/// Kafka's protocol, and a broker of one node that speaks it. Nothing here does I/O or reads a
/// clock.
namespace redeliver::model::kafka::wire {

struct Versions {
    std::int16_t first = 0;
    std::int16_t last = -1;

    bool contains(std::int16_t version) const { return first <= version && version <= last; }
};

/// One field in a message's schema table. The members of a structure follow it, one level deeper.
struct Field {
    enum class Type : std::uint8_t {
        boolean,
        int8,
        int16,
        int32,
        int64,
        uuid,
        string,
        bytes,
        structure
    };
    enum class Shape : std::uint8_t { single, array };

    std::uint8_t depth = 0;
    std::string_view name;
    Type type{};
    Shape shape{};
    Versions versions;
    Versions nullable = {};
    /// The default value of a numeric field. For other fields, -1 means that the default is null,
    /// and anything else that it is empty.
    std::int64_t fallback = 0;
};
using Fields = std::span<const Field>;

struct Api {
    std::int16_t key = 0;
    std::string_view name;
    Versions versions;
    /// These versions have compact lengths and tagged fields (KIP-482).
    Versions flexible;
    Fields request;
    Fields response;
};

std::span<const Api> served_apis();

}  // namespace redeliver::model::kafka::wire
