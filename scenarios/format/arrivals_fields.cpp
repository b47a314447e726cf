#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "scenarios/format/scenario_fields.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"

namespace redeliver::scenarios::json {

namespace {

using Rate = Arrivals::Rate;
using Presence = Fields::Presence;

constexpr Rate per_hour = 1'000;
constexpr std::size_t longest_rate = 40;
constexpr std::size_t most_points = 1'000;
constexpr DurationRange of_a_day = {.most = std::chrono::hours{24} - sim::Duration{1}};
constexpr DurationRange some_time = {.least = std::chrono::milliseconds{1}};

struct RateUnit {
    std::string_view text;
    Rate unit;  ///< The Rate of one message per this unit of time.
};
/// There is no `/d`, because one message per day is not a whole number as a Rate, which counts
/// thousandths of a message per hour.
constexpr std::array rate_units = {RateUnit{"/s", 3'600 * per_hour}, RateUnit{"/m", 60 * per_hour},
                                   RateUnit{"/h", per_hour}};

/// Parses a rate such as `40/s` or `2.5/m`. Returns nothing if the text is not a rate, or has too
/// many digits.
std::optional<Rate> parse_rate(std::string_view text) {
    for (const RateUnit& each : rate_units) {
        if (!text.ends_with(each.text)) continue;
        text.remove_suffix(each.text.size());
        const std::size_t point = std::min(text.find('.'), text.size());
        const std::string digits = std::string(text.substr(0, point)) +
                                   std::string(text.substr(std::min(point + 1, text.size())));
        const std::size_t decimals = text.size() - std::min(point + 1, text.size());
        std::uint64_t number = 0;
        const char* const end = digits.data() + digits.size();
        const auto [rest, error] = std::from_chars(digits.data(), end, number);
        if (error != std::errc{} || rest != end || point == 0 || decimals > 3 ||
            number > 1'000'000'000)
            return {};
        Rate unit = each.unit;
        for (std::size_t decimal = 0; decimal < decimals; ++decimal) {
            if (unit % 10 != 0) return {};
            unit /= 10;
        }
        return number * unit;
    }
    return {};
}

std::string rate_text(Rate rate) {
    for (const RateUnit& each : rate_units) {
        if (rate * 1'000 % each.unit != 0) continue;
        std::string text =
            fmt::format("{}.{:03}", rate / each.unit, rate % each.unit * 1'000 / each.unit);
        text.resize(text.find_last_not_of('0') + 1);
        if (text.back() == '.') text.pop_back();
        return text + std::string(each.text);
    }
    return {};
}

void rate_field(Fields& in, Rate& rate) {
    std::string text = rate_text(rate);
    in.prose("rate", text, longest_rate);
    if (const auto parsed = parse_rate(text)) {
        rate = *parsed;
    } else {
        in.reject("rate", fmt::format("found \"{}\", allowed is a number of messages and a time, "
                                      "such as \"40/s\", \"2.5/m\" or \"100/h\"",
                                      printable(text, longest_rate)));
    }
}

void point_fields(Fields& in, Arrivals::Point& point) {
    in.duration("at", point.at, of_a_day);
    rate_field(in, point.rate);
    in.require({"at", "rate"});
}

/// Reads or writes either a constant `rate`, or a `curve` of rates over the day.
void curve_fields(Fields& in, Arrivals& arrivals) {
    const bool is_steady = arrivals.curve.size() == 1;
    const auto present_if = [](bool is_there) {
        return is_there ? Presence::present : Presence::absent;
    };
    const bool has_rate = in.has("rate", present_if(is_steady)) == Presence::present;
    const bool has_curve =
        in.has("curve", present_if(arrivals.curve.size() > 1)) == Presence::present;
    if (has_rate) {
        Rate rate = is_steady ? arrivals.curve.front().rate : 3'600 * per_hour;
        rate_field(in, rate);
        if (has_curve) in.reject("curve", "found a curve beside \"rate\"; one of them says it");
        arrivals.curve = {{.rate = rate}};
    }
    if (!has_curve) return;
    in.objects("curve", arrivals.curve, most_points, point_fields);
    if (!std::ranges::is_sorted(arrivals.curve, std::ranges::less_equal{}, &Arrivals::Point::at))
        in.reject("curve", "found times of the day that do not ascend");
    if (in.has("from", present_if(arrivals.from > sim::Duration{0})) == Presence::present)
        in.duration("from", arrivals.from, of_a_day);
}

void burst_fields(Fields& in, Arrivals& arrivals) {
    const auto has_bursts = arrivals.burst > 0 ? Presence::present : Presence::absent;
    if (in.has("burst", has_bursts) == Presence::absent) return;
    in.number("burst", arrivals.burst, {1, max_arrivals});
    if (arrivals.every == sim::Duration{0}) arrivals.every = std::chrono::minutes{1};
    in.duration("every", arrivals.every, some_time);
    in.duration("within", arrivals.within);
}

/// Reads or writes `instants`: arrival times in microseconds, as one string separated by spaces.
void instants_field(Fields& in, Arrivals& arrivals) {
    std::string text;
    for (const sim::Duration instant : arrivals.instants)
        text += (text.empty() ? "" : " ") + std::to_string(instant.count());
    in.prose("instants", text, max_file_bytes);
    arrivals.instants.clear();
    const char* at = text.data();
    const char* const end = at + text.size();
    while (at < end) {
        std::int64_t number = 0;
        const auto [rest, error] = std::from_chars(at, end, number);
        const bool is_next =
            arrivals.instants.empty() || number >= arrivals.instants.back().count();
        if (error != std::errc{} || (rest < end && *rest != ' ') || number < 0 || !is_next ||
            number > max_duration.count())
            return in.reject("instants",
                             "wanted are whole microseconds in ascending order, with a blank "
                             "between two");
        arrivals.instants.emplace_back(number);
        at = rest + 1;
    }
}

/// Rejects references to a CSV file. `take_in_tables` replaces them with their data before a story
/// file is read, so any that remain are invalid.
void table_fields(Fields& in) {
    const bool has_file = in.has("csv", Presence::absent) == Presence::present;
    bool has_column = false;
    for (const char* const key : {"column", "unit"})
        has_column |= in.has(key, Presence::absent) == Presence::present;
    if (!has_file && !has_column) return;
    std::string text;
    for (const char* const key : {"csv", "column", "unit"}) in.prose(key, text, max_story);
    in.reject("", has_file ? "a table can be named in the file of a story, and nowhere else"
                           : "found a column of no table; \"csv\" names its file");
}

}  // namespace

void arrivals_fields(Fields& in, Arrivals& arrivals) {
    table_fields(in);
    const auto has_instants = arrivals.instants.empty() ? Presence::absent : Presence::present;
    if (in.has("instants", has_instants) == Presence::present) instants_field(in, arrivals);
    if (const std::size_t count = arrivals.instants.size(); count > max_arrivals)
        in.reject("instants",
                  fmt::format("found {} messages, allowed are {}", count, max_arrivals));
    if (!arrivals.instants.empty()) return;
    curve_fields(in, arrivals);
    burst_fields(in, arrivals);
    in.duration("lasts", arrivals.lasts);
    if (!arrivals.are_given()) {
        if (arrivals.lasts > sim::Duration{0})
            in.reject("lasts", "found no \"rate\", \"curve\" or \"burst\" that lasts so long");
        return;
    }
    in.require({"lasts"});
    if (arrivals.lasts == sim::Duration{0}) return;  // No messages arrive.
    if (const std::uint64_t count = count_of(arrivals); count > max_runs)
        in.reject("", fmt::format("found {} messages in all, allowed are {}", count, max_runs));
}

}  // namespace redeliver::scenarios::json
