#include "tester/campaign/result/failed_baseline.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/verdict/references.h"

namespace redeliver::tester {
namespace {

bool is_failed_state(const std::string& value) {
    constexpr std::array states = {"dead",   "dead_letter", "error",   "errored",
                                   "failed", "failure",     "invalid", "rejected"};
    return std::ranges::count(states, sim::lower_case(value)) > 0;
}

/// What each place shows, of those that the baseline writes after that step.
std::map<std::string, std::string> failures_in(const Reference& reference, std::size_t step) {
    const TrialWrites& writes = reference.evidence().baselines.back();
    std::map<std::string, std::string> failures;
    for (const Change& change : reference.changes_of(writes)) {
        const Write& last = writes.writes.at(change.writes.back());
        if (change.operation == Operation::remove || (last.step > 0 && last.step <= step)) continue;
        if (is_named_like(change.place,
                          "dead deadletter dlq dlt failed failure poison error reject rejected"))
            failures.emplace(change.place, "writes to " + change.place);
        for (const auto& [column, cell] : change.cells)
            if (is_failed_state(cell.value) && (cell.old || change.operation == Operation::insert))
                failures.emplace(change.place, fmt::format("sets {}.{} to '{}'", change.place,
                                                           column, cell.value));
    }
    return failures;
}

}  // namespace

void ask_about_failed_baseline(const StoredRun& run, CampaignResult& campaign,
                               std::vector<Gap>& gaps) {
    const References::Pointer reference =
        run.evidence ? References(*run.evidence, run.setup).baseline() : nullptr;
    const Record& baseline =
        reference ? run.evidence->find(Purpose::baseline, 0, baseline_count - 1)->record
                  : campaign.calm;
    const auto call = std::ranges::find_if(baseline.steps, [&](const Step& step) {
        return baseline.traits.at(step).has_default_reply;
    });
    if (call == baseline.steps.end()) return;
    std::map<std::string, std::string> failures;
    if (reference)
        failures =
            failures_in(*reference, static_cast<std::size_t>(call - baseline.steps.begin()) + 1);
    for (const std::string& place : run.usage.places_of_failures)
        failures.emplace(place, "puts each message into " + place);
    for (const auto& [place, what] : failures) {
        const std::string claim = claim_text(Claim::real_work, place);
        const std::string seen = fmt::format(
            "the baseline gets the stub's default reply to {}, and then {} (use --answer to give "
            "it a real reply)",
            call->command, what);
        if (const auto answer = run.setup.claims.find(claim);
            answer != run.setup.claims.end() && !answer->second)
            gaps.push_back({.kind = Gap::Kind::baseline,
                            .text = "the real work, because " + seen,
                            .prevents_pass = true});
        else
            campaign.baseline_assumptions.insert({place, claim, seen});
    }
}

}  // namespace redeliver::tester
