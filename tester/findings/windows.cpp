#include "tester/findings/windows.h"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <tuple>

namespace redeliver::tester {
namespace {

using Lane = Window::Lane;

Lane lane_of(const Tried& tried) {
    const TrialPlan plan = plan_of(tried);
    const PlannedFault last = faults_of(plan).back();
    const Fault fault = last.fault == Fault::backlog ? last.fault : last.injected();
    Lane lane = {.origin = strikes_at_start(plan) ? Lane::Origin::start
                           : tried.then.empty()   ? Lane::Origin::single
                                                  : Lane::Origin::several,
                 .is_retried = last.is_retry(),
                 .operation = tried.operation};
    if (!tried.site.course) {
        // Trials with several faults would have a window for each kind of the last one.
        if (lane.origin == Lane::Origin::single) lane.fault = fault.name;
    } else if (fault == Fault::killed_before || fault == Fault::killed_after) {
        lane.kind = Lane::Kind::kills;
    } else if (fault == Fault::request_lost || fault == Fault::answer_lost ||
               fault.name == "failed") {
        lane.kind = Lane::Kind::errors;
    } else if (tried.site.family == FaultFamily::overlap) {
        lane.kind = Lane::Kind::overlaps;
    } else {
        lane.fault = fault.name;
    }
    return lane;
}

/// A process that ends or goes deaf does so at any step of one server, whose errors reach the same
/// code. The faults that leave its connection open are apart, because it gets no error from them.
Lane lane_of_process(const Tried& tried, Promise kind) {
    constexpr std::array<std::string_view, 5> quiet = {
        "cancelled", "timed out", "call never answered", "silent connection", "empty restart"};
    const Lane own = lane_of(tried);
    const std::string_view fault = faults_of(plan_of(tried)).back().injected().name;
    const bool is_apart = kind == Promise::none_deaf && std::ranges::contains(quiet, fault);
    return {.origin = own.origin,
            .fault = std::string(is_apart ? fault : ""),
            .server = tried.server,
            .operation = own.operation};
}

std::string key_of(const FaultSite& site) { return site.course ? site.course->key : ""; }

Harm class_of(const Harm& harm) {
    const bool is_in_table = harm.kind == Promise::none_stuck && !harm.place.starts_with("the ");
    const bool is_lack =
        is_in_table || (is_about_data(harm.kind) && harm.kind != Promise::none_twice);
    return {.kind = is_lack ? Promise::none_lost : harm.kind, .place = harm.place};
}

/// Work whose process has stopped may still be lost or repeated later.
bool may_hide_damage(const Tried& tried) {
    return std::ranges::any_of(tried.breaches, is_about_process, &Breach::promise);
}

struct Hit {
    const Tried* tried;
    const Breach* breach;
    Harm harm;

    std::uint32_t position() const { return breach->site.position; }
};

/// Builds the windows of one lane in one course.
class LaneWindows {
public:
    explicit LaneWindows(Lane lane) : lane_(std::move(lane)) {}

    void add(const Tried& tried) { trials_.push_back(&tried); }
    void add(Hit hit) { hits_[class_of(hit.harm)].push_back(std::move(hit)); }

    /// The places whose damage begins at the same position share a window. A stall has its own.
    std::vector<Window> windows() && {
        std::map<std::pair<std::uint32_t, bool>, std::vector<Hit>> by_opening;
        for (auto& [harm, hits] : hits_) {
            std::ranges::stable_sort(hits, {}, &Hit::position);
            const std::set<std::uint32_t> safe = safe_positions(harm);
            std::uint32_t opening = hits.front().position();
            for (const Hit& hit : hits) {
                const auto next_safe = safe.upper_bound(opening);
                if (next_safe != safe.end() && *next_safe < hit.position())
                    opening = hit.position();
                by_opening[{opening, is_stall(harm.kind)}].push_back(hit);
            }
        }
        std::vector<Window> all;
        for (std::vector<Hit>& hits : by_opening | std::views::values) {
            all.push_back(window_of(lane_, std::move(hits)));
            if (lane_.kind == Lane::Kind::overlaps) all.back().read = read_of(all.back());
        }
        return all;
    }

    static Window window_of(const Lane& lane, std::vector<Hit> hits) {
        std::ranges::stable_sort(hits, {}, [](const Hit& each) {
            return std::tuple(each.position(), each.tried, each.breach);
        });
        Window window = {.lane = lane,
                         .course = hits.front().breach->site.course,
                         .first = hits.front().position(),
                         .last = hits.back().position()};
        std::map<const Tried*, std::size_t> trials;
        const Breach* previous = nullptr;
        for (const Hit& hit : hits) {
            window.damage.insert(hit.harm);
            const auto [index, is_new] = trials.emplace(hit.tried, trials.size());
            if (is_new) window.trials.emplace_back(*hit.tried).breaches.clear();
            std::vector<Breach>& breaches = window.trials[index->second].breaches;
            if (std::exchange(previous, hit.breach) != hit.breach)
                breaches.emplace_back(*hit.breach).new_damage.clear();
            breaches.back().new_damage.insert(hit.harm);
        }
        return window;
    }

private:
    static bool has_harm(const Tried& tried, const Harm& harm, const FaultSite& site) {
        return std::ranges::any_of(tried.breaches, [&](const Breach& breach) {
            return breach.site.position == site.position &&
                   std::ranges::contains(breach.damage, harm, class_of);
        });
    }

    std::set<std::uint32_t> safe_positions(const Harm& harm) const {
        std::set<std::uint32_t> safe;
        for (const Tried* const each : trials_)
            if (!may_hide_damage(*each)) safe.insert(each->site.position);
        for (const Tried* const each : trials_)
            if (has_harm(*each, harm, each->site)) safe.erase(each->site.position);
        for (const Hit& hit : hits_.at(harm)) safe.erase(hit.position());
        return safe;
    }

    /// The first read of what is damaged or written since the last safe hold. Concurrent code goes
    /// on during a hold, so failing that, the last such read before it, and else any step.
    std::optional<std::uint32_t> read_of(const Window& window) const {
        const std::set<std::uint32_t> holds = window.steps();
        std::uint32_t safe = 0;
        for (const Tried* const each : trials_)
            if (each->site.step < *holds.begin() && each->breaches.empty())
                safe = std::max(safe, each->site.step);
        if (safe == *holds.begin()) return {};
        const std::vector<CourseStep>& steps = window.course->steps;
        const auto is_check = [&](std::uint32_t i) {
            const auto is_its_place = [&](const Harm& harm) {
                return steps[i].touches(harm.place);
            };
            const auto is_its_target = [&](std::uint32_t hold) {
                return !steps[i].target.empty() && steps[i].target == steps[hold].target;
            };
            return steps[i].reads && (std::ranges::any_of(window.damage, is_its_place) ||
                                      std::ranges::any_of(holds, is_its_target));
        };
        for (std::uint32_t i = safe; i < *holds.begin(); ++i)
            if (is_check(i)) return i;
        for (std::uint32_t i = safe; i-- > 0;)
            if (is_check(i)) return i;
        return safe;
    }

    Lane lane_;
    std::vector<const Tried*> trials_;
    std::map<Harm, std::vector<Hit>> hits_;
};

}  // namespace

std::string Window::after() const {
    return course ? course->name_before(first) : std::string(start_name);
}

std::string Window::before() const {
    return course ? course->name_after(last) : std::string(end_name);
}

std::set<Shape> Window::shapes() const {
    std::set<Shape> all;
    for (const Tried& tried : trials)
        for (const Breach& breach : tried.breaches)
            for (const Harm& harm : breach.new_damage)
                if (const std::optional<Shape> own = shape_of(breach.site, harm.kind))
                    all.insert(*own);
    return all;
}

std::optional<Shape> Window::shape() const {
    std::optional<std::pair<Harm, Shape>> worst;
    for (const Tried& tried : trials)
        for (const Breach& breach : tried.breaches)
            for (const Harm& harm : breach.new_damage)
                if (const std::optional<Shape> own = shape_of(breach.site, harm.kind);
                    own && (!worst || std::pair(harm, *own) < *worst))
                    worst = {harm, *own};
    return worst.transform([](const auto& each) { return each.second; });
}

std::set<std::uint32_t> Window::steps() const {
    std::set<std::uint32_t> all;
    for (const Tried& tried : trials)
        if (course && key_of(tried.site) == course->key && tried.site.step < course->steps.size())
            all.insert(tried.site.step);
    return all;
}

bool Window::has(Promise promise) const {
    return std::ranges::any_of(trials, [&](const Tried& each) {
        return std::ranges::contains(each.breaches, promise, &Breach::promise);
    });
}

bool is_same_harm(const Harm& one, const Harm& other) { return class_of(one) == class_of(other); }

std::vector<Window> windows_in(const std::vector<Tried>& trials) {
    std::map<std::pair<Lane, std::string>, LaneWindows> lanes;
    std::map<std::pair<Lane, Harm>, std::vector<Hit>> of_processes;
    for (const Tried& tried : trials) {
        if (!tried.has_verdict()) continue;
        const Lane lane = lane_of(tried);
        const auto lane_in = [&](const FaultSite& site) -> LaneWindows& {
            return lanes.try_emplace({lane, key_of(site)}, lane).first->second;
        };
        lane_in(tried.site).add(tried);
        for (const Breach& breach : tried.breaches)
            for (const Harm& harm : breach.new_damage)
                if (is_about_process(harm.kind))
                    of_processes[{lane_of_process(tried, harm.kind), harm}].push_back(
                        {&tried, &breach, harm});
                else
                    lane_in(breach.site).add({&tried, &breach, harm});
    }
    std::vector<Window> all;
    for (LaneWindows& lane : lanes | std::views::values)
        all.append_range(std::move(lane).windows());
    for (const auto& [key, hits] : of_processes) {
        Window& window = all.emplace_back(LaneWindows::window_of(key.first, hits));
        const auto is_elsewhere = [&](const Hit& each) {
            return key_of(each.breach->site) != key_of(hits.front().breach->site);
        };
        if (std::ranges::any_of(hits, is_elsewhere)) window.course = nullptr;
    }
    return all;
}

}  // namespace redeliver::tester
