#include "sim/event_loop.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <string>
#include <utility>

#include "sim/world.h"

namespace redeliver::sim {

Ending EventLoop::run(const Supervisor& supervisor) {
    return run_for(std::numeric_limits<std::uint64_t>::max(), supervisor).value();
}

[[gnu::flatten]] std::optional<Ending> EventLoop::run_for(std::uint64_t events,
                                                          const Supervisor& supervisor) {
    const std::uint64_t last =
        events_ + std::min(events, std::numeric_limits<std::uint64_t>::max() - events_);
    supervisor_ = &supervisor;
    unfinished_ = supervisor.unfinished();
    FastPath& fast_path = world_.fast_path();
    fast_path.allow_until(std::min(last, budget_.events));
    do {
        const Agenda::Event* event = agenda_.soon();
        if (event != nullptr) {
            agenda_.take_soon();
        } else {
            event = agenda_.take_before_horizon();
            if (event == nullptr) event = take_at_horizon();
            if (event == nullptr)
                return conclude(agenda_.empty() ? Ending::drained : Ending::out_of_time);
        }
        if (++events_ > budget_.events) return conclude(Ending::out_of_steps);
        ensure(event->at >= now_, "virtual time never runs backwards");
        now_ = event->at;
        dispatch(*event);
        if (fast_path.needs_loop()) [[unlikely]] {
            fast_path.rethrow_failure();
            if (ending_) return conclude(*std::exchange(ending_, {}));
            world_.injector().apply_pending();
        }
        if (is_over()) return conclude(*std::exchange(ending_, {}));
    } while (events_ < last);
    return {};
}

const Agenda::Event* EventLoop::take_at_horizon() {
    Network& network = world_.network();
    if (agenda_.next_at() >= network.first_deadline()) {
        network.look_at_deadlines(agenda_.next_at());
        update_horizon();
    }
    if (agenda_.empty() || agenda_.next_at() > Instant{budget_.time}) return nullptr;
    taken_ = scheduler_ ? scheduler_->take_next(agenda_) : agenda_.take_next();
    // If the scheduler has run a later event first, this one runs late.
    if (scheduler_) taken_.at = std::max(now_, taken_.at);
    return &taken_;
}

void EventLoop::update_horizon() {
    // A scheduler chooses every event, so all of them must go through `take_at_horizon`.
    agenda_.set_horizon(scheduler_
                            ? Instant::min()
                            : std::min(world_.network().first_deadline(), Instant{budget_.time}));
}

inline void EventLoop::dispatch(const Agenda::Event& event) {
    if (paused_nodes_ > 0 && defers(event)) return;
    // Most events are of these kinds. The CPU predicts these branches better than a jump table.
    const EventKind kind = kind_of(event);
    world_.set_cause(no_step);
    if (kind == EventKind::reply_arrival)
        return world_.network().on_reply_arrival({event.index, event.extra});
    if (kind == EventKind::arrival) return world_.network().on_arrival({event.index, event.extra});
    if (kind == EventKind::wake || kind == EventKind::signal) return world_.processes().wake(event);
    if (kind == EventKind::timer) return ring_timer(event);
    const FastPath::Disabled disabled(world_.fast_path());
    // The handler gets a copy, because the next event that is scheduled reuses this one's memory.
    handle(Agenda::Event(event));
}

void EventLoop::handle(const Agenda::Event& event) {
    Network& network = world_.network();
    world_.set_cause(no_step);
    switch (kind_of(event)) {
    case EventKind::wake:
    case EventKind::deadline:
    case EventKind::signal: return world_.processes().wake(event);
    case EventKind::arrival: return network.on_arrival({event.index, event.extra});
    case EventKind::reply_arrival: return network.on_reply_arrival({event.index, event.extra});
    case EventKind::disconnect: return network.on_disconnect(event.index, event.extra);
    case EventKind::server_gone: return network.on_server_gone(event.index, event.extra);
    case EventKind::timer: return ring_timer(event);
    case EventKind::boot: return world_.boot(node_in(event.index));
    default: return world_.injector().handle(event);
    }
}

void EventLoop::set_paused(Node& node, bool is_paused) {
    if (node.is_paused == is_paused) return;
    node.is_paused = is_paused;
    paused_nodes_ = is_paused ? paused_nodes_ + 1 : paused_nodes_ - 1;
}

bool EventLoop::defers(const Agenda::Event& event) {
    const NodeId owner = owner_of(event);
    if (owner == NodeId::none || !world_.node(owner).is_paused) return false;
    world_.at(owner).deferred.push_back(event);
    return true;
}

NodeId EventLoop::owner_of(const Agenda::Event& event) const {
    const Network& network = world_.network();
    switch (kind_of(event)) {
    case EventKind::wake:
    case EventKind::deadline:
    case EventKind::signal: return world_.processes().owner_of(event).node();
    case EventKind::arrival: return network.server_of_exchange(event.index);
    case EventKind::reply_arrival: return network.client_of_exchange(event.index);
    case EventKind::disconnect: return network.server_of_connection(event.index);
    case EventKind::server_gone: return network.client_of_connection(event.index);
    case EventKind::timer: return node_in(event.index);
    default: return NodeId::none;  // The loop never defers a boot or a fault's event.
    }
}

void EventLoop::move_timer(Node& node, Instant wanted) {
    if (node.timer_at != Instant::max()) agenda_.cancel(node.timer);
    node.timer_at = wanted;
    ++node.timer_generation;
    if (wanted != Instant::max())
        node.timer = schedule(make_event(wanted, EventKind::timer, node.id, node.timer_generation));
}

void EventLoop::ring_timer(const Agenda::Event& event) {
    Node& node = world_.at(node_in(event.index));
    // An event that waits for a pause to end cannot be cancelled, so the timer may have been
    // replaced since.
    if (event.extra != node.timer_generation) return;
    node.timer_at = Instant::max();
    if (node.is_alive) node.spec.service->on_timer();
}

void EventLoop::follow(const Schedule& schedule) {
    if (schedule.is_none()) return;
    scheduler_.emplace(
        schedule, [this](const std::string& name) { return world_.find_node(name); },
        [this](const Agenda::Event& event) { return turn_of(event); });
    // The scheduler looks ahead in the agenda, so every deadline must be on it.
    world_.network().keep_no_deadlines_aside();
    update_horizon();
}

Turn EventLoop::turn_of(const Agenda::Event& event) const {
    using Direction = Network::Direction;
    const Network& network = world_.network();
    const ExchangeId exchange{event.index, event.extra};
    switch (kind_of(event)) {
    case EventKind::wake:
    case EventKind::signal: return world_.processes().turn_of(event);
    case EventKind::arrival: return network.turn_of(exchange, Direction::request);
    case EventKind::reply_arrival: return network.turn_of(exchange, Direction::reply);
    case EventKind::disconnect:
        return network.turn_of(event.index, event.extra, Direction::request);
    case EventKind::server_gone: return network.turn_of(event.index, event.extra, Direction::reply);
    default: return {};
    }
}

bool EventLoop::is_calm() const {
    return world_.network().in_flight_about_subjects() == 0 &&
           world_.injector().table().timed_left() == 0 &&
           std::ranges::all_of(world_.nodes_,
                               [](const auto& node) { return node->is_alive && !node->is_paused; });
}

Concluded EventLoop::last_step(Ending ending) const {
    std::uint64_t state = 0;
    for (const auto& node : world_.nodes_)
        if (node->spec.service != nullptr) state = mix(state, node->spec.service->digest());
    return {.ending = static_cast<std::uint32_t>(ending), .state = state};
}

std::uint64_t EventLoop::fingerprint_if_ended(Ending ending) const {
    Step step{.at = now_, .number = world_.recorder().last() + 1};
    step.carry(last_step(ending));
    return step_hash(std::bit_cast<StepWords>(step), world_.recorder().fingerprint());
}

Ending EventLoop::conclude(Ending ending) {
    world_.record_because(no_step, NodeId::none, Subject::none, last_step(ending));
    return ending;
}

}  // namespace redeliver::sim
