#include "tester/verdict/endings/measured_durations.h"

#include <algorithm>
#include <regex>
#include <vector>

#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

struct DurationText {
    std::size_t position = 0;
    std::size_t size = 0;
    double seconds = 0;
};

double seconds_until_write(const Cell& cell) {
    constexpr double rounding = 1;
    return std::max(cell.span.to - cell.span.from, cell.machine_span.to - cell.machine_span.from) +
           rounding;
}

double seconds_in_unit(const std::string& unit) {
    if (unit.starts_with("ms") || unit.starts_with("mil")) return 1e-3;
    return unit.starts_with('h') ? 3600 : unit.starts_with('m') ? 60 : 1;
}

/// `1 minute, 4 seconds` is one duration.
std::vector<DurationText> durations_in(const std::string& text) {
    constexpr std::size_t longest = 10'000;
    static const std::regex interval(R"((\d{1,4}):(\d\d):(\d\d(\.\d{1,9})?))");
    static const std::regex amount(
        R"(\b(\d{1,9}(\.\d{1,9})?) ?(ms|milliseconds?|s|secs?|seconds?|mins?|minutes?|hours?)\b)");
    if (text.size() > longest || text.find_first_of("0123456789") == std::string::npos) return {};
    if (std::smatch parts; std::regex_match(text, parts, interval))
        return {{0, text.size(),
                 3600 * std::stod(parts[1]) + 60 * std::stod(parts[2]) + std::stod(parts[3])}};
    std::vector<DurationText> all;
    for (std::sregex_iterator each(text.begin(), text.end(), amount), end; each != end; ++each) {
        const auto position = static_cast<std::size_t>(each->position());
        const auto gap = [&] {
            const std::size_t from = all.back().position + all.back().size;
            return text.substr(from, position - from);
        };
        if (all.empty() || (gap() != " " && gap() != ", " && gap() != " and "))
            all.push_back({position});
        all.back().size = position + static_cast<std::size_t>(each->length()) - all.back().position;
        all.back().seconds += std::stod((*each)[1]) * seconds_in_unit((*each)[3]);
    }
    return all;
}

}  // namespace

bool has_measured_duration(const Cell& cell) {
    return std::ranges::any_of(durations_in(cell.value), [&](const DurationText& each) {
        return each.seconds <= seconds_until_write(cell);
    });
}

std::optional<std::string> with_usual_durations(const Cell& found, const Cell& usual) {
    const std::vector<DurationText> own = durations_in(found.value);
    const std::vector<DurationText> others = durations_in(usual.value);
    if (own.size() != others.size()) return {};
    std::string value = found.value;
    for (std::size_t i = own.size(); i-- > 0;)
        if (own[i].seconds <= seconds_until_write(found) &&
            others[i].seconds <= seconds_until_write(usual))
            value.replace(own[i].position, own[i].size, usual.value, others[i].position,
                          others[i].size);
    return value == found.value ? std::nullopt : std::optional(value);
}

bool may_be_measured_number(const Cell& cell) {
    const std::optional<Number> number = number_in(cell.value);
    return number && *number >= 0 && *number <= 1000 * seconds_until_write(cell);
}

}  // namespace redeliver::tester
