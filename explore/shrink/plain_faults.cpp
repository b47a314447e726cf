#include "explore/shrink/plain_faults.h"

#include <algorithm>
#include <map>
#include <variant>

#include "explore/search/example_rank.h"
#include "explore/search/variants.h"
#include "explore/shrink/moves.h"
#include "model/subjects.h"

namespace redeliver::explore {

namespace {

/// A case with more messages than this keeps its faults: it has too many steps to try simpler ones.
constexpr std::size_t most_messages = 4;
constexpr std::size_t most_candidates = 400;

bool is_cause_of_its_own(const Scenario& story, const sim::Fault& fault) {
    if (const auto* const crash = std::get_if<sim::Crash>(&fault.what))
        return crash->of == sim::CrashOf::machine && is_server(story, fault.target);
    return is_giving_up(fault) || std::holds_alternative<sim::Failover>(fault.what) ||
           std::holds_alternative<sim::ClockStep>(fault.what) ||
           std::holds_alternative<sim::ClockDrift>(fault.what) ||
           std::holds_alternative<sim::Order>(fault.what);
}

bool is_pinned(const Scenario& story, const sim::Fault& fault) {
    return std::ranges::any_of(story.faults.pinned, [&](const sim::Fault& pinned) {
        return pinned.what.index() == fault.what.index();
    });
}

/// The faults that are simpler than `limit`, at every step that is about a message.
std::multimap<Plainness, sim::Fault> faults_under(Plainness limit, const Scenario& story,
                                                  const Recording& recording) {
    std::multimap<Plainness, sim::Fault> all;
    const std::vector<FaultVariant> variants = variants_of(story);
    for (const Site& site : sites_of(recording)) {
        if (!model::is_run(site.address.subject)) continue;
        for (const sim::Point point : points_of(site.what))
            for (const FaultVariant variant : variants) {
                if (!applies(variant, site, point)) continue;
                sim::Fault fault = fault_at(site, point, variant, story, recording);
                if (const Plainness plainness = plainness_of(story, fault); plainness < limit)
                    all.emplace(plainness, std::move(fault));
            }
    }
    return all;
}

}  // namespace

std::vector<sim::Fault> plainer_faults(TrialRunner& runner, const Case& broken, std::size_t fault,
                                       TrialBudget& budget) {
    const Scenario& story = broken.scenario;
    const sim::Fault& found = broken.plan.faults[fault];
    const Plainness plainness = plainness_of(story, found);
    if (plainness == Plainness::crash_between_steps || is_cause_of_its_own(story, found) ||
        is_pinned(story, found) || broken.plan.messages.size() > most_messages || !budget.take())
        return {};

    Case without = broken;
    drop_faults(without, fault, 1);
    const TrialResult baseline = runner.run(story, without.plan, without.seed, Level::everything);
    budget.spend(baseline.events);
    std::vector<sim::Fault> plainer;
    for (auto& [rank, each] :
         faults_under(std::min(plainness, Plainness::fault_at_message), story, *baseline.recording))
        if (plainer.size() < most_candidates) plainer.push_back(std::move(each));
    return plainer;
}

}  // namespace redeliver::explore
