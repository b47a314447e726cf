#include "explore/sweep/single_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "explore/search/enumeration.h"
#include "explore/search/replay_settings.h"
#include "explore/search/strategy.h"
#include "scenarios/format/codec.h"

namespace redeliver::explore {

namespace {

std::vector<Attempt> attempts_of(Strategy& strategy) {
    std::vector<Attempt> all;
    while (auto attempt = strategy.next()) all.push_back(*std::move(attempt));
    return all;
}

}  // namespace

bool loses_data(FaultVariant variant) {
    return variant == FaultVariant::lose_server || variant == FaultVariant::fail_over_server;
}

std::vector<FaultVariant> variants_without(const Scenario& story,
                                           const std::vector<FaultVariant>& left_out) {
    std::vector<FaultVariant> variants = variants_of(story);
    std::erase_if(variants,
                  [&](FaultVariant each) { return std::ranges::count(left_out, each) > 0; });
    return variants;
}

SingleFaults try_single_faults(const Scenario& story, const std::vector<Wish>& wishes,
                               const std::vector<FaultVariant>& variants,
                               const SweepThreads& workforce) {
    SingleFaults singles;
    if (variants.empty()) return singles;  // To `enumerate`, an empty list means all variants.
    Scenario small = story;
    for (const std::string& setting : system_of(story).smaller(story)) {
        try {
            apply_setting(small, setting);
            singles.settings.push_back(setting);
        } catch (const BadInput&) {
            continue;  // The story needs what this setting would remove.
        }
    }
    const std::unique_ptr<Strategy> strategy = enumerate(small, {.variants = variants});
    const std::vector<Attempt> attempts = attempts_of(*strategy);
    std::vector<const Wish*> missed(attempts.size(), nullptr);
    std::vector<std::optional<std::string>> promises(attempts.size());
    const bool is_complete =
        run_side_by_side(attempts.size(), workforce, [&](TrialRunner& runner, std::size_t at) {
            Measurement measurement;
            const Attempt& attempt = attempts[at];
            const auto meter = system_of(story).make_meter();
            const bool checks_promises = !attempt.tried || !loses_data(attempt.tried->variant);
            const TrialResult result =
                runner.run_measured(*meter, strategy->scenario(), attempt.plan, attempt.seed,
                                    checks_promises ? Level::ledger : Level::outcomes);
            measurement.add(attempt.seed, result, meter->conclude());
            if (checks_promises) promises[at] = measurement.first_broken(to_hold(story));
            const auto wish = std::ranges::find_if(wishes, [&](const Wish& each) {
                return each.forbids() && !each.is_met_by(measurement);
            });
            if (wish != wishes.end()) missed[at] = &*wish;
        });
    if (!is_complete) throw Interrupted();
    std::set<FaultVariant> by;
    for (std::size_t at = 0; at < attempts.size(); ++at) {
        if (!singles.broken_promise) singles.broken_promise = promises[at];
        if (attempts[at].plan.faults.empty()) {
            singles.breaks_without_fault |= promises[at].has_value();
            continue;
        }
        ++singles.tried;
        if (missed[at] == nullptr && !promises[at]) continue;
        ++singles.broke;
        if (missed[at] != nullptr && singles.missed_condition.empty()) {
            singles.missed_condition = missed[at]->written;
            singles.replay_seed = attempts[at].seed;
            singles.replay_settings = settings_to_replay(
                {.seed = attempts[at].seed, .plan = attempts[at].plan}, small, *strategy);
        }
        if (attempts[at].tried) by.insert(attempts[at].tried->variant);
    }
    singles.by.assign(by.begin(), by.end());
    return singles;
}

}  // namespace redeliver::explore
