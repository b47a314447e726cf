#include "explore/search/variants.h"
#include "reports/campaign/exploration.h"
#include "reports/campaign/finding_json.h"
#include "reports/campaign/hits.h"
#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trial/document_words.h"

namespace redeliver::reports {

namespace {

using explore::Expected;
using explore::ExploredPromise;
using explore::Scope;
using explore::Tally;
using explore::Tried;

Json kind_json(scenarios::FaultVariant kind) { return scenarios::info_of(kind).name; }

Json scope_json(const scenarios::Scenario& story, const Scope& scope) {
    if (scope.end == Scope::End::none || scope.orders.slack.count() > 0) return Json();
    return {{"faults", scope.faults},
            {"complete", scope.end == Scope::End::reached},
            {"operations", scope.operations},
            {"folded_polls", scope.folded_polls},
            {"kinds", json_list(scope.kinds, kind_json)},
            {"left_out", json_list(explore::variants_left_out(story, scope.kinds), kind_json)},
            {"challenge", scope.challenge.empty() ? Json() : Json(scope.challenge)},
            {"singles", scope.singles},
            {"singles_tried", scope.singles_tried},
            {"overlaps_tried", scope.overlaps_tried},
            {"pairs_tried", scope.pairs_tried},
            {"pairs_inert", scope.pairs_inert},
            {"firsts_followed", scope.firsts_followed},
            {"firsts_left", scope.firsts_left},
            {"firsts_inert", scope.firsts_inert},
            {"firsts_unchanged", scope.firsts_unchanged}};
}

Json priorities_json(const explore::Priorities& drawn) {
    return {{"depth", drawn.depth},
            {"actors", drawn.actors},
            {"steps", drawn.steps},
            {"slack_us", drawn.slack.count()},
            {"one_in", drawn.one_in()}};
}

Json orders_json(const Scope& scope) {
    const explore::Orders& orders = scope.orders;
    return {{"faults", scope.faults},
            {"complete", scope.end == Scope::End::reached},
            {"slack_us", orders.slack.count()},
            {"states", orders.states},
            {"transitions", orders.transitions},
            {"deduplicated", orders.deduplicated},
            {"depth", orders.depth},
            {"fault_places", orders.faults},
            {"left", orders.left}};
}

Json corpus_json(const explore::Corpus& corpus) {
    return {{"seeds", corpus.seeds},
            {"mutations", corpus.mutations},
            {"size", corpus.size()},
            {"from_paths", corpus.from_paths},
            {"from_behaviours", corpus.from_behaviours},
            {"dropped", corpus.dropped}};
}

Json tally_json(const std::string& operation, const Tried& tried, const Tally& tally) {
    return {{"operation", operation},
            {"point", scenarios::text(tried.point)},
            {"fault", scenarios::info_of(tried.variant).name},
            {"tried", tally.tried},
            {"struck", tally.struck},
            {"changed", tally.changed},
            {"broke", tally.broke}};
}

Json explored_promise_json(const ExploredPromise& promise) {
    return {{"name", promise.name},
            {"expected", document_word(promise.expected)},
            {"verdicts",
             {{"held", promise.held},
              {"violated", promise.violated},
              {"vacuous", promise.vacuous},
              {"inconclusive", promise.inconclusive}}},
            {"tested", promise.tested},
            {"excused", promise.excused},
            {"first_violating_attempt", promise.first ? Json(promise.first->attempt) : Json()}};
}

Json breach_json(const ReplayableBreach& breach) {
    return {{"promise", breach.promise},
            {"commands", breach.commands},
            {"explain", breach.explain},
            {"explanation",
             embedded_explanation(breach.explanation ? explanation_document(*breach.explanation)
                                                     : std::string())}};
}

}  // namespace

std::string exploration_document(const Explored& explored,
                                 const std::vector<ReplayableBreach>& breaches) {
    const explore::Exploration& result = explored.result;
    const ExplorationJudgement judgement = explored.judgement;
    Json document = {{"story", explored.story.name},
                     {"strategy", explored.strategy},
                     {"outcome", document_word(judgement.outcome)},
                     {"sentences", judgement.sentences},
                     {"tried", result.tried},
                     {"inconclusive", result.inconclusive},
                     {"fingerprint", fingerprint_text(result.fingerprint)},
                     {"distinct_behaviours", result.distinct_behaviours()},
                     {"new_behaviours_in_last_tenth", result.new_of_late()},
                     {"scope", scope_json(explored.story, result.scope)}};
    if (result.behaviour_weight > 1) document.add("behaviours_are_estimated", true);
    if (result.scope.priorities.depth > 0)
        document.add("priorities", priorities_json(result.scope.priorities));
    if (result.scope.orders.slack.count() > 0) document.add("orders", orders_json(result.scope));
    if (result.scope.corpus.seeds > 0) document.add("corpus", corpus_json(result.scope.corpus));
    Json steps = Json::list();
    for (const auto& [tried, tally] : result.tallies)
        steps.add(tally_json(result.operations.at(tried.operation), tried, tally));
    document.add("steps", steps);
    document.add("hits", hits_json(result));
    document.add("promises", json_list(result.promises, explored_promise_json));
    document.add("reached", json_list(result.reached, reached_json));
    if (!result.coverage.trials.empty()) {
        const auto path_of = [](const scenarios::CoveragePoint& point) { return Json(point.path); };
        document.add("unreached",
                     json_list(unreached_points(explored.story, result.coverage), path_of));
    }
    if (!result.coverage.trials.empty() || !judgement.notes.empty())
        document.add("notes", judgement.notes);
    document.add("breaches", json_list(breaches, breach_json));
    return json_text(document);
}

}  // namespace redeliver::reports
