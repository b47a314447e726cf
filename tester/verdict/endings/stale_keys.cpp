#include "tester/verdict/endings/stale_keys.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/record.h"
#include "tester/evidence/values/job_libraries.h"

namespace redeliver::tester {
namespace {

OlderKeys older_keys_in(const TrialWrites& trial, const std::string& place) {
    const auto found = std::ranges::find(trial.older_keys, place, &OlderKeys::place);
    return found == trial.older_keys.end() ? OlderKeys() : *found;
}

}  // namespace

std::set<std::string> invalidated_places(const Reference& reference) {
    const Reference::Evidence& evidence = reference.evidence();
    std::set<std::string> places;
    for (const OlderKeys& keys : evidence.baselines.front().older_keys) {
        const auto replaces = [&](const TrialWrites& trial) {
            return older_keys_in(trial, keys.place).replaced > 0;
        };
        // A heartbeat is replaced without any request.
        if (std::ranges::all_of(evidence.baselines, replaces) &&
            std::ranges::none_of(evidence.idle, replaces) &&
            !library_of(reference.roles(), keys.place) && !is_ignored(evidence.ignored, keys.place))
            places.insert(keys.place);
    }
    return places;
}

void check_stale_keys(const Reference& reference, const TrialWrites& trial,
                      std::chrono::milliseconds horizon, const UserAnswers& answers,
                      Comparison& result) {
    if (!result.differences.empty() || result.changes.empty()) return;
    for (const std::string& place : invalidated_places(reference)) {
        const OlderKeys keys = older_keys_in(trial, place);
        const auto keeps_fewer = [&](const TrialWrites& baseline) {
            const OlderKeys usual = older_keys_in(baseline, place);
            return usual.kept < keys.kept && usual.replaced > keys.replaced;
        };
        if (keys.lifetime <= horizon ||
            !std::ranges::all_of(reference.evidence().baselines, keeps_fewer))
            continue;
        const std::string claim = claim_text(Claim::may_be_stale, place);
        const std::string seen = fmt::format(
            "the work is done, but {} keeps its old value for up to {}, where the baseline deletes "
            "or replaces it",
            place, time_text(keys.lifetime));
        if (const auto answer = answers.find(claim); answer != answers.end() && !answer->second)
            add_detail(result, reference.evidence().ignored,
                       {place, "value", "<old>", "<deleted or new>", seen});
        else
            result.assumptions.insert({place, claim, seen});
    }
}

}  // namespace redeliver::tester
