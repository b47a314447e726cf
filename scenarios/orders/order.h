#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace redeliver::orders {

/// The value of a record: `v1,17,4` is order 17 of customer 4, in version 1 of the schema.
struct Order {
    std::uint32_t version = 1;
    std::uint32_t number = 0;
    std::uint32_t customer = 0;

    /// The order's id, such as `order-17`.
    std::string id() const { return "order-" + std::to_string(number); }
};

std::string encode(const Order& order);
/// Returns nullopt if the value is malformed.
std::optional<Order> decode(std::string_view value);

}  // namespace redeliver::orders
