#include <algorithm>
#include <functional>
#include <string>

#include "reports/steps/faults.h"
#include "reports/steps/schedule.h"
#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trial/explanation.h"
#include "reports/trial/fix_text.h"
#include "reports/trial/outcomes.h"
#include "reports/trial/sentences.h"
#include "scenarios/story/words.h"
#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

using explore::Explanation;
using explore::FaultNeed;
using explore::Minimality;
using explore::Variation;

std::string_view word(Minimality minimality) {
    return minimality == Minimality::one_minimal ? "one_minimal" : "budget_ended";
}

std::string_view word(properties::Breach breach) {
    return breach == properties::Breach::done ? "done" : "owed";
}

std::string_view word(explore::Expected expected) {
    switch (expected) {
    case explore::Expected::holds: return "holds";
    case explore::Expected::breaks: return "breaks";
    case explore::Expected::nothing: return "nothing";
    }
    return "?";
}

std::string_view word(Variation::Origin origin) {
    switch (origin) {
    case Variation::Origin::repair: return "repair";
    case Variation::Origin::usual: return "usual";
    case Variation::Origin::other: return "other";
    case Variation::Origin::amount: return "amount";
    }
    return "?";
}

/// Adds a replay command to `json`, if the case has a file to replay.
void add_command(Json& json, const ExplainedCase& explained,
                 const std::function<std::string()>& command) {
    if (explained.file) json.add("command", command());
}

Json size_json(const scenarios::Case& of) {
    const scenarios::System& system = of.scenario.system;
    return {{"faults", of.plan.faults.size()}, {"messages", of.plan.messages.size()},
            {"users", system.users.count},     {"gateways", system.gateway.count},
            {"workers", system.worker.count},  {"relays", system.relay.count}};
}

Json promise_json(const ExplainedCase& explained) {
    const scenarios::PromiseVerdict& broken = explained.broken();
    const auto content = explained.shrunk.breakage.content;
    return {{"name", broken.name},
            {"expected", word(explore::expected_of(explained.original.scenario, broken.name))},
            {"breach", word(broken.verdict.breach)},
            {"subject", explained.result.recording->text(broken.verdict.subject)},
            {"evidence", broken.verdict.evidence},
            {"content",
             content ? Json(scenarios::json::words_of(*content)[static_cast<std::size_t>(*content)])
                     : Json()}};
}

Json fault_json(const ExplainedCase& explained, std::size_t fault) {
    Json json = {{"number", fault + 1},
                 {"text", fault_text(explained.shrunk.best.plan.faults[fault])}};
    if (fault >= explained.explanation.faults.size()) {
        json.add("need", "untried");
        return json;
    }
    const FaultNeed& need = explained.explanation.faults[fault];
    json.add("need", need.need == FaultNeed::Need::needed ? "needed" : "not_needed");
    json.add("without", properties::text(need.without));
    add_command(json, explained, [&] { return replay_without(explained, fault); });
    return json;
}

Json schedule_json(const ExplainedCase& explained) {
    const auto& need = explained.explanation.schedule;
    if (!need) return Json();
    Json json = {{"text", schedule_text(explained.shrunk.best.plan.schedule)},
                 {"need", need->need == FaultNeed::Need::needed ? "needed" : "not_needed"},
                 {"without", properties::text(need->without)}};
    add_command(json, explained, [&] { return replay_without_schedule(explained); });
    return json;
}

Json variation_json(const ExplainedCase& explained, const Variation& variation) {
    Json json = {{"setting", variation.setting},
                 {"was", variation.was},
                 {"origin", word(variation.origin)},
                 {"faults_strike", variation.faults == Variation::Faults::strike},
                 {"also_breaks", variation.also_breaks},
                 {"still_breaks", variation.still_breaks},
                 {"whole_story",
                  {{"before", outcomes_json(variation.price.before)},
                   {"after", outcomes_json(variation.price.after)}}}};
    const explore::Proof& proof = variation.proof;
    json.add("summary", fix_summary(variation));
    json.add("options", set_options(variation));
    json.add("proof",
             Json{{"finished", proof.is_finished},
                  {"single_faults", proof.trials},
                  {"seeds", variation.price.seeds},
                  {"newly_broken", proof.newly_broken.empty() ? Json() : Json(proof.newly_broken)},
                  {"harm", variation.harm.empty() ? Json() : Json(variation.harm)},
                  {"beyond_deadline", proof.beyond_deadline},
                  {"still_broken_by",
                   proof.still_broken_by ? Json(fault_text(*proof.still_broken_by)) : Json()},
                  {"broken_with_workers",
                   proof.broken_with_workers ? Json(*proof.broken_with_workers) : Json()},
                  {"longest_outage_us",
                   proof.longest_outage ? Json(proof.longest_outage->count()) : Json()}});
    add_command(json, explained, [&] { return replay_with(explained, variation); });
    if (const auto& check = variation.check)
        json.add("check", Json{{"command", check->command},
                               {"file", check->file},
                               {"remains", check->remains},
                               {"stopped_after", check->stopped_after}});
    return json;
}

Json rejection_json(const explore::Rejection& rejection) {
    return {{"change", rejection.change},
            {"reason", rejection.reason},
            {"fault", rejection.fault ? Json(fault_text(*rejection.fault)) : Json()}};
}

Json chance_json(const ExplainedCase& explained) {
    const explore::LastChance& chance = explained.explanation.last_chance;
    const bool is_halved = chance.search == explore::LastChance::Search::halving;
    Json json = {{"search", is_halved ? "halving" : "every_step"},
                 {"futures", chance.futures},
                 {"from", chance.from},
                 {"back_to", chance.back_to}};
    if (chance.after == sim::no_step) return json;
    json.add("after", chance.after);
    json.add("keeping", chance.keeping);
    add_command(json, explained, [&] { return replay_chance(explained); });
    return json;
}

Json shrunk_json(const ExplainedCase& explained) {
    const explore::Shrunk& shrunk = explained.shrunk;
    Json json = {{"minimality", word(shrunk.minimality)},
                 {"trials", shrunk.trials},
                 {"last_pass", shrunk.last_pass},
                 {"choices", shrunk.choices},
                 {"before", size_json(explained.original)},
                 {"after", size_json(shrunk.best)},
                 {"fingerprint", fingerprint_text(shrunk.best.fingerprint)}};
    if (explained.file) json.add("file", *explained.file);
    add_command(json, explained, [&] { return replay_command(explained); });
    return json;
}

}  // namespace

std::string explanation_document(const ExplainedCase& explained) {
    const scenarios::Case& best = explained.shrunk.best;
    const Explanation& explanation = explained.explanation;
    Json told = Json::list();
    for (const Sentence& each : sentences(trial_of(explained), explained.broken(), explanation))
        told.add(sentence_json(each));
    Json faults = Json::list();
    for (std::size_t fault = 0; fault < best.plan.faults.size(); ++fault)
        faults.add(fault_json(explained, fault));
    Json passing = Json::list();
    for (const Variation& each : explanation.passing) passing.add(variation_json(explained, each));
    Json partial = Json::list();
    for (const Variation& each : explanation.partial) partial.add(variation_json(explained, each));
    return json_text({{"story", best.scenario.name},
                      {"seed", best.seed},
                      {"promise", promise_json(explained)},
                      {"shrunk", shrunk_json(explained)},
                      {"sentences", told},
                      {"faults", faults},
                      {"schedule", schedule_json(explained)},
                      {"variations",
                       {{"tried", explanation.variations},
                        {"complete", explanation.extent == Explanation::Extent::complete},
                        {"passing", passing},
                        {"partial", partial},
                        {"rejected", json_list(explanation.rejected, rejection_json)}}},
                      {"last_chance", chance_json(explained)}});
}

}  // namespace redeliver::reports
