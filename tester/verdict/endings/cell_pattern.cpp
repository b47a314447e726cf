#include "tester/verdict/endings/cell_pattern.h"

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/format.h>

#include "tester/evidence/messages/request_history.h"
#include "tester/verdict/endings/measured_durations.h"

namespace redeliver::tester {
namespace {

constexpr double one_minute = 60;
constexpr double one_hour = 3600;
constexpr double one_day = 86'400;

bool is_blank(const std::string& value) { return value.empty() || value == "NULL"; }

std::string increment_text(Number step, std::string_view mark = "") {
    return fmt::format("old{}{}{}", step < 0 ? '-' : '+', mark, number_text(std::abs(step)));
}

std::string size_text(Number size, bool is_relative) {
    const Number rough = number_in(fmt::format("{:.1e}", static_cast<double>(size))).value_or(size);
    return is_relative ? increment_text(rough, "~") : "~" + number_text(rough);
}

std::string deadline_text(double ahead) {
    if (ahead < 2 * one_minute) return "<time>";
    const auto [unit, letter] = ahead >= one_day    ? std::pair(one_day, 'd')
                                : ahead >= one_hour ? std::pair(one_hour, 'h')
                                                    : std::pair(one_minute, 'm');
    return fmt::format("<time+~{:.0f}{}>", ahead / unit, letter);
}

/// Whether the cell's time is later than its write, on the services' clock and on the machine's.
bool is_ahead(const Cell& cell, double margin) {
    return time_of(cell) > std::max(cell.span.to, cell.machine_span.to) + margin;
}

/// The values of a sequence rise from trial to trial, mostly by the same step.
bool is_sequence(const std::vector<Number>& numbers) {
    return numbers.size() > 2 && numbers[1] > numbers[0] &&
           numbers[2] - numbers[1] == numbers[1] - numbers[0];
}

}  // namespace

std::optional<Number> increment_of(const Cell& cell) {
    const auto from = cell.old ? number_in(*cell.old) : std::nullopt;
    const auto to = number_in(cell.value);
    if (!from || !to || time_of(cell) || cell.is_reference) return {};
    return *to - *from;
}

std::string general_text(const Cell& cell) {
    if (!cell.parent.empty()) return fmt::format("<new {}>", cell.parent);
    if (const auto step = increment_of(cell)) return increment_text(*step);
    if (time_of(cell)) return "<time>";
    if (number_in(cell.value)) return cell.is_new_key ? "*" : cell.value;
    std::string text = without_times(cell.value);
    for (const std::string& id : ids_in(text))
        if (const std::size_t at = text.find(id); at != std::string::npos)
            text.replace(at, id.size(), id.starts_with(secret_prefix) ? secret_mark : "*");
    return text;
}

CellPattern::CellPattern(const std::vector<const Cell*>& samples) : example_(*samples.front()) {
    const auto agree_on = [&](std::string Cell::*member) {
        return std::ranges::count(samples, example_.*member, member) == std::ssize(samples);
    };
    const auto [fewest, most] = std::ranges::minmax(samples, {}, &Cell::additions);
    fewest_additions_ = fewest->additions;
    most_additions_ = most->additions;
    // SQLite gives the same id again after a restore, but not after a retry.
    const bool is_serial =
        (example_.is_new_key || example_.origin == Origin::generated) && number_in(example_.value);
    is_constant_ = samples.size() > 1 && agree_on(&Cell::value) && !is_serial;
    has_duration_ = has_measured_duration(example_);
    if (learn_parents(samples)) return;
    if (learn_time(samples) || (!is_serial && learn_number(samples))) return;
    if (!is_constant_ || without_ages(example_.value) != example_.value ||
        (!time_of(example_) && mentions_today(example_.value, example_.span.from)))
        learn_text(samples);
}

/// A quantity of 1 equals the first key of any table, so a number must vary along with the key.
bool CellPattern::learn_parents(const std::vector<const Cell*>& samples) {
    std::set<std::string>& parents = example_.parents;
    bool varies = false;
    for (const Cell* const cell : samples) {
        std::erase_if(parents, [&](const auto& table) { return !cell->parents.contains(table); });
        varies |= cell->value != example_.value;
    }
    if (!parents.contains(example_.parent)) example_.parent.clear();
    if (parents.empty() || (!varies && !example_.is_reference)) return false;
    if (example_.parent.empty()) example_.parent = *parents.begin();
    form_ = Form::parent;
    return true;
}

bool CellPattern::learn_time(const std::vector<const Cell*>& samples) {
    if (!std::ranges::all_of(samples, [](const Cell* cell) { return time_of(*cell).has_value(); }))
        return false;
    const double time = time_of(example_).value();
    const bool is_fixed = is_constant_ && !(example_.has_fixed_clock && time > example_.span.to);
    // A fixed time stays exact, unless it may be today's date.
    if (is_fixed && (time > example_.span.to + one_hour || time < example_.span.from - 2 * one_day))
        return false;
    const auto distances = [&](TimeSpan Cell::*span) {
        std::set<double> all;
        for (const Cell* const cell : samples)
            all.insert(time_of(*cell).value() - (cell->*span).from);
        return TimeSpan{*all.begin(), *all.rbegin()};
    };
    const TimeSpan ours = distances(&Cell::span);
    const TimeSpan machines = distances(&Cell::machine_span);
    double unit = one_minute;
    for (const double larger : {one_hour, one_day})
        if (std::fmod(time, larger) == 0) unit = larger;
    follows_machine_ = machines.to - machines.from + unit < ours.to - ours.from;
    const auto [nearest, furthest] = follows_machine_ ? machines : ours;
    const double delay = follows_machine_ ? 0 : example_.span.to - example_.span.from;
    // A time that is not ahead of its write only says when something happened.
    form_ = samples.size() > 1 && !is_fixed && nearest > delay + 2 * one_minute ? Form::deadline
                                                                                : Form::time;
    const double margin = std::max({unit, furthest - nearest, nearest / 4});
    is_stamp_ = samples.size() > 1 && unit == one_minute &&
                std::ranges::all_of(samples, [](const Cell* cell) { return !is_ahead(*cell, 1); });
    low_ = nearest - delay - margin;
    high_ = furthest + margin;
    return true;
}

bool CellPattern::learn_number(const std::vector<const Cell*>& samples) {
    is_relative_ = std::ranges::all_of(
        samples, [](const Cell* cell) { return increment_of(*cell).has_value(); });
    std::vector<Number> numbers;
    for (const Cell* const cell : samples)
        if (const auto number = is_relative_ ? increment_of(*cell) : number_in(cell->value))
            numbers.push_back(*number);
    if (numbers.size() < samples.size() || samples.size() == 1) return false;
    const auto [least, most] = std::ranges::minmax(numbers);
    if (is_relative_ && number_text(least) == number_text(most)) {
        form_ = Form::increment;
        low_ = high_ = least;
        return true;
    }
    if (is_constant_ || example_.writes == 0 || (!is_relative_ && is_sequence(numbers)))
        return false;
    // The limits must leave out half and twice the amount.
    const Number middle = (least + most) / 2;
    if (most - least > std::abs(middle) / 5) {
        is_unstable_ = true;
        return false;
    }
    form_ = Form::size;
    low_ = middle - std::abs(middle) / 3;
    high_ = middle + std::abs(middle) / 3;
    return true;
}

void CellPattern::learn_text(const std::vector<const Cell*>& samples) {
    form_ = Form::text;
    // Only the change of a counter matters, and its sign depends on where it has started.
    if (is_relative_) {
        words_ = TextPattern({"0"}, true);
        return;
    }
    std::vector<std::string> values;
    std::set<std::string> shapes;
    for (const Cell* const cell : samples) {
        may_be_empty_ |= is_blank(cell->value);
        shapes.insert(masked(without_times(values.emplace_back(cell->value))));
    }
    is_unstable_ |= shapes.size() > 1 && !example_.is_new_key;
    words_ = TextPattern(std::move(values), samples.size() == 1 || number_in(example_.value));
}

bool CellPattern::matches(const Cell& cell) const {
    if (fits(cell)) return true;
    const auto value = has_duration_ ? with_usual_durations(cell, example_) : std::nullopt;
    if (!value) return false;
    Cell usual = cell;
    usual.value = *value;
    return fits(usual);
}

bool CellPattern::fits(const Cell& cell) const {
    if (is_constant_ && cell.value == example_.value) return true;
    const bool is_added_as_often = cell.additions <= std::max(most_additions_, 1) &&
                                   (cell.additions >= fewest_additions_ || fewest_additions_ < 2);
    switch (form_) {
    case Form::value: return false;
    case Form::parent:
        return std::ranges::find_first_of(cell.parents, example_.parents) != cell.parents.end();
    case Form::time: return time_of(cell) && !(is_stamp_ && is_ahead(cell, 2 * one_minute));
    case Form::deadline: {
        const TimeSpan span = follows_machine_ ? cell.machine_span : cell.span;
        const auto time = time_of(cell);
        return time && *time >= span.from + low_ && *time <= span.to + high_;
    }
    case Form::increment: {
        // A column of floats rounds the same step differently for another old value.
        const auto step = increment_of(cell);
        return step && (*step == low_ ||
                        (*step != std::floor(*step) && std::abs(*step / low_ - 1) < 1e-9L));
    }
    case Form::size: {
        const auto number = is_relative_ ? increment_of(cell) : number_in(cell.value);
        return number && *number >= low_ && *number <= high_ && is_added_as_often;
    }
    case Form::text: break;
    }
    return (may_be_empty_ || !is_blank(cell.value)) && words_.matches(cell.value) &&
           is_added_as_often;
}

std::string CellPattern::text() const {
    switch (form_) {
    case Form::value: return example_.parent.empty() ? example_.value : general_text(example_);
    case Form::size: return size_text((low_ + high_) / 2, is_relative_);
    case Form::text: return words_.text();
    default: return text_of(example_);
    }
}

bool CellPattern::is_id_or_time() const {
    return form_ == Form::parent || form_ == Form::time || form_ == Form::deadline ||
           (form_ == Form::text && (example_.is_new_key || words_.text() == "*"));
}

std::string CellPattern::expected_after(const std::string& old) const {
    const std::optional<Number> start = is_relative_ ? number_in(old) : 0;
    switch (form_) {
    case Form::value: return example_.value;
    case Form::parent: return "the id of the new row in " + example_.parent;
    case Form::time:
    case Form::deadline: return "a time such as " + example_.value;
    case Form::increment: return start ? number_text(*start + low_) : example_.value;
    case Form::size:
        return "about " + (start && is_relative_
                               ? number_text(*start + increment_of(example_).value_or(0))
                               : example_.value);
    case Form::text: break;
    }
    return words_.text() == example_.value ? example_.value : "a value such as " + example_.value;
}

std::string CellPattern::text_of(const Cell& cell) const {
    const auto number = is_relative_ ? increment_of(cell) : number_in(cell.value);
    if (form_ == Form::size && number && (*number < low_ || *number > high_))
        return size_text(*number, is_relative_);
    if ((form_ == Form::size || form_ == Form::text) && cell.additions != example_.additions &&
        !is_blank(cell.value))
        return fmt::format("<added {} times>", cell.additions);
    if (const auto time = time_of(cell);
        time && (form_ == Form::deadline || (is_stamp_ && is_ahead(cell, 2 * one_minute))))
        return deadline_text(*time - (follows_machine_ ? cell.machine_span : cell.span).from);
    if (form_ == Form::value && time_of(cell) && time_of(example_)) return cell.value;
    if (form_ == Form::parent && cell.parent.empty() && !is_blank(cell.value))
        return "<another id>";
    const std::string text = general_text(cell);
    return form_ == Form::value && text == general_text(example_) ? cell.value : text;
}

}  // namespace redeliver::tester
