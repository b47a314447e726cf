#include "tester/trial/write_recorder.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "tester/world/process/peers.h"

namespace redeliver::tester {

void WriteRecorder::begin() {
    in_servers_.begin();
    last_step_ = time_.time_of_day();
    trial_ = {.began = last_step_, .machine_began = std::chrono::system_clock::now()};
    deliveries_.clear();
    removing_steps_.clear();
}

void WriteRecorder::forget_answer(std::size_t call) {
    std::erase_if(trial_.answers, [&](const Answer& answer) { return answer.call == call; });
}

bool WriteRecorder::note(const TrialState& trial, const Gate::Connection& connection,
                         const Worker& worker, const std::optional<Step>& step) {
    using Meaning = model::Request::Meaning;
    model::Server& server = *connection.server;
    if (server.leads_to_service()) return false;
    const TimeOfDay now = time_.time_of_day();
    const bool is_step = step && step->message > 0;
    if (is_step) {
        last_step_ = now;
        // A poll is a step only if it has found something.
        const Meaning meaning = connection.request.meaning;
        const bool delivers = meaning == Meaning::reads || meaning == Meaning::claims ||
                              trial.record.traits.at(*step).is_late;
        if (delivers || meaning == Meaning::settles) ++deliveries_[worker.client];
        if ((delivers || takes_from_queue(connection.request)) && server.inbox() &&
            !trial.plan.fault)
            trial_.delivered_ids.merge(
                ids_delivered_by(server, connection.request, connection.reply));
    }
    // The reply to a function call does not show that it has written.
    Store* const store = servers_.store_of(server);
    const bool has_log = store != nullptr && store->has_write_log();
    std::vector<Write> writes;
    if (has_log)
        writes = store->take_writes();
    else if (connection.reply.changed_data)
        writes = in_servers_.after(server, connection.request);

    const bool commits = is_step && (has_log ? !writes.empty() : connection.reply.changed_data);
    if (commits) trial_.writing_steps.push_back({trial.record.steps.size(), worker.service});
    // That is how a library's acknowledgement looks. Its next job may have been fetched long
    // before.
    const auto removes = [](const Write& write) { return !write.after; };
    if (is_step && servers_.is_broker(server) && std::ranges::any_of(writes, removes))
        removing_steps_.insert(step->name());
    // The acknowledgement of a second copy finds nothing left to remove.
    if (is_step && removing_steps_.contains(step->name())) ++deliveries_[worker.client];
    if (writes.empty()) return has_log;
    const Write::Cause cause = is_step || worker.is_request              ? Write::Cause::step
                               : now - last_step_ <= timing::right_after ? Write::Cause::near_step
                                                                         : Write::Cause::timer;
    // Only the reference needs the writers, and finding a process takes milliseconds.
    const std::string writer =
        trial.plan.fault || trial.is_start_up() ||
                (trial.plan.is_probe && trial.calibration.has_baseline) ||
                cause == Write::Cause::timer
            ? ""
            : fmt::format("{} {} {}", worker.name,
                          worker.is_request ? 0 : WorkerPool::sender_of(worker, connection),
                          deliveries_[worker.client]);
    for (Write& write : writes) {
        if (commits && write.kind == Write::Kind::mail)
            trial_.writing_steps.back().mail = trial_.writes.size();
        // A broker may report a message only with a later request.
        if (has_log || !write.clock) write.clock = now;
        write.cause = cause;
        write.writer = writer;
        write.process = worker.name;
        write.step = trial.record.steps.size();
        write.call = trial.record.application.value().calls.size();
        trial_.writes.push_back(std::move(write));
    }
    return false;
}

void WriteRecorder::read_unlogged() {
    for (Store* const store : servers_.stores())
        for (Write& write : store->has_write_log() ? std::vector<Write>() : store->take_writes()) {
            write.clock = time_.time_of_day();
            trial_.writes.push_back(std::move(write));
        }
}

TrialWrites WriteRecorder::finish(const Record& record) {
    for (Store* const store : servers_.stores())
        std::ranges::move(store->take_writes(), std::back_inserter(trial_.writes));
    std::ranges::move(in_servers_.rest(), std::back_inserter(trial_.writes));
    trial_.temporary_places = in_servers_.left_out();
    trial_.expiries = in_servers_.expiries();
    trial_.older_keys = in_servers_.older_keys();
    return so_far(record);
}

TrialWrites WriteRecorder::so_far(const Record& record) const {
    TrialWrites writes = trial_;
    if (!record.keys.empty()) writes.key = record.keys.front();
    if (record.keys.size() > 1) writes.other_key = record.keys[1];
    writes.ended = time_.time_of_day();
    writes.machine_ended = std::chrono::system_clock::now();
    return writes;
}

}  // namespace redeliver::tester
