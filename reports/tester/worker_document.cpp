#include "reports/tester/worker_document.h"

#include <algorithm>

#include "reports/tester/application_words.h"
#include "reports/tester/effect_words.h"
#include "reports/tester/promise_words.h"
#include "reports/tester/question_words.h"
#include "reports/tester/row_words.h"
#include "reports/tester/window_words.h"
#include "reports/text/json_text.h"

namespace redeliver::reports {
namespace {

using tester::Breach;
using tester::PlannedFault;
using tester::Tried;

Json json_of(const PlannedFault& fault) {
    Json json = {{"kind", fault.fault.name},
                 {"command", fault.at.command},
                 {"message", fault.at.message},
                 {"occurrence", fault.at.occurrence}};
    if (!fault.at.service.empty()) json.add("service", fault.at.service);
    if (fault.at.is_inferred) json.add("inferred", true);
    if (fault.at.request > 0) json.add("request", fault.at.request + 1);
    if (fault.cause) json.add("cause", fault.cause->name);
    if (fault.fault == tester::Fault::requests_overlap)
        json.add("rival", tester::rival_names.at(static_cast<std::size_t>(fault.rival)));
    return json;
}

Json json_of(const std::vector<PlannedFault>& faults) {
    return json_list(faults, [](const PlannedFault& fault) { return json_of(fault); });
}

Json json_of(const Tried& tried) {
    Json json = {{"fault", json_of(tried.fault)},
                 {"outcome", trial_outcome_names.at(static_cast<std::size_t>(tried.outcome))}};
    if (!tried.then.empty()) json.add("then", json_of(tried.then));
    if (!tried.breaches.empty())
        json.add(
            "breaches", json_list(tried.breaches, [](const Breach& breach) {
                return Json{{"what", info_of(breach.promise).breach}, {"message", breach.message}};
            }));
    if (!tried.why.empty()) json.add("why", tried.why);
    if (tried.is_covered) json.add("covered", true);
    return json;
}

Json json_of(const tester::Gap& gap) {
    return {{"kind", gap_kind_names.at(static_cast<std::size_t>(gap.kind))},
            {"text", gap.text},
            {"prevents_pass", gap.prevents_pass},
            {"specific", gap.is_specific()},
            {"names", std::vector(gap.names.begin(), gap.names.end())}};
}

Json json_of(const tester::PromiseRow& row) {
    return {{"promise", promise_subjects.at(static_cast<std::size_t>(row.subject))},
            {"state", promise_states.at(static_cast<std::size_t>(row.state))},
            {"trials", row.trials},
            {"places", std::vector(row.places.begin(), row.places.end())},
            {"text", promise_words(row).details}};
}

Json json_of(const tester::Limit& limit) {
    Json json = {{"fault", limit.fault}, {"text", limit.text}, {"limit_reached", limit.is_reached}};
    if (limit.seconds) json.add("seconds", *limit.seconds);
    return json;
}

Json json_of(const tester::Question& question) {
    return {{"place", question.table},
            {"text", question_text(question)},
            {"risk", risk_text(question)},
            {"trials", question.trials},
            {"answers", answer_lines(question)}};
}

void add_window(const FindingReport& told, Json& json) {
    const tester::Finding& finding = *told.finding;
    const tester::Window& window = finding.windows.front();
    json.add("title", told.title);
    json.add("window", finding.window_id);
    if (window.course) {
        json.add("after", window.after());
        json.add("before", window.before());
    }
    if (const std::optional<tester::Shape> shape = window.shape()) {
        json.add("shape", info_of(*shape).name);
        json.add("shapes", shape_names(finding.windows));
        json.add("lesson", info_of(*shape).lesson);
    }
}

Json json_of(const FindingReport& told) {
    const tester::Finding& finding = *told.finding;
    Json json = {{"what", info_of(finding.breach.promise).breach},
                 {"sentence", told.sentence},
                 {"extent", finding.extent},
                 {"tries", finding.tries},
                 {"hits", finding.hits},
                 {"confirmed", finding.is_confirmed()},
                 {"untested_advice", told.advice}};
    if (!told.title.empty()) add_window(told, json);
    const std::string& service = finding.course() != nullptr && finding.breach.service.empty()
                                     ? finding.course()->service
                                     : finding.breach.service;
    if (!service.empty()) json.add("service", service);
    if (!told.operation.empty()) json.add("operation", told.operation);
    if (!told.next_attempt.empty()) json.add("next", told.next_attempt);
    if (!told.observations.empty()) json.add("seen", told.observations);
    if (!told.why_no_source.empty()) json.add("why_no_source", told.why_no_source);
    json.add("damage", told.horizon_warning + damage_text(told));
    json.add("when", told.when);
    if (!told.source.empty())
        json.add("source", json_list(told.source, [](const StepSource& each) {
                     const tester::SourceLine& origin = each.origin;
                     if (!origin.library_file.empty())
                         return Json{{"step", each.step},
                                     {"library", origin.library},
                                     {"library_file", origin.library_file},
                                     {"line", origin.line},
                                     {"code", origin.code}};
                     if (origin.file.empty())
                         return Json{{"step", each.step}, {"library", origin.library}};
                     return Json{{"step", each.step},
                                 {"file", origin.file},
                                 {"line", origin.line},
                                 {"code", origin.code}};
                 }));
    if (told.is_in_library) json.add("in_library", true);
    if (finding.is_race()) json.add("race", true);
    if (!told.rows.empty()) json.add("rows", told.rows);
    if (!told.race_steps.empty()) json.add("overlap_steps", told.race_steps);
    if (!told.race_endings.empty()) json.add("overlap_endings", told.race_endings);
    if (!told.questions.empty()) json.add("questions", told.questions);
    if (!told.key.empty()) json.add("message", told.key);
    if (!told.other_keys.empty()) json.add("other_messages", told.other_keys);
    if (finding.plan.fault) json.add("fault", json_of(*finding.plan.fault));
    if (!finding.plan.then.empty()) json.add("then", json_of(finding.plan.then));
    if (!told.case_file.empty()) {
        json.add("case", told.case_file);
        json.add("page", told.page);
        json.add("replay", told.replay);
        json.add("logs", told.logs);
        if (!told.files.empty()) json.add("files", told.files);
    }
    return json;
}

}  // namespace

std::string worker_document(const tester::CampaignResult& result, const CampaignWords& words,
                            const std::vector<std::string>& command,
                            const std::vector<FindingReport>& findings) {
    const auto json_of_any = [](const auto& item) { return json_of(item); };
    Json json = {{"as_expected", words.passes},
                 {"command", command},
                 {"calm",
                  {{"steps", words.facts.steps},
                   {"effects", words.facts.effects},
                   {"effects_in", words.effects_from}}},
                 {"planned", result.planned},
                 {"tried", json_list(result.tried, json_of_any)},
                 {"covered", std::ranges::count_if(result.tried, &Tried::is_covered)},
                 {"findings", json_list(findings, json_of_any)},
                 {"effects", effects_json(result, bugs_of(findings))},
                 {"promises", json_list(words.promises, json_of_any)},
                 {"not_tested", json_list(words.gaps, json_of_any)},
                 {"notes", words.notes},
                 {"seconds", words.seconds}};
    if (!words.questions.empty()) json.add("questions", json_list(words.questions, json_of_any));
    if (!words.answered.empty())
        json.add("answered", std::vector(words.answered.begin(), words.answered.end()));
    if (!words.ignored.empty()) json.add("ignored", words.ignored);
    if (!words.operations.empty())
        json.add("operations", json_list(words.operations, [](const OperationLine& line) {
                     return Json{{"name", line.name},         {"outcome", line.outcome},
                                 {"text", line.text},         {"trials", line.trials},
                                 {"baseline", line.baseline}, {"page", line.page}};
                 }));
    if (words.shard) json.add("shard", words.shard->text());
    if (result.not_sampled > 0) json.add("not_sampled", result.not_sampled);
    if (!words.service_starts.empty())
        json.add("service_starts",
                 json_list(words.service_starts, [](const tester::StartCount& each) {
                     return Json{
                         {"service", each.service}, {"reason", each.reason}, {"count", each.count}};
                 }));
    if (!result.untried.empty()) json.add("untried", json_of(result.untried));
    if (const auto& delay = words.facts.delay)
        json.add("longest_delay",
                 {{"seconds", delay->seconds}, {"faults", json_of(delay->faults)}});
    if (const std::vector<tester::Limit> limits = limits_in(result); !limits.empty())
        json.add("survives", json_list(limits, json_of_any));
    if (const auto lines = change_lines(result.calm); !lines.empty())
        json.add("baseline_changes", lines);
    if (!words.endings.empty())
        json.add("endings", json_list(words.endings, [](const tester::EndingGroup& group) {
                     return Json{{"trials", group.trials},
                                 {"accepted", group.is_accepted},
                                 {"request_failed", group.ending.has_failed},
                                 {"rows", json_list(group.ending.rows, [](const auto& row) {
                                      return marked_row_line(row);
                                  })}};
                 }));
    std::vector<Json> excused;
    for (const auto& [rule, places] : excuses_of(result))
        for (const auto& [what, trials] : places)
            excused.push_back({{"rule", rule}, {"what", what}, {"trials", trials}});
    if (!excused.empty())
        json.add("excused", json_list(excused, [](const Json& each) { return each; }));
    if (!words.stopped.empty()) json.add("stopped", words.stopped);
    if (result.starts.planned > 0)
        json.add("starts", {{"planned", result.starts.planned},
                            {"tried", json_list(result.starts.tried, json_of_any)}});
    const tester::Further& pairs = result.pairs;
    if (pairs.planned > 0 || pairs.left_out > 0)
        json.add("pairs", {{"planned", pairs.planned},
                           {"left_out", pairs.left_out},
                           {"tried", json_list(pairs.tried, json_of_any)}});
    if (result.random.planned > 0)
        json.add("random", {{"planned", result.random.planned},
                            {"tried", json_list(result.random.tried, json_of_any)}});
    return json_text(json);
}

}  // namespace redeliver::reports
