#include "scenarios/tables/reading.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include "sim/ascii.h"
#include "sim/choices.h"

namespace redeliver::scenarios::tables {

namespace {

using namespace std::chrono_literals;

struct NamedUnit {
    std::string_view name;
    sim::Duration length;
};
constexpr std::array units = {
    NamedUnit{"us", 1us},   NamedUnit{"µs", 1us},     NamedUnit{"microseconds", 1us},
    NamedUnit{"ms", 1ms},   NamedUnit{"millis", 1ms}, NamedUnit{"milliseconds", 1ms},
    NamedUnit{"msec", 1ms}, NamedUnit{"s", 1s},       NamedUnit{"sec", 1s},
    NamedUnit{"secs", 1s},  NamedUnit{"second", 1s},  NamedUnit{"seconds", 1s},
    NamedUnit{"m", 1min},   NamedUnit{"min", 1min},   NamedUnit{"minutes", 1min},
    NamedUnit{"h", 1h},     NamedUnit{"hours", 1h}};

/// Consumes tokens from the front of a text. `take` and `number` consume nothing if they fail.
class Scanner {
public:
    explicit Scanner(std::string_view text) : text_(text) {}

    bool is_at_end() const { return text_.empty(); }
    std::string_view rest() const { return text_; }
    bool take(char letter) {
        if (text_.empty() || text_.front() != letter) return false;
        text_.remove_prefix(1);
        return true;
    }
    void take_blanks() {
        while (take(' ')) {}
    }
    /// Reads a whole number that has between `least` and `most` digits.
    std::optional<std::int64_t> number(std::size_t least, std::size_t most) {
        std::size_t digits = 0;
        while (digits < text_.size() && text_[digits] >= '0' && text_[digits] <= '9') ++digits;
        if (digits < least || digits > most) return {};
        std::int64_t value = 0;
        const auto read = std::from_chars(text_.data(), text_.data() + digits, value);
        if (read.ec != std::errc{}) return {};
        text_.remove_prefix(digits);
        return value;
    }
    /// Reads a decimal point or comma and its digits, in billionths. Returns 0 if neither comes
    /// next, and nullopt if the digits are missing.
    std::optional<std::int64_t> fraction() {
        if (text_.empty() || (text_.front() != '.' && text_.front() != ',')) return 0;
        text_.remove_prefix(1);
        std::int64_t value = 0;
        std::int64_t unit = billion;
        std::size_t digits = 0;
        for (; digits < text_.size() && text_[digits] >= '0' && text_[digits] <= '9'; ++digits) {
            unit /= 10;
            value += (text_[digits] - '0') * unit;
        }
        if (digits == 0) return {};
        text_.remove_prefix(digits);
        return value;
    }

private:
    std::string_view text_;
};

/// Whether `text` starts with `word`, ignoring the case of `text`. `word` must be in lower case.
bool begins_with(std::string_view text, std::string_view word) {
    if (text.size() < word.size()) return false;
    for (std::size_t at = 0; at < word.size(); ++at)
        if (sim::lower_letter(text[at]) != word[at]) return false;
    return true;
}

/// Reads a time such as `08:15` or `08:15:30.5`, with an optional AM or PM.
std::optional<sim::Duration> clock_time(Scanner& scanner) {
    const auto hours = scanner.number(1, 3);
    if (!hours || !scanner.take(':')) return {};
    const auto minutes = scanner.number(2, 2);
    if (!minutes || *minutes > 59) return {};
    sim::Duration time = *hours * 1h + *minutes * 1min;
    if (scanner.take(':')) {
        const auto seconds = scanner.number(2, 2);
        const auto fraction = scanner.fraction();
        if (!seconds || *seconds > 60 || !fraction) return {};
        time += *seconds * 1s + sim::Duration{*fraction / 1'000};
    }
    scanner.take_blanks();
    const bool is_afternoon = begins_with(scanner.rest(), "pm");
    if (!is_afternoon && !begins_with(scanner.rest(), "am")) return time;
    if (*hours < 1 || *hours > 12) return {};
    scanner = Scanner(scanner.rest().substr(2));
    return time + (is_afternoon ? 12h : 0h) - (*hours == 12 ? 12h : 0h);
}

/// Skips `UTC` or `GMT`. Other zone names are not supported because they are ambiguous: `IST` is
/// used in three countries.
void skip_utc(Scanner& scanner) {
    scanner.take_blanks();
    if (begins_with(scanner.rest(), "utc") || begins_with(scanner.rest(), "gmt"))
        scanner = Scanner(scanner.rest().substr(3));
}

/// Reads a time zone, and returns its offset from UTC: `Z`, `UTC`, `+01:00`, `+0100` or `GMT+0100`.
/// A missing zone means UTC.
std::optional<sim::Duration> zone(Scanner& scanner) {
    skip_utc(scanner);
    if (scanner.take('Z') || scanner.is_at_end()) return 0s;
    const bool is_east = scanner.take('+');
    if (!is_east && !scanner.take('-')) return {};
    if (const auto both = scanner.number(3, 4))
        return (is_east ? 1 : -1) * (*both / 100 * 1h + *both % 100 * 1min);
    const auto hours = scanner.number(2, 2);
    if (!hours) return {};
    const auto minutes = scanner.take(':') ? scanner.number(2, 2) : std::optional<std::int64_t>(0);
    if (!minutes) return {};
    return (is_east ? 1 : -1) * (*hours * 1h + *minutes * 1min);
}

/// Reads a month's name, such as `Jan` or `january`, and returns its number from 1.
std::optional<std::int64_t> month_named(Scanner& scanner) {
    constexpr std::array<std::string_view, 12> months = {
        "january", "february", "march",     "april",   "may",      "june",
        "july",    "august",   "september", "october", "november", "december"};
    for (std::size_t month = 0; month < months.size(); ++month) {
        const std::string_view name = months[month];
        if (!begins_with(scanner.rest(), name.substr(0, 3))) continue;
        const bool is_whole = begins_with(scanner.rest(), name);
        scanner = Scanner(scanner.rest().substr(is_whole ? name.size() : 3));
        return static_cast<std::int64_t>(month) + 1;
    }
    return {};
}

struct Date {
    std::int64_t year = 0;
    std::int64_t month = 0;
    std::int64_t day = 0;
};

/// Reads the rest of a date such as `5 Jan 2026` or `05-Jan-2026`, whose day is already read.
std::optional<Date> date_with_a_name(Scanner& scanner, std::int64_t day) {
    const bool has_lines = scanner.take('-');
    scanner.take_blanks();
    const auto month = month_named(scanner);
    if (!month || has_lines != scanner.take('-')) return {};
    scanner.take_blanks();
    const auto year = scanner.number(4, 4);
    if (!year) return {};
    return Date{*year, *month, day};
}

/// Reads the rest of a date such as `05/01/2026`, whose first number and slash are already read.
std::optional<Date> slashed_date(Scanner& scanner, std::int64_t first, DateOrder order) {
    const auto second = scanner.number(1, 2);
    if (!second || !scanner.take('/')) return {};
    const auto year = scanner.number(4, 4);
    if (!year) return {};
    const bool is_day_first =
        order == DateOrder::day_first || (order == DateOrder::unknown && first > 12);
    return is_day_first ? Date{*year, *second, first} : Date{*year, first, *second};
}

std::optional<Date> date(Scanner& scanner, DateOrder order) {
    const auto first = scanner.number(1, 4);
    if (!first) return {};
    const std::string_view rest = scanner.rest();
    const char parting = rest.empty() ? '\0' : rest.front();
    const char after = rest.size() < 2 ? '\0' : rest[1];
    if (parting == ' ' || (parting == '-' && (after < '0' || after > '9')))
        return date_with_a_name(scanner, *first);
    if (!scanner.take('-') && !scanner.take('/') && !scanner.take('.')) return {};
    if (parting == '/' && *first <= 31) return slashed_date(scanner, *first, order);
    const auto month = scanner.number(1, 2);
    if (!month || !scanner.take(parting)) return {};
    const auto last = scanner.number(1, 4);
    if (!last) return {};
    if (parting == '.') return Date{*last, *month, *first};
    return Date{*first, *month, *last};
}

/// The time from 1970 to the start of the date. Returns nullopt for an invalid or earlier date.
std::optional<sim::Duration> midnight_of(const Date& date) {
    const std::chrono::year_month_day day{std::chrono::year{static_cast<int>(date.year)},
                                          std::chrono::month{static_cast<unsigned>(date.month)},
                                          std::chrono::day{static_cast<unsigned>(date.day)}};
    if (!day.ok() || date.year < 1970) return {};
    return std::chrono::sys_days{day}.time_since_epoch();
}

std::optional<Reading> moment(std::string_view cell, DateOrder order) {
    Scanner scanner(cell);
    const auto found = date(scanner, order);
    const auto day = found ? midnight_of(*found) : std::nullopt;
    if (!day) return {};
    if (!scanner.take('T')) {
        scanner.take(',');
        scanner.take_blanks();
    }
    sim::Duration time{};
    if (!scanner.is_at_end()) {
        const auto clock = clock_time(scanner);
        const auto east = clock ? zone(scanner) : std::nullopt;
        if (east == 0s) skip_utc(scanner);  // Go writes `+0000 UTC`.
        if (!east || !scanner.is_at_end()) return {};
        time = *clock - *east;
    }
    return Reading{.is = Reading::Is::moment, .amount = (*day + time).count()};
}

std::optional<Reading> plain_or_length(std::string_view cell) {
    Scanner scanner(cell);
    const auto whole = scanner.number(1, 19);
    const std::size_t point = cell.size() - scanner.rest().size();
    const auto fraction = scanner.fraction();
    if (!whole || !fraction) return {};
    scanner.take_blanks();
    if (!scanner.is_at_end()) {
        const auto unit = unit_named(scanner.rest());
        if (!unit || *whole > billion) return {};
        return Reading{.is = Reading::Is::length,
                       .amount = (*whole * *unit + in_unit(*fraction, *unit)).count()};
    }
    // A number with ten or more digits is a Unix timestamp. Its size shows whether it counts
    // seconds, milliseconds, microseconds or nanoseconds.
    std::int64_t digits = *whole;
    constexpr std::int64_t epoch_seconds = billion;
    if (digits < epoch_seconds) {
        const bool has_point = point < cell.size();
        const bool may_be_thousands = cell.size() == point + 4 && point <= 3 && digits > 0;
        return Reading{.amount = digits * billion + *fraction,
                       .unclear = may_be_thousands ? cell[point] : '\0',
                       .has_decimals = has_point && !may_be_thousands};
    }
    std::int64_t per_second = 1;
    while (digits >= 100 * epoch_seconds) {
        digits /= 1'000;
        per_second *= 1'000;
    }
    const std::int64_t microseconds = per_second >= 1'000'000 ? *whole / (per_second / 1'000'000)
                                                              : *whole * (1'000'000 / per_second) +
                                                                    *fraction / 1'000 / per_second;
    return Reading{.is = Reading::Is::moment, .amount = microseconds};
}

/// Consumes a possible thousands separator from `rest` and returns it: a comma, a point, an
/// apostrophe, or ' ' for any kind of space. Returns '\0' if there is none.
char thousands_mark(std::string_view& rest) {
    for (const std::string_view blank : {" ", "\xc2\xa0", "\xe2\x80\xaf", "\xe2\x80\x89"})
        if (rest.starts_with(blank)) {
            rest.remove_prefix(blank.size());
            return ' ';
        }
    if (rest.empty() || !std::string_view{",.'"}.contains(rest.front())) return '\0';
    const char mark = rest.front();
    rest.remove_prefix(1);
    return mark;
}

/// Parses a number with thousands separators: `8,306.32`, `8.306,32`, `8 306,32` or `1.234.567`.
/// Returns nullopt for `1.250`, whose only separator could be a decimal point.
std::optional<Reading> grouped_number(std::string_view cell) {
    Scanner scanner(cell);
    const auto first = scanner.number(1, 3);
    if (!first) return {};
    std::string_view rest = scanner.rest();
    const char thousands = thousands_mark(rest);
    std::int64_t whole = *first;
    char mark = thousands;
    std::size_t groups = 0;
    while (mark != '\0' && mark == thousands) {
        Scanner group(rest);
        const auto digits = group.number(3, 3);
        if (!digits || whole >= billion / 1'000) return {};
        whole = whole * 1'000 + *digits;
        ++groups;
        rest = group.rest();
        if (rest.empty()) mark = '\0';
        if (mark != '\0') mark = thousands_mark(rest);
        if (mark == '\0' && !rest.empty()) return {};
    }
    const bool has_decimals = mark == '.' || mark == ',';
    if (groups == 0 || (mark != '\0' && !has_decimals)) return {};
    if (groups == 1 && !has_decimals && (thousands == '.' || thousands == ',')) return {};
    std::int64_t fraction = 0;
    if (has_decimals) {
        Scanner decimals(rest.substr(0, 9));
        const std::size_t count = std::min<std::size_t>(rest.size(), 9);
        const auto digits = decimals.number(1, 9);
        if (!digits || !decimals.is_at_end()) return {};
        fraction = *digits;
        for (std::size_t digit = count; digit < 9; ++digit) fraction *= 10;
    }
    return Reading{
        .amount = whole * billion + fraction, .thousands = thousands, .has_decimals = has_decimals};
}

/// Parses scientific notation such as `8.30632E+03`, which spreadsheets write for long numbers.
std::optional<Reading> scientific_number(std::string_view cell) {
    const std::size_t mark = cell.find_first_of("eE");
    if (mark == std::string_view::npos || mark == 0) return {};
    Scanner power(cell.substr(mark + 1));
    const bool is_small = power.take('-');
    if (!is_small) power.take('+');
    const auto exponent = power.number(1, 2);
    Scanner scanner(cell.substr(0, mark));
    const auto whole = scanner.number(1, 9);
    const auto fraction = scanner.fraction();
    if (!exponent || !power.is_at_end() || !whole || !fraction || !scanner.is_at_end()) return {};
    std::int64_t amount = *whole * billion + *fraction;
    for (std::int64_t step = 0; step < *exponent; ++step) {
        if (amount >= billion * billion / 10) return {};
        amount = is_small ? amount / 10 : amount * 10;
    }
    return Reading{.amount = amount, .has_decimals = true};
}

}  // namespace

std::optional<sim::Duration> unit_named(std::string_view text) {
    for (const NamedUnit& unit : units)
        if (unit.name.size() == text.size() && begins_with(text, unit.name)) return unit.length;
    return {};
}

sim::Duration in_unit(std::int64_t billionths, sim::Duration unit) {
    const sim::Wide product = static_cast<sim::Wide>(static_cast<std::uint64_t>(billionths)) *
                              static_cast<std::uint64_t>(unit.count());
    return sim::Duration{static_cast<std::int64_t>(
        static_cast<std::uint64_t>(product / static_cast<std::uint64_t>(billion)))};
}

std::optional<Reading> read_time(std::string_view cell, DateOrder order) {
    std::size_t digits = 0;
    while (digits < cell.size() && cell[digits] >= '0' && cell[digits] <= '9') ++digits;
    const char after = digits < cell.size() ? cell[digits] : '\0';
    if (after == ':') {
        Scanner scanner(cell);
        const auto clock = clock_time(scanner);
        if (!clock || !scanner.is_at_end()) return {};
        return Reading{.is = Reading::Is::clock, .amount = clock->count()};
    }
    if (after != '-' && after != '/')
        if (const auto found = plain_or_length(cell)) return found;
    if (const auto found = moment(cell, order)) return found;
    if (const auto found = grouped_number(cell)) return found;
    return scientific_number(cell);
}

std::optional<DateOrder> order_shown_by(std::string_view cell) {
    Scanner scanner(cell);
    const auto first = scanner.number(1, 2);
    if (!first || !scanner.take('/')) return {};
    const auto second = scanner.number(1, 2);
    if (!second || !scanner.take('/')) return {};
    if (*first > 12) return DateOrder::day_first;
    return *second > 12 ? DateOrder::month_first : DateOrder::unknown;
}

}  // namespace redeliver::scenarios::tables
