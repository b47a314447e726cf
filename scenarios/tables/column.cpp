#include "scenarios/tables/column.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <utility>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/tables/reading.h"

namespace redeliver::scenarios::tables {

namespace {

using namespace std::chrono_literals;

/// Whether the story reads the column as durations (`lengths`) or as arrival times (`instants`).
enum class Wanted : std::uint8_t { lengths, instants };

/// The values of a column, in row order.
struct Times {
    enum class Are : std::uint8_t { lengths, clock_times, moments } are = Are::lengths;
    std::vector<sim::Duration> all = {};
};

/// An ambiguous number such as `1.250`. Only the other numbers in its column show whether it means
/// 1.25 or 1250.
struct Unclear {
    std::size_t at = 0;  ///< The index in Times::all.
    std::size_t row = 0;
    std::int64_t billionths = 0;
    char mark = '\0';
};

/// Normalizes a heading for comparison: `Created At` becomes `created_at`.
std::string normalized(std::string_view name) {
    std::string plain;
    for (const char each : name) {
        const bool is_capital = each >= 'A' && each <= 'Z';
        const bool is_between = std::string_view{" -_"}.find(each) < 3;
        plain += is_capital ? static_cast<char>(each - 'A' + 'a') : is_between ? '_' : each;
    }
    return plain;
}

/// Whether the cell has no value. Logs write `-` for that.
bool is_nothing(std::string_view cell) { return cell.empty() || cell == "-"; }

/// Whether the cell looks like an invalid value and not like a heading: `NaN`, `about 5`, `#N/A`.
bool is_no_heading(std::string_view cell) {
    constexpr std::array<std::string_view, 10> without_value = {
        "nan", "inf", "infinity", "n/a", "na", "null", "nil", "none", "error", "missing"};
    const std::string word = normalized(cell);
    const auto is_letter = [](char each) {
        return (each >= 'a' && each <= 'z') || static_cast<unsigned char>(each) >= 0x80;
    };
    const auto is_digit = [](char each) { return each >= '0' && each <= '9'; };
    return word.front() == '#' || std::ranges::none_of(word, is_letter) ||
           std::ranges::any_of(word, is_digit) || std::ranges::count(without_value, word) > 0;
}

/// Whether the heading contains one of `words` as a whole word, as `Request Count` contains
/// `count`.
bool has_word(std::string_view heading, std::initializer_list<std::string_view> words) {
    std::string plain = "_" + normalized(heading) + "_";
    for (char& each : plain)
        if (each < 'a' || each > 'z') each = '_';
    return std::ranges::any_of(
        words, [&](std::string_view word) { return plain.contains(fmt::format("_{}_", word)); });
}

bool names_a_rate(std::string_view heading) {
    return has_word(heading, {"rate", "rps", "qps", "tps", "rpm", "per"}) || heading.contains('/');
}

bool names_a_count(std::string_view heading) {
    return has_word(heading, {"count", "counts", "requests", "messages", "events", "jobs", "calls",
                              "hits", "arrivals"}) &&
           !has_word(heading, {"id", "retry", "delivery", "attempt", "item", "token", "byte"});
}

/// Parses the story's `unit`. Unlike a heading, it can name days: the heading `day` means a date.
std::optional<sim::Duration> unit_of_story(std::string_view text) {
    const std::string word = normalized(text);
    if (word == "d" || word == "day" || word == "days") return 24h;
    return unit_named(text);
}

/// Whether a number can be a date of a spreadsheet from 2000 to 2099, in days since 1900.
bool may_be_serial_date(std::int64_t billionths) {
    return billionths >= 36'526 * billion && billionths < 73'051 * billion;
}

/// Whether three or more times follow each other at one interval, as in an export of a metric.
bool are_evenly_spaced(const std::vector<sim::Duration>& times) {
    if (times.size() < 3 || times[0] == times[1]) return false;
    for (std::size_t at = 2; at < times.size(); ++at)
        if (times[at] - times[at - 1] != times[1] - times[0]) return false;
    return true;
}

/// Finds one column of a table, and parses its values below the headings.
class Readings {
public:
    Readings(const Csv& table, const Column& column, const std::string& file, Wanted wanted)
        : table_(table), column_(column), file_(file), wanted_(wanted) {
        if (!column_.unit.empty() && !unit_of_story(column_.unit))
            refuse(0, fmt::format("found the unit '{}', allowed are us, ms, s, m, h and d",
                                  printable(column_.unit, 40)));
        if (column.name.empty()) {
            take(only_column());
        } else {
            take_named();
        }
        if (wanted == Wanted::instants && column.unit.empty() && names_a_rate(heading_) &&
            has_word(heading_, {"requests", "req", "messages", "msg", "rate"}))
            refuse_rate(printable(heading_, 40));  // `requests/s` is not a column of seconds.
        unit_ = unit_of(heading_);
    }

    Times all() const {
        Times times;
        times.all.reserve(table_.size() - first_);
        const DateOrder order = date_order();
        std::vector<Unclear> unclear;
        char thousands = '\0';
        bool has_decimals = false;
        for (std::size_t row = first_; row < table_.size(); ++row) {
            const std::string_view cell = cell_at(row, at_);
            if (is_nothing(cell)) continue;
            const auto reading = read_time(cell, order);
            if (!reading) refuse(row, not_a_time(cell));
            if (row + 1 == table_.size()) refuse_total(row);
            const Times::Are kind = reading->is == Reading::Is::moment  ? Times::Are::moments
                                    : reading->is == Reading::Is::clock ? Times::Are::clock_times
                                                                        : Times::Are::lengths;
            if (times.all.empty()) times.are = kind;
            refuse_mixture(times.are, kind, row);
            std::int64_t amount = reading->amount;
            if (reading->is == Reading::Is::plain) {
                constexpr std::int64_t thousand = 1'000'000'000'000;
                if (reading->thousands != '\0') thousands = reading->thousands;
                if (reading->unclear != '\0')
                    unclear.push_back({times.all.size(), row, amount, reading->unclear});
                has_decimals |=
                    reading->has_decimals || (reading->unclear == '\0' && amount >= thousand);
                amount = in_microseconds(amount, row);
            } else if (reading->is == Reading::Is::clock && wanted_ == Wanted::lengths) {
                amount = length_of_clock(amount, row);
            }
            times.all.emplace_back(amount);
        }
        if (times.all.empty()) refuse(0, "found no number or time in this column");
        for (const Unclear& each : unclear) {
            if (each.mark == thousands) {
                times.all[each.at] = in_unit(each.billionths * 1'000, *unit_);
            } else if (!has_decimals && unit_ < std::chrono::seconds{1}) {
                refuse(each.row,
                       fmt::format("found '{}', which may be more than a thousand; write numbers "
                                   "without a separator of thousands, or in seconds",
                                   printable(cell_at(each.row, at_), 40)));
            }
        }
        return times;
    }

    /// If this column holds numbers without a unit, which may be counts, returns the table's column
    /// of times. Returns nullopt unless there is exactly one such column.
    std::optional<Readings> times_beside() const {
        if (unit_ || !first_row_of(at_) || !is_plain(at_)) return {};
        std::optional<Readings> found;
        for (std::size_t column = 0; column < width(); ++column) {
            if (!first_row_of(column) || is_plain(column)) continue;
            if (found) return {};
            found.emplace(*this);
            found->take(column);
            found->unit_ = unit_of(found->heading_);
        }
        return found;
    }

    /// Rejects a table that seems to have a count for each interval, such as `08:15,2400`. It would
    /// otherwise be read as one message per row. `times` are this column's values.
    void refuse_counts_beside(const std::vector<sim::Duration>& times) const {
        const bool is_regular = are_evenly_spaced(times);
        for (std::size_t column = 0; column < width(); ++column) {
            if (column == at_ || !has_bare_numbers(column)) continue;
            const std::string name = name_of(column);
            const bool is_named_so = names_a_count(name) || names_a_rate(name);
            const bool is_metric = is_regular && !is_row_number(column);
            // There are two signs of a count: the heading, and evenly spaced times. One is enough
            // to reject the table, but if the story names its column, both are needed.
            if (column_.name.empty() ? !is_named_so && !is_metric : !is_named_so || !is_metric)
                continue;
            if (names_a_rate(name)) refuse_rate(name);
            refuse(first_,
                   fmt::format("the column '{0}' may count the messages of each row. If it does, "
                               "set \"column\": \"{0}\". If each row is one message, {1}",
                               name,
                               is_named_so && is_metric
                                   ? "remove that column"
                                   : fmt::format("set \"column\": \"{}\"", name_of(at_))));
        }
    }

    /// Reads this column as the number of messages in the interval that begins at the row's time,
    /// and spreads them evenly over that interval. `starts` are the values of the column `clock`.
    /// An interval is as long as the shortest gap between two of them.
    std::vector<sim::Duration> spread(const Readings& clock,
                                      const std::vector<sim::Duration>& starts,
                                      std::size_t most) const {
        if (names_a_rate(heading_)) refuse_rate(printable(heading_, 40));
        if (!names_a_count(heading_) && !are_evenly_spaced(starts))
            refuse(first_, fmt::format("the column '{}' has no unit. If it holds times, add "
                                       "\"unit\": \"ms\" or \"s\" in the story. If it counts "
                                       "messages, give it the heading 'count'",
                                       name_of(at_)));
        const sim::Duration interval = shortest_gap(starts);
        std::vector<sim::Duration> instants;
        auto start = starts.begin();
        for (std::size_t row = clock.first_; row < table_.size(); ++row) {
            const std::int64_t count = count_at(row);
            if (is_nothing(cell_at(row, clock.at_))) {
                if (count > 0) refuse(row, "found a count without a time; add the time");
                continue;
            }
            if (static_cast<std::uint64_t>(count) > most - instants.size())
                refuse(row,
                       fmt::format("the counts up to this row add up to more than {} messages; "
                                   "use a shorter part of the table",
                                   most));
            for (std::int64_t each = 0; each < count; ++each)
                instants.push_back(*start + interval / count * each +
                                   interval % count * each / count);
            ++start;
        }
        if (instants.empty()) refuse(first_, "all counts are 0, so no message arrives");
        return instants;
    }

private:
    [[noreturn]] void refuse_rate(const std::string& name) const {
        refuse(first_, fmt::format("the column '{}' seems to hold rates, which a table cannot set. "
                                   "Write them as a \"curve\" in the story, or convert them to a "
                                   "column 'count'. If each row is one message, remove that column",
                                   name));
    }

    sim::Duration shortest_gap(std::vector<sim::Duration> times) const {
        std::ranges::sort(times);
        times.erase(std::unique(times.begin(), times.end()), times.end());
        if (times.size() < 2)
            refuse(first_,
                   "found counts for one time only, so the length of their interval is "
                   "unknown; add a row with the next time and a count of 0");
        sim::Duration gap = sim::Duration::max();
        for (std::size_t at = 1; at < times.size(); ++at)
            gap = std::min(gap, times[at] - times[at - 1]);
        return gap;
    }

    std::int64_t count_at(std::size_t row) const {
        const std::string_view cell = cell_at(row, at_);
        if (is_nothing(cell)) return 0;
        const auto reading = read_time(cell);
        if (!reading || reading->is != Reading::Is::plain || reading->unclear != '\0' ||
            reading->amount % billion != 0)
            refuse(row, fmt::format("found '{}' in a column of counts; write whole numbers such as "
                                    "2400",
                                    printable(cell, 40)));
        return reading->amount / billion;
    }

    /// Whether the column begins with a number, and its heading names no unit.
    bool has_bare_numbers(std::size_t column) const {
        const auto first = first_row_of(column);
        if (!first || read_time(cell_at(*first, column))->is != Reading::Is::plain) return false;
        const std::string_view heading = heading_above(*first, column);
        return names_a_rate(heading) || !unit_in(heading);
    }

    /// Whether the column's heading says that it is an id, or its values count up by one.
    bool is_row_number(std::size_t column) const {
        if (has_word(name_of(column), {"id"})) return true;
        std::optional<std::int64_t> before;
        for (std::size_t row = first_row_of(column).value(); row < table_.size(); ++row) {
            const auto reading = read_time(cell_at(row, column));
            if (!reading || (before && reading->amount != *before + billion)) return false;
            before = reading->amount;
        }
        return true;
    }

    /// Converts a cell such as `1:30` to a duration. A stopwatch means 90 seconds by it and a
    /// spreadsheet 90 minutes, so the unit or the heading must decide. `amount` is the cell read as
    /// hours and minutes.
    std::int64_t length_of_clock(std::int64_t amount, std::size_t row) const {
        const std::string_view cell = cell_at(row, at_);
        if (cell.back() == 'm' || cell.back() == 'M')
            refuse(row,
                   fmt::format("found '{}', a time of day; write how long it took, such as 90s",
                               printable(cell, 40)));
        if (cell.find(':') != cell.rfind(':')) return amount;
        const std::string heading = normalized(heading_);
        const auto shows = [&](std::string_view form) { return !unit_ && heading.contains(form); };
        if (unit_ == 1min || (shows("m:ss") && !shows("h:mm"))) return amount / 60;
        if (unit_ == 1h || (shows("h:mm") && !shows("m:ss"))) return amount;
        refuse(row,
               fmt::format("found '{}', which may be minutes:seconds or hours:minutes; set "
                           "\"unit\": \"m\" in the story for the first, or \"h\" for the second",
                           printable(cell, 40)));
    }

    std::string_view cell_at(std::size_t row, std::size_t column) const {
        const auto cells = table_.row(row).cells;
        return column < cells.size() ? cells[column] : std::string_view{};
    }

    std::size_t headings() const { return std::min(table_.size(), Csv::most_headings); }

    static std::string not_a_time(std::string_view cell) {
        return fmt::format(
            "found '{}', allowed are numbers, times such as 250ms or 08:15:30, and "
            "dates such as 2026-01-05 08:15:30",
            printable(cell, 40));
    }

    [[noreturn]] void refuse(std::size_t row, const std::string& message) const {
        throw BadInput({.file = file_, .line = table_.row(row).line}, message);
    }

    void refuse_mixture(Times::Are others, Times::Are kind, std::size_t row) const {
        if ((kind == Times::Are::moments) == (others == Times::Are::moments)) return;
        refuse(row, fmt::format("found '{}', which has a date where others have none, or none "
                                "where others have one",
                                printable(cell_at(row, at_), 40)));
    }

    /// Rejects a summary row such as `Total` or `Average`, which is not a measurement.
    void refuse_total(std::size_t row) const {
        for (const std::string_view cell : table_.row(row).cells)
            for (const std::string_view word : {"total", "sum", "average", "mean", "summe"})
                if (normalized(cell) == word)
                    refuse(row, fmt::format("found the row '{}', which is no measurement; leave it "
                                            "out",
                                            printable(cell, 40)));
    }

    /// Infers whether dates start with the day or the month, from the first unambiguous date. If
    /// all dates are ambiguous, they must be the same day, so that the order does not matter.
    DateOrder date_order() const {
        std::optional<std::size_t> unclear;
        bool is_one_day = true;
        for (std::size_t row = first_; row < table_.size(); ++row) {
            const std::string_view cell = cell_at(row, at_);
            if (is_nothing(cell)) continue;
            const auto shown = order_shown_by(cell);
            if (!shown) return DateOrder::unknown;
            if (*shown != DateOrder::unknown) return *shown;
            if (!unclear) unclear = row;
            is_one_day = is_one_day && day_of(cell) == day_of(cell_at(*unclear, at_));
        }
        if (unclear && !is_one_day)
            refuse(*unclear, fmt::format("found '{}', a day that two countries read as two; write "
                                         "dates such as 2026-01-05 08:15:30",
                                         printable(cell_at(*unclear, at_), 40)));
        return DateOrder::month_first;
    }

    static std::string_view day_of(std::string_view cell) { return cell.substr(0, cell.find(' ')); }

    /// Selects the column by its index, and finds its first value and its heading.
    void take(std::size_t column) {
        at_ = column;
        first_ = first_row_of(column).value();
        heading_ = heading_above(first_, column);
        const std::size_t above = first_ == 0 ? 0 : first_ - 1;
        const std::string_view cell = cell_at(above, column);
        if (above > 0 && !is_nothing(cell) && !unit_named(cell) && is_no_heading(cell) &&
            !heading_above(above, column).empty())
            refuse(above, not_a_time(cell));
    }

    /// The nearest non-empty cell above `row` in the column.
    std::string_view heading_above(std::size_t row, std::size_t column) const {
        while (row-- > 0)
            if (const auto cell = cell_at(row, column); !is_nothing(cell)) return cell;
        return {};
    }

    /// The first row in which this column has a number or a time. Searches only the first
    /// Csv::most_headings rows.
    std::optional<std::size_t> first_row_of(std::size_t column) const {
        for (std::size_t row = 0; row < headings(); ++row)
            if (read_time(cell_at(row, column))) return row;
        return {};
    }

    std::size_t width() const {
        std::size_t most = 0;
        for (std::size_t row = 0; row < headings(); ++row)
            most = std::max(most, table_.row(row).cells.size());
        return most;
    }

    /// Whether the column holds numbers without a unit, such as ids. Such a column is not chosen
    /// automatically if another column holds times.
    bool is_plain(std::size_t column) const {
        const std::size_t first = first_row_of(column).value();
        return read_time(cell_at(first, column))->is == Reading::Is::plain &&
               !unit_of(heading_above(first, column));
    }

    /// Throws BadInput if a cell in the first rows looks like a time, such as `08:15 CET`. Call it
    /// only if none of these cells could be parsed.
    void refuse_unreadable_time() const {
        for (std::size_t row = 0; row < headings(); ++row)
            for (const std::string_view cell : table_.row(row).cells)
                if (cell.contains(':') && cell.front() >= '0' && cell.front() <= '9')
                    refuse(row, not_a_time(cell));
    }

    std::size_t only_column() const {
        std::vector<std::size_t> columns;
        for (std::size_t column = 0; column < width(); ++column)
            if (first_row_of(column)) columns.push_back(column);
        if (columns.empty()) refuse_unreadable_time();
        if (columns.empty())
            refuse(0,
                   "found no column of numbers, times such as 250ms or 08:15:30, or dates such as "
                   "2026-01-05 08:15:30");
        if (!std::ranges::all_of(columns, [&](std::size_t each) { return is_plain(each); }))
            std::erase_if(columns, [&](std::size_t each) { return is_plain(each); });
        if (columns.size() == 1) return columns.front();
        std::string names;
        for (const std::size_t column : columns)
            names += fmt::format("{}'{}'", names.empty() ? "" : ", ", name_of(column));
        refuse(0, fmt::format("found several columns of numbers or times; say which in \"column\": "
                              "{}",
                              names));
    }

    /// The column's heading, or its number (from 1) if it has no heading.
    std::string name_of(std::size_t column) const {
        const std::string_view heading = heading_above(first_row_of(column).value_or(0), column);
        return heading.empty() ? std::to_string(column + 1) : printable(heading, 40);
    }

    void take_named() {
        const std::string wanted = normalized(column_.name);
        for (std::size_t row = 0; row < headings(); ++row)
            for (std::size_t column = 0; column < table_.row(row).cells.size(); ++column) {
                if (normalized(cell_at(row, column)) != wanted) continue;
                at_ = column;
                heading_ = cell_at(row, column);
                first_ = row + 1;
                if (first_ < table_.size() && unit_named(cell_at(first_, column)))
                    // The row below the heading holds the unit.
                    heading_ = cell_at(first_++, column);
                if (first_ == table_.size()) refuse(row, "found nothing below the headings");
                return;
            }
        std::vector<std::string> names;
        for (std::size_t column = 0; column < width(); ++column) {
            if (!first_row_of(column)) continue;
            if (std::to_string(column + 1) == column_.name) return take(column);
            names.push_back(name_of(column));
        }
        const std::vector<std::string_view> known(names.begin(), names.end());
        refuse(0, fmt::format("there is no column '{}' of numbers or times{}",
                              printable(column_.name, 40), json::advice(column_.name, known)));
    }

    /// The story's unit, or else the unit at the end of the heading: `duration_ms`, `Wait [s]`.
    std::optional<sim::Duration> unit_of(std::string_view heading) const {
        return column_.unit.empty() ? unit_in(heading) : unit_of_story(column_.unit);
    }

    static std::optional<sim::Duration> unit_in(std::string_view heading) {
        while (!heading.empty() && std::string_view{")] "}.find(heading.back()) < 3)
            heading.remove_suffix(1);
        const std::size_t before = heading.find_last_of("_ ([-/");
        return unit_named(before == std::string_view::npos ? heading : heading.substr(before + 1));
    }

    std::int64_t in_microseconds(std::int64_t billionths, std::size_t row) const {
        if (unit_ == 24h) {
            if (billionths >= 1'000'000 * billion)
                refuse(row, fmt::format("found '{}', which is too large for a number of days",
                                        printable(cell_at(row, at_), 40)));
            // A number of days is parsed to nine decimals, which is accurate only to 0.1 ms. So
            // round it to milliseconds.
            return sim::Duration(
                       std::chrono::round<std::chrono::milliseconds>(in_unit(billionths, *unit_)))
                .count();
        }
        if (unit_) return in_unit(billionths, *unit_).count();
        if (wanted_ == Wanted::instants && may_be_serial_date(billionths))
            refuse(row, fmt::format("found '{}', a number without a unit. If it is a date from a "
                                    "spreadsheet, which counts days, add \"unit\": \"d\" in the "
                                    "story. If not, add \"unit\": \"ms\" or \"s\"",
                                    printable(cell_at(row, at_), 40)));
        refuse(row,
               fmt::format("found '{}', a number without a unit; add \"unit\": \"ms\" or \"s\" "
                           "in the story",
                           printable(cell_at(row, at_), 40)));
    }

    const Csv& table_;
    const Column& column_;
    const std::string& file_;
    Wanted wanted_;
    std::size_t at_ = 0;
    std::size_t first_ = 0;  ///< The first row below the headings.
    std::string_view heading_;
    std::optional<sim::Duration> unit_;
};

/// Handles a log that has only times of day and runs past midnight: adds a day each time the clock
/// jumps back. If any jump back is under 12 hours, the rows are taken to be unsorted, and nothing
/// changes.
void add_days(std::vector<sim::Duration>& times) {
    constexpr sim::Duration half_a_day = std::chrono::hours{12};
    for (std::size_t at = 1; at < times.size(); ++at)
        if (times[at] < times[at - 1] && times[at - 1] - times[at] < half_a_day) return;
    sim::Duration days{};
    sim::Duration before = times.front();
    for (sim::Duration& time : times) {
        if (time < before) days += 2 * half_a_day;
        before = time;
        time += days;
    }
}

/// The column's values as points in time, in row order.
std::vector<sim::Duration> instants_of(const Readings& readings) {
    Times times = readings.all();
    if (times.are == Times::Are::clock_times) add_days(times.all);
    return std::move(times.all);
}

}  // namespace

std::vector<sim::Duration> lengths_in(const Csv& table, const Column& column,
                                      const std::string& file) {
    Times times = Readings(table, column, file, Wanted::lengths).all();
    if (times.are == Times::Are::moments)
        throw BadInput({.file = file}, "found dates, wanted is how long something took");
    return std::move(times.all);
}

std::vector<sim::Duration> instants_in(const Csv& table, const Column& column,
                                       const std::string& file, std::size_t most) {
    const Readings chosen(table, column, file, Wanted::instants);
    std::vector<sim::Duration> instants;
    if (const std::optional<Readings> clock = chosen.times_beside()) {
        instants = chosen.spread(*clock, instants_of(*clock), most);
    } else {
        instants = instants_of(chosen);
        chosen.refuse_counts_beside(instants);
    }
    if (!std::ranges::is_sorted(instants)) std::ranges::sort(instants);
    const sim::Duration first = instants.front();
    for (sim::Duration& instant : instants) instant -= first;
    return instants;
}

}  // namespace redeliver::scenarios::tables
