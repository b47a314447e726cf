#include "reports/campaign/exploration_parts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "explore/search/variants.h"
#include "reports/campaign/hits.h"
#include "reports/text/words.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/units.h"

namespace redeliver::reports {

namespace {

using explore::Expected;
using explore::Exploration;
using explore::ExploredPromise;
using explore::Scope;
using explore::Tally;
using explore::Tried;
using scenarios::Duration;
using scenarios::Victim;

std::string names_of(const std::vector<scenarios::FaultVariant>& kinds) {
    std::vector<std::string_view> names;
    names.reserve(kinds.size());
    for (const scenarios::FaultVariant kind : kinds) names.push_back(scenarios::info_of(kind).name);
    return scenarios::json::joined(names, ", ");
}

/// Names the kinds that were left out, or those that were tried if the user has chosen only a few.
/// Empty if all were tried that mean something to the system.
std::string kinds_text(const Explored& explored) {
    const std::vector<scenarios::FaultVariant>& kinds = explored.result.scope.kinds;
    const std::vector<scenarios::FaultVariant> left_out =
        explore::variants_left_out(explored.story, kinds);
    if (left_out.empty()) return {};
    const bool names_tried =
        explored.faults == explore::FaultChoice::narrowed && kinds.size() <= left_out.size();
    return fmt::format(" of {} of {} ({})", kinds.size(),
                       counted(kinds.size() + left_out.size(), "kind"),
                       names_tried ? names_of(kinds) : "all but " + names_of(left_out));
}

std::string singles_sentence(const Explored& explored) {
    const Exploration& result = explored.result;
    const Scope& scope = result.scope;
    std::uint64_t struck = 0;
    std::uint64_t changed = 0;
    for (const auto& [tried, tally] : result.tallies) {
        struck += tally.struck;
        changed += tally.changed;
    }
    std::string text = fmt::format(
        "{}{} of {}{} were tried", scope.singles_tried == scope.singles ? "all " : "",
        grouped(scope.singles_tried), counted(scope.singles, "single fault"), kinds_text(explored));
    if (scope.faults == 1)
        text +=
            fmt::format("; {} fired, {} changed what happened", grouped(struck), grouped(changed));
    return text;
}

std::string pairs_sentences(const Scope& scope) {
    return fmt::format(
        "{} were tried after {} first faults; {} first faults remain. Pruned: {} that changed "
        "nothing, {} that never fired, and {} that cannot fire at their step",
        counted(scope.pairs_tried, "second fault"), grouped(scope.firsts_followed),
        grouped(scope.firsts_left), counted(scope.firsts_unchanged, "first fault"),
        grouped(scope.firsts_inert), counted(scope.pairs_inert, "second fault"));
}

std::vector<Fact> priorities_facts(const Exploration& result) {
    const explore::Priorities& drawn = result.scope.priorities;
    const std::string product =
        drawn.depth == 1   ? grouped(drawn.actors)
        : drawn.depth == 2 ? fmt::format("{} x {}", drawn.actors, drawn.steps)
                           : fmt::format("{} x {}^{}", drawn.actors, drawn.steps, drawn.depth - 1);
    const bool fits = drawn.one_in() != ~std::uint64_t{0};
    const std::string faults =
        result.scope.faults == 0 ? "no faults" : "each with one random fault";
    return {
        {"tried", fmt::format("{} with other orders, {}", counted(result.tried, "trial"), faults)},
        {"priorities",
         fmt::format("depth {}, {}, {}: a trial finds a given bug of that depth, among the "
                     "orders within {}, with a probability of at least 1 in {}{}",
                     drawn.depth, counted(drawn.actors, "actor"), counted(drawn.steps, "step"),
                     scenarios::json::duration_text(drawn.slack), product,
                     fits ? " = " + grouped(drawn.one_in()) : "")}};
}

std::vector<Fact> orders_facts(const Scope& scope) {
    const explore::Orders& orders = scope.orders;
    std::string what = fmt::format("every order of events that are due within {} of each other, ",
                                   scenarios::json::duration_text(orders.slack));
    what += scope.faults == 0 ? "without a fault"
                              : fmt::format(
                                    "without a fault and with a single one at {}: each kind, at "
                                    "each point of each step from a new state",
                                    counted(orders.faults, "place"));
    const std::string states = fmt::format(
        "{}, {}, {} revisited; at most {} in a trial", counted(orders.states, "state"),
        counted(orders.transitions, "transition"), counted(orders.deduplicated, "known state"),
        counted(orders.depth, "branching point"));
    const std::string complete =
        scope.end == Scope::End::reached
            ? "yes: every alternative at every state was tried"
            : fmt::format("NO: {} not yet tried", counted(orders.left, "alternative"));
    return {{"orders", what}, {"states", states}, {"complete", complete}};
}

std::vector<Fact> corpus_facts(const Exploration& result) {
    const explore::Corpus& corpus = result.scope.corpus;
    return {
        {"tried",
         fmt::format("{}: {} generated from seeds, {} mutated", counted(result.tried, "trial"),
                     grouped(corpus.seeds), grouped(corpus.mutations))},
        {"corpus",
         fmt::format(
             "{}: {} that reached a rare path first or more often, {} of {} with a new behaviour",
             counted(corpus.size(), "plan"), grouped(corpus.from_paths),
             grouped(corpus.from_behaviours - corpus.dropped), grouped(corpus.from_behaviours))}};
}

bool is_script(const Explored& explored) { return outline_of(explored.story).script != nullptr; }

std::vector<Fact> scope_facts(const Explored& explored) {
    const Exploration& result = explored.result;
    const Scope& scope = result.scope;
    if (scope.priorities.depth > 0) return priorities_facts(result);
    if (scope.orders.slack > Duration::zero()) return orders_facts(scope);
    if (scope.corpus.seeds > 0) return corpus_facts(result);
    if (scope.end == Scope::End::none) return {{"tried", counted(result.tried, "trial")}};
    std::vector<Fact> facts = {
        {"steps",
         fmt::format("{} without a fault, of which {} are repeated {} that were skipped",
                     counted(scope.operations, "operation"), grouped(scope.folded_polls),
                     is_script(explored) ? "polls and rounds" : "idle polls"),
         true},
        {"faults", singles_sentence(explored)}};
    if (!scope.challenge.empty())
        facts.push_back({"challenge", "the faults were also tried with " + scope.challenge});
    if (const std::string kinds = breaking_kinds(result); !kinds.empty())
        facts.push_back({"broken by", kinds});
    if (scope.overlaps == 0U)
        facts.push_back({"races", "none was tried, because no two messages have the same session"});
    else if (scope.overlaps)
        facts.push_back({"races", counted(scope.overlaps_tried, "trial") +
                                      (is_script(explored)
                                           ? " of races and error paths, each with up to two faults"
                                           : " in which two messages of a session overlap")});
    if (scope.faults == 2) facts.push_back({"pairs", pairs_sentences(scope)});
    return facts;
}

Cell tally_cell(const Exploration& result, const Tried& tried) {
    const auto found = result.tallies.find(tried);
    if (found == result.tallies.end()) return {".", Tone::faint};
    const Tally& tally = found->second;
    std::string text = grouped(tally.tried);
    if (tally.struck != tally.tried) text = fmt::format("{}/{}", grouped(tally.struck), text);
    if (tally.broke > 0) return {text + "!", Tone::bad};
    return {text + " "};
}

/// Columns of a table, of the kinds that were tried: `lose_request` and `lose_reply` share one,
/// since no point has both.
std::vector<std::string_view> headings(Victim victim, const Exploration& result) {
    std::set<scenarios::FaultVariant> tried;
    for (const auto& [what, tally] : result.tallies) tried.insert(what.variant);
    std::vector<std::string_view> found;
    for (const auto& info : scenarios::fault_variants())
        if (info.victim == victim && tried.contains(info.variant) &&
            std::ranges::count(found, info.heading) == 0)
            found.push_back(info.heading);
    return found;
}

Cell cell_under(std::string_view heading, Victim victim, const Exploration& result, Tried tried) {
    Cell cell{".", Tone::faint};
    for (const auto& info : scenarios::fault_variants()) {
        if (info.victim != victim || info.heading != heading) continue;
        tried.variant = info.variant;
        if (result.tallies.contains(tried)) cell = tally_cell(result, tried);
    }
    return cell;
}

void add_tallies(std::string_view title, Victim victim, const Exploration& result,
                 std::vector<TitledTable>& tables) {
    const std::vector<std::string_view> columns = headings(victim, result);
    if (columns.empty()) return;
    std::vector<Column> layout = {{}, {}};
    layout.resize(columns.size() + 2, Column{.align = Align::right});
    Columns table(layout);
    std::vector<Cell> heading = {{"operation", Tone::faint}, {"point", Tone::faint}};
    for (const std::string_view column : columns)
        heading.push_back({std::string(column) + " ", Tone::faint});
    table.add(heading);
    std::set<std::pair<sim::OperationKind, sim::Point>> rows;
    for (const auto& [tried, tally] : result.tallies)
        if (scenarios::info_of(tried.variant).victim == victim)
            rows.insert({tried.operation, tried.point});
    for (const auto& [operation, point] : rows) {
        std::vector<Cell> row = {{result.operations.at(operation)},
                                 {std::string(scenarios::text(point))}};
        for (const std::string_view column : columns)
            row.push_back(cell_under(column, victim, result, {operation, point, {}}));
        table.add(row);
    }
    tables.push_back({std::string(title),
                      "times tried, or fired/tried; ! broke a promise that should hold",
                      std::move(table)});
}

std::string_view word_of(Expected expected) {
    switch (expected) {
    case Expected::holds: return "holds";
    case Expected::breaks: return "breaks";
    case Expected::nothing: return "-";
    }
    return "?";
}

Tone tone_of(const ExploredPromise& promise) {
    if (promise.violated == 0) return Tone::plain;
    if (promise.expected == Expected::holds) return Tone::bad;
    return promise.expected == Expected::breaks ? Tone::good : Tone::uncertain;
}

Fact paths_fact(const Exploration& result) {
    std::vector<std::string> texts;
    for (const auto& path : result.reached)
        if (path.count > 0) texts.push_back(fmt::format("{} {}", path.name, grouped(path.count)));
    return {"reached",
            fmt::format("{} of {} rare paths{}{}", texts.size(), result.reached.size(),
                        texts.empty() ? "" : ": ", fmt::join(texts, ", ")),
            true};
}

Fact coverage_fact(const Explored& explored) {
    const Exploration& result = explored.result;
    const std::vector<std::uint64_t>& points = result.coverage.trials;
    const std::uint64_t ran =
        points.size() - static_cast<std::size_t>(std::ranges::count(points, 0U));
    std::string text = fmt::format("{} of {} {} ran", ran, points.size(),
                                   is_script(explored) ? "calls" : "handlers, steps and branches");
    const std::uint64_t in_baseline = result.scope.baseline_points.value_or(ran);
    if (result.scope.faults == 1 && ran > in_baseline)
        text += fmt::format("; {} of them only after a fault or in a race, so {} was tried there",
                            ran - in_baseline,
                            is_script(explored) ? "at most a crash or an error" : "no fault");
    return {"coverage", text};
}

Fact behaviours_fact(const Exploration& result) {
    std::string text = fmt::format("{}{} distinct", result.behaviour_weight > 1 ? "about " : "",
                                   grouped(result.distinct_behaviours()));
    const std::string last = counted(result.tried / 10, "trial");
    const std::uint64_t late = result.new_of_late();
    if (result.scope.end == Scope::End::reached) {
        text += ", and the search is complete";
    } else if (result.tried < 10) {
        text += ", too few trials to tell whether more would appear";
    } else if (late == 0) {
        text += fmt::format(", none of them new in the last {}", last);
    } else {
        text +=
            fmt::format(", {} of them new in the last {}: more would appear", grouped(late), last);
    }
    return {"behaviours", text, result.scope.end != Scope::End::none};
}

}  // namespace

std::string outcome_word(const ExplorationJudgement& judgement, const Look& look) {
    std::string_view label = "as expected";
    Tone tone = Tone::good;
    if (judgement.outcome == ExplorationJudgement::Outcome::wrong) label = "FAIL", tone = Tone::bad;
    if (judgement.outcome == ExplorationJudgement::Outcome::inconclusive)
        label = "UNPROVEN", tone = Tone::uncertain;
    return painted(tone, label, look);
}

std::string held_promises(const Explored& explored) {
    if (explored.result.scope.is_baseline_broken) return {};
    std::vector<std::string_view> names;
    for (const ExploredPromise& promise : explored.result.promises)
        if (promise.expected == Expected::holds && promise.violated == 0 && promise.tested > 0)
            names.push_back(promise.name);
    std::ranges::stable_partition(
        names, [&](std::string_view name) { return !outline_of(explored.story).implies(name); });
    return scenarios::json::joined(names, ", ");
}

Columns promises_table(const Exploration& result) {
    Columns table({{}, {}, {Align::right}, {Align::right}, {Align::right}, {Align::right}, {}});
    table.add({{"promise", Tone::faint},
               {"expected", Tone::faint},
               {"broke", Tone::faint},
               {"held", Tone::faint},
               {"untested", Tone::faint},
               {"excused", Tone::faint},
               {"first in trial", Tone::faint}});
    for (const ExploredPromise& promise : result.promises)
        table.add({{std::string(promise.name), tone_of(promise)},
                   {std::string(word_of(promise.expected))},
                   {grouped(promise.violated)},
                   {grouped(promise.held)},
                   {grouped(promise.vacuous + promise.inconclusive)},
                   {grouped(promise.excused)},
                   {promise.first ? grouped(promise.first->attempt) : "-"}});
    return table;
}

std::vector<Fact> facts_of(const Explored& explored) {
    if (explored.result.scope.is_baseline_broken)
        return {{"faults", "no fault was tried, because the story fails without one"}};
    std::vector<Fact> facts = scope_facts(explored);
    // The line about single faults has these names already.
    if (const Scope& scope = explored.result.scope; !scope.kinds.empty() && scope.operations == 0)
        if (const std::string kinds = kinds_text(explored); !kinds.empty())
            facts.push_back({"faults", "single faults" + kinds + " were chosen"});
    if (!explored.result.coverage.trials.empty()) facts.push_back(coverage_fact(explored));
    facts.push_back(behaviours_fact(explored.result));
    facts.push_back(paths_fact(explored.result));
    return facts;
}

std::vector<TitledTable> tables_of(const Exploration& result) {
    std::vector<TitledTable> tables;
    add_tallies("on the acting node", Victim::performer, result, tables);
    add_tallies("on its connections", Victim::connections, result, tables);
    add_tallies("on the server that it calls", Victim::server, result, tables);
    add_tallies("admin commands on that server", Victim::operated, result, tables);
    add_tallies("on the handler's step", Victim::handler_step, result, tables);
    if (auto hits = hits_table(result)) tables.push_back(*std::move(hits));
    return tables;
}

std::string breaking_kinds(const Exploration& result) {
    // Pairs are counted under their second fault, which may do no harm alone.
    if (result.scope.pairs_tried > 0) return {};
    std::set<scenarios::FaultVariant> kinds;
    for (const auto& [tried, tally] : result.tallies)
        if (tally.broke > 0) kinds.insert(tried.variant);
    std::string text;
    for (const scenarios::FaultVariant kind : kinds)
        text += fmt::format("{}{}", text.empty() ? "" : ", ", scenarios::info_of(kind).name);
    return text;
}

}  // namespace redeliver::reports
