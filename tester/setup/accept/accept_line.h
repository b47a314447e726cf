#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

/// Reads the words of one line of an accept file, whatever their case.
namespace redeliver::tester {

/// Editors on Windows start a file with it.
inline constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

inline constexpr std::string_view poison_words = "poison message";
/// They follow a label, and narrow it to a request that has failed, or to a job that stays in a
/// table.
inline constexpr std::string_view failed_request_words = "(after a failed request)";
inline constexpr std::string_view in_table_words = "(in a table)";

/// A name comes from the user's program, and must stay on its line.
inline std::string on_one_line(std::string_view name) {
    constexpr std::size_t longest = 2000;
    return scenarios::printable(name, longest);
}

bool is_same_letter(char a, char b);
bool is_same_text(std::string_view a, std::string_view b);

/// Up to the first # that follows a blank.
std::string_view without_comment(std::string_view line);

/// Whether `written` is the name, with or without a comment. A name may have a # of its own.
bool is_name_or_has_comment(std::string_view written, std::string_view name);

/// Removes the words from the start of the line, if they are there. A hyphen may stand for a space,
/// as in the options.
bool take_words(std::string_view& line, std::string_view words);

/// Takes the longest name that the line begins with: `failed in part`, and not `failed`. Throws
/// scenarios::BadInput if there is none.
template <class Infos, class Name>
auto take_name(std::string_view& line, const Infos& infos, Name name,
               const scenarios::Place& place) {
    std::vector<std::string_view> valid;
    auto best = infos.end();
    for (auto info = infos.begin(); info != infos.end(); ++info) {
        const std::string_view words = valid.emplace_back((*info).*name);
        if (std::string_view rest = line;
            take_words(rest, words) &&
            (best == infos.end() || words.size() > ((*best).*name).size()))
            best = info;
    }
    if (best != infos.end() && take_words(line, (*best).*name)) return *best;
    throw scenarios::BadInput(place, fmt::format("found '{}'{}", scenarios::printable(line, 200),
                                                 scenarios::json::advice(line, valid)));
}

}  // namespace redeliver::tester
