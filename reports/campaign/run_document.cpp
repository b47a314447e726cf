#include <algorithm>

#include "explore/trial/knobs.h"
#include "reports/campaign/finding_json.h"
#include "reports/campaign/suite.h"
#include "reports/campaign/surprise_block.h"
#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trial/document_words.h"
#include "reports/trial/outcomes.h"

namespace redeliver::reports {

namespace {

using explore::Expected;
using explore::PromiseResult;
using explore::StoryResult;
using explore::Surprise;
using explore::SurpriseReport;

std::string_view word(Surprise surprise) {
    switch (surprise) {
    case Surprise::promise_broken: return "promise_broken";
    case Surprise::promise_unbroken: return "promise_unbroken";
    case Surprise::not_repaired: return "not_repaired";
    case Surprise::total_differs: return "total_differs";
    case Surprise::promise_vacuous: return "promise_vacuous";
    case Surprise::path_unreached: return "path_unreached";
    case Surprise::no_fault_struck: return "no_fault_struck";
    case Surprise::trial_inconclusive: return "trial_inconclusive";
    case Surprise::too_few_behaviours: return "too_few_behaviours";
    case Surprise::overloaded: return "overloaded";
    }
    return "?";
}

Json promise_json(const PromiseResult& promise) {
    return {{"name", promise.name},
            {"expected", document_word(promise.expected)},
            {"verdicts",
             {{"held", promise.held},
              {"violated", promise.violated},
              {"vacuous", promise.vacuous},
              {"inconclusive", promise.inconclusive}}},
            {"tested", promise.tested},
            {"excused", promise.excused},
            {"first_violating_seed", promise.first_violating_seed}};
}

Json surprise_json(const SurpriseReport& surprise, const StoryResult& result) {
    return {{"what", word(surprise.what)},
            {"name", surprise.name},
            {"detail", surprise.detail.empty() ? brief(surprise, result) : surprise.detail},
            {"seed", surprise.seed}};
}

Json guards_json(const std::optional<explore::Guards>& guards) {
    if (!guards) return Json();
    return {{"without", guards->taken_away}, {"breaks", guards->promise}, {"seed", guards->seed}};
}

Json story_json(const StoryReport& report) {
    const StoryResult& result = report.result;
    Json surprises = Json::list();
    for (const SurpriseReport& surprise : result.surprises)
        surprises.add(surprise_json(surprise, result));
    Json story = {{"name", report.story.name},
                  {"first_seed", result.first_seed},
                  {"seeds", result.seeds},
                  {"as_expected", result.as_expected()},
                  {"fingerprint", fingerprint_text(result.fingerprint)},
                  {"distinct_behaviours", result.distinct_behaviours},
                  {"promises", json_list(result.promises, promise_json)},
                  {"reached", json_list(result.reached, reached_json)},
                  {"outcomes", outcomes_json(result.outcomes)},
                  {"faults",
                   {{"planned", result.faults},
                    {"struck", result.faults_struck},
                    {"cut_short", result.faults_cut_short}}},
                  {"unwritten", guards_json(report.guards)},
                  {"surprises", surprises},
                  {"findings", json_list(report.findings, finding_json)}};
    if (result.behaviours_are_estimated) story.add("behaviours_are_estimated", true);
    story.add("safeguards_off", explore::safeguards_off(report.story));
    if (result.outcomes.poison_executions > 0)
        story.add("poison_executions", result.outcomes.poison_executions);
    return story;
}

std::string document_of(const std::vector<StoryReport>& stories, const RunTotals& totals) {
    const bool as_expected =
        !totals.is_unfinished && std::ranges::all_of(stories, [](const StoryReport& story) {
            return story.result.as_expected();
        });
    return json_text({{"as_expected", as_expected}, {"stories", json_list(stories, story_json)}});
}

}  // namespace

std::string run_document(const std::vector<StoryReport>& stories) {
    return document_of(stories, {});
}

std::string suite_document(const Suite& suite) { return document_of(suite.stories, suite.totals); }

}  // namespace redeliver::reports
