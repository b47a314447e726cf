#include "explore/course/kills.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <optional>
#include <ranges>
#include <tuple>
#include <utility>

#include "explore/trial/site.h"
#include "explore/trial/trial.h"

namespace redeliver::explore {
namespace {

using namespace std::chrono_literals;
using sim::StepNumber;

/// A place at which a process can crash.
struct KillPoint {
    sim::When when;
    StepNumber last_shared = sim::no_step;
};

bool is_process(model::Role role) {
    return !model::is_server(role) && role != model::Role::user && role != model::Role::nobody;
}

/// Whether both trials have the same steps up to `last`. The step sim::Healed, at which all faults
/// end, is skipped, because a late crash postpones it.
bool begin_alike(std::span<const sim::Step> paused, std::span<const sim::Step> killed,
                 StepNumber last) {
    const auto events = std::views::filter([](const sim::Step& step) {
                            return step.as<sim::Healed>() == nullptr;
                        }) |
                        std::views::transform([](const sim::Step& step) {
                            return std::tuple(step.at, step.kind, step.actor, step.subject);
                        });
    auto shared = paused.first(last) | events;
    auto other = killed | events;
    return std::ranges::mismatch(shared, other).in1 == shared.end();
}

class KillSearch {
public:
    KillSearch(const Lesson& lesson, const LessonTrial& paused,
               const std::function<bool(const Kill&)>& visit)
        : lesson_(lesson),
          paused_(paused),
          visit_(visit),
          result_(runner_.run(paused.scenario, paused.plan, lesson_seed, Level::everything)),
          sites_(all_sites_of(recording())) {
        for (StepNumber step = 1; step <= recording().steps.size(); ++step)
            if (recording().steps[step - 1].as<sim::FaultFired>() != nullptr)
                faults_.push_back(step);
    }

    bool run(std::span<const StepNumber> pauses) && {
        for (std::size_t index = 0; index < recording().nodes.size(); ++index) {
            const auto node = static_cast<sim::NodeId>(index);
            if (is_process(recording().role(node)) && !lesson_.hides(recording().text(node)))
                add_kills_of(node, pauses);
        }
        return wants_more_;
    }

private:
    const scenarios::Recording& recording() const { return *result_.recording; }
    sim::Instant time_of(StepNumber step) const { return recording().steps.at(step - 1).at; }

    StepNumber last_step_before(sim::Instant instant) const {
        const auto& steps = recording().steps;
        return static_cast<StepNumber>(
            std::ranges::lower_bound(steps, instant, {}, &sim::Step::at) - steps.begin());
    }

    void add_kills_of(sim::NodeId node, std::span<const StepNumber> pauses) {
        const std::vector<KillPoint> points = points_of(node);
        auto next = points.begin();
        // One kill serves the student's pauses at every step up to its `last_shared`.
        std::optional<StepNumber> served;
        for (const StepNumber pause : pauses) {
            if (!wants_more_) return;
            const auto fault = std::ranges::upper_bound(faults_, pause);
            const StepNumber latest =
                fault == faults_.end() ? std::numeric_limits<StepNumber>::max() : *fault - 1;
            for (; served < pause && next != points.end() && next->last_shared <= latest; ++next)
                if (next->last_shared >= pause && add_kill(node, *next)) served = next->last_shared;
            if (served >= pause) continue;
            const sim::Instant at_once =
                (pause == sim::no_step ? sim::Instant{} : time_of(pause)) + 1us;
            served = std::min(last_step_before(at_once), latest);
            add_kill(node, {sim::AtInstant{at_once}, *served});
        }
    }

    /// Returns the points before each request of the node, in the middle of its work, and after
    /// each reply that no request follows at once.
    std::vector<KillPoint> points_of(sim::NodeId node) const {
        std::vector<KillPoint> points;
        for (const Site& site : sites_) {
            if (site.performer != node) continue;
            const auto add = [&](sim::Point point, StepNumber last_shared) {
                points.push_back({sim::AtStep{recording().operations[site.address.operation],
                                              recording().text(site.address.subject),
                                              site.address.occurrence, point},
                                  last_shared});
            };
            if (site.what == Site::What::work) {
                add(sim::Point::start, site.begun - 1);
                add(sim::Point::middle, std::max(site.begun, last_step_before(middle_of(site))));
                continue;
            }
            add(sim::Point::before_send, site.begun - 1);
            if (site.ended != sim::no_step && !is_followed_at_once(site))
                add(sim::Point::after_reply, site.ended);
        }
        std::ranges::stable_sort(points, {}, &KillPoint::last_shared);
        return points;
    }

    /// The time halfway through a piece of work. If a crash cut the work off, returns the time of
    /// that crash.
    sim::Instant middle_of(const Site& work) const {
        const sim::Instant start = time_of(work.begun);
        if (work.ended != sim::no_step) return start + (time_of(work.ended) - start) / 2;
        for (const sim::Step& step : std::span(recording().steps).subspan(work.begun))
            if (step.actor == work.performer && step.as<sim::Crashed>() != nullptr) return step.at;
        return start;
    }

    bool is_followed_at_once(const Site& site) const {
        const auto later = std::ranges::upper_bound(sites_, site.ended, {}, &Site::begun);
        const auto next = std::ranges::find(later, sites_.end(), site.performer, &Site::performer);
        return next != sites_.end() && time_of(next->begun) == time_of(site.ended);
    }

    /// The story of the paused trial, with the faults that have fired so far and the crash.
    scenarios::Scenario story_with(sim::Fault crash, StepNumber last_shared) const {
        scenarios::Scenario story = paused_.scenario;
        const auto next = std::min<std::size_t>(last_shared + 1, recording().steps.size());
        keep_fault_window_open(story, time_of(static_cast<StepNumber>(next)));
        story.faults.random.clear();
        story.faults.pinned.clear();
        for (const sim::Step& step : std::span(recording().steps).first(last_shared))
            if (const auto* const fired = step.as<sim::FaultFired>()) {
                const sim::Fault& fault = paused_.plan.faults.at(fired->fault);
                if (std::ranges::count(story.faults.pinned, fault) == 0)
                    story.faults.pinned.push_back(fault);
            }
        story.faults.pinned.push_back(std::move(crash));
        return story;
    }

    /// Runs the trial in which `node` crashes at `point`, and visits it. Returns false
    /// without a visit if a fault does not fire, the trial hits a limit, or the earlier steps
    /// change.
    bool add_kill(sim::NodeId node, const KillPoint& point) {
        const std::string name(recording().text(node));
        const scenarios::Scenario story =
            story_with({point.when, sim::Crash{}, name}, point.last_shared);
        scenarios::Plan plan{paused_.plan.messages, story.faults.pinned};
        TrialResult result = runner_.run(story, plan, lesson_seed, Level::everything);
        if (!result.inert_faults.empty() || !is_conclusive(result) ||
            !begin_alike(recording().steps, result.recording->steps, point.last_shared))
            return false;
        const auto later = std::ranges::upper_bound(faults_, point.last_shared);
        wants_more_ = visit_(
            {name, point.last_shared, later == faults_.begin() ? sim::no_step : *std::prev(later),
             lesson_trial(lesson_, story, std::move(plan), result), std::move(result)});
        return true;
    }

    const Lesson& lesson_;
    const LessonTrial& paused_;
    const std::function<bool(const Kill&)>& visit_;
    TrialRunner runner_;
    TrialResult result_;
    std::vector<Site> sites_;
    /// The steps at which the faults of the paused trial fire.
    std::vector<StepNumber> faults_;
    bool wants_more_ = true;
};

}  // namespace

bool visit_kills(const Lesson& lesson, const LessonTrial& paused,
                 std::span<const StepNumber> pauses,
                 const std::function<bool(const Kill&)>& visit) {
    return KillSearch(lesson, paused, visit).run(pauses);
}

}  // namespace redeliver::explore
