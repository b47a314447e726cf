#include "tester/trial/caller.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/trial/flows/http_call.h"
#include "tester/trial/write_recorder.h"

namespace redeliver::tester {

void Caller::begin() {
    waiting_ = calls_of(trial_.plan, trial_.setup.request_count());
    if (const auto& fault = trial_.plan.fault; fault && has_early_rival())
        waiting_.push_back(rival_of(*fault));
    else if (fault && fault->fault == Fault::swapped)
        std::swap(waiting_.at(fault->at.request), waiting_.at(fault->at.request + 1));
    const std::vector<FlowRequest>& requests = trial_.setup.operation.requests;
    std::vector<std::string>& names = trial_.record.application.value().request_names;
    for (const FlowRequest& each : requests)
        names.push_back(names.empty() || each != requests.front() ? each.name
                                                                  : each.name + " with a new key");
    if (needs_other_key(trial_.plan)) ledger_.add_other_key();
    ledger_.at(1).is_published = true;
    send_next();
}

bool Caller::has_early_rival() const {
    return trial_.plan.has(Fault::backlog) || trial_.plan.staging.sends_rival_early;
}

Caller::BacklogPhase Caller::backlog_phase() const {
    if (!trial_.plan.has(Fault::backlog) || waiting_.size() > 1) return BacklogPhase::before;
    return is_done() ? BacklogPhase::sent : BacklogPhase::sending;
}

bool Caller::wants_retry() const {
    const std::vector<SentCall>& calls = trial_.record.application.value().calls;
    return trial_.plan.has(Fault::request_retried) && trial_.record.was_struck &&
           !calls.back().failure.empty() && retries_ < timing::retry_delays.size();
}

std::optional<Milliseconds> Caller::wait_before_next() const {
    const Record& record = trial_.record;
    if (!record.application || record.application->calls.empty()) return {};
    if (wants_retry())
        return is_running() ? timing::request_timeout : timing::retry_delays.at(retries_);
    if (is_running() || !record.application->request_failure.empty()) return {};
    const std::optional<PlannedFault>& fault = trial_.plan.fault;
    if (waiting_.empty() && (!trial_.plan.has(Fault::request_repeated) || record.was_struck))
        return {};
    if (backlog_phase() == BacklogPhase::sending) return Milliseconds::zero();
    // Its job then becomes due while the first one is held.
    if (has_early_rival() && waiting_.size() == 1) return timing::overlap_in_request;
    // The wait ends at the horizon.
    if (const Calls& order = trial_.plan.serial_order;
        !order.empty() && order.at(record.application->calls.size()).is_late)
        return timing::far_future;
    const bool follows_fault = fault && record.was_struck && is_request(fault->at) &&
                               fault->at.request == trial_.last_request;
    return follows_fault ? timing::between_requests_after_fault : timing::between_requests;
}

void Caller::send_next() {
    using Role = SentCall::Role;
    const std::vector<SentCall>& calls = trial_.record.application.value().calls;
    if (!calls.empty() && wants_retry()) {
        for (const auto& [worker, position] : std::exchange(running_, {}))
            trial_.pool.stop(trial_.pool.workers().at(worker));
        const auto leaves_trace = [](const auto& each) { return each.second.leaves_trace; };
        if (retries_++ == 0)
            trial_.record.application.value().has_failed_without_effect =
                trial_.writes != nullptr && trial_.writes->so_far(trial_.record).writes.empty() &&
                std::ranges::none_of(trial_.record.traits, leaves_trace);
        start(calls.size() - 1, std::string(retry_event));
    } else if (waiting_.empty()) {
        const Call call = {trial_.ahead.at(0).at.request};
        trial_.mark_fired(trial_.ahead.begin());
        log_fault(Fault::request_repeated);
        send({call, Role::repeat}, "is sent again");
    } else {
        send_waiting();
    }
}

void Caller::send_waiting() {
    using Role = SentCall::Role;
    const TrialPlan& plan = trial_.plan;
    const Call call = waiting_.front();
    waiting_.erase(waiting_.begin());
    Role role = plan.serial_order.empty() ? Role::in_order : Role::serial;
    if (has_early_rival() && waiting_.empty()) {
        role = Role::overlapping;
        if (plan.has(Fault::backlog)) log_fault(Fault::backlog);
    } else if (plan.has(Fault::swapped) && !waiting_.empty() && waiting_.front() < call) {
        role = Role::early;
        trial_.mark_fired(trial_.ahead.begin());
        log_fault(Fault::swapped);
    }
    // No fault is planned for the steps of these calls, so they get numbers of their own.
    trial_.last_request =
        call.request + (call.has_other_key || role == Role::overlapping ? most_requests : 0);
    // As behind a load balancer, which gives each replica its turn.
    if (plan.has(Fault::second_replica)) trial_.pool.prefer_last_replica(call.request % 2 == 1);
    send({call, role}, "starts");
}

void Caller::log_fault(Fault fault) {
    Event& event = timeline_.log(Event::Kind::other_fault, "", 1,
                                 fmt::format("{}: {}", fault.name, idle_step));
    event.fault = fault;
    event.sentence = first_row(fault).sentence;
}

Milliseconds Caller::send_rival() {
    const PlannedFault& fault = trial_.plan.fault.value();
    if (has_early_rival() && waiting_.empty()) return timing::overlap_in_job;
    const bool is_in_request = is_running();
    const auto lead = std::chrono::ceil<Milliseconds>(trial_.time() - sent_at_);
    // In a case that was edited by hand, the step may come before its request.
    waiting_.clear();
    trial_.pool.prefer_last_replica(trial_.plan.replicated.has_value());
    const bool follows = fault.rival == Rival::next_request && !is_in_request;
    send({.call = rival_of(fault),
          .role = follows ? SentCall::Role::following : SentCall::Role::overlapping,
          .meets_timer = !is_in_request && lead > timing::between_requests},
         "starts");
    return std::min(lead + (is_in_request ? timing::overlap_in_request : timing::overlap_in_job),
                    timing::longest_overlap);
}

void Caller::send(SentCall call, std::string what) {
    std::vector<SentCall>& calls = trial_.record.application.value().calls;
    if (trial_.setup.requests.size() > 1)
        what += fmt::format(" (request {})", call.call.request + 1);
    if (trial_.setup.has_flows())
        what += fmt::format(" ({})",
                            trial_.record.application.value().request_names.at(call.call.request));
    if (call.call.has_other_key) what += " with another key";
    calls.push_back(std::move(call));
    start(calls.size() - 1, std::move(what));
}

void Caller::start(std::size_t position, std::string what) {
    SentCall& sent = trial_.record.application.value().calls.at(position);
    std::vector<Worker>& workers = trial_.pool.workers();
    const auto worker =
        std::ranges::find(workers, sent.is_rival() ? rival_name : request_name, &Worker::name);
    sim::ensure(worker != workers.end() && !worker->child, "each call has a free slot");
    const std::string key = trial_.record.keys.at(sent.call.has_other_key ? 1 : 0);
    if (trial_.setup.has_flows())
        trial_.pool.start(*worker, {}, {}, &trial_.prepared_calls->at(sent.call));
    else
        trial_.pool.start(*worker, {{"{key}", key}, {"{keys}", key}},
                          trial_.setup.requests.at(sent.call.request));
    worker->state = Worker::State::working;
    worker->is_ready = true;
    trial_.record.logs.push_back(worker->log);
    running_[worker->index] = position;
    if (trial_.writes) trial_.writes->forget_answer(position);
    sent.failure = never_ends;
    update_failure();
    sent_at_ = trial_.time();
    trial_.progress.moved = trial_.now();
    trial_.memory.restart_waits();
    timeline_.log(Event::Kind::published, worker->name, 1, std::move(what));
}

void Caller::note_exit(const Worker& worker, const Child::End& end) {
    ApplicationResult& result = trial_.record.application.value();
    std::string failure = end.code != 0 || end.signal != 0 ? text(end) : "";
    result.http_status = trial_.gate.http_status(worker.client);
    if (const auto running = running_.extract(worker.index)) {
        if (trial_.setup.has_flows() && !failure.empty()) {
            const bool has_reply = result.http_status != 0 && result.http_status != no_http_reply;
            failure = has_reply && is_error_reply(*trial_.gate.http_reply(worker.client))
                          ? status_text(*trial_.gate.http_reply(worker.client))
                          : "no complete reply";
        }
        SentCall& sent = result.calls.at(running.mapped());
        sent.failure = failure;
        if (sent.role == SentCall::Role::early && !failure.empty())
            waiting_.insert(waiting_.begin() + 1, sent.call);
        if (has_early_rival() && is_done()) trial_.last_request = sent.call.request;
        if (trial_.writes && result.http_status != 0 && result.http_status != no_http_reply)
            trial_.writes->add_answer(
                {.call = running.mapped(),
                 .request = sent.call.request,
                 .status = result.http_status,
                 .cells = cells_of_answer(*trial_.gate.http_reply(worker.client))});
        result.is_retried_in_vain = !failure.empty() && retries_ == timing::retry_delays.size();
        update_failure();
    } else {
        result.request_failure = failure;
    }
    timeline_.log(Event::Kind::stopped, worker.name, trial_.message_count,
                  failure.empty() ? "succeeds" : "fails with " + failure);
}

bool Caller::has_waiting_flow() const {
    const FlowTap* const tap = trial_.gate.tap();
    return tap != nullptr && (tap->has_waiting() || tap->is_done());
}

void Caller::advance_flow() {
    trial_.progress.moved = trial_.now();
    if (FlowTap& tap = *trial_.gate.tap(); tap.has_waiting()) return tap.release_next();
    trial_.pool.stop(*std::ranges::find(trial_.pool.workers(), prepare_name, &Worker::service));
    // The jobs of its last request get the whole time to settle.
    trial_.memory.restart_waits();
}

void Caller::update_failure() {
    ApplicationResult& result = trial_.record.application.value();
    result.request_failure.clear();
    for (const SentCall& each : result.calls)
        if (!each.failure.empty() && (each.role == SentCall::Role::in_order || each.is_rival()))
            result.request_failure = each.failure;
}

}  // namespace redeliver::tester
