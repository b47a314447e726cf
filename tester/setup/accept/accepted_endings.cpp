#include "tester/setup/accept/accepted_endings.h"

#include <fnmatch.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/evidence/secrets/secrets.h"
#include "tester/evidence/values/matching.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view ending_word = "ending";

std::string_view outcome_words(bool has_failed) {
    return has_failed ? "the request fails" : "the request succeeds";
}

/// What is left of one line.
struct EndingLine {
    std::string_view rest;
    const scenarios::Place& place;

    [[noreturn]] void refuse(std::string_view expected) const {
        throw scenarios::BadInput(place, fmt::format("found '{}', expected {}",
                                                     scenarios::printable(rest, 80), expected));
    }

    bool is_over() {
        rest.remove_prefix(std::min(rest.find_first_not_of(" \t"), rest.size()));
        return rest.empty() || rest.starts_with('#');
    }

    bool take(std::string_view words) {
        if (is_over() || !rest.starts_with(words)) return false;
        rest.remove_prefix(words.size());
        return true;
    }

    /// A text in quotes, or else so many characters.
    std::string take_text(std::size_t size) {
        if (!rest.starts_with('"')) {
            std::string text(rest.substr(0, size));
            rest.remove_prefix(text.size());
            return text;
        }
        std::string text;
        for (std::size_t at = 1; at < rest.size(); ++at) {
            if (rest[at] == '"') {
                rest.remove_prefix(at + 1);
                return text;
            }
            if (rest[at] != '\\' || at + 1 == rest.size()) {
                text += rest[at];
            } else if (unsigned byte = 0; rest[at + 1] == 'x' && at + 4 < rest.size()) {
                std::from_chars(&rest[at + 2], &rest[at + 4], byte, 16);
                text += static_cast<char>(byte);
                at += 3;
            } else {
                ++at;
                text += rest[at] == 'n' ? '\n' : rest[at];
            }
        }
        refuse("a closing quote");
    }

    std::optional<RowDifference> take_row() {
        using How = RowDifference::How;
        for (const How how : {How::missing, How::extra, How::different, How::same})
            for (const Operation operation :
                 {Operation::insert, Operation::update, Operation::remove})
                if (RowDifference row = {how, operation}; take(how_text(row) + " in ")) {
                    take_cells(row);
                    return row;
                }
        return {};
    }

    void take_cells(RowDifference& row) {
        const EndingLine whole = *this;
        row.table = take_text((std::string(rest) + " ").find(": "));
        if (!take(":"))
            whole.refuse("a table, a colon and cells, such as orders: status=cancelled");
        while (!is_over()) {
            const EndingLine cell = *this;
            const std::string column = take_text(rest.find_first_of("= \t"));
            if (!take("=")) cell.refuse("COLUMN=VALUE, with quotes around a value that has blanks");
            row.cells[column] = take_text(rest.find_first_of(" \t"));
        }
    }
};

/// `~1000` and `old-~1000` stand for a number of about that size, which differs from run to run.
bool is_near(std::string_view accepted, std::string found) {
    const std::size_t mark = accepted.find('~');
    if (mark == std::string_view::npos || !found.starts_with(accepted.substr(0, mark)))
        return false;
    std::erase(found, '~');
    double wanted = 0;
    double number = 0;
    const char* const accepted_end = accepted.data() + accepted.size();
    const char* const found_end = found.data() + found.size();
    const char* const unit = std::from_chars(&accepted[mark] + 1, accepted_end, wanted).ptr;
    const char* const found_unit = std::from_chars(found.data() + mark, found_end, number).ptr;
    return std::abs(number - wanted) < std::abs(wanted) / 4 &&
           std::string_view(unit, accepted_end) == std::string_view(found_unit, found_end);
}

bool fits_glob(const std::string& written, const std::string& found) {
    std::string pattern = with_secrets_as_stars(written);
    for (std::size_t at = 0; (at = pattern.find(secret_mark, at)) != std::string::npos;)
        pattern.replace(at, secret_mark.size(), "*");
    std::string glob;
    for (const char c : pattern) glob += c == '*' ? std::string("*") : std::string{'\\', c};
    return glob.contains('*') && ::fnmatch(glob.c_str(), found.c_str(), 0) == 0;
}

bool covers_exact_value(const std::string& accepted, const std::string& found) {
    // Stored evidence no longer has the password that the file may have.
    const bool has_secret = found.contains(secret_mark) || !secret_names_in(found).empty();
    return accepted == found || is_near(accepted, found) || fits_glob(accepted, found) ||
           (has_secret && fits_glob(found, accepted));
}

bool covers_value(const std::string& accepted, const std::string& found) {
    if (!accepted.ends_with(or_new_row_words)) return covers_exact_value(accepted, found);
    return found.starts_with("<new ") ||
           covers_exact_value(accepted.substr(0, accepted.size() - or_new_row_words.size()), found);
}

bool covers_row(const RowDifference& accepted, const RowDifference& found) {
    if (accepted.table != found.table || how_text(accepted) != how_text(found)) return false;
    if (!found.needs_cells) return true;
    // The cells of a missing row are the baseline's. They only say which row is meant.
    const bool is_missing = accepted.how == RowDifference::How::missing;
    return (is_missing || accepted.cells.size() == found.cells.size()) &&
           std::ranges::all_of(accepted.cells, [&](const auto& cell) {
               const auto other = found.cells.find(cell.first);
               return other != found.cells.end() &&
                      (covers_value(cell.second, other->second) ||
                       (is_missing && covers_value(other->second, cell.second)));
           });
}

/// Removes what the comparison of the trial has excused or left to a question. An ending may have
/// been accepted before that was so.
void remove_excused(Ending& accepted, Ending& found) {
    const std::set<std::string>& excused = found.excused.places;
    const auto is_same = [](const RowDifference& row) {
        return row.how == RowDifference::How::same;
    };
    const auto differs = [&](const std::string& table) {
        return std::ranges::any_of(found.rows, [&](const RowDifference& row) {
            return row.table == table && !is_same(row);
        });
    };
    std::set<std::string> tables;
    std::vector<RowDifference> kept;
    for (RowDifference& row : accepted.rows) {
        const bool is_change =
            row.how == RowDifference::How::different || row.operation == Operation::update;
        const bool lost_cells =
            is_change && !is_same(row) &&
            std::erase_if(row.cells, [&](const auto& cell) {
                return excused.contains(fmt::format("{}.{}", row.table, cell.first));
            }) > 0;
        if ((lost_cells && row.cells.empty()) ||
            (!is_same(row) && excused.contains(row.table) && !differs(row.table)))
            tables.insert(row.table);
        else
            kept.push_back(std::move(row));
    }
    accepted.rows = std::move(kept);
    for (Ending* const ending : {&accepted, &found})
        std::erase_if(ending->rows, [&](const RowDifference& row) {
            return is_same(row) && tables.contains(row.table);
        });
}

}  // namespace

bool covers(const Ending& accepted, const Ending& found) {
    const std::size_t size = found.rows.size();
    if (size == 0 || accepted.has_failed != found.has_failed || accepted.rows.size() != size)
        return false;
    return std::ranges::all_of(largest_matching(size, size,
                                                [&](std::size_t i, std::size_t j) {
                                                    return covers_row(accepted.rows[i],
                                                                      found.rows[j]);
                                                }),
                               [](const auto& owner) { return owner.has_value(); });
}

std::optional<RowDifference> row_of_ending(std::string_view line, const scenarios::Place& place) {
    return EndingLine{line, place}.take_row();
}

std::string ending_row_text(const RowDifference& row) {
    return fmt::format("{} in {}: {}", how_text(row),
                       quoted_if_needed(row.table, row.table.contains(": ") ? ":" : ""),
                       cells_text(row.cells));
}

bool AcceptedEndings::read(std::string_view text, const scenarios::Place& place) {
    EndingLine line = {text, place};
    if (line.take(ending_word)) {
        const bool has_failed = line.take(outcome_words(true));
        const bool has_outcome = has_failed || line.take(outcome_words(false));
        const bool has_any_details = line.take(any_details_words);
        if (!has_outcome || !line.is_over())
            EndingLine{text, place}.refuse(
                "'ending  the request succeeds' or 'ending  the request fails'");
        all_.push_back({{.has_failed = has_failed},
                        fmt::format("the ending in line {}", place.line),
                        true,
                        has_any_details});
        return true;
    }
    const bool is_optional = line.take(optional_word);
    std::optional<RowDifference> row = line.take_row();
    if (!row) return false;
    if (all_.empty())
        EndingLine{text, place}.refuse("a line such as 'ending  the request succeeds' before it");
    (is_optional ? all_.back().optional_rows : all_.back().ending.rows).push_back(std::move(*row));
    return true;
}

void AcceptedEndings::add(const Ending& ending, const TrialPlan& example) {
    if (has(ending)) return;
    std::string faults;
    for (const PlannedFault& each : faults_of(example))
        faults += fmt::format("{}{}  {}", faults.empty() ? "" : ", then ", each.fault.name,
                              each.at.name());
    all_.push_back({ending, faults.empty() ? "no fault" : faults});
}

bool AcceptedEndings::Entry::matches(Ending found) const {
    if (optional_rows.empty() && covers(ending, found)) return true;
    if (!is_from_file) return false;
    Ending accepted = ending;
    for (const RowDifference& row : optional_rows)
        if (std::ranges::contains(found.rows, row.table, &RowDifference::table))
            accepted.rows.push_back(row);
    if (has_any_details)
        std::erase_if(found.rows, [](const auto& row) { return detail_of(row.table).has_value(); });
    if (covers(accepted, found)) return true;
    remove_excused(accepted, found);
    return covers(accepted, found);
}

bool AcceptedEndings::has(const Ending& ending) const {
    return std::ranges::any_of(all_, [&](const Entry& each) { return each.matches(ending); });
}

std::set<std::string> AcceptedEndings::unmatched(const std::set<Ending>& seen) const {
    std::set<std::string> names;
    for (const Entry& entry : all_)
        if (std::ranges::none_of(seen, [&](const Ending& each) { return entry.matches(each); }))
            names.insert(entry.origin);
    return names;
}

std::string AcceptedEndings::text() const {
    std::string text;
    for (const auto& [ending, origin, is_from_file, has_any_details, optional_rows] : all_) {
        if (!is_from_file) text += "\n# First seen with: " + scenarios::printable(origin);
        text += fmt::format("\n{}  {}{}\n", ending_word, outcome_words(ending.has_failed),
                            has_any_details ? any_details_words : "");
        for (RowDifference row : ending.rows) {
            // Short cells tell the baseline's rows apart. A long text often has today's date.
            constexpr std::size_t longest = 100;
            if (row.how == RowDifference::How::missing || row.how == RowDifference::How::same)
                std::erase_if(row.cells, [](const Row::value_type& cell) {
                    return cell.second.size() > longest;
                });
            text += fmt::format("  {}\n", ending_row_text(row));
        }
        for (const RowDifference& row : optional_rows)
            text += fmt::format("  {}{}\n", optional_word, ending_row_text(row));
    }
    return text;
}

}  // namespace redeliver::tester
