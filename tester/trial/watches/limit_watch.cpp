#include "tester/trial/watches/limit_watch.h"

#include <algorithm>
#include <utility>

namespace redeliver::tester {

using FaultEnd = LastingFault::End;

void LimitWatch::begin(model::Server& server, const Worker& worker) {
    server_ = &server;
    began_ = trial_.time();
    start_ = trial_.progress;
    seen_events_ = trial_.record.events.size();
    counted_jumps_ = start_.jumps;
    trial_.faults.open_end = {.began = start_.skipped, .last_attempt = start_.skipped};
    trial_.record.lasting = {
        .server = std::string(server.name()), .worker = worker.name, .service = worker.service};
}

void LimitWatch::begin_outage(model::Server& server, const Worker& worker) {
    begin(server, worker);
    has_new_connects();
}

void LimitWatch::begin_reply(ConnectionId id, const Step& step, const Worker& worker,
                             bool is_asked_for) {
    begin(*trial_.gate.at(id).server, worker);
    connection_ = id;
    const std::vector<Event>& events = trial_.record.events;
    call_ = *std::ranges::find(events.rbegin(), events.rend(), step.command, &Event::what);
    trial_.record.lasting->call = step.command;
    trial_.record.lasting->is_strict = is_asked_for_ = is_asked_for;
}

LastingFault::Time LimitWatch::elapsed() const {
    const auto time = std::chrono::floor<Milliseconds>(trial_.time() - began_);
    return {time, call_ ? time : time - lateness_};
}

void LimitWatch::attend() {
    if (!trial_.faults.open_end) return;
    ActiveFaults::OpenEnd& fault = *trial_.faults.open_end;
    const Progress& progress = trial_.progress;
    const std::vector<Event>& events = trial_.record.events;
    for (; seen_events_ < events.size(); ++seen_events_) look_at(events[seen_events_]);
    if (call_) {
        // A client's timeout beyond the idle threshold is a limit, also with --only slow.
        const auto threshold = trial_.calibration.longest_threshold;
        if (!fault.has_reacted &&
            elapsed().measured > threshold.value_or(trial_.setup.patience) + timing::margin)
            trial_.record.lasting.value().is_strict = false;
        const Gate::Connection* const connection = trial_.gate.find(connection_);
        if (connection == nullptr || connection->has_left) react(FaultEnd::call_given_up);
    } else if (has_new_connects()) {
        note_attempt(last_connect_);
    }
    trial_.faults.steps_in_fault = static_cast<std::uint32_t>(progress.steps - start_.steps);
    if (!fault.coarse_since &&
        progress.jumps - start_.jumps + trial_.faults.steps_in_fault / 2 > Progress::enough_timers)
        fault.coarse_since = progress.skipped;
}

void LimitWatch::look_at(const Event& event) {
    LastingFault& lasting = trial_.record.lasting.value();
    if (event.kind == Event::Kind::ended && event.who == lasting.worker) react(FaultEnd::exit);
    if (event.message == 0 || event.who.empty()) return;
    if (!call_) return note_attempt(last_step_);
    // A job may send several such calls side by side.
    const bool is_same_call = event.request == call_->request || event.at - began_ > timing::margin;
    if (event.what != call_->what || event.service != call_->service || !is_same_call ||
        trial_.faults.open_end.value().has_reacted)
        return;
    lasting.repeated_by = event.who;
    lasting.is_strict = is_asked_for_;
    react(FaultEnd::call_repeated);
}

void LimitWatch::note_attempt(std::optional<LastingFault::Time>& last) {
    const Progress& progress = trial_.progress;
    if (std::exchange(counted_jumps_, progress.jumps) != progress.jumps)
        lateness_ += progress.last_excess;
    last = elapsed();
    trial_.faults.open_end.value().last_attempt = progress.skipped;
}

bool LimitWatch::has_new_connects() {
    bool has_any = false;
    for (const Worker& worker : trial_.pool.workers()) {
        if (!worker.child || !worker.clock || worker.is_request) continue;
        std::uint32_t count = 0;
        for (const std::uint16_t port : trial_.gate.ports_of(worker.client, *server_))
            count += worker.clock->connects(port);
        has_any |= std::exchange(connects_[worker.client], count) != count;
    }
    return has_any;
}

bool LimitWatch::finds_no_pause() {
    attend();
    if (!tester::finds_no_pause(trial_.progress, start_.steps)) return false;
    react(FaultEnd::no_pause);
    return true;
}

void LimitWatch::react(FaultEnd end) {
    if (std::exchange(trial_.faults.open_end.value().has_reacted, true)) return;
    if (call_) server_->heal(Fault::slow_reply.name);
    trial_.record.lasting.value().end = end;
    trial_.record.lasting.value().length = elapsed();
}

void LimitWatch::end(FaultEnd otherwise) {
    attend();
    react(otherwise);
    trial_.faults.open_end.reset();
    steps_at_end_ = trial_.progress.steps;
    // A back-off may have grown as long as the outage.
    if (!call_)
        trial_.faults.least_horizon = std::max(trial_.faults.least_horizon, elapsed().measured);
}

/// A loop that connects again after the outage has never given up, whatever became of the work.
void LimitWatch::finish() {
    if (server_ == nullptr) return;
    if (trial_.faults.open_end) end(FaultEnd::horizon);
    if (call_ || trial_.progress.steps > steps_at_end_) return;
    // A step after the last attempt to connect, such as the acknowledgement, cannot save the work.
    trial_.record.lasting.value().last_attempt =
        last_connect_ && !has_new_connects() ? last_connect_ : last_step_;
}

}  // namespace redeliver::tester
