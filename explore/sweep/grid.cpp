#include "explore/sweep/grid.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>

#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"

namespace redeliver::explore {

namespace {

constexpr std::string_view range_mark = "..";

[[noreturn]] void refuse_axis(std::string_view written, const std::string& message) {
    throw BadInput({.file = fmt::format("--vary {}", printable(written, 80))}, message);
}

/// Splits at commas that are outside of lists, objects and quoted strings.
std::vector<std::string> listed_values(std::string_view text) {
    std::vector<std::string> values(1);
    int depth = 0;
    bool is_quoted = false;
    for (const char each : text) {
        if (each == '"') is_quoted = !is_quoted;
        if (!is_quoted && (each == '[' || each == '{')) ++depth;
        if (!is_quoted && (each == ']' || each == '}')) --depth;
        if (each == ',' && depth == 0 && !is_quoted) {
            values.emplace_back();
        } else if (each != ' ' || depth > 0 || is_quoted) {
            values.back() += each;
        }
    }
    return values;
}

std::optional<std::int64_t> whole_number(std::string_view text) {
    std::int64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, number);
    if (error != std::errc{} || rest != end || number < 0) return {};
    return number;
}

/// Round numbers up to `last`: 1, 2, 3, 5, 10, 20, 30, 50, …
std::vector<std::int64_t> round_numbers(std::int64_t last) {
    std::vector<std::int64_t> all;
    for (std::int64_t unit = 1; unit <= last; unit *= 10) {
        for (const std::int64_t digit : {1, 2, 3, 5})
            if (digit * unit <= last) all.push_back(digit * unit);
        if (unit > last / 10) break;
    }
    return all;
}

/// Round durations, in microseconds: …, 1s, 2s, 3s, 5s, 10s, 15s, 20s, 30s, 45s, 1m, …
std::vector<std::int64_t> round_times(std::int64_t last) {
    constexpr std::int64_t second = 1'000'000;
    constexpr std::int64_t minute = 60 * second;
    constexpr std::int64_t hour = 60 * minute;
    std::vector<std::int64_t> all = round_numbers(std::min(last, second));
    for (const std::int64_t unit : {second, minute})
        for (const std::int64_t count : {1, 2, 3, 5, 10, 15, 20, 30, 45})
            all.push_back(count * unit);
    for (const std::int64_t count : round_numbers(last / hour)) all.push_back(count * hour);
    return all;
}

template <class Text>
std::vector<std::string> between(std::int64_t first, std::int64_t last,
                                 const std::vector<std::int64_t>& round, Text text) {
    std::set<std::int64_t> chosen = {first, last};
    for (const std::int64_t each : round)
        if (each > first && each < last) chosen.insert(each);
    std::vector<std::string> values;
    values.reserve(chosen.size());
    for (const std::int64_t each : chosen) values.push_back(text(each));
    return values;
}

std::vector<std::string> values_between(std::string_view written, std::string_view first,
                                        std::string_view last) {
    const auto refuse_order = [&] {
        refuse_axis(written, fmt::format("found a range that ends before it begins; write {}..{}",
                                         printable(last, 40), printable(first, 40)));
    };
    // In a range of rates, such as 1/s..40/s, the number varies and the unit stays.
    const std::string_view unit = last.substr(std::min(last.find('/'), last.size()));
    const auto least = first.ends_with(unit)
                           ? whole_number(first.substr(0, first.size() - unit.size()))
                           : std::nullopt;
    const auto most = whole_number(last.substr(0, last.size() - unit.size()));
    if (least && most) {
        if (*least > *most) refuse_order();
        return between(*least, *most, round_numbers(*most), [&](std::int64_t number) {
            return std::to_string(number) + std::string(unit);
        });
    }
    const auto shortest = json::parse_duration(first);
    const auto longest = json::parse_duration(last);
    if (shortest && longest && shortest->count() >= 0) {
        if (*shortest > *longest) refuse_order();
        return between(shortest->count(), longest->count(), round_times(longest->count()),
                       [](std::int64_t time) { return json::duration_text(sim::Duration{time}); });
    }
    refuse_axis(written, fmt::format("found the range '{}..{}', allowed are two whole numbers, "
                                     "such as 1..20, or two durations, such as 30s..10m",
                                     printable(first, 40), printable(last, 40)));
}

}  // namespace

Axis parse_axis(std::string_view written) {
    const std::size_t equals = written.find('=');
    if (equals == std::string_view::npos || equals == 0)
        refuse_axis(written,
                    "wanted is a setting and its values, such as worker.idle_threshold=30s..10m "
                    "or worker.batch=1,5,20");
    Axis axis{.path = std::string(written.substr(0, equals)), .values = {}};
    for (const std::string& value : listed_values(written.substr(equals + 1))) {
        if (value.empty()) refuse_axis(written, "found no value where one is wanted");
        const std::size_t mark = value.find(range_mark);
        const bool is_range = mark != std::string::npos && value.front() != '"';
        const std::vector<std::string> values =
            is_range ? values_between(written, value.substr(0, mark),
                                      value.substr(mark + range_mark.size()))
                     : std::vector<std::string>{value};
        for (const std::string& each : values) {
            if (std::ranges::count(axis.values, each) == 0) {
                axis.values.push_back(each);
            } else if (!is_range) {
                refuse_axis(written, fmt::format("found {} twice", printable(each, 40)));
            }
        }
    }
    return axis;
}

Grid::Grid(Scenario story, std::vector<Axis> axes)
    : story_(std::move(story)), axes_(std::move(axes)) {
    std::size_t combinations = 1;
    for (const Axis& axis : axes_) {
        if (std::ranges::count(axes_, axis.path, &Axis::path) > 1)
            refuse_axis(axis.path, "found this setting twice; write all its values in one");
        combinations *= axis.values.size();
        if (combinations > max_combinations)
            refuse_axis(axis.path,
                        fmt::format("found more than {} combinations of values", max_combinations));
    }
    for (Axis& axis : axes_)
        for (const std::string& value : axis.values) {
            Scenario tried = story_;
            try {
                apply_setting(tried, axis.path + "=" + value);
                axis.is_one_key |= tried.settings.contains(axis.path);
            } catch (const BadInput& error) {
                refuse_axis(axis.path + "=" + value, error.message());
            }
        }
}

std::size_t Grid::size() const {
    std::size_t combinations = 1;
    for (const Axis& axis : axes_) combinations *= axis.values.size();
    return combinations;
}

std::vector<std::size_t> Grid::positions(std::size_t combination) const {
    std::vector<std::size_t> positions(axes_.size());
    for (std::size_t axis = axes_.size(); axis-- > 0;) {
        positions[axis] = combination % axes_[axis].values.size();
        combination /= axes_[axis].values.size();
    }
    return positions;
}

std::vector<std::string> Grid::settings(std::size_t combination) const {
    const std::vector<std::size_t> at = positions(combination);
    std::vector<std::string> settings;
    settings.reserve(axes_.size());
    for (std::size_t axis = 0; axis < axes_.size(); ++axis)
        settings.push_back(axes_[axis].path + "=" + axes_[axis].values[at[axis]]);
    return settings;
}

Scenario Grid::story_with(const std::vector<std::string>& settings) const {
    Scenario story = story_;
    apply_settings(story, settings);
    return story;
}

}  // namespace redeliver::explore
