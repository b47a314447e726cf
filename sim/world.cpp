#include "sim/world.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include "sim/arena.h"
#include "sim/stack_overflow.h"

namespace redeliver::sim {

World::World(Configuration configuration, StackPool& stacks)
    : configuration_(std::move(configuration)),
      stacks_(stacks),
      choices_(configuration_.seed),
      subjects_(configuration_.operations.size()),
      recorder_(subjects_),
      network_(*this, configuration_.network) {
    ensure(configuration_.operations.size() <= 256, "a world has at most 256 kinds of operation");
    ensure(configuration_.series.size() <= max_series - first_free_series + 1,
           "a world has at most 30 series");
    name_stack_overflows();
    note_first_deadline();
    processes_.reserve(32);
    for (std::size_t which = 0; which < configuration_.series.size(); ++which)
        if (configuration_.series[which].written == Series::Written::by_text)
            texts_ = first_free_series + static_cast<std::uint32_t>(which);
}

void World::stop() {
    is_silent_ = true;
    recorder_.fall_silent();
    leads_until_ = 0;
    for (const auto& node : nodes_) {
        close_idle_processes(*node);
        end_all_processes(*node);
    }
}

NodeId World::add_node(NodeSpec spec) {
    ensure(!find_node(spec.name), "no two nodes have one name");
    ensure(nodes_.size() < static_cast<std::size_t>(NodeId::none), "nodes fit 16 bits");
    const NodeId id{static_cast<std::uint16_t>(nodes_.size())};
    Node& node = *nodes_.emplace_back(std::make_unique<Node>());
    node.id = id;
    node.processes.reserve(4);
    node.key = SubjectKey{text_hash(spec.draws_as.empty() ? spec.name : spec.draws_as)};
    recorder_.include(text_hash(spec.name));
    node.spec = std::move(spec);
    schedule(now_, EventKind::boot, static_cast<std::uint32_t>(id));
    return id;
}

std::optional<NodeId> World::find_node(std::string_view name) const {
    for (std::size_t index = 0; index < nodes_.size(); ++index)
        if (nodes_[index]->spec.name == name) return NodeId{static_cast<std::uint16_t>(index)};
    return {};
}

void World::add_selector(std::string name, std::function<NodeId()> select) {
    selectors_.emplace_back(std::move(name), std::move(select));
}

std::uint32_t World::add_series(std::string prefix) {
    const auto series =
        static_cast<std::uint32_t>(first_free_series + configuration_.series.size());
    ensure(series <= max_series, "a world has at most 30 series");
    configuration_.series.push_back({.prefix = std::move(prefix)});
    return series;
}

OperationKind World::operation(std::string_view name) {
    std::vector<std::string>& all = configuration_.operations;
    auto found = std::ranges::find(all, name);
    if (found == all.end()) {
        ensure(all.size() < 256, "a world has at most 256 kinds of operation");
        found = all.emplace(all.end(), name);
        subjects_.widen(all.size());
    }
    return static_cast<OperationKind>(found - all.begin());
}

Subject World::subject(std::string_view text) {
    ensure(texts_ != 0, "subjects are written by text in worlds that have a series for them");
    if (const auto known = by_text_.find(text); known != by_text_.end()) return known->second;
    // Numbered series follow the one of texts, and no number may get a second subject as a text.
    for (std::uint32_t which = texts_ + 1; which - first_free_series < series().size(); ++which)
        if (const auto number = number_in(series()[which - first_free_series], text))
            return subject_of(which, number);
    std::vector<std::string>& texts = configuration_.series[texts_ - first_free_series].texts;
    ensure(texts.size() < max_subject_number,
           "a world has at most 134 million subjects with texts");
    texts.push_back(readable_key(text));
    const Subject subject = subject_of(texts_, static_cast<std::uint32_t>(texts.size()));
    by_text_.emplace(text, subject);
    recorder_.include(text_hash(text));
    faults_.introduce(texts.back(), subject);
    return subject;
}

void World::make_room() {
    subjects_.last_step(Subject::none);
    for (const auto& node : nodes_) subjects_.last_step(subject_of(node->id));
    while (processes_.size() < nodes_.size()) add_process();
    std::ranges::reverse(free_processes_);
}

void World::reseed(std::uint64_t seed) {
    choices_ = Choices(seed);
    network_.draw_anew();
}

void World::follow(const Schedule& schedule) {
    if (schedule.is_none()) return;
    scheduler_.emplace(
        schedule, [this](const std::string& name) { return find_node(name); },
        [this](const Agenda::Event& event) { return turn_of(event); });
    network_.keep_no_deadlines_aside();  // It looks ahead, and has to see them all.
    note_first_deadline();
}

Ending World::run(const Supervisor& supervisor) {
    return run_for(std::numeric_limits<std::uint64_t>::max(), supervisor).value();
}

[[gnu::flatten]] std::optional<Ending> World::run_for(std::uint64_t events,
                                                      const Supervisor& supervisor) {
    const std::uint64_t last = events_ + std::min(events, ~events_);
    supervisor_ = &supervisor;
    unfinished_ = supervisor.unfinished();
    leads_until_ = std::min(last, configuration_.budget.events);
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
        if (++events_ > configuration_.budget.events) return conclude(Ending::out_of_steps);
        ensure(event->at >= now_, "virtual time never runs backwards");
        now_ = event->at;
        dispatch(*event);
        if (needs_loop_) [[unlikely]] {
            if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
            if (ending_) return conclude(*std::exchange(ending_, {}));
            carry_out_strikes();
        }
        if (is_over()) return conclude(*std::exchange(ending_, {}));
    } while (events_ < last);
    return {};
}

/// Null when there is none within the budget of time.
const Agenda::Event* World::take_at_horizon() {
    if (agenda_.next_at() >= network_.first_deadline()) {
        network_.look_at_deadlines(agenda_.next_at());
        note_first_deadline();
    }
    if (agenda_.empty() || agenda_.next_at() > Instant{configuration_.budget.time}) return nullptr;
    taken_ = scheduler_ ? scheduler_->take_next(agenda_) : agenda_.take_next();
    if (scheduler_) taken_.at = std::max(now_, taken_.at);  // What was overtaken happens late.
    return &taken_;
}

void World::note_first_deadline() {
    agenda_.set_horizon(
        scheduler_ ? Instant::min()
                   : std::min(network_.first_deadline(), Instant{configuration_.budget.time}));
}

bool World::go_on_to(Instant instant) {
    if (events_ >= leads_until_ || needs_loop_) return false;
    if (is_over()) [[unlikely]] {
        needs_loop_ = true;
        return false;
    }
    ++events_;
    now_ = instant;
    return true;
}

bool World::lead_to_wake(Process& self) {
    return lead(self, [&] {
        const Agenda::Event* const next = agenda_.soon();
        if (next == nullptr || next->index != self.index_ || next->extra != self.wait_generation_ ||
            static_cast<EventKind>(next->kind) != EventKind::wake || !go_on_to(next->at))
            return false;
        agenda_.take_soon();
        return true;
    });
}

void World::note_waiting(Process& self) {
    ensure(Process::current_ == &self,
           "only the process itself waits, and no std::thread that it started");
    self.last_step_ = cause_;
}

std::vector<std::span<std::byte>> World::stacks_in_use() const {
    std::vector<std::span<std::byte>> stacks;
    stacks.reserve(processes_.size());
    for (const auto& process : processes_)
        if (process->fiber_.is_started()) stacks.push_back(process->fiber_.stack_in_use());
    return stacks;
}

Ending World::conclude(Ending ending) {
    std::uint64_t state = 0;
    for (const auto& node : nodes_)
        if (node->spec.service != nullptr) state = mix(state, node->spec.service->digest());
    record_because(no_step, NodeId::none, Subject::none,
                   Concluded{.ending = static_cast<std::uint32_t>(ending), .state = state});
    return ending;
}

Duration World::drifted(const NodeSpec& spec) const {
    const std::int64_t scaled = now_.time_since_epoch().count() * spec.clock_drift_ppm;
    return Duration{scaled >= 0 ? scaled / 1'000'000 : -((999'999 - scaled) / 1'000'000)};
}

Instant World::instant_with_drift(const NodeSpec& spec, Duration shown) {
    const std::int64_t rate = 1'000'000 + spec.clock_drift_ppm;
    // Split so that nothing overflows, and rounded up: a clock may not show less than it must.
    const std::int64_t whole = shown.count() / rate;
    const std::int64_t rest = (shown.count() % rate * 1'000'000 + rate - 1) / rate;
    return Instant{Duration{whole * 1'000'000 + rest}};
}

// Numbers of texts follow their first use, which a plan with less in it changes.
SubjectKey World::key_of_text(Subject subject) const {
    return SubjectKey{text_hash(text(subject))};
}

std::string World::text(Subject subject) const {
    if (subject == Subject::none) return {};
    if (series_of(subject) == node_series) return nodes_[number_of(subject)]->spec.name;
    auto written = subject_text(configuration_.series, subject);
    ensure(written.has_value(), "every subject belongs to a series of the world");
    return *std::move(written);
}

Name World::intern(std::string_view text) {
    const std::size_t known = names_.size();
    const Name name = names_.intern(text);
    if (names_.size() != known) recorder_.include(text_hash(text));
    return name;
}

bool World::is_at_rest(Instant until) const {
    if (network_.in_flight_about_subjects() > 0 || faults_.timed_left() > 0) return false;
    for (const auto& node : nodes_)
        if (!node->is_alive || node->is_paused) return false;
    bool is_anybody_asleep = false;
    agenda_.for_each([&](const Agenda::Event& event) {
        const auto kind = static_cast<EventKind>(event.kind);
        if ((kind != EventKind::wake && kind != EventKind::deadline) || event.at <= until) return;
        const Process& process = *processes_[event.index];
        const bool is_asleep =
            (kind == EventKind::wake || process.has_alarm_) && !process.is_background_;
        is_anybody_asleep |=
            is_asleep && !process.is_over_ && process.wait_generation_ == event.extra;
    });
    return !is_anybody_asleep;
}

void World::move_timer(NodeId id, Instant wanted) {
    Node& node = at(id);
    if (node.timer_at != Instant::max()) agenda_.cancel(node.timer);
    node.timer_at = wanted;
    ++node.timer_generation;
    if (wanted != Instant::max())
        node.timer = schedule(wanted, EventKind::timer, static_cast<std::uint32_t>(id),
                              node.timer_generation);
}

Agenda::Handle World::schedule(Instant instant, EventKind kind, std::uint32_t index,
                               std::uint32_t extra) {
    return agenda_.schedule({instant, static_cast<std::uint32_t>(kind), index, extra});
}

void World::post(Instant instant, EventKind kind, std::uint32_t index, std::uint32_t extra) {
    agenda_.post({instant, static_cast<std::uint32_t>(kind), index, extra}, take_ticket());
}

void World::schedule_wake(Process& process, Instant instant) {
    constexpr Duration soon = std::chrono::milliseconds{200};
    const std::uint32_t wait = ++process.wait_generation_;
    if (instant - now_ <= soon) return post(instant, EventKind::wake, process.index_, wait);
    schedule(instant, EventKind::wake, process.index_, wait);
}

Agenda::Ticket World::begin_wait(Process& process) {
    ++process.wait_generation_;
    return agenda_.take_ticket();
}

Agenda::Handle World::schedule_deadline(Process& process, Instant instant, Agenda::Ticket ticket) {
    return agenda_.schedule({instant, static_cast<std::uint32_t>(EventKind::deadline),
                             process.index_, process.wait_generation_},
                            ticket);
}

void World::schedule_arrival(Instant instant, ExchangeId exchange, Agenda::Ticket ticket) {
    agenda_.post({instant, static_cast<std::uint32_t>(EventKind::arrival), exchange.index,
                  exchange.generation},
                 ticket);
}

void World::schedule_reply_arrival(Instant instant, ExchangeId exchange) {
    post(instant, EventKind::reply_arrival, exchange.index, exchange.generation);
}

void World::schedule_reply_arrival(Instant instant, ExchangeId exchange, Agenda::Ticket ticket) {
    agenda_.schedule({instant, static_cast<std::uint32_t>(EventKind::reply_arrival), exchange.index,
                      exchange.generation},
                     ticket);
}

bool World::postpone_if_paused(ExchangeId exchange, NodeId server) {
    if (!at(server).is_paused) return false;
    at(server).deferred.push_back({now_, static_cast<std::uint32_t>(EventKind::arrival),
                                   exchange.index, exchange.generation});
    return true;
}

void World::schedule_disconnect(Instant instant, std::uint32_t connection, SessionNumber session) {
    schedule(instant, EventKind::disconnect, connection, session);
}

void World::schedule_server_gone(Instant instant, std::uint32_t connection, SessionNumber session) {
    schedule(instant, EventKind::server_gone, connection, session);
}

NodeId World::owner_of(const Agenda::Event& event) const {
    switch (static_cast<EventKind>(event.kind)) {
    case EventKind::wake:
    case EventKind::deadline:
    case EventKind::signal: return processes_[event.index]->node_;
    case EventKind::arrival: return network_.server_of_exchange(event.index);
    case EventKind::reply_arrival: return network_.client_of_exchange(event.index);
    case EventKind::disconnect: return network_.server_of_connection(event.index);
    case EventKind::server_gone: return network_.client_of_connection(event.index);
    case EventKind::timer: return NodeId{static_cast<std::uint16_t>(event.index)};
    default: return NodeId::none;  // What the world does by itself waits for nobody.
    }
}

Turn World::turn_of(const Agenda::Event& event) const {
    switch (static_cast<EventKind>(event.kind)) {
    case EventKind::wake:
    case EventKind::signal: return turn_of_process(event);
    case EventKind::arrival:
        return network_.turn_of(ExchangeId{event.index, event.extra}, Network::Direction::request);
    case EventKind::reply_arrival:
        return network_.turn_of(ExchangeId{event.index, event.extra}, Network::Direction::reply);
    case EventKind::disconnect:
        return network_.turn_of(event.index, event.extra, Network::Direction::request);
    case EventKind::server_gone:
        return network_.turn_of(event.index, event.extra, Network::Direction::reply);
    default: return {};
    }
}

Turn World::turn_of_process(const Agenda::Event& event) const {
    const Process& process = *processes_[event.index];
    if (process.is_over_ || process.wait_generation_ != event.extra)
        return {.order = Turn::Order::moot};
    // Numbered apart from the sessions of the network.
    return {Turn::Order::free, process.node_, (std::uint64_t{1} << 63) | event.index};
}

inline void World::dispatch(const Agenda::Event& event) {
    if (paused_nodes_ > 0 && defers(event)) return;
    // Most events are these, which a processor foresees better here than in a table of jumps.
    const auto kind = static_cast<EventKind>(event.kind);
    cause_ = no_step;
    if (kind == EventKind::reply_arrival)
        return network_.on_reply_arrival({event.index, event.extra});
    if (kind == EventKind::arrival) return network_.on_arrival({event.index, event.extra});
    if (kind == EventKind::wake || kind == EventKind::signal)
        return handle_wake(event,
                           kind == EventKind::wake ? Process::Wake::timer : Process::Wake::signal);
    if (kind == EventKind::timer)
        return ring(NodeId{static_cast<std::uint16_t>(event.index)}, event.extra);
    const std::uint64_t leads_until = std::exchange(leads_until_, 0);
    handle(Agenda::Event(event));  // A copy: its place on the agenda is free.
    leads_until_ = leads_until;
}

bool World::defers(const Agenda::Event& event) {
    const NodeId owner = owner_of(event);
    if (owner == NodeId::none || !at(owner).is_paused) return false;
    at(owner).deferred.push_back(event);
    return true;
}

void World::handle(const Agenda::Event& event) {
    cause_ = no_step;
    const NodeId id{static_cast<std::uint16_t>(event.index)};
    switch (static_cast<EventKind>(event.kind)) {
    case EventKind::wake:
    case EventKind::deadline: return handle_wake(event, Process::Wake::timer);
    case EventKind::signal: return handle_wake(event, Process::Wake::signal);
    case EventKind::arrival: return network_.on_arrival({event.index, event.extra});
    case EventKind::reply_arrival: return network_.on_reply_arrival({event.index, event.extra});
    case EventKind::disconnect: return network_.on_disconnect(event.index, event.extra);
    case EventKind::server_gone: return network_.on_server_gone(event.index, event.extra);
    case EventKind::timer: return ring(id, event.extra);
    case EventKind::boot: return boot(id);
    case EventKind::restart: return restart(id);
    case EventKind::resume_node: return resume_node(id);
    case EventKind::end_slow: return end_slow(id);
    case EventKind::heal_partition:
        return heal_partition(id, NodeId{static_cast<std::uint16_t>(event.extra)}, now_);
    case EventKind::timed_fault: return strike_timed(event.index);
    case EventKind::heal: return heal();
    case EventKind::end_delay: return end_delay(id, now_);
    case EventKind::end_drift: return end_drift(id);
    case EventKind::order:
        if (order(event.index, faults_[event.index].target)) note_effect(event.index);
        return;
    case EventKind::end_order: return end_order(event.index);
    }
}

void World::ring(NodeId id, std::uint32_t generation) {
    Node& node = at(id);
    if (generation != node.timer_generation) return;  // Set anew while the node was paused.
    node.timer_at = Instant::max();
    if (node.is_alive) node.spec.service->on_timer();
}

void World::boot(NodeId id) {
    cause_ = at(id).trouble;
    if (at(id).spec.boot) at(id).spec.boot(*this, id);
}

void World::add_process() {
    const auto index = static_cast<std::uint32_t>(processes_.size());
    free_processes_.push_back(
        processes_.emplace_back(std::make_unique<Process>(*this, index)).get());
}

Process& World::spawn(NodeId id, Body body) {
    if (free_processes_.empty()) add_process();
    Process& process = *free_processes_.back();
    free_processes_.pop_back();
    ensure(process.is_over_, "only a process that is over is used again");
    process.node_ = id;
    process.actor_ = &at(id);
    process.body_ = std::move(body);
    process.last_step_ = cause_;
    process.refusals_ = 0;
    process.heeds_end_ = process.returns_once_ = process.has_alarm_ = false;
    process.is_background_ = false;
    process.is_over_ = process.dying_ = process.is_doing_ = process.may_close_ = false;
    process.fiber_.start(stacks_, &Process::run_body, &process);
    at(id).processes.push_back(&process);
    schedule_wake(process, now_);
    return process;
}

void World::signal(Process& process) {
    post(now_, EventKind::signal, process.index_, process.wait_generation_);
}

void World::resume_signalled(Process& process) { resume(process, Process::Wake::signal); }

void World::handle_wake(const Agenda::Event& event, Process::Wake how) {
    Process& process = *processes_[event.index];
    if (process.is_over_ || process.wait_generation_ != event.extra) return;
    resume(process, how);
}

void World::resume(Process& process, Process::Wake how) {
    ++process.wait_generation_;  // Whatever else was to wake it from this wait is void.
    process.woken_by_ = how;
    cause_ = process.last_step_;
    process.go_on();
    if (process.is_over_ || process.must_continue_) [[unlikely]]
        follow_up(process);
}

/// On a process that has ended, or has stopped only so that a strike can be carried out.
void World::follow_up(Process& process) {
    while (!process.is_over_) {
        if (!std::exchange(process.must_continue_, false)) return;
        carry_out_strikes();
        if (process.is_over_) return;  // A strike killed it.
        if (at(process.node_).is_paused) {
            const std::uint32_t wait = ++process.wait_generation_;
            at(process.node_)
                .deferred.push_back(
                    {now_, static_cast<std::uint32_t>(EventKind::wake), process.index_, wait});
            return;
        }
        cause_ = process.last_step_;
        process.go_on();
    }
    retire(process);
}

void World::retire(Process& process) {
    std::erase(at(process.node_).processes, &process);
    ++process.wait_generation_;
    process.body_ = nullptr;
    free_processes_.push_back(&process);
    if (process.failure_) std::rethrow_exception(std::exchange(process.failure_, nullptr));
}

std::exception_ptr World::kill(Process& process) {
    process.dying_ = true;
    const StepNumber cause = cause_;
    if (Arena::current() == nullptr) {
        process.go_on();
    } else {  // Unwinding costs as much as ten requests, and what it would free goes with the
              // arena.
        process.fiber_.abandon();
        process.is_over_ = true;
    }
    cause_ = cause;
    ensure(process.is_over_, "a process that was killed does not block again");
    ++process.wait_generation_;
    process.body_ = nullptr;
    free_processes_.push_back(&process);
    return std::exchange(process.failure_, nullptr);
}

void World::close_idle_processes(Node& node) {
    // An exception costs a microsecond, and handlers that wait for work are many.
    const std::vector<Process*> all = node.processes;
    for (Process* const process : all | std::views::reverse) {
        if (!process->may_close_ && !process->heeds_end_) continue;
        process->dying_ = process->returns_once_ = process->heeds_end_;
        resume(*process, Process::Wake::closing);
    }
}

void World::end_all_processes(Node& node) {
    const std::vector<Process*> doomed = std::exchange(node.processes, {});
    std::exception_ptr first_failure;
    // The newest first: what a process spawned may use what lies on its stack.
    for (Process* const process : doomed | std::views::reverse) {
        const std::exception_ptr failure = kill(*process);
        if (!first_failure) first_failure = failure;
    }
    // Only now: nobody may stay behind on a stack. A world that is going away has no one to tell.
    if (first_failure && !is_silent_) std::rethrow_exception(first_failure);
}

}  // namespace redeliver::sim
