#include "tester/setup/accept/accepted_findings.h"

#include <algorithm>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/setup/accept/accept_line.h"

namespace redeliver::tester {
namespace {

std::string place_text(const RowDifference& row) {
    return on_one_line(fmt::format("{} in {}", how_text(row), row.table));
}

/// `missing in mail`, `different in letters.sent`, `in worker`
std::set<std::string> damage_in(const Breach& breach) {
    std::set<std::string> damage;
    if (!breach.service.empty()) damage.insert("in " + breach.service);
    for (const RowDifference& row : breach.ending.rows) {
        if (row.how == RowDifference::How::same) continue;
        const std::string place = place_text(row);
        if (row.how != RowDifference::How::different) {
            damage.insert(place);
            continue;
        }
        // A member of a JSON object may have an id as its name.
        for (const auto& [column, value] :
             row.real.expected.empty() ? row.cells : row.real.expected)
            damage.insert(fmt::format(
                "{}.{}", place, on_one_line(ids_in(column).empty() ? column : masked(column))));
    }
    return damage;
}

/// Whether the finding is about this operation, fault and step. What a failed request leaves behind
/// says nothing about one that has succeeded.
bool is_about(const AcceptedFinding& finding, const Breach& breach, const TrialPlan* plan) {
    const auto matches = [&](const FaultPattern& each) { return !plan || each.matches(*plan); };
    const auto is_there = [&](const std::string& companion) {
        return std::ranges::any_of(breach.ending.rows, [&](const RowDifference& row) {
            return is_name_or_has_comment(companion, place_text(row));
        });
    };
    return is_name_or_has_comment(finding.operation, on_one_line(breach.operation)) &&
           std::ranges::all_of(finding.companions, is_there) &&
           (finding.promise == Promise::none_half_done) ==
               (breach.promise == Promise::none_half_done) &&
           std::ranges::any_of(finding.faults, matches);
}

/// In a race, a trial may have only the wrong values that come with lost or repeated work.
bool has_label_of(const AcceptedFinding& finding, const Breach& breach) {
    return finding.promise == breach.promise ||
           (breach.promise == Promise::none_different && is_about_data(finding.promise));
}

}  // namespace

std::set<std::string> companions_in(const Breach& breach) {
    const std::vector<RowDifference>& rows = breach.ending.rows;
    std::set<std::string> companions;
    for (const RowDifference& row : rows) {
        const auto is_of_baseline = [&](const RowDifference& other) {
            return other.table == row.table && other.how != RowDifference::How::extra;
        };
        if (std::ranges::none_of(rows, is_of_baseline)) companions.insert(place_text(row));
    }
    return companions;
}

void AcceptedFinding::add(const Breach& breach, const TrialPlan& plan) {
    companions = companions_in(breach);
    for (const std::string& each : damage_in(breach))
        if (!companions.contains(each)) damage.insert(each);
    faults.emplace(plan, FaultPattern::Variants::exact);
}

std::string AcceptedFinding::text() const {
    std::string text = fmt::format("\nfinding  {}\n", info_of(promise).breach);
    if (!operation.empty()) text += fmt::format("  operation  {}\n", on_one_line(operation));
    for (const std::string& each : damage) text += fmt::format("  damage  {}\n", each);
    for (const std::string& each : companions) text += fmt::format("  with  {}\n", each);
    // Sorted as they are written, because an escape may change the order.
    std::set<std::string> lines;
    for (const FaultPattern& each : faults) lines.insert(on_one_line(each.text()));
    for (const std::string& each : lines) text += fmt::format("  fault  {}\n", each);
    return text;
}

bool AcceptedFindings::read(std::string_view line, const scenarios::Place& place) {
    const std::string_view whole = line;
    const auto refuse = [&](std::string_view expected) {
        throw scenarios::BadInput(place, fmt::format("found '{}', expected {}",
                                                     scenarios::printable(whole, 80), expected));
    };
    const auto last = [&] -> AcceptedFinding& {
        if (all_.empty() || all_.back().place.file != place.file)
            refuse("a line such as 'finding  LOST' before it");
        if (line.empty()) refuse("a value after that word");
        return all_.back();
    };
    if (take_words(line, "finding")) {
        check_last();
        const Promise promise =
            take_name(line, every_promise(), &PromiseInfo::breach, place).promise;
        if (!line.empty() && !line.starts_with('#')) refuse("only a label, as in 'finding  LOST'");
        all_.push_back({.promise = promise, .place = place});
    } else if (take_words(line, "operation")) {
        if (!last().operation.empty()) refuse("only one operation in a finding");
        last().operation = line;
    } else if (take_words(line, "damage")) {
        last().damage.emplace(line);
    } else if (take_words(line, "with")) {
        last().companions.emplace(line);
    } else if (take_words(line, "fault")) {
        last().faults.emplace(line, place);
    } else {
        return false;
    }
    return true;
}

void AcceptedFindings::check_last() const {
    if (!all_.empty() && all_.back().faults.empty())
        throw scenarios::BadInput(all_.back().place,
                                  "found a finding without a fault, expected a line such as "
                                  "'fault  killed before  XACK' after it");
}

bool AcceptedFindings::has(const Breach& breach, const TrialPlan& plan) const {
    return covers(breach, &plan);
}

bool AcceptedFindings::covers(const Breach& breach, const TrialPlan* plan) const {
    if (all_.empty()) return false;
    std::set<std::string> damage = damage_in(breach);
    bool has_label = false;
    for (const AcceptedFinding& finding : all_) {
        if (!is_about(finding, breach, plan)) continue;
        has_label |= has_label_of(finding, breach);
        for (const auto* const lines : {&finding.damage, &finding.companions})
            for (const std::string& written : *lines)
                std::erase_if(damage, [&](const std::string& each) {
                    return is_name_or_has_comment(written, each);
                });
    }
    return has_label && damage.empty();
}

Likeness AcceptedFindings::likeness_of(const Breach& breach, const TrialPlan& plan) const {
    const auto has_accepted_values = [&](const RowDifference& row) {
        const std::string start = place_text(row) + ".";
        const auto is_here = [&](const std::string& damage) { return damage.starts_with(start); };
        return row.how == RowDifference::How::different &&
               std::ranges::any_of(all_, [&](const AcceptedFinding& each) {
                   return is_name_or_has_comment(each.operation, on_one_line(breach.operation)) &&
                          std::ranges::any_of(each.damage, is_here);
               });
    };
    Breach rest = breach;
    if (std::erase_if(rest.ending.rows, has_accepted_values) > 0 &&
        (damage_in(rest).empty() || has(rest, plan)))
        return Likeness::other_values;
    return covers(rest, nullptr) ? Likeness::same_damage : Likeness::none;
}

std::set<std::string> AcceptedFindings::unmatched(
    const std::vector<std::pair<Breach, TrialPlan>>& seen) const {
    std::set<std::string> names;
    for (const AcceptedFinding& finding : all_) {
        const auto matches = [&](const auto& each) {
            return is_about(finding, each.first, &each.second) && has_label_of(finding, each.first);
        };
        if (std::ranges::none_of(seen, matches))
            names.insert(fmt::format("the finding in line {}", finding.place.line));
    }
    return names;
}

std::string AcceptedFindings::text() const {
    std::string text;
    for (const AcceptedFinding& finding : all_) text += finding.text();
    return text;
}

}  // namespace redeliver::tester
