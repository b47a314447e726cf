#include "scenarios/orders/order.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <charconv>

namespace redeliver::orders {

std::string encode(const Order& order) {
    return fmt::format(FMT_COMPILE("v{},{},{}"), order.version, order.number, order.customer);
}

std::optional<Order> decode(std::string_view value) {
    Order order;
    const auto read = [&](char before, std::uint32_t& field) {
        if (!value.starts_with(before)) return false;
        const auto [end, error] =
            std::from_chars(value.data() + 1, value.data() + value.size(), field);
        value.remove_prefix(static_cast<std::size_t>(end - value.data()));
        return error == std::errc{};
    };
    if (read('v', order.version) && read(',', order.number) && read(',', order.customer) &&
        value.empty())
        return order;
    return {};
}

}  // namespace redeliver::orders
