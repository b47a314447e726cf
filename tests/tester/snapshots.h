#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "tester/trial/decide/snapshot.h"

namespace redeliver::tester {

/// A trial that is over: one worker blocks on a stream, its one message is done, nothing has
/// happened for 5 s, and every fact has been looked at. Tests change what they are about.
struct Scene {
    using State = model::Item::State;
    using Role = MessageState::Role;

    Scene() {
        using namespace std::chrono_literals;
        trial.now = Moment() + 1h;
        trial.plan = {.patience = 10s, .has_fault = true, .entry = {.is_tracked = true}};
        trial.progress.began = trial.now - 20s;
        trial.count.at = trial.now;
        trial.sleep = {.are_all_asleep = true, .next_timer = 100ms};
        trial.backlog.emplace().messages[1] = {.key = "o-1", .has_effect = true};
        trial.has_checked_clock = true;
        known.has_baseline = true;
        add_worker();
        quiet(5s);
    }

    WorkerView& worker(std::size_t index = 0) { return trial.workers.at(index); }
    MessageState& message(std::uint32_t number = 1) { return trial.backlog->messages[number]; }
    model::ConsumerGroups& groups() { return trial.backlog->groups[0]; }

    WorkerView& add_worker() {
        WorkerView& added = trial.workers.emplace_back();
        added.index = trial.workers.size() - 1;
        added.name = "worker-" + std::to_string(added.index + 1);
        added.port = static_cast<std::uint16_t>(9000 + added.index);
        added.style = trial.plan.entry;
        added.state = WorkerState::State::working;
        added.is_ready = added.has_read = added.waits_for_messages = true;
        added.waiting = {ConnectionId{1}};
        added.last_waiting = trial.now;
        added.read_timeout = std::chrono::seconds{2};
        added.activity = {.threads = 1, .awaits_one_reply = true};
        return added;
    }

    Scene& quiet(Elapsed time) {
        trial.progress.moved = trial.now - time;
        return *this;
    }
    /// Time has been skipped since the last progress.
    Scene& skipped(Milliseconds time) {
        trial.progress.skipped = time;
        trial.progress.jumps = 1;
        trial.progress.jumped_after = trial.progress.moved;
        return *this;
    }
    /// The same, all of it in a wait for this.
    Scene& waited(Memory::Awaited awaited, Milliseconds time) {
        trial.memory.stretch = {.awaited = awaited, .situation = "dead orders"};
        return skipped(time);
    }
    Scene& group_waited(const std::string& what, Milliseconds time) {
        trial.memory.group_wait = {.what = what};
        return skipped(time);
    }
    Scene& real_time() {
        trial.has_clock = false;
        return *this;
    }
    Scene& baseline() {
        trial.plan.has_fault = false;
        trial.plan.is_baseline = true;
        return *this;
    }
    Scene& first_trial() {
        known.has_baseline = false;
        return baseline();
    }
    Scene& start_up() {
        trial.plan.is_start_up = true;
        trial.backlog->messages.clear();
        return first_trial();
    }

    Scene& application() {
        trial.plan.is_application = true;
        return *this;
    }

    /// An application in which nothing has happened for 1000 s, so that a jump may take 200 s.
    Scene& resting_application() {
        trial.memory.stretch = {.situation = "the services to finish"};
        return application().skipped(std::chrono::seconds{1000});
    }

    Scene& with_style(model::DeliveryStyle style) {
        trial.plan.entry = style;
        for (WorkerView& each : trial.workers) each.style = style;
        return *this;
    }
    Scene& library() { return with_style({}); }
    Scene& pushing() {
        trial.limits = {.longest_jump = std::chrono::seconds{30},
                        .horizon = std::chrono::minutes{15}};
        return with_style({.is_tracked = true, .redelivers = true, .pushes = true});
    }
    Scene& log() {
        using namespace std::chrono_literals;
        trial.limits = {.longest_jump = 10s, .longest_blind_jump = 5s, .horizon = 15min};
        groups() = {
            .is_balanced = true, .subscribers = {{"billing", true}}, .session_timeout = 45s};
        for (const WorkerView& each : trial.workers) groups().members.insert(each.port);
        trial.backlog->first_groups = {"billing"};
        return with_style({.is_tracked = true, .has_groups = true});
    }

    Location& put(const std::string& place, State state, std::uint32_t number = 1) {
        return message(number).locations.emplace_back(
            Location{.kind = model::Place::Kind::list,
                     .place = place,
                     .pattern = place,
                     .state = state,
                     .record = "record-" + std::to_string(number),
                     .is_tracked = trial.plan.entry.is_tracked,
                     .is_in_log = trial.plan.entry.has_groups});
    }
    /// The message has no effect, and is nowhere.
    Scene& missing() {
        message().has_effect = false;
        message().is_missing = true;
        return *this;
    }
    /// It has no effect, and its broker still owes it.
    Scene& pending() {
        put("orders", trial.plan.entry.is_tracked ? State::delivered : State::untracked);
        return missing();
    }
    /// The first worker has it, and is in no read.
    Scene& in_hand() {
        worker().in_hand[1] = {.was_fetched = true};
        message().holders = {0};
        worker().waiting.clear();
        return *this;
    }
    /// This worker has seen an error, and has not read since.
    Scene& silent(std::size_t index = 0) {
        WorkerView& each = worker(index);
        each.is_disturbed = each.must_read_again = true;
        each.waits_for_messages = false;
        each.waiting.clear();
        each.last_waiting.reset();
        each.read_timeout.reset();
        return *this;
    }
    Scene& paused() {
        trial.faults.pause = {.worker = 0};
        worker().state = WorkerState::State::paused;
        return *this;
    }
    Scene& outage(Milliseconds length) {
        trial.faults.outage = {.server_name = "Redis", .length = length, .began = trial.now};
        return *this;
    }

    Snapshot trial;
    Calibration known;
};

}  // namespace redeliver::tester
