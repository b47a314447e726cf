// The loop of a trial: whose turn it is, and what is recorded.

#include "bridge/processes/trial.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include <fmt/format.h>

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Event;
namespace {

/// Returns whether there were any.
bool forgive_duplicates(processes::Record& record) {
    bool has_any = false;
    for (auto& [number, times] : record.effects) has_any |= std::exchange(times, 1) > 1;
    return has_any;
}

}  // namespace

Trial::Trial(const TrialContext& context, processes::TrialPlan plan, std::uint32_t messages)
    : TrialContext(context),
      plan_(std::move(plan)),
      message_count_(messages),
      ahead_(faults_of(plan_)),
      clock_runs_(!is_tracked() || (groups != nullptr && !has_clock()) ||
                  plan_.clock == processes::Clock::runs) {}

Trial::~Trial() {
    end_stretch(RecoveryHistory::Result::unknown);
    if (publisher_) gate.remove_client(publisher_->client);
}

processes::Record Trial::run() {
    began_ = moved_ = last_step_ = ticked_ = now();
    broker_time_ = sim::WallTime(std::chrono::duration_cast<sim::Duration>(
        std::chrono::system_clock::now().time_since_epoch() + pool.ahead()));
    broker_began_ = broker_time_;
    for (model::Protocol* const protocol : protocols)
        if (auto* const each = dynamic_cast<model::Broker*>(protocol)) each->rewind(broker_time_);
    gate.next_trial();
    effects.next_trial();
    for (model::Protocol* const protocol : protocols) protocol->next_trial();
    for (Worker& worker : pool.workers()) {
        worker.last_turn = 0;
        worker.in_hand.clear();
        worker.is_retrying = worker.must_read_again = worker.has_taken_probe = false;
        worker.has_seen_outage = worker.is_armed = false;
        worker.overshoot = 0ms;
        if (worker.child) record_.logs.push_back(worker.log);
        // A read may date from before time was skipped, when its worker still held a lock.
        if (message_count_ == 0 && is_tracked()) wake_readers(worker, false);
    }
    record_.broker = broker.name();
    if (groups) first_groups_ = groups->groups_of_source();
    page_.skip_output(record_);
    name_messages();

    // Every wait has its own limit. This one ends workers that make progress for ever.
    const auto limit = setup.start_timeout.value_or(60s) + (20 + message_count_) * setup.patience +
                       2 * processes::long_outage_time;
    while (!is_over_) {
        attend(waiting_for_);
        serve();
        note_missed_heartbeats();
        if (!seen.has_baseline) pool.find_other_servers(true);
        if (poll_timeout_ > 0ms && turns_.empty() && to_publish_.empty() && !is_over_)
            groups ? settle_groups() : settle();
        if (now() - began_ > limit && !is_over_)
            give_up(fmt::format("the workers were still busy after {} s", limit.count()));
    }
    page_.flush_output(record_, trial_time());
    if (paused_) resume();
    if (resumed_ && resumed_->first->child) resumed_->first->child->signal(SIGCONT);
    gate.end_outage();
    if (groups) pool.stop(pool.spare());
    pool.find_other_servers(is_baseline());
    for (const model::Protocol* const protocol : protocols)
        if (const auto* const each = dynamic_cast<const model::Broker*>(protocol))
            for (std::string& input : each->inputs())
                seen.inputs.emplace(std::move(input), each == &broker);
    record_.has_worker_clock = has_clock();
    record_.broker_redelivers = broker.tracks_deliveries();
    record_.is_of_producer = setup.is_producer;
    for (const model::Protocol* const protocol : protocols)
        if (protocol->is_cached_by_clients() &&
            seen.servers.contains(std::string(protocol->name())))
            record_.cached_servers.emplace(protocol->name());
    if (memory_full_) broker.heal(model::ServerFault::memory_full);
    if (slow_ && gate.find(slow_->first)) gate.answer(slow_->first);
    if (!message.is_ordered()) record_.order.clear();
    record_.took = std::chrono::duration_cast<std::chrono::microseconds>(now() - began_);
    return std::move(record_);
}

/// Serves whatever is there. Leaves `poll_timeout_` at 0 if more may be there at once.
void Trial::serve() {
    poll();
    if (is_over_) return;
    if (!take_turn()) return;
    poll_timeout_ = 0ms;
    // Workers that retry at once never let the trial settle, where lasting faults usually end.
    awaits_lasting_fault();
    if (outage_ && outage_left() <= 0ms) end_outage();
}

/// Serves everything but steps, which it collects in `turns_`.
void Trial::poll() {
    std::vector<int> descriptors = pool.descriptors();
    if (publisher_)
        for (const int descriptor : publisher_->child->descriptors())
            descriptors.push_back(descriptor);
    gate.poll(poll_timeout_, descriptors);
    // On a busy machine, looking at the workers too often takes the processor from them.
    const auto since_skip = std::chrono::ceil<std::chrono::microseconds>(now() - last_skip_);
    poll_timeout_ = is_skipping()
                        ? std::clamp<std::chrono::microseconds>(since_skip / 3, 300us, 5ms)
                    : quiet() < 100ms ? 2ms
                                      : 5ms;
    are_asleep_ = false;
    tick();
    pool.read_output();
    page_.read_output(record_, trial_time());
    check_for_exits();
    turns_.clear();
    if (publisher_) serve_publisher();
    if (publisher_ && publisher_->holds_workers && publisher_->first_write) return;

    // The worker that has waited longest gets the next message, as in a real broker.
    std::multimap<std::uint64_t, std::pair<ConnectionId, Worker*>> in_order;
    for (Worker& worker : pool.workers()) {
        worker.waiting.clear();
        worker.waits_for_messages = false;
        if (!worker.is_served()) continue;
        for (const ConnectionId id : gate.connections_of(worker.client))
            in_order.emplace(gate.find(id)->number - 1, std::pair(id, &worker));
    }
    for (const auto& [number, each] : in_order) serve_connection(each.first, *each.second);
    // A fault at a late step may have ended a worker or a connection meanwhile.
    const auto is_gone = [&](ConnectionId id) { return gate.find(id) == nullptr; };
    std::erase_if(turns_, [&](const Turn& turn) {
        return is_gone(turn.connection) || !turn.worker->is_served();
    });
    for (Worker& worker : pool.workers()) std::erase_if(worker.waiting, is_gone);
    if (resumed_) continue_resumed();
    if (broker.pushes()) catch_writes();
}

bool Trial::take_turn() {
    const auto& workers = pool.workers();
    if (turns_.empty() && to_publish_.empty()) return false;
    // Turns are given once every worker has shown its next request, so that their order does not
    // depend on which process was quicker.
    if (plan_.clock == processes::Clock::stands && (!groups || to_publish_.empty()) &&
        std::ranges::any_of(workers, [&](const Worker& each) { return awaits_next_request(each); }))
        return false;
    const auto next = std::ranges::min_element(turns_, {}, [&](const Turn& turn) {
        return std::tie(turn.worker->last_turn, turn.worker->name, turn.name,
                        exchanges_.at(turn.connection).messages);
    });
    // All messages but one come at once, so that a worker that takes batches gets one. The last
    // message comes while the workers are busy, except in a log, whose readers fetch ahead anyway.
    if (!to_publish_.empty() &&
        (groups || broker.pushes() || to_publish_.size() > 1 || next == turns_.end() ||
         producers_turn_ <= next->worker->last_turn)) {
        publish_next();
        return true;
    }
    const ConnectionId id = next->connection;
    Worker& worker = *next->worker;
    // The timeline of a finding shows between which steps an effect came.
    if (effects.runs_a_command() && !effects.is_slow() &&
        plan_.processes == processes::Processes::fresh)
        count_effects({});
    // A request that was served after this one had been queued may have changed what it will do.
    const model::Request* const request = gate.request(id);
    if (!request || request->item_ids != exchanges_.at(id).item_ids) return true;
    worker.waited += now() - std::max(gate.find(id)->asked_at, began_);
    const auto fault = begin_step(id, worker, *request, false);
    if (is_over_) return true;
    if (fault)
        inject(*fault, id, worker);
    else
        gate.execute(id);
    if (gate.find(id) && gate.find(id)->state == Gate::Connection::State::answered)
        finish_request(id, worker);
    return true;
}

bool Trial::awaits_next_request(const Worker& worker) const {
    // Requests of one process that belong together arrive within this time.
    constexpr auto together = 2ms;
    const auto silence = now() - worker.heard;
    if (!worker.is_served() || silence > 300ms) return false;
    // A member without partitions never shows a request.
    if (groups) return silence < together;
    const bool has_turn = std::ranges::count(turns_, &worker, &Turn::worker) > 0;
    const bool sleeps_between_polls =
        !worker.last_waiting && worker.in_hand.empty() && silence > 10ms;
    return silence < together || !(has_turn || is_idle(worker) || sleeps_between_polls);
}

void Trial::tick() {
    const Moment moment = now();
    const auto elapsed = moment - std::exchange(ticked_, moment);
    // While redeliver itself does not run, it may be what keeps a worker silent.
    pass_worker_time(std::min<Moment::duration>(elapsed, 100ms));
    if (!clock_runs_) return;
    set_broker_time(broker_time_ + std::chrono::duration_cast<sim::Duration>(elapsed));
    if (plan_.clock != processes::Clock::runs || !seen.shortest_threshold) return;
    // Once a message is old enough to be claimed, the waiting workers must get to look.
    for (const Worker& holder : pool.workers())
        for (const auto& [number, hold] : holder.in_hand) {
            if (moment - hold.since <= *seen.shortest_threshold + 2ms ||
                std::ranges::count(sought_, number) > 0)
                continue;
            sought_.push_back(number);
            for (Worker& worker : pool.workers()) wake_readers(worker, false);
        }
}

/// Redis beside Kafka follows the same clock.
void Trial::set_broker_time(sim::WallTime time) {
    broker_time_ = time;
    for (model::Protocol* const protocol : protocols)
        if (auto* const each = dynamic_cast<model::Broker*>(protocol)) each->set_time(time);
}

void Trial::count_effects(const std::function<void()>& meanwhile) {
    const processes::Effects before = record_.effects;
    const std::string problem = effects.count(record_, [&] {
        attend("the --effects command");
        if (meanwhile) meanwhile();
    });
    if (!problem.empty() && meanwhile && record_.effects.size() < expected_.size())
        give_up(problem);
    // No producer can avoid sending again what was not acknowledged.
    if (setup.is_producer) seen.has_resent |= forgive_duplicates(record_);
    Messages messages;
    for (const auto& [number, times] : record_.effects)
        if (!before.contains(number) || times > before.at(number)) messages.push_back(number);
    const auto& order = record_.order;
    std::ranges::stable_sort(messages, {}, [&](std::uint32_t number) {
        return std::ranges::find(order.rbegin(), order.rend(), number).base();
    });
    for (const std::uint32_t number : messages) {
        const auto is_by_worker = [&](const Event& event) {
            return event.message == number && !event.who.empty() &&
                   event.kind != Event::Kind::published;
        };
        const auto last =
            std::find_if(record_.events.rbegin(), record_.events.rend(), is_by_worker);
        const std::string who = last == record_.events.rend() ? "" : last->who;
        const std::uint32_t known = before.contains(number) ? before.at(number) : 0;
        if (known == 0) log_event(Event::Kind::took_effect, who, number, "takes effect");
        if (record_.effects.at(number) > 1)
            log_event(Event::Kind::took_effect, who, number, "takes effect again");
    }
}

void Trial::give_up(std::string why) {
    record_.ending = processes::Record::Ending::undecided;
    record_.why = std::move(why);
    is_over_ = true;
}

void Trial::repeat(std::string why) {
    must_be_repeated_ = true;
    give_up(std::move(why));
}

Event& Trial::log_event(Event::Kind kind, const std::string& who, std::uint32_t number,
                        std::string what) {
    const auto at = trial_time();
    // Time is skipped in many small steps, which become one event.
    if (kind != Event::Kind::time_passed) page_.flush_output(record_, at);
    record_.events.push_back({.kind = kind,
                              .at = at,
                              .who = who,
                              .message = number,
                              .what = std::move(what),
                              .broker_time = broker_time_ - broker_began_});
    log_tables();
    return record_.events.back();
}

void Trial::log_tables() {
    if (!std::exchange(are_tables_stale_, false)) return;
    if (item_count_ > PageRecorder::most_items || !page_.has_room_for_tables())
        record_.items_left_out = std::max<std::size_t>(item_count_, 1);
    else if (record_.items_left_out == 0)
        record_.events.back().tables = page_.keep(broker.tables(), record_.keys);
    if (record_.items_left_out > 0)
        record_.events.back().tables = std::make_shared<const std::vector<model::Table>>();
}

void Trial::log_request(Event& event, ConnectionId id) {
    using State = Gate::Connection::State;
    const Gate::Connection& connection = *gate.find(id);
    const auto line_of = [](const auto& part) {
        return part.line.empty() ? model::line_of_words(part.texts) : part.line;
    };
    event.server = connection.protocol->name();
    const model::Request* const request =
        connection.state == State::reading ? connection.protocol->request(id) : &connection.request;
    if (request) event.request = line_of(*request);
    if (connection.state == State::answered && !event.fault)
        event.reply = line_of(connection.reply);
}

std::chrono::microseconds Trial::trial_time() const {
    return std::chrono::duration_cast<std::chrono::microseconds>(now() - began_) + record_.skipped;
}

bool Trial::has_marked_workers() const {
    // A connection that an outage has closed fails only when the worker uses it again.
    for (const auto& [key, before] : cut_off_)
        for (const Worker& worker : pool.workers())
            if (worker.child && worker.client == key.first &&
                connections_to(worker, *key.second) < before)
                return true;
    // In real time, a member notices its broken connection only at its next heartbeat.
    if (groups && !has_clock() && !disturbed_.empty()) return true;
    // A worker may still be busy with a message that was left.
    return !probes_.empty() || has_lost_data_ || has_given_up_on_members_ ||
           has_missed_heartbeats_ || record_.ending == processes::Record::Ending::undecided ||
           ((!is_tracked() || groups || broker.tracks_deliveries()) &&
            record_.ending == processes::Record::Ending::unfinished);
}

std::vector<model::Place> Trial::used_places() {
    relocate();
    std::vector<model::Place> places;
    for (const auto& [number, list] : locations_)
        for (const processes::Location& location : list)
            places.push_back(
                {.kind = location.kind, .name = location.place, .database = location.database});
    return places;
}

}  // namespace redeliver::bridge
