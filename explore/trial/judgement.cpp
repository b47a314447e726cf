#include "explore/trial/judgement.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

using properties::Holds;
using What = Objection::What;

std::uint64_t value_of(const std::vector<Total>& totals, std::string_view name) {
    const auto found = std::ranges::find(totals, name, &Total::name);
    sim::ensure(found != totals.end(), "a scenario expects totals that exist");
    return found->value;
}

void compare(const std::map<std::string, std::uint64_t>& expected, const std::vector<Total>& totals,
             std::string_view whose, std::vector<Objection>& all) {
    for (const auto& [name, value] : expected)
        if (const std::uint64_t found = value_of(totals, name); found != value)
            all.push_back({What::total_differs, fmt::format("{}{}", name, whose),
                           fmt::format("expected {}, found {}", value, found)});
}

/// Lists the values of one check that differ from the expected ones.
std::vector<Objection> objections(const Check& check, const Checked& checked, std::size_t number) {
    std::vector<Objection> all;
    const std::string whose = fmt::format(" of check {}", number);
    if (!check.shared.empty() && check.shared != checked.shared)
        all.push_back({What::total_differs, "shared" + whose,
                       fmt::format("expected {}, found {}", check.shared, checked.shared)});
    compare(check.totals, checked.totals, whose, all);
    return all;
}

}  // namespace

Expected expected_of(const Scenario& scenario, std::string_view promise) {
    if (must_hold(scenario, promise)) return Expected::holds;
    if (std::ranges::count(scenario.expect.breaks, promise) > 0) return Expected::breaks;
    return Expected::nothing;
}

bool is_a_cost(const Scenario& scenario, std::string_view promise) {
    const auto& all = system_of(scenario).promises();
    const auto info = std::ranges::find(all, promise, &properties::PromiseInfo::name);
    return info != all.end() && info->is_cost &&
           expected_of(scenario, promise) == Expected::nothing;
}

bool must_be_tested(const Scenario& scenario, std::string_view promise) {
    const auto& all = system_of(scenario).promises();
    return !scenario.expect.holds.empty() ||
           !std::ranges::find(all, promise, &properties::PromiseInfo::name)->may_be_vacuous;
}

bool strikes_always(const Scenario& scenario) {
    return scenario.faults.random.empty() && !scenario.faults.pinned.empty();
}

bool is_cut_short(const TrialResult& result) {
    return result.ending == sim::Ending::out_of_steps || result.ending == sim::Ending::out_of_time;
}

std::vector<Objection> objections(const Scenario& scenario, const TrialResult& result) {
    std::vector<Objection> all;
    for (const PromiseVerdict& each : result.verdicts) {
        const Expected expected = expected_of(scenario, each.name);
        const Holds holds = each.verdict.holds;
        if (expected == Expected::holds && holds == Holds::violated)
            all.push_back({What::promise_broken, std::string(each.name)});
        if (expected == Expected::breaks && holds != Holds::violated && strikes_always(scenario))
            all.push_back({What::promise_unbroken, std::string(each.name),
                           holds == Holds::holds ? "held" : "was not put to the test"});
    }
    compare(scenario.expect.totals, result.totals, "", all);
    for (std::size_t i = 0; i < result.checks.size(); ++i)
        std::ranges::move(objections(scenario.expect.checks[i], result.checks[i], i + 1),
                          std::back_inserter(all));
    if (is_cut_short(result)) all.push_back({What::cut_short});
    return all;
}

std::vector<CheckLine> check_lines(const Scenario& scenario, const TrialResult& result) {
    std::vector<CheckLine> lines;
    for (std::size_t i = 0; i < result.checks.size(); ++i) {
        const Check& check = scenario.expect.checks[i];
        const Checked& checked = result.checks[i];
        std::vector<std::string> texts;
        if (!check.shared.empty()) texts.push_back("shared " + checked.shared);
        for (const Total& total : checked.totals)
            if (check.totals.contains(std::string(total.name)))
                texts.push_back(fmt::format(
                    "{} {}", total.name == "attempted" ? "sent" : total.name, total.value));
        lines.push_back(
            {fmt::format("{}", fmt::join(texts, ", ")), objections(check, checked, i + 1).empty()});
    }
    return lines;
}

}  // namespace redeliver::explore
