#include "explore/sweep/wish.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"
#include "sim/choices.h"

namespace redeliver::explore {

namespace {

constexpr std::int64_t whole_share = 10'000;  ///< 100 % in hundredths of a percent.
constexpr std::uint64_t beyond_measure = 1'000'000'000;

[[noreturn]] void refuse_wish(std::string_view written, const std::string& message) {
    throw BadInput({.file = fmt::format("--want {}", printable(written, 80))}, message);
}

std::string without_blanks(std::string_view text) {
    std::string result(text);
    std::erase_if(result, [](char each) { return each == ' ' || each == '\t' || each == '\n'; });
    return result;
}

Measure measure_named(std::string_view wish, std::string_view name) {
    std::vector<std::string_view> names;
    for (const MeasureInfo& info : measures()) {
        if (info.name == name) return info.measure;
        names.push_back(info.name);
    }
    refuse_wish(wish, fmt::format("found '{}'{}", printable(name, 40), json::advice(name, names)));
}

std::optional<std::int64_t> count_in(std::string_view text) {
    std::int64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, number);
    if (error != std::errc{} || rest != end || number < 0) return {};
    return number;
}

/// Parses a percentage such as `1%` or `0.25%` into hundredths of a percent.
std::optional<std::int64_t> share_in(std::string_view text) {
    text.remove_suffix(1);
    const std::size_t point = std::min(text.find('.'), text.size());
    std::string fraction(text.substr(std::min(point + 1, text.size())));
    if (fraction.size() > 2 || (point < text.size() && fraction.empty())) return {};
    fraction.resize(2, '0');
    const auto whole = count_in(text.substr(0, point));
    const auto part = count_in(fraction);
    if (!whole || !part || *whole > 100) return {};
    return *whole * 100 + *part;
}

void read_limit(Wish& wish, std::string_view value) {
    const MeasureInfo& info = info_of(wish.measure);
    std::optional<std::int64_t> limit;
    std::string_view allowed = "a whole number, such as 1000";
    if (info.unit == MeasureInfo::Unit::time) {
        allowed = "a duration, such as 2m";
        if (const auto time = json::parse_duration(value); time && time->count() >= 0)
            limit = time->count();
    } else if (info.unit == MeasureInfo::Unit::messages && value.ends_with('%')) {
        limit = share_in(value);
        wish.is_share = true;
    } else {
        limit = count_in(value);
    }
    if (info.unit == MeasureInfo::Unit::messages)
        allowed = "a whole number of messages, such as 0, or a share of them, such as 0.5%";
    if (!limit)
        refuse_wish(wish.written,
                    fmt::format("found '{}', allowed is {}", printable(value, 40), allowed));
    wish.limit = *limit;
}

Wish parse_wish(const std::string& written) {
    Wish wish{.written = written};
    const std::size_t at = written.find_first_of("=<>");
    if (at == std::string::npos || written[at] == '>')
        refuse_wish(written,
                    "wanted is a measure, one of = < <=, and a value, such as "
                    "answered_twice=0 or wait_p99<2m");
    wish.measure = measure_named(written, std::string_view{written}.substr(0, at));
    std::size_t value = at + 1;
    if (written[at] == '<') wish.relation = Wish::Relation::below;
    if (written[at] == '<' && written.substr(value, 1) == "=") {
        wish.relation = Wish::Relation::at_most;
        ++value;
    }
    read_limit(wish, std::string_view{written}.substr(value));
    const bool is_time = info_of(wish.measure).unit == MeasureInfo::Unit::time;
    if (is_time && wish.relation == Wish::Relation::equal)
        refuse_wish(written, "found '=', allowed are < and <=: no two waits are the same");
    if (wish.relation == Wish::Relation::below && wish.limit == 0)
        refuse_wish(written, "nothing is below 0; write =0");
    return wish;
}

}  // namespace

bool Wish::forbids() const {
    const bool is_of_messages = info_of(measure).unit == MeasureInfo::Unit::messages;
    return is_of_messages && limit <= (relation == Relation::below && !is_share ? 1 : 0);
}

bool Wish::is_met_by(const Measurement& measurement) const {
    const Reading reading = reading_of(measurement, measure);
    if (reading.is != Reading::Is::known) return false;
    // Scale both sides by 10,000, so that percentages can be compared as integers.
    const auto found = static_cast<sim::Wide>(static_cast<std::uint64_t>(reading.amount)) *
                       static_cast<std::uint64_t>(whole_share);
    const auto allowed =
        static_cast<sim::Wide>(static_cast<std::uint64_t>(limit)) *
        (is_share ? measurement.outcomes.messages : static_cast<std::uint64_t>(whole_share));
    switch (relation) {
    case Relation::equal: return found == allowed;
    case Relation::below: return found < allowed;
    case Relation::at_most: return found <= allowed;
    }
    return false;
}

std::int64_t Wish::miss_of(const Measurement& measurement) const {
    if (is_met_by(measurement)) return 0;
    const Reading reading = reading_of(measurement, measure);
    if (reading.is != Reading::Is::known) return std::int64_t{beyond_measure};
    const std::int64_t allowed =
        is_share ? static_cast<std::int64_t>(measurement.outcomes.messages) * limit / whole_share
                 : limit;
    const auto excess =
        static_cast<std::uint64_t>(std::max(reading.amount - allowed, std::int64_t{1}));
    const sim::Wide share = static_cast<sim::Wide>(excess) * 1'000 /
                            static_cast<std::uint64_t>(std::max(allowed, std::int64_t{1}));
    return 1 + static_cast<std::int64_t>(std::min(share, static_cast<sim::Wide>(beyond_measure)));
}

std::vector<Wish> parse_wishes(std::string_view written) {
    const std::string text = without_blanks(written);
    std::vector<Wish> wishes;
    std::size_t begin = 0;
    while (begin <= text.size()) {
        const std::size_t end = std::min(text.find(',', begin), text.size());
        if (end == begin) refuse_wish(written, "found no condition where one is wanted");
        wishes.push_back(parse_wish(text.substr(begin, end - begin)));
        begin = end + 1;
    }
    return wishes;
}

}  // namespace redeliver::explore
