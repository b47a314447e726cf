#include "tester/findings/window_groups.h"

#include <algorithm>
#include <functional>
#include <ranges>
#include <tuple>

#include <fmt/format.h>
#include <boost/crc.hpp>

namespace redeliver::tester {
namespace {

using LaneKind = Window::Lane::Kind;

bool is_in_same_course(const Window& one, const Window& other) {
    return one.course && other.course && one.course->key == other.course->key;
}

bool is_within(const Window& window, const Window& known) {
    return is_in_same_course(known, window) && known.first <= window.first &&
           window.last <= known.last;
}

bool is_of_process(const Window& window) { return is_about_process(window.damage.begin()->kind); }

bool has_plain_break(const Window& window) {
    return std::ranges::any_of(window.trials, [](const Tried& each) {
        return each.fault.fault == Fault::request_lost || each.fault.fault == Fault::answer_lost;
    });
}

/// Two replicas run from the start, and nothing else happens to them.
bool is_of_idle_replicas(const Window& window) {
    return !window.course && window.lane.fault == Fault::second_replica.name;
}

/// Without the ordinal, so it is the same in each round of a loop.
std::string opening_of(const Window& window) {
    if (!window.course || window.first == 0) return {};
    return window.course->steps[window.course->effects[window.first - 1].steps.back()].name;
}

/// Whether `known` shows this harm of `window` already.
bool explains(const Window& known, const Window& window, const Harm& harm) {
    if (known.lane.operation != window.lane.operation) return false;
    const bool has_harm = std::ranges::any_of(known.damage, std::bind_front(is_same_harm, harm));
    // Work that one kill repeats is no safer to repeat after an error and a kill.
    if (known.lane.origin != window.lane.origin)
        return has_harm && harm.kind == Promise::none_twice &&
               known.lane.origin == Window::Lane::Origin::single &&
               known.lane.kind == LaneKind::kills && known.course && window.course &&
               known.course->service == window.course->service;
    if (is_of_process(known)) {
        // A process that does not outlive a broken connection cannot show how it bears other
        // faults.
        const auto has_stopped_there = [&](const Tried& each) {
            return std::ranges::any_of(
                known.trials, [&](const Tried& other) { return plan_of(other) == plan_of(each); });
        };
        return has_harm
                   ? known.lane.fault == window.lane.fault || has_plain_break(known)
                   : is_stall(harm.kind) && std::ranges::all_of(window.trials, has_stopped_there);
    }
    if (!has_harm) return false;
    if (is_of_idle_replicas(known) && window.lane.kind == LaneKind::overlaps)
        return std::ranges::all_of(window.trials, &Tried::has_added_replica);
    const bool is_near = is_in_same_course(known, window);
    // Two branches may open at the same effect, and go on differently.
    if (known.course && window.course && known.course->error && window.course->error)
        return known.after() == window.after() && known.course->service == window.course->service;
    if (window.lane.kind == LaneKind::other) {
        if (known.lane.kind == LaneKind::overlaps) return window.shape() == Shape::race;
        // The errors of another server reach other code, which has a stall of its own.
        if (known.lane.kind == LaneKind::errors && is_stall(harm.kind))
            return std::ranges::any_of(window.trials, [&](const Tried& each) {
                return each.site.family != FaultFamily::error ||
                       std::ranges::contains(known.trials, each.server, &Tried::server);
            });
        const bool is_loss =
            harm.kind == Promise::none_lost || harm.kind == Promise::none_half_done;
        return !is_loss || !window.course ||
               (is_near && known.first <= window.last && window.first <= known.last);
    }
    if (is_near && opening_of(known) == opening_of(window)) return true;
    // A hold in one service delays the others too, so one race can show at any of them.
    if (window.lane.kind == LaneKind::overlaps)
        return known.lane.kind == LaneKind::overlaps && known.damage == window.damage;
    // A sender may always send a message again. The service that cannot bear the copy comes later.
    return is_within(window, known) ||
           (harm.kind == Promise::none_twice && known.course && window.course &&
            known.course->number > window.course->number);
}

/// Whether one change of the code closes both, although they harm different places.
bool goes_with(const Window& known, const Window& window) {
    if (!is_in_same_course(known, window) || known.lane.kind == LaneKind::other ||
        window.lane.kind == LaneKind::other)
        return false;
    const auto is_shared = [&](const Harm& harm) {
        return std::ranges::any_of(known.damage, std::bind_front(is_same_harm, harm));
    };
    // What makes a repeat safe brings no lost work back.
    const auto loses = [](const Window& each) {
        return each.has(Promise::none_lost) || each.has(Promise::none_half_done);
    };
    if (known.lane.kind != window.lane.kind)
        return known.first == window.first && std::ranges::any_of(window.damage, is_shared) &&
               (loses(known) || !loses(window));
    // The same fault may lose work, and repeat other work if its request is sent again.
    if (known.first == window.first ||
        (window.lane.is_retried && !known.lane.is_retried && is_within(window, known)))
        return true;
    // One transaction can hold all writes of a job, but each call and mail needs its own key.
    const auto repeats_writes = [](const Window& each) {
        return each.shape() == Shape::repeat && each.damage.begin()->rank != Harm::Rank::sent;
    };
    return known.last == window.last && repeats_writes(known) && repeats_writes(window);
}

WindowGroup* group_for(const Window& window, std::vector<WindowGroup>& groups) {
    const auto group_with = [&](const Harm& harm) {
        return std::ranges::find_if(groups, [&](const WindowGroup& group) {
            return std::ranges::any_of(
                group.windows, [&](const Window& known) { return explains(known, window, harm); });
        });
    };
    // Wrong values come with lost and repeated work.
    Damage telling = window.damage;
    if (window.shape() && window.shape() != Shape::race)
        std::erase_if(telling,
                      [](const Harm& each) { return each.kind == Promise::none_different; });
    if (std::ranges::none_of(telling,
                             [&](const Harm& each) { return group_with(each) == groups.end(); }))
        return &*group_with(*telling.begin());
    const auto same = std::ranges::find_if(
        groups, [&](const WindowGroup& each) { return goes_with(each.windows.front(), window); });
    return same == groups.end() ? nullptr : &*same;
}

std::string id_of(const Window& window) {
    std::string text =
        fmt::format("{}\n{}\n{}\n{}\n{}\n{}", window.lane.operation,
                    window.course ? window.course->service : "", window.after(), window.before(),
                    window.lane.fault, std::to_underlying(window.lane.origin));
    for (const Shape shape : window.shapes()) text += info_of(shape).name;
    for (const Harm& harm : window.damage)
        text += fmt::format("\n{} {}", info_of(harm.kind).breach, harm.name());
    boost::crc_32_type checksum;
    checksum.process_bytes(text.data(), text.size());
    return fmt::format("{:08x}", checksum.checksum());
}

bool has_faults(const Tried& tried, const TrialPlan& trial) {
    return std::ranges::equal(faults_of(plan_of(tried)), faults_of(trial),
                              [](PlannedFault one, const PlannedFault& other) {
                                  one.batch_names = other.batch_names;
                                  return one == other;
                              });
}

}  // namespace

std::vector<Promise> WindowGroup::promises() const {
    std::vector<Promise> all;
    for (const Window& window : windows)
        for (const PromiseInfo& info : every_promise())
            if (window.has(info.promise) && !std::ranges::contains(all, info.promise))
                all.push_back(info.promise);
    return all;
}

std::vector<Tried> WindowGroup::trials(Promise promise) const {
    std::vector<Tried> all;
    std::set<std::vector<PlannedFault>> seen;
    for (const Window& window : windows)
        for (const Tried& tried : window.trials)
            if (std::ranges::contains(tried.breaches, promise, &Breach::promise) &&
                seen.insert(faults_of(plan_of(tried))).second)
                all.push_back(tried);
    return all;
}

bool has_trial(const Window& window, Promise promise, const TrialPlan& trial) {
    return std::ranges::any_of(window.trials, [&](const Tried& each) {
        return std::ranges::contains(each.breaches, promise, &Breach::promise) &&
               has_faults(each, trial);
    });
}

bool WindowGroup::has(Promise promise, const TrialPlan& trial) const {
    return std::ranges::any_of(windows,
                               [&](const Window& each) { return has_trial(each, promise, trial); });
}

std::vector<WindowGroup> window_groups(const std::vector<Tried>& trials) {
    std::vector<Window> windows = windows_in(trials);
    const std::vector<Window> of_replicas =
        windows | std::views::filter(is_of_idle_replicas) | std::ranges::to<std::vector>();
    const auto needs_no_overlap = [&](const Window& window) {
        return window.lane.kind == LaneKind::overlaps &&
               std::ranges::any_of(of_replicas, [&](const Window& known) {
                   return explains(known, window, *window.damage.begin());
               });
    };
    std::ranges::stable_sort(windows, {}, [&](const Window& each) {
        const bool is_quiet = is_of_process(each) && !each.lane.fault.empty();
        return std::tuple(
            each.lane.origin, needs_no_overlap(each), each.lane.kind, !is_of_process(each),
            is_quiet, is_of_process(each) && !has_plain_break(each),
            measures_limit(Fault{each.lane.fault}), !each.course, each.lane.is_retried,
            each.course ? -static_cast<int>(each.course->number) : 0, each.first);
    });
    std::vector<WindowGroup> groups;
    for (Window& window : windows) {
        WindowGroup* group = group_for(window, groups);
        if (group == nullptr) group = &groups.emplace_back(WindowGroup{.id = id_of(window)});
        group->windows.push_back(std::move(window));
    }
    return groups;
}

}  // namespace redeliver::tester
