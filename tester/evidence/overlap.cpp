#include "tester/evidence/overlap.h"

#include <algorithm>
#include <map>

namespace redeliver::tester {
namespace {

bool is_step_event(const Event& event) { return event.connection != 0 && !event.fault; }

}  // namespace

/// No request says whose it is. After the release, its connection or its process has to tell.
std::vector<OverlapEvent> overlap_events(const Record& record) {
    using Side = OverlapEvent::Side;
    using Phase = OverlapEvent::Phase;
    const std::vector<Event>& events = record.events;
    const auto hold = std::ranges::find(events, Fault::requests_overlap, &Event::fault);
    if (hold == events.end()) return {};
    const auto release = std::ranges::find(hold, events.end(), Event::Kind::resumed, &Event::kind);
    auto start = hold;
    while (start != events.begin() && start->kind != Event::Kind::published) --start;

    std::vector<OverlapEvent> found;
    std::map<std::uint64_t, Side> connections;
    for (auto event = start; event != release; ++event) {
        if (event != hold && !is_step_event(*event)) continue;
        const Phase phase = event < hold    ? Phase::before
                            : event == hold ? Phase::hold
                                            : Phase::during;
        const Side side = connections[event->connection] = event > hold ? Side::other : Side::held;
        found.push_back({&*event, side, phase});
    }
    const auto is_end_of_rival = [&](const Event& event) {
        return event.kind == Event::Kind::stopped;
    };
    const auto is_same_step = [&](const Event& event) {
        return is_step_event(event) && event.service == hold->service &&
               hold->what.ends_with(": " + event.what);
    };
    const bool is_rival_done = !record.application.value().has_lock_wait &&
                               std::any_of(hold, release, is_end_of_rival) &&
                               std::any_of(hold, release, is_same_step);
    for (auto event = release; event != events.end(); ++event) {
        if (!is_step_event(*event) || event->service != hold->service) continue;
        const auto known = connections.find(event->connection);
        const Side side = is_rival_done                ? Side::held
                          : event->who != hold->who    ? Side::other
                          : known != connections.end() ? known->second
                                                       : Side::unknown;
        found.push_back({&*event, side, Phase::after});
    }
    return found;
}

Reach reach_of_rival(const Record& record, const Step& held) {
    Reach reach = record.application.value().has_lock_wait ? Reach::step : Reach::none;
    for (const auto& [event, side, phase] : overlap_events(record))
        if (phase == OverlapEvent::Phase::during && event->service == held.service)
            reach = std::max(reach, event->what == held.command ? Reach::step : Reach::service);
    return reach;
}

}  // namespace redeliver::tester
