#include "tester/trial/requests.h"
#include "tester/trial/state/worker_writes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

using RequestRole = model::Request::Role;
using Meaning = model::Request::Meaning;
using Skipped = RequestHistory::Skipped;

constexpr std::size_t max_shapes = 10'000;

/// Whether the statement only prepares the next one.
bool only_prepares(const model::Request& request) {
    static const std::set<std::string, std::less<>> preparations = {
        "BEGIN", "DEALLOCATE", "DISCARD", "LISTEN", "RELEASE",
        "RESET", "SAVEPOINT",  "SET",     "SHOW",   "USE"};
    return request.target.empty() && preparations.contains(request.name);
}

bool subscribes(const model::Request& request) {
    const std::string_view verb = std::string_view(request.name).substr(0, request.name.find(' '));
    return request.joins_group || verb == "LISTEN" ||
           (verb.ends_with("SUBSCRIBE") && !verb.ends_with("UNSUBSCRIBE"));
}

}  // namespace

void Requests::observe(ConnectionId id, Worker& worker, const model::Request& request) {
    const Gate::Connection& connection = trial_.gate.at(id);
    exchanges_[id] = {.number = connection.number, .shape = shape_of(request)};
    if (worker.stack_log && trial_.servers.style_of(*connection.server).pushes &&
        request.meaning == Meaning::reads) {
        // A push comes without any write of the worker.
        exchanges_[id].stacks = worker.stack_log->subscriptions(connection.client_port);
    } else if (worker.stack_log) {
        const auto& stacks = exchanges_[id].stacks = worker.stack_log->take(connection.client_port);
        if (request.joins_group) worker.stack_log->note_subscription(connection.client_port);
        if (request.role == RequestRole::waiting)
            trial_.record.poll_stacks.insert(stacks.begin(), stacks.end());
    }
    if (subscribes(request)) worker.subscriptions.insert(id);
    trial_.seen.servers.emplace(connection.server->name());
    if (connection.server == &trial_.broker_of(worker)) trial_.pool.check_reach(worker, connection);
    if (id > worker.last_connection) trial_.pool.add_to_clock(worker, connection);
    worker.last_connection = std::max(worker.last_connection, id);
    check_guess(*connection.server, request);

    if (shapes_.size() < max_shapes && shapes_.insert(exchanges_[id].shape).second)
        trial_.progress.note_novelty();
    if (trial_.setup.is_application())
        observe_service(*connection.server, worker, request);
    else if (trial_.is_start_up())
        trial_.seen.requests.add_background(request);
    for (const std::string& text : request.texts) trial_.numbers.avoid(text);
    worker.has_read |= worker.style.has_groups
                           ? request.joins_group
                           : request.meaning == Meaning::reads ||
                                 trial_.calibration.fetches.contains(request.name);
    note_claim(worker, request);
    if (!is_read(worker, request)) return;
    worker.has_read_since_jump = true;
    ++worker.reads;
}

void Requests::observe_service(const model::Server& server, const Worker& worker,
                               const model::Request& request) {
    if (trial_.plan.idle_for.count() > 0 && request.role == RequestRole::ordinary)
        trial_.seen.requests.add_background(request);
    const bool consumes = request.joins_group || request.meaning == Meaning::reads;
    if (consumes && trial_.servers.is_broker(server) && &server != &trial_.broker_of(worker))
        trial_.pool.set_broker(worker.service, server);
}

/// Whether the request comes from a service that has started, in a trial that gives it work.
bool Requests::is_at_work(ConnectionId id, const Worker& worker,
                          const model::Request& request) const {
    if (trial_.plan.only_watches_schedule()) return false;
    // A scheduler may catch up on a run as soon as it starts, and a new replica may find a job.
    const RequestHistory& history = trial_.seen.requests;
    const auto is_of_job = [&] {
        return request.access == model::Access::commits ? transactions_.contains(id)
                                                        : history.is_of_job(shape_of(request));
    };
    const bool catches_up =
        !worker.is_ready &&
        ((trial_.setup.is_scheduled && history.is_scheduled(shape_of(request))) ||
         (trial_.setup.is_application() && trial_.plan.fault && is_of_job()));
    // A consumer that has restarted may get its message before anybody has seen it rest.
    return (worker.is_ready || worker.has_read || catches_up) && !worker.is_request &&
           request.role == RequestRole::ordinary;
}

/// A fault at a statement that only prepares the next one shows nothing new. If it turns out to
/// commit something, as MySQL's `SET autocommit=1` does, it becomes a late step.
bool Requests::may_be_work(ConnectionId id, const Worker& worker,
                           const model::Request& request) const {
    return is_at_work(id, worker, request) && !only_prepares(request);
}

bool Requests::names_job(ConnectionId id, const model::Request& request) const {
    return trial_.servers.is_broker(*trial_.gate.at(id).server) &&
           (job_ids_.are_in(request.texts) || job_ids_.are_in(request.item_ids));
}

void Requests::learn_from_step(ConnectionId id) {
    const Gate::Connection& connection = trial_.gate.at(id);
    const model::Request& request = connection.request;
    const Exchange& exchange = exchanges_.at(id);
    RequestHistory& history = trial_.seen.requests;
    if (trial_.is_baseline() && trial_.record.traits.at(exchange.step.value()).is_job)
        history.add_of_job(exchange.shape);
    if (!trial_.servers.is_broker(*connection.server)) return;
    if (history.is_background(exchange.shape))
        for (const auto* const texts : {&request.texts, &request.item_ids, &connection.reply.texts})
            job_ids_.count_use(*texts);
    else if (connection.reply.changed_data)
        job_ids_.learn(request.texts, history.common_ids());
    if (request.meaning == Meaning::reads) job_ids_.add(request.item_ids);
}

void Requests::check_guess(const model::Server& server, const model::Request& request) const {
    model::Server& entry = trial_.servers.entry();
    if (!trial_.topology.is_entry_guessed || trial_.calibration.has_baseline || &server == &entry)
        return;
    const bool is_confirmed = trial_.entry_style().is_tracked && entry.inbox()->can_publish();
    if (!is_confirmed && (trial_.setup.is_producer ? request.produces : request.joins_group))
        throw WrongGuess(server.name());
}

void Requests::note_claim(Worker& worker, const model::Request& request) {
    Calibration& known = trial_.calibration;
    Progress& progress = trial_.progress;
    const bool only_lists = request.meaning == Meaning::lists_pending;
    if (request.idle_threshold || request.meaning == Meaning::claims || only_lists)
        progress.has_looked = known.has_claims = true;
    if (only_lists) {
        progress.has_onlooker |= progress.idle_jumps > 0;
        // What it does with these messages next is recovery, and not work that was under way.
        for (auto& [message, hold] : worker.in_hand) hold.is_outdated = false;
    }
    if (!request.idle_threshold) return;
    const Milliseconds threshold = *request.idle_threshold;
    if (threshold > Milliseconds::zero())
        known.longest_threshold = std::max(known.longest_threshold.value_or(threshold), threshold);
    if (!only_lists)
        known.shortest_threshold =
            std::min(known.shortest_threshold.value_or(threshold), threshold);
}

/// Whether it asks for the trial's messages.
bool Requests::is_read(const Worker& worker, const model::Request& request) const {
    if (trial_.setup.is_application())
        return request.role == RequestRole::waiting || request.meaning == Meaning::reads;
    if (worker.style.is_tracked) return request.reads_published;
    return request.role == RequestRole::waiting ||
           (!trial_.calibration.blocks && trial_.calibration.fetches.contains(request.name));
}

void Requests::attribute(ConnectionId id, const Worker& worker, const model::Request& request) {
    Exchange& exchange = exchanges_.at(id);
    const RequestHistory& history = trial_.seen.requests;
    exchange.item_ids = request.item_ids;
    if (!request.continues_transaction) transactions_.erase(id);
    if (request.role != RequestRole::ordinary || !ledger_.has_messages()) {
        exchange.messages.clear();
        return;
    }
    if (trial_.setup.is_application()) {
        const bool is_work =
            may_be_work(id, worker, request) &&
            (transactions_.contains(id) ||
             (history.is_background(exchange.shape) && names_job(id, request)) ||
             (!history.is_background(exchange.shape) && request.name != "ROLLBACK"));
        exchange.messages = is_work ? Messages{1} : Messages();
        if (is_work) transactions_[id] = {exchange.messages, false};
        return;
    }
    exchange.messages = ledger_.tracker().named_by(request);
    std::erase_if(exchange.messages,
                  [&](auto message) { return trial_.record.unpublished.contains(message); });
    exchange.is_inferred = false;
    if (!exchange.messages.empty()) {
        transactions_[id] = {exchange.messages, false};
    } else if (const auto open = transactions_.find(id); open != transactions_.end()) {
        // What follows in a transaction is about the same message, and its commit most of all.
        exchange.messages = open->second.messages;
        exchange.is_inferred = open->second.is_inferred;
    } else if (ledger_.is_single() && trial_.plan.fault && !history.is_background(exchange.shape) &&
               history.is_inferred_step(inferred_name(request))) {
        exchange.messages = ledger_.published();
        exchange.is_inferred = true;
        transactions_[id] = {exchange.messages, true};
    }
}

bool Requests::keeps_waiting(ConnectionId id, Worker& worker, const model::Request& request) {
    const Gate::Connection& connection = trial_.gate.at(id);
    worker.last_waiting = trial_.now();
    worker.has_read |= !worker.style.has_groups;
    trial_.calibration.blocks = true;
    if (connection.has_left) {
        trial_.gate.cut(id);
        return true;
    }
    // The server's clock may stand still, but the client's own timeouts do not.
    if (request.timeout &&
        trial_.now() - connection.asked_at + connection.skipped >= *request.timeout)
        return false;
    if (is_read(worker, request)) worker.has_read_since_jump = worker.waits_for_messages = true;
    worker.waiting.push_back(id);
    return true;
}

bool Requests::slows_loop(ConnectionId id, Worker& worker) {
    const Gate::Connection& connection = trial_.gate.at(id);
    if (!loop_.is_slowed(exchanges_.at(id).shape) ||
        trial_.now() - connection.asked_at + connection.skipped >= timing::requeue_delay)
        return false;
    trial_.slowed_requests.insert_or_assign(id, connection.number);
    worker.waiting.push_back(id);
    return true;
}

bool Requests::is_step(ConnectionId id, const Worker& worker, const model::Request& request) {
    Exchange& exchange = exchanges_.at(id);
    if (exchange.messages.empty() || request.role != RequestRole::ordinary) return false;
    if (const auto& fault = trial_.faults.recurring;
        fault && last_step(exchange, worker, request).repeats(fault->at)) {
        if (fault->times < fault->most) return true;
        if (fault->times == most_failed_attempts) {
            ledger_.end_in_loop(fault->at.message);
            return false;
        }
    }
    // Asking again and again for something that does not change is a poll, whatever it names.
    const auto fruitless = fruitless_.find({worker.client, exchange.shape, exchange.messages});
    if (fruitless != fruitless_.end() && fruitless->second.times >= 2) return false;
    const Step last = last_step(exchange, worker, request);
    const bool may_repeat = last.occurrence < max_occurrences(exchange);
    // A few attempts of a job with such a loop reach the limit, although each of them ends.
    constexpr std::uint32_t long_loop = 10;
    if (const auto traits = trial_.record.traits.find(last);
        trial_.is_baseline() && last.occurrence >= long_loop &&
        traits != trial_.record.traits.end() && traits->second.is_for_store())
        trial_.calibration.frequent.insert(last.command);
    exchange.is_in_loop = !exchange.is_inferred && loop_.includes(last, exchange.shape, may_repeat);
    if (may_repeat || exchange.is_in_loop) return !exchange.is_in_loop;
    if (worker.style.redelivers && last.message == trial_.record.poison) {
        ledger_.end_in_loop(last.message);
        return false;
    }
    std::set<std::string>& frequent = trial_.calibration.frequent;
    const bool is_delivery =
        request.meaning == Meaning::reads || request.meaning == Meaning::claims;
    if (!is_delivery && (trial_.is_baseline() || exchange.is_inferred))
        frequent.insert(last.command);
    if (!frequent.contains(last.command))
        trial_.give_up(fmt::format(
            "a worker sends {} for one message again and again, and gets no further", last.name()));
    if (!trial_.plan.has(Fault::always_fails))
        trial_.seen.requests.add_skipped(last.command, Skipped::repeated);
    return false;
}

bool Requests::is_late_step(ConnectionId id, const Worker& worker, const Messages& moved) {
    const model::Request& request = trial_.gate.at(id).request;
    const model::Response& reply = trial_.gate.at(id).reply;
    RequestHistory& history = trial_.seen.requests;
    Exchange& exchange = exchanges_.at(id);
    Messages messages = exchange.messages;
    if (!messages.empty()) {
        // It was taken for a poll or a repeat.
        const auto last = fruitless_.find({worker.client, exchange.shape, messages});
        if (last == fruitless_.end() ||
            (!reply.changed_data && last->second.last_reply == masked(reply.content)))
            return false;
    } else if (trial_.setup.is_application()) {
        const bool is_background = history.is_background(exchange.shape);
        const bool brings_job = reply.changed_data && job_ids_.are_in(reply.texts) &&
                                trial_.servers.is_broker(*trial_.gate.at(id).server);
        if (is_background && !brings_job && history.is_idle_reply(exchange.shape, reply))
            return false;
        if (reply.changed_data ? !is_at_work(id, worker, request)
                               : !is_background || !may_be_work(id, worker, request))
            return false;
        messages = {1};
    } else if (messages = moved; messages.empty()) {
        // A query or a poll also returns messages that other workers are processing.
        messages = ledger_.tracker().named_by(reply);
        std::erase_if(messages, [&](auto message) {
            return ledger_.is_with_live_worker(message) || !ledger_.at(message).is_published;
        });
    }
    if (messages.empty() && request.role == RequestRole::ordinary && !trial_.plan.fault &&
        !history.is_background(exchange.shape)) {
        const bool is_new = history.is_new(request, reply);
        if (ledger_.is_single() && (is_new || reply.changed_data)) {
            messages = ledger_.published();
            exchange.is_inferred = true;
        }
    }
    if (messages.empty()) return false;
    exchange.messages = std::move(messages);
    transactions_[id] = {exchange.messages, exchange.is_inferred};
    const Step last = last_step(exchange, worker, request);
    const bool may_repeat = last.occurrence < max_occurrences(exchange);
    exchange.is_in_loop = !exchange.is_inferred && loop_.includes(last, exchange.shape, may_repeat);
    if (may_repeat || exchange.is_in_loop) return !exchange.is_in_loop;
    if (!trial_.plan.has(Fault::always_fails)) history.add_skipped(last.command, Skipped::repeated);
    return false;
}

/// A write that follows a long silence begins a run, and the jumps start small again while that run
/// goes on. A heartbeat has no such silence.
void Requests::note_watched(const std::string& shape, const model::Response& reply) {
    constexpr std::ptrdiff_t longest_run = 500;
    const auto now = std::chrono::floor<Milliseconds>(trial_.time());
    std::vector<Milliseconds>& times =
        trial_.record.request_times[{shape, kind_of_reply(shape, reply)}];
    if (!times.empty() && now - times.back() < timing::least_jump) return;
    times.push_back(now);
    const Milliseconds jump = timing::watch_jump(now);
    for (auto time = times.rbegin();
         reply.changed_data && time != times.rend() && time - times.rbegin() < longest_run;
         ++time) {
        const Milliseconds silence = *time - (time + 1 == times.rend() ? Milliseconds() : time[1]);
        if (silence > 2 * jump) return trial_.memory.restart_waits();
        if (silence > std::min(jump / 2, timing::around_run)) return;
    }
}

void Requests::count_skipped(ConnectionId id, Worker& worker) {
    const Gate::Connection& connection = trial_.gate.at(id);
    const model::Request& request = connection.request;
    const Exchange& exchange = exchanges_.at(id);
    Calibration& known = trial_.calibration;
    RequestHistory& history = trial_.seen.requests;
    if (worker.is_request) {
        // The command may add the job by itself.
        if (connection.reply.changed_data && trial_.servers.is_broker(*connection.server))
            job_ids_.learn(request.texts, history.common_ids());
        return;
    }
    if (trial_.plan.only_watches_schedule()) note_watched(exchange.shape, connection.reply);
    if (trial_.plan.idle_for.count() > 0) {
        history.add_idle_reply(exchange.shape, connection.reply);
        // A read that was waiting when it came may have got a scheduled job since.
        if (trial_.setup.is_application() && request.role == RequestRole::ordinary)
            history.add_background(request);
    }
    const bool is_background = history.is_background(exchange.shape);
    if (is_background && trial_.is_baseline() && trial_.setup.is_application()) {
        const auto [times, is_new] = poll_times_.try_emplace({worker.client, exchange.shape});
        const auto interval = trial_.time() - std::exchange(times->second.last, trial_.time());
        times->second.is_quick |=
            !is_new && interval > timing::lull && interval <= timing::prompt_reaction;
    }
    const bool is_named = !exchange.messages.empty();
    const bool is_poll = request.role != RequestRole::ordinary ||
                         known.fetches.contains(request.name) || exchange.is_in_loop;
    if (worker.polls.size() > max_shapes) worker.polls.clear();
    const std::uint32_t repeats = ++worker.polls[exchange.shape];
    const std::string name = is_named ? name_of(exchange, request) : request.name;

    // Work that is no step still shows that the worker is busy. Only a write about a message counts
    // for ever: anything else that repeats may be a heartbeat.
    const bool may_have_message = !known.has_baseline || !worker.touched.empty();
    const bool is_work = ledger_.has_messages() && !is_poll && !is_background &&
                         (is_named ? connection.reply.changed_data
                                   : repeats <= 3 && !trial_.progress.is_skipping() &&
                                         (may_have_message || !trial_.pool.has_clock()));
    if (is_work) trial_.progress.moved = trial_.now();
    if (is_work || repeats == 1) worker.heard = trial_.now();
    if (!is_work) worker.repeats = std::max(worker.repeats, repeats);
    // A pool checks its connections with statements that name no table.
    const bool names_place = request.name.contains(' ');
    if (!is_work && repeats > 3) {
        worker.account.add_poll();
        trial_.seen.polls_database |= !connection.server->has_own_clock() &&
                                      !connection.server->has_skipped_time_of_day() && names_place;
    }
    const std::string_view server = connection.server->name();
    if (is_background && names_place &&
        (server == "PostgreSQL" || server == "MySQL" || server == "MongoDB"))
        trial_.seen.background_statements.insert(inferred_name(request));
    // A heartbeat can pass for an inferred step, and must not excuse a worker that is deaf.
    if (!is_work && is_named && (!exchange.is_inferred || !worker.in_hand.empty()))
        worker.is_retrying = true;
    trial_.progress.has_background |= !is_poll || request.is_script;
    if (trial_.is_baseline() && is_work)
        known.slowest_request =
            std::max(known.slowest_request,
                     std::chrono::ceil<Milliseconds>(trial_.now() - connection.asked_at));

    if (exchange.is_in_loop) {
        if (connection.reply.changed_data && history.is_of_job(exchange.shape))
            loop_.note_job_taken();
        return history.add_skipped(name, Skipped::repeated);
    }
    if (only_prepares(request)) return;
    if (is_poll || (is_named && !is_work))
        history.add_skipped(name, Skipped::poll);
    else if (!worker.is_ready)
        history.add_skipped(name, Skipped::start_up);
    else if (!is_named)
        history.add_skipped(inferred_name(request),
                            is_background ? Skipped::background : Skipped::no_message);
}

bool Requests::is_polled_quickly(const Worker& worker, const Exchange& exchange) const {
    const auto times = poll_times_.find({worker.client, exchange.shape});
    return times != poll_times_.end() && times->second.is_quick;
}

void Requests::note_write_without_step(ConnectionId id, const Worker& worker) {
    const Gate::Connection& connection = trial_.gate.at(id);
    const Exchange& exchange = exchanges_.at(id);
    // Among several messages, a write that names none cannot be a step. It is one in a trial with a
    // single message.
    const bool could_be_step = trial_.setup.is_application() || ledger_.is_single();
    if (could_be_step && trial_.is_baseline() && ledger_.has_messages() &&
        is_at_work(id, worker, connection.request) &&
        !trial_.seen.requests.is_background(exchange.shape))
        trial_.seen.writes_without_step.insert(
            Step{.command = name_of(exchange, connection.request), .service = worker.service}
                .name());
}

/// A store's log has the last word, because the reply to a function call shows no write.
void Requests::note_logged_write(ConnectionId id) {
    const Gate::Connection& connection = trial_.gate.at(id);
    const Store* const store = trial_.servers.store_of(*connection.server);
    if (FlowTap* const tap = trial_.gate.tap();
        tap && store != nullptr && store->has_write_log() && !connection.reply.changed_data)
        tap->note_change();
}

void Requests::note_writes(ConnectionId id, const Worker& worker) {
    const Gate::Connection& connection = trial_.gate.at(id);
    ledger_.query_results().note(connection);
    // Another service may still be at the job of an earlier request.
    const auto is_called_sender = [&](const Worker& each) {
        return each.client == connection.client &&
               trial_.pool.called_services().contains(each.service);
    };
    if (FlowTap* const tap = trial_.gate.tap();
        tap && connection.reply.changed_data && !connection.server->leads_to_service() &&
        !trial_.seen.requests.is_background(exchanges_.at(id).shape) &&
        std::ranges::any_of(trial_.pool.workers(), is_called_sender))
        tap->note_write();
    if (trial_.worker_writes == nullptr || trial_.is_start_up()) return;
    const Exchange& exchange = exchanges_.at(id);
    // What comes between two jumps of the clock, and names no message, comes from a timer.
    const bool is_background =
        exchange.messages.empty() &&
        (!ledger_.has_messages() || trial_.seen.requests.is_background(exchange.shape) ||
         trial_.progress.is_skipping());
    trial_.worker_writes->note(trial_, ledger_.tracker(), id,
                               {worker.name, ledger_.published().size(), is_background});
}

Step Requests::last_step(const Exchange& exchange, const Worker& worker,
                         const model::Request& request) {
    Step step = {.command = name_of(exchange, request),
                 .message = exchange.messages.empty() ? 0 : exchange.messages.front(),
                 .is_inferred = exchange.is_inferred,
                 .service = worker.service,
                 .request = trial_.last_request};
    step.occurrence = occurrences_[step];
    return step;
}

Step Requests::next_step(const Exchange& exchange, const Worker& worker,
                         const model::Request& request) {
    Step step = last_step(exchange, worker, request);
    step.occurrence = 1;
    step.occurrence = ++occurrences_[step];
    return step;
}

void Requests::note_fruitless(const Exchange& exchange, const Worker& worker,
                              const model::Response& reply) {
    Fruitless& fruitless = fruitless_[{worker.client, exchange.shape, exchange.messages}];
    fruitless.times += exchange.fault_after ? 0 : 1;
    fruitless.last_reply = masked(reply.content);
}

/// How many steps of one name a message may have. A batch of rows repeats one statement thousands
/// of times, and each repeat would cost a trial for every kind of fault.
std::uint32_t Requests::max_occurrences(const Exchange& exchange) const {
    constexpr std::uint32_t usual = 50;
    if (exchange.is_inferred) return 3;
    // The trial has a fixed length, and every run repeats the steps.
    if (trial_.setup.is_scheduled) return usual * (usual + trial_.progress.rounds);
    // Retries during an outage or after skipped time are no sign of a loop.
    return usual + 3 * trial_.progress.rounds + trial_.faults.steps_in_fault +
           (trial_.faults.recurring ? usual * trial_.faults.recurring->times : 0) +
           (trial_.faults.has_had_outage ? usual : 0);
}

std::string Requests::name_of(const Exchange& exchange, const model::Request& request) {
    const bool names_no_place = !request.name.contains(' ');
    if (exchange.is_inferred || (trial_.setup.is_application() && names_no_place))
        return inferred_name(request);
    const bool has_path = path_start(request.name) != std::string::npos;
    return has_path ? trial_.effects.place_name(ledger_.tracker().generalised(request.name))
                    : request.name;
}

}  // namespace redeliver::tester
