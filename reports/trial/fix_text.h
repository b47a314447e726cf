#pragma once

#include <string>
#include <string_view>

#include "explore/explain/explain.h"
#include "reports/text/look.h"

/// Formats suggested changes, for the terminal and for HTML pages.
namespace redeliver::reports {

/// `passes` for a fix, `unproven` if the budget ran out, and else `helps`.
std::string_view fix_label(const explore::Variation& change);
/// The change as command-line options: `--set a=1 --set 'b=[2]'`.
std::string set_options(const explore::Variation& change);
/// The limits of a change, such as a fault that it does not survive, each after `; `. May be empty.
std::string limits_text(const explore::Variation& change);
/// The sentence of a named repair, or `worker.claim=never (now fresh_first)`, with its limits.
std::string fix_summary(const explore::Variation& change);
/// Says how many single-fault trials the proof ran, and whether the budget ran out.
std::string proof_text(const explore::Proof& proof);
/// The change as a diff of steps and values, indented by `indent` columns.
std::string edits_text(const explore::Variation& change, std::size_t indent, const Look& look);
/// The `remains` and `check` lines of `change.check`, with their labels in column `margin`. Empty
/// if the change has no check.
std::string check_text(const explore::Variation& change, std::size_t margin, const Look& look);

/// A rejected change and the reason: `relay=delete; but sent_at_most_once then breaks in seed 7`.
std::string rejection_text(const explore::Rejection& rejection);
/// The line `no fix` with the text of `tried_text`, and its label in column `margin`.
std::string no_fix_line(const explore::Explanation& explanation, std::size_t margin,
                        const Look& look);
/// A line `rejected` for each change that came closest, with its label in column `margin`.
std::string rejected_lines(const explore::Explanation& explanation, std::size_t margin,
                           const Look& look);
/// Summarizes the search for a fix, such as `12 changes tried`, and says if the budget ran out.
std::string tried_text(const explore::Explanation& explanation);

}  // namespace redeliver::reports
