#include "explore/course/crash_points.h"

#include <algorithm>
#include <set>

#include "explore/search/variants.h"
#include "explore/trial/trial.h"

namespace redeliver::explore {
namespace {

bool is_about_a_message(const Site& site) {
    const sim::Subject subject = site.address.subject;
    return subject != sim::Subject::none && sim::series_of(subject) != sim::node_series;
}

/// Finds the read from the broker that fetched the message, or returns null. `first` is the node's
/// first step for that message. A read names no message, so the candidate is the node's last
/// request or work that ended before `first`.
const Site* read_before(const std::vector<Site>& sites, const Site& first) {
    const Site* last = nullptr;
    for (const Site& site : sites)
        if (site.performer == first.performer && site.ended != sim::no_step &&
            site.ended < first.begun && (last == nullptr || site.ended > last->ended))
            last = &site;
    const bool is_read =
        last != nullptr && last->asked == scenarios::Role::broker && !is_about_a_message(*last);
    return is_read ? last : nullptr;
}

}  // namespace

Fate fate_of(const properties::Outcomes& outcomes) {
    if (outcomes.lost > 0) return Fate::lost;
    return outcomes.answered_twice > 0 ? Fate::twice : Fate::once;
}

std::string_view text(Fate fate) {
    return fate == Fate::once ? "once" : fate == Fate::lost ? "lost" : "twice";
}

void keep_fault_window_open(scenarios::Scenario& story, sim::Instant crash) {
    (story.faults.until ? story.faults.until : story.faults.start_until) =
        std::max(faults_until(story), crash.time_since_epoch() + sim::Crash{}.restart_after);
}

bool is_conclusive(const TrialResult& result) {
    return result.ending == sim::Ending::settled || result.ending == sim::Ending::quiet;
}

CrashPoints crash_points(const BaseTrial& base, std::string_view nodes) {
    const scenarios::Recording& recording = base.recording();
    const std::vector<Site> sites = all_sites_of(recording);
    const auto first = std::ranges::find_if(sites, is_about_a_message);
    if (first == sites.end()) return {};
    CrashPoints found{.message = std::string(recording.text(first->address.subject)), .points = {}};

    const auto add = [&](const Site& site) {
        using sim::Point;
        const bool is_work = site.what == Site::What::work;
        const Point before = is_work ? Point::start : Point::before_send;
        const Point after = is_work ? Point::middle : Point::after_apply;
        const auto crash = scenarios::FaultVariant::crash;
        if (site.what == Site::What::refusal || !applies(crash, site, before) ||
            !applies(crash, site, after))
            return;
        found.points.push_back(
            {.actor = std::string(recording.text(site.performer)),
             .operation = recording.operations[site.address.operation],
             .is_work = is_work,
             .before = base.fault(site, {.point = before}),
             .after = base.fault(site, {.point = after}),
             .end = recording.find(std::max({site.begun, site.applied, site.ended}))->at});
    };
    // A message that fails for ever would otherwise fill the table.
    constexpr std::size_t most_points = 40;
    std::set<sim::NodeId> begun;
    for (const Site& site : sites) {
        if (site.address.subject != first->address.subject || site.role == scenarios::Role::user ||
            !recording.text(site.performer).starts_with(nodes) ||
            found.points.size() >= most_points)
            continue;
        if (begun.insert(site.performer).second && site.performer != first->performer)
            if (const Site* const read = read_before(sites, site)) add(*read);
        add(site);
    }
    return found;
}

std::vector<sim::Fault> every_crash(const BaseTrial& base, std::string_view nodes) {
    std::vector<sim::Fault> crashes;
    for (const Site& site : sites_of(base.recording())) {
        if (!base.recording().text(site.performer).starts_with(nodes)) continue;
        for (const sim::Point point : points_of(site.what))
            if (applies(scenarios::FaultVariant::crash, site, point))
                crashes.push_back(base.fault(site, {.point = point}));
    }
    return crashes;
}

std::vector<CrashOutcome> try_crashes(const BaseTrial& base, const CrashPoints& points) {
    TrialRunner runner;
    const auto run = [&](const sim::Fault& crash) -> std::optional<properties::Outcomes> {
        const TrialResult result =
            runner.run(base.scenario(), {base.messages(), {crash}}, base.seed(), Level::ledger);
        if (!result.inert_faults.empty() || !is_conclusive(result)) return {};
        return result.outcomes;
    };
    std::vector<CrashOutcome> outcomes;
    outcomes.reserve(points.points.size());
    for (const CrashPoint& point : points.points)
        outcomes.push_back({point, run(point.before), run(point.after)});
    return outcomes;
}

}  // namespace redeliver::explore
