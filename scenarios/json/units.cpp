#include "scenarios/json/units.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <utility>

#include "scenarios/json/printable.h"

namespace redeliver::scenarios::json {

namespace {

struct Unit {
    std::string_view text;
    std::int64_t microseconds;
};

/// The largest first.
constexpr Unit units[] = {
    {"h", 3'600'000'000}, {"m", 60'000'000}, {"s", 1'000'000}, {"ms", 1'000}, {"us", 1}};

/// How else units are written, and what a file has for them.
constexpr std::pair<std::string_view, std::string_view> other_units[] = {
    {"hour", "h"},         {"hours", "h"},   {"hr", "h"},
    {"minute", "m"},       {"minutes", "m"}, {"min", "m"},
    {"mins", "m"},         {"second", "s"},  {"seconds", "s"},
    {"sec", "s"},          {"secs", "s"},    {"millisecond", "ms"},
    {"msec", "ms"},        {"µs", "us"},     {"milliseconds", "ms"},
    {"microseconds", "us"}};

}  // namespace

std::optional<sim::Duration> parse_duration(std::string_view text) {
    std::int64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, number);
    if (error != std::errc{}) return {};
    const std::string_view written{rest, static_cast<std::size_t>(end - rest)};
    for (const auto& [unit, microseconds] : units) {
        if (written != unit) continue;
        std::int64_t product = 0;
        if (__builtin_mul_overflow(number, microseconds, &product)) return {};
        return sim::Duration{product};
    }
    return {};
}

std::optional<sim::Duration> meant_duration(std::string_view text) {
    const std::size_t after_number = std::min(text.find_first_not_of("0123456789."), text.size());
    const std::string_view number = text.substr(0, after_number);
    std::string_view unit = text.substr(after_number);
    unit.remove_prefix(std::min(unit.find_first_not_of(' '), unit.size()));
    for (const auto& [written, meant] : other_units)
        if (unit == written) unit = meant;
    const std::size_t point = std::min(number.find('.'), number.size());
    const std::string_view fraction = number.substr(std::min(point + 1, number.size()));
    constexpr std::size_t most_digits = 10;  // So that no hour of a billionth overflows.
    if (fraction.size() > most_digits || fraction.find('.') != std::string_view::npos) return {};
    const auto whole = parse_duration(fmt::format("{}{}", number.substr(0, point), unit));
    if (!whole || fraction.empty()) return whole;
    std::int64_t part = parse_duration(fmt::format("1{}", unit))->count();
    std::int64_t digits = 0;
    std::from_chars(fraction.data(), fraction.data() + fraction.size(), digits);
    std::int64_t divisor = 1;
    for (std::size_t digit = 0; digit < fraction.size(); ++digit) divisor *= 10;
    if (__builtin_mul_overflow(part, digits, &part) || part % divisor != 0) return {};
    std::int64_t sum = 0;
    if (__builtin_add_overflow(whole->count(), part / divisor, &sum)) return {};
    return sim::Duration{sum};
}

std::string duration_text(sim::Duration duration) {
    if (duration == sim::Duration::zero()) return "0s";
    for (const auto& [unit, microseconds] : units)
        if (duration.count() % microseconds == 0)
            return fmt::format("{}{}", duration.count() / microseconds, unit);
    return {};
}

std::uint64_t option_number(std::string_view option, std::string_view text, std::uint64_t least,
                            std::uint64_t most) {
    std::uint64_t number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, number);
    const bool is_number = error == std::errc{} && end == last && !text.empty();
    if (is_number && number >= least && number <= most) return number;
    throw std::invalid_argument(
        fmt::format("{}: found '{}', allowed is a whole number from {} to {}", option,
                    printable(text, 40), least, most));
}

}  // namespace redeliver::scenarios::json
