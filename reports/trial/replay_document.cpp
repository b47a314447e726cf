#include <algorithm>

#include "reports/steps/describe.h"
#include "reports/steps/faults.h"
#include "reports/steps/state_tables.h"
#include "reports/steps/why.h"
#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trial/document_words.h"
#include "reports/trial/documents.h"
#include "scenarios/build_info.h"

namespace redeliver::reports {

namespace {

using scenarios::Recording;

Json step_or_null(sim::StepNumber number) { return number == sim::no_step ? Json() : Json(number); }

Json step_json(const Recording& recording, const sim::Step& step) {
    const Line line = describe(recording, step);
    return {{"number", step.number},
            {"at_us", microseconds(step.at)},
            {"kind", info_of(recording, step).name},
            {"actor", line.who},
            {"incarnation", step.incarnation},
            {"subject", recording.text(step.subject)},
            {"cause", step_or_null(step.cause)},
            {"previous", step_or_null(step.previous)},
            {"what", line.what},
            {"about", line.about},
            {"how", line.detail}};
}

Json verdict_json(const Trial& trial, const scenarios::PromiseVerdict& promise) {
    const properties::Verdict& verdict = promise.verdict;
    Json json = {{"promise", promise.name},
                 {"verdict", properties::text(verdict.holds)},
                 {"excused", verdict.excused}};
    if (verdict.holds != properties::Holds::violated) return json;
    const Recording& recording = *trial.result.recording;
    json.add("step", step_or_null(verdict.step));
    json.add("at_us", microseconds(verdict.at));
    json.add("subject", recording.text(verdict.subject));
    json.add("evidence", verdict.evidence);
    std::vector<sim::StepNumber> chain;
    for (const ChainLink& link : why(recording, promise)) chain.push_back(link.step);
    std::ranges::sort(chain);
    json.add("why", chain);
    return json;
}

Json fault_json(const Trial& trial, std::uint32_t fault) {
    const bool inert = std::ranges::count(trial.result.inert_faults, fault) > 0;
    return {
        {"number", fault + 1}, {"text", fault_text(trial.plan.faults[fault])}, {"fired", !inert}};
}

Json divergence_json(const std::optional<explore::Divergence>& divergence) {
    if (!divergence) return Json();
    return {{"first_step", divergence->first}, {"is_exact", divergence->is_exact}};
}

std::string_view word(Change change) {
    switch (change) {
    case Change::same: return "same";
    case Change::added: return "added";
    case Change::removed: return "removed";
    case Change::changed: return "changed";
    }
    return "?";
}

Json row_json(const StateTable& table, const StateRow& row) {
    Json values = Json::object();
    Json was = Json::object();
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
        const auto& [text, old] = row.cells[i];
        values.add(table.columns[i], text);
        if (old) was.add(table.columns[i], *old);
    }
    Json json = {{"change", word(row.change)}, {"values", values}};
    if (row.change == Change::changed) json.add("was", was);
    return json;
}

}  // namespace

std::string replay_document(const Trial& trial,
                            const std::optional<explore::Divergence>& divergence,
                            std::optional<sim::Instant> old_end) {
    const auto& result = trial.result;
    const Judgement judgement = judge(trial);
    Json faults = Json::list();
    for (std::uint32_t fault = 0; fault < trial.plan.faults.size(); ++fault)
        faults.add(fault_json(trial, fault));
    Json verdicts = Json::list();
    for (const auto& promise : result.verdicts) verdicts.add(verdict_json(trial, promise));
    Json totals = Json::object();
    for (const scenarios::Total& total : result.totals) totals.add(total.name, total.value);
    Json reached = Json::object();
    for (const scenarios::ReachedPath& path : result.reached) reached.add(path.name, path.count);
    Json steps = Json::list();
    for (const sim::Step& step : result.recording->steps)
        steps.add(step_json(*result.recording, step));
    return json_text({{"story", trial.scenario.name},
                      {"seed", trial.seed},
                      {"outcome", document_word(judgement.outcome)},
                      {"complaints", judgement.complaints},
                      {"fingerprint", fingerprint_text(result.fingerprint)},
                      {"diverges", divergence_json(divergence)},
                      {"end_moved_from_us", old_end ? Json(microseconds(*old_end)) : Json()},
                      {"ending", document_word(result.ending)},
                      {"end_us", microseconds(result.end)},
                      {"faults", faults},
                      {"verdicts", verdicts},
                      {"totals", totals},
                      {"reached", reached},
                      {"steps", steps}});
}

std::string state_document(const explore::StateChange& change) {
    Json tables = Json::list();
    for (const StateTable& table : state_tables(change)) {
        Json rows = Json::list();
        for (const StateRow& row : table.rows) rows.add(row_json(table, row));
        tables.add({{"title", table.title}, {"columns", table.columns}, {"rows", rows}});
    }
    return json_text({{"step", step_json(change.texts, change.step)},
                      {"before_is_after_step", step_or_null(change.before.after)},
                      {"tables", tables}});
}

}  // namespace redeliver::reports
