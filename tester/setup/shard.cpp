#include "tester/setup/shard.h"

#include <stdexcept>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"

namespace redeliver::tester {

std::string Shard::text() const { return fmt::format("{}/{}", index, count); }

Shard read_shard(const std::string& text) try {
    const auto number = [](const std::string& digits, std::uint32_t most) {
        return static_cast<std::uint32_t>(
            scenarios::json::option_number("--shard", digits, 1, most));
    };
    const std::size_t slash = text.find('/');
    const std::uint32_t count =
        number(slash == std::string::npos ? "" : text.substr(slash + 1), most_shards);
    return {number(text.substr(0, slash), count), count};
} catch (const std::invalid_argument&) {
    throw std::invalid_argument(fmt::format(
        "--shard: found '{}', allowed is I/N with I from 1 to N and N up to {}, such as 2/8",
        scenarios::printable(text, 40), most_shards));
}

}  // namespace redeliver::tester
