#include <algorithm>
#include <string>
#include <vector>

#include "reports/campaign/bug_bench.h"
#include "reports/campaign/bug_bench_cells.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

using explore::BugBench;
using explore::BugResult;
using explore::Hunting;

constexpr std::string_view introduction =
    R"(# Planted bugs

This page measures how well each strategy finds known bugs. Each bug is one wrong value in a small system that has no
other flaw, and has occurred in real systems. `redeliver bench --bugs --markdown` prints this page.

A trial finds a bug if **the bug's promise breaks, and the same plan and seed keep that promise once the bug is
removed**. A violation that also occurs without the bug does not count.

)";

constexpr std::string_view bench_legend =
    R"(
- **needs**: what triggers the bug. *no fault*: it appears in at least one in ten trials without faults. *schedule*: it
  needs a rare order of events, but no fault. *one fault*: it appears in none of 1,000 trials without faults.
  *two faults*: it also appears with no single fault at any step.
- each **strategy**: the median attempts and milliseconds to find the bug, over 20 repeats with different seeds. If some
  repeats missed it, the brackets say how many found it; `-` means none. Milliseconds are CPU time on the machine that
  made this page, and all other figures are the same everywhere. Open-ended strategies get 10,000 attempts. Pairs of
  faults are tried only for bugs that need them.
- **baseline** and **faults**: how many of 1,000 seeds find the bug without faults, and with its base's random faults. The
  second number is how many seeds break its promise, for any reason.
- **shrunk**: the faults + messages, and the steps, of the smallest case.

)";

std::string row_of(const std::vector<std::string>& cells) {
    std::string row = "|";
    for (const std::string& cell : cells) row += " " + cell + " |";
    return row + "\n";
}

std::string heading(const BugResult& first) {
    std::vector<std::string> cells = {"bug", "breaks", "needs"};
    for (const Hunting& hunting : first.huntings) cells.emplace_back(hunting.hunter->name);
    cells.insert(cells.end(), {"baseline", "faults", "shrunk"});
    std::vector<std::string> rule(3, "---");
    rule.resize(cells.size() - 1, "---:");
    rule.emplace_back("---");
    return row_of(cells) + row_of(rule);
}

std::string row_of(const BugResult& result) {
    std::vector<std::string> cells = {"`" + result.bug->name + "`", "`" + result.bug->breaks + "`",
                                      needs_text(result.bug->needs)};
    for (const Hunting& hunting : result.huntings)
        cells.push_back(hunting.found == 0
                            ? trials_text(hunting)
                            : trials_text(hunting) + ", " + milliseconds_text(hunting) + " ms");
    cells.push_back(grouped(result.shown_without_faults));
    cells.push_back(drawn_text(result));
    cells.push_back(small_text(smallest_case(result)));
    return row_of(cells);
}

/// `38 need one fault`, for each need.
std::string totals(const BugBench& bench) {
    using explore::Needs;
    const auto count = [&](Needs needs) {
        return grouped(static_cast<std::uint64_t>(std::ranges::count_if(
            bench.bugs, [&](const BugResult& each) { return each.bug->needs == needs; })));
    };
    return counted(bench.bugs.size(), "bug") + ": " + count(Needs::no_fault) + " need no fault, " +
           count(Needs::one_fault) + " one, " + count(Needs::two_faults) + " two, " +
           count(Needs::schedule) + " a schedule.\n\n";
}

std::string mistake(const explore::PlantedBug& bug) {
    std::string text = "- `" + bug.name + "`: " + bug.mistake + " `" + bug.planted +
                       "` instead of `" + bug.taken_back.substr(bug.taken_back.find('=') + 1) +
                       "` in `" + bug.base + "`";
    if (!bug.given.empty()) text += " with";
    for (const std::string& setting : bug.given)
        text += (&setting == &bug.given.front() ? " `" : ", `") + setting + "`";
    return text + ".\n";
}

}  // namespace

std::string bug_bench_markdown(const BugBench& bench) {
    std::string page(introduction);
    page += totals(bench);
    if (!bench.bugs.empty()) page += heading(bench.bugs.front());
    for (const BugResult& result : bench.bugs) page += row_of(result);
    page += bench_legend;
    page += "## The mistakes\n\n";
    for (const BugResult& result : bench.bugs) page += mistake(*result.bug);
    return page +
           "\nThe bases are in explore/bugs/bases/, the catalogue is "
           "explore/bugs/planted-bugs.json. To look at one:\n"
           "`redeliver bench --bugs --only NAME --out found`, then "
           "`redeliver explain found/NAME/case.json`.\n";
}

}  // namespace redeliver::reports
