#include "tester/checks/accepted_endings.h"

#include <fnmatch.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/endings/job_libraries.h"
#include "tester/endings/matching.h"
#include "tester/endings/values.h"
#include "tester/evidence/secrets.h"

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
    return glob.find('*') != std::string::npos && ::fnmatch(glob.c_str(), found.c_str(), 0) == 0;
}

bool covers_exact_value(const std::string& accepted, const std::string& found) {
    // Stored evidence no longer has the password that the file may have.
    const bool has_secret = found.contains(secret_mark) || !secret_names_in(found).empty();
    return accepted == found || is_near(accepted, found) || fits_glob(accepted, found) ||
           (has_secret && fits_glob(found, accepted));
}

/// Before version 8, a foreign key was written as a number unless it had the name of its table.
bool covers_older_value(const std::string& accepted, const std::string& found) {
    return covers_exact_value(accepted, found) ||
           (found.starts_with("<new ") && (number_in(accepted) || accepted.starts_with('~')));
}

using ValueTest = bool (*)(const std::string& accepted, const std::string& found);

bool covers_row(const RowDifference& accepted, const RowDifference& found, ValueTest covers_value) {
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

bool covers_with(const Ending& accepted, const Ending& found, ValueTest covers_value) {
    const std::size_t size = found.rows.size();
    if (size == 0 || accepted.has_failed != found.has_failed || accepted.rows.size() != size)
        return false;
    return std::ranges::all_of(largest_matching(size, size,
                                                [&](std::size_t i, std::size_t j) {
                                                    return covers_row(accepted.rows[i],
                                                                      found.rows[j], covers_value);
                                                }),
                               [](const auto& owner) { return owner.has_value(); });
}

}  // namespace

bool covers(const Ending& accepted, const Ending& found) {
    return covers_with(accepted, found, covers_exact_value);
}

bool AcceptedEndings::read(std::string_view text, const scenarios::Place& place) {
    EndingLine line = {text, place};
    if (line.take(ending_word)) {
        const bool has_failed = line.take(outcome_words(true));
        if ((!has_failed && !line.take(outcome_words(false))) || !line.is_over())
            EndingLine{text, place}.refuse(
                "'ending  the request succeeds' or 'ending  the request fails'");
        all_.push_back(
            {{.has_failed = has_failed}, fmt::format("the ending in line {}", place.line), true});
        return true;
    }
    std::optional<RowDifference> row = line.take_row();
    if (!row) return false;
    if (all_.empty())
        EndingLine{text, place}.refuse("a line such as 'ending  the request succeeds' before it");
    all_.back().ending.rows.push_back(std::move(*row));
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

bool AcceptedEndings::matches(const Entry& entry, const Ending& found) const {
    if (covers(entry.ending, found)) return true;
    if (version_ >= 9 || !entry.is_from_file) return false;
    // Before version 9, the storage of a job library was compared.
    Ending accepted = entry.ending;
    for (const JobLibrary& library : every_job_library())
        std::erase_if(accepted.rows, [&](const RowDifference& row) {
            return is_ignored(library.storage, row.table) &&
                   std::ranges::count(found.rows, row.table, &RowDifference::table) == 0;
        });
    if (version_ == 8) return covers(accepted, found);
    // Before version 8, no `Detail` was.
    Ending rows = found;
    std::erase_if(rows.rows, [](const auto& row) { return detail_of(row.table).has_value(); });
    return covers_with(accepted, rows, covers_older_value);
}

bool AcceptedEndings::has(const Ending& ending) const {
    return std::ranges::any_of(all_, [&](const Entry& each) { return matches(each, ending); });
}

std::set<std::string> AcceptedEndings::unmatched(const std::set<Ending>& seen) const {
    std::set<std::string> names;
    for (const Entry& entry : all_)
        if (std::ranges::none_of(seen, [&](const Ending& each) { return matches(entry, each); }))
            names.insert(entry.origin);
    return names;
}

std::string AcceptedEndings::text() const {
    std::string text;
    for (const auto& [ending, origin, is_from_file] : all_) {
        if (!is_from_file) text += "\n# First seen with: " + scenarios::printable(origin);
        text += fmt::format("\n{}  {}\n", ending_word, outcome_words(ending.has_failed));
        for (RowDifference row : ending.rows) {
            // Short cells tell the baseline's rows apart. A long text often has today's date.
            constexpr std::size_t longest = 100;
            if (row.how == RowDifference::How::missing || row.how == RowDifference::How::same)
                std::erase_if(row.cells, [](const Row::value_type& cell) {
                    return cell.second.size() > longest;
                });
            text += fmt::format(
                "  {} in {}: {}\n", how_text(row),
                quoted_if_needed(row.table, row.table.find(": ") == std::string::npos ? "" : ":"),
                cells_text(row.cells));
        }
    }
    return text;
}

}  // namespace redeliver::tester
