// Whether every worker still takes messages.
//
// A worker that does not ask for messages within the horizon is only a suspect: it may be a
// standby, or wait for a notification. So the other workers are stopped, and one more message is
// published as a probe. A suspect is deaf if nobody takes the probe.

#include <algorithm>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Event;

/// Called once when a request arrives, and again for as long as it waits.
void Trial::note_read(Worker& worker, const model::Request& request, bool is_new) {
    const bool is_waiting = request.role == model::Request::Role::waiting;
    const bool is_read = is_tracked()  ? request.reads_published
                         : seen.blocks ? is_waiting
                                       : is_waiting || seen.fetches.contains(request.name);
    if (!is_read) return;
    worker.has_read_since_skip = true;
    if (is_new)
        ++worker.reads;
    else
        worker.waits_for_messages = true;
}

bool Trial::is_listening(const Worker& worker) {
    // A single read may be the last thing that a worker does.
    return worker.waits_for_messages || worker.reads >= 2;
}

std::vector<Worker*> Trial::silent_workers(const Messages& left) {
    // Workers may go on reading and still not take a message.
    const bool is_one_ignored = std::ranges::any_of(left, [&](std::uint32_t number) {
        // A heartbeat can pass for an inferred step.
        return std::ranges::none_of(record_.steps,
                                    [&](const processes::Step& step) {
                                        return step.message == number && !step.is_inferred;
                                    }) &&
               (is_single_ || std::ranges::count(touched_, number,
                                                 &std::pair<ClientId, std::uint32_t>::second) == 0);
    });
    std::vector<Worker*> silent;
    for (Worker& worker : pool.workers()) {
        if (!worker.is_served() || worker.has_taken_probe) continue;
        const bool is_checked =
            (is_tracked() && worker.has_read && !seen.has_standby) || worker.must_read_again;
        if (is_one_ignored ? probes_.empty()
                           : is_checked && !worker.is_retrying && !is_listening(worker))
            silent.push_back(&worker);
    }
    return silent;
}

/// Returns false once all workers ask for messages, or have had every chance.
bool Trial::awaits_listeners() {
    const std::vector<Worker*> silent = silent_workers({});
    // In real time, `awaits_readers` has waited already.
    return !silent.empty() && has_clock() &&
           awaits_horizon(Awaited::readers, silent.front()->name + " to ask for messages again");
}

/// Returns false if the trial can end.
bool Trial::checks_for_deafness(const Messages& left) {
    if (!record_.deaf.empty()) return false;
    if (probes_.empty() && awaits_listeners()) return true;
    const std::vector<Worker*> silent = silent_workers(left);
    if (silent.empty()) return false;
    for (const Worker* const worker : silent)
        if (!is_listening(*worker) && blames_clock(*worker)) return true;
    for (Worker& worker : pool.workers()) {
        if (!worker.child || std::ranges::count(silent, &worker) > 0) continue;
        pool.stop(worker);
        has_stopped_listeners_ = true;
        log_event(Event::Kind::stopped, worker.name, 0,
                  "is stopped, to see whether the others work");
    }
    probes_.push_back(add_message(numbers.reserve(1), false, false));
    is_probing_ = true;
    // Only a request that shows the probe proves that a worker has taken it.
    is_single_ = false;
    end_stretch(RecoveryHistory::Result::unknown);
    publish({probes_.back()});
    return true;
}

bool Trial::awaits_probe() {
    if (!is_probing_) return false;
    if (is_with_live_worker(probes_.back()) ||
        std::ranges::none_of(pool.workers(), &Worker::is_served)) {
        seen.has_standby = true;
        return is_probing_ = false;
    }
    const std::string what = "a worker to take " + record_.keys[probes_.back() - 1];
    // In real time, it must outlast a long back-off.
    const auto limit = std::max<Milliseconds>(setup.patience, 60s);
    const bool is_fresh = plan_.processes == processes::Processes::fresh;
    if (has_clock() ? may_be_working(false) || awaits_horizon(Awaited::probe, what)
                    : waits_once(is_fresh ? "fresh probe" : "probe", limit, setup.patience, what))
        return true;
    is_probing_ = false;
    record_.is_deafness_hidden = has_stopped_listeners_;
    for (const Worker& worker : pool.workers()) {
        if (!worker.is_served()) continue;
        record_.deaf.push_back({worker.name, worker.log});
        log_event(Event::Kind::deaf, worker.name, 0, "is alive and takes no message");
    }
    waited_until_ = moved_;
    return false;
}

}  // namespace redeliver::bridge
