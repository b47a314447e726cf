#pragma once

#include <string>
#include <string_view>

#include "explore/explain/explain.h"
#include "reports/text/look.h"

/// The words for a suggested change, in the terminal and on pages.
namespace redeliver::reports {

/// `passes` for a fix, `unproven` if the budget ran out, and else `helps`.
std::string_view fix_label(const scenarios::Variation& change);
/// `--set a=1 --set 'b=[2]'`
std::string set_options(const scenarios::Variation& change);
/// What it does not survive, with `; ` before each limit. It may be empty.
std::string limits_text(const scenarios::Variation& change);
/// The sentence of a named repair, or `worker.claim=never (now fresh_first)`, with its limits.
std::string fix_summary(const scenarios::Variation& change);
/// How many trials with a single fault it took.
std::string proof_text(const scenarios::Proof& proof);
/// The added and removed steps and values, each line moved to the right by `indent` columns.
std::string edits_text(const scenarios::Variation& change, std::size_t indent, const Look& look);
/// The lines `remains` and `check`, with their labels in column `margin`. Empty without a check.
std::string check_text(const scenarios::Variation& change, std::size_t margin, const Look& look);

/// `relay=delete; but sent_at_most_once then breaks in seed 7`
std::string rejection_text(const scenarios::Rejection& rejection);
/// The line `no fix` with the number of changes, and its label in column `margin`.
std::string no_fix_line(const scenarios::Explanation& explanation, std::size_t margin,
                        const Look& look);
/// A line `rejected` for each change that came closest, with its label in column `margin`.
std::string rejected_lines(const scenarios::Explanation& explanation, std::size_t margin,
                           const Look& look);
/// `12 changes tried`, and whether the budget ran out.
std::string tried_text(const scenarios::Explanation& explanation);

}  // namespace redeliver::reports
