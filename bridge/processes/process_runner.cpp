#include "bridge/processes/process_runner.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "bridge/http/stub.h"
#include "bridge/postgres/proxy.h"
#include "bridge/processes/trial.h"
#include "bridge/system/not_testable.h"
#include "explore/processes/statements.h"

namespace redeliver::bridge {
namespace {

using processes::Processes;
using processes::Record;
using processes::Setup;
using processes::TrialPlan;

std::vector<std::unique_ptr<model::Protocol>> servers_for(const Setup& setup) {
    std::vector<std::unique_ptr<model::Protocol>> servers;
    servers.push_back(http_stub(setup.answer.value_or(default_stub_answer)));
    if (setup.postgres) servers.push_back(postgres_proxy(DatabaseAddress(*setup.postgres)));
    return servers;
}

std::vector<model::Protocol*> all_of(model::Broker& broker,
                                     const std::vector<std::unique_ptr<model::Protocol>>& others) {
    std::vector<model::Protocol*> all = {&broker};
    for (const auto& server : others) all.push_back(server.get());
    return all;
}

std::optional<ShellCommand> effects_command(const Setup& setup) {
    if (!setup.effects) return {};
    ShellCommand command = {.text = *setup.effects};
    if (setup.postgres) {
        const DatabaseAddress database(*setup.postgres);
        command.environment = database.environment();
        if (processes::is_query(command.text)) command = command_of_query(command.text, database);
    }
    command.name = "the --effects command";
    return command;
}

/// The log that is most likely to explain a failed trial.
std::shared_ptr<const processes::WorkerLog> telling_log(const Record& record) {
    for (const auto& log : record.logs)
        if (record.why.starts_with(log->worker() + " ") && !log->text().empty()) return log;
    for (const auto& log : record.logs)
        if (!log->text().empty()) return log;
    return {};
}

}  // namespace

ProcessRunner::ProcessRunner(Options options, std::unique_ptr<model::Broker> broker)
    : options_(std::move(options)),
      message_(options_.setup.message),
      poison_(options_.setup.poison),
      broker_(std::move(broker)),
      other_servers_(servers_for(options_.setup)),
      protocols_(all_of(*broker_, other_servers_)),
      effects_(options_.setup, effects_command(options_.setup), protocols_),
      pool_(gate_, protocols_,
            {.command = options_.command,
             .workers = options_.setup.workers,
             .on_line = options_.setup.effects_output
                            ? [this](std::string_view line) { effects_.add_output_line(line); }
                            : std::function<void(std::string_view)>()}),
      numbers_(message_, options_.folder) {
    if (!options_.setup.publish && !broker_->has_own_clock())
        throw NotTestable(fmt::format(
            "{} ignores the clock that redeliver preloads, probably because it is linked "
            "statically: install a dynamically linked one, or use the built-in broker",
            broker_->description()));
}

Record ProcessRunner::run(const TrialPlan& plan) {
    if (plan.idle_for.count() > 0) {
        prepare(Processes::kept);
        return run_trial(plan, 0);
    }
    std::uint32_t messages = options_.setup.messages + (poison_ ? 1 : 0);
    if (plan.messages > 0) messages = std::min(messages, plan.messages);
    if (std::exchange(crew_, plan.workers) != plan.workers) can_keep_ = false;
    if (!seen_.has_baseline) return run_first(plan, messages);
    if (strikes_at_start(plan)) return run_with_faults_at_start(plan, messages);
    prepare(plan.processes);
    Record record = run_trial(plan, messages);
    // Timers and races can keep a step away, and some steps come only in a new process.
    for (const Processes which : {plan.processes, Processes::kept, Processes::fresh}) {
        if (!plan.fault || record.was_struck || record.ending == Record::Ending::undecided) break;
        prepare(which);
        record = run_trial(plan, messages, true);
    }
    return record;
}

Record ProcessRunner::run_first(const TrialPlan& plan, std::uint32_t messages) {
    numbers_.start_after(
        effects_.existing_effects([&] { options_.attend("the --effects command"); }));
    prepare(Processes::fresh);
    Record record = run_trial(plan, messages);
    seen_.needs_single_messages |= effects_.needs_single_messages();
    if (seen_.needs_single_messages && record.unpublished.empty() && messages > 1) {
        prepare(Processes::fresh);
        record = run_trial(plan, messages);
    }
    if (!record.ended.empty()) {
        const processes::EndedWorker& ended = record.ended.front();
        throw NotTestable(
            fmt::format("{} exited with {} in a trial without faults", ended.name, ended.how),
            ended.log);
    }
    if (record.ending == Record::Ending::undecided)
        throw NotTestable("in a trial without faults, " + record.why, telling_log(record));
    try {
        effects_.choose(record);
    } catch (const NotTestable& error) {
        const bool is_silence = std::string_view(error.what()).starts_with("no effect");
        throw NotTestable(error.what(), is_silence ? telling_log(record) : nullptr);
    }
    if (!message_.is_ordered()) record.order.clear();
    seen_.has_baseline = true;
    return record;
}

/// The messages come when all workers have started as well as they can.
Record ProcessRunner::run_with_faults_at_start(const TrialPlan& plan, std::uint32_t messages) {
    start_all();
    Record before = run_trial(plan, 0);
    if (before.ending == Record::Ending::undecided) return before;
    // The fault cannot fire again, but it keeps this trial from counting as a baseline.
    Record record = run_trial(
        {.fault = plan.fault, .processes = plan.processes, .clock = plan.clock}, messages);
    can_keep_ = false;
    record.was_struck = before.was_struck;
    record.ended.insert(record.ended.begin(), before.ended.begin(), before.ended.end());
    record.logs = std::move(before.logs);
    for (processes::Event& event : record.events) event.at += before.took;
    record.events.insert(record.events.begin(), before.events.begin(), before.events.end());
    record.took += before.took;
    return record;
}

Record ProcessRunner::run_trial(const TrialPlan& plan, std::uint32_t messages,
                                bool matches_batches) {
    Trial trial({options_.setup, message_, poison_, *broker_, protocols_, gate_, pool_, effects_,
                 numbers_, seen_, options_.attend},
                plan, messages);
    if (matches_batches) trial.match_batches();
    Record record = trial.run();
    if (messages == 0) return record;
    record.start = start_;
    used_places_ = trial.used_places();
    // A worker may still be busy with a message that was left.
    if (record.ending == Record::Ending::undecided ||
        (options_.setup.publish && record.ending == Record::Ending::unfinished))
        can_keep_ = false;
    return record;
}

void ProcessRunner::start_all() {
    stop();
    pool_.restore_names();
    broker_->clear_all();
    used_places_.clear();
    std::vector<Worker>& workers = pool_.workers();
    for (std::size_t i = 0; i < workers.size() && (crew_ == 0 || i < crew_); ++i)
        pool_.start(workers[i]);
}

/// Returns when the broker holds no message and every worker waits for one.
void ProcessRunner::prepare(Processes which) {
    if (which == Processes::kept && can_keep_) {
        // A library's own records must stay, because its workers rely on them. So must locks.
        if (!options_.setup.publish)
            for (const model::Place& place : broker_->places())
                if (!place.expires_in && !start_places_.contains(place.name))
                    used_places_.push_back(place);
        broker_->clear(std::exchange(used_places_, {}));
        std::vector<Worker>& workers = pool_.workers();
        for (std::size_t i = 0; i < workers.size() && (crew_ == 0 || i < crew_); ++i)
            if (!workers[i].child) pool_.start(workers[i]);
        // What ends a worker here may have come from the last trial, so a fresh start decides.
        const Record record = run_trial({}, 0);
        if (record.ended.empty() && record.ending != Record::Ending::undecided) return;
    }
    start_all();
    const Record record = run_trial({}, 0);
    if (!record.ended.empty()) {
        const processes::EndedWorker& ended = record.ended.front();
        throw NotTestable(
            fmt::format("{} exited with {} before it got a message", ended.name, ended.how),
            ended.log);
    }
    if (record.ending == Record::Ending::undecided)
        throw NotTestable(record.why, telling_log(record));
    start_ = record.steps;
    start_places_.clear();
    for (const model::Place& place : broker_->places()) start_places_.insert(place.name);
    can_keep_ = true;
}

void ProcessRunner::stop() {
    can_keep_ = false;
    for (Worker& worker : pool_.workers()) pool_.stop(worker);
}

processes::Effects ProcessRunner::expected() const {
    processes::Effects all;
    for (std::uint32_t i = 1; i <= options_.setup.messages; ++i) all[i + (poison_ ? 1 : 0)] = 1;
    return all;
}

std::string ProcessRunner::shown_key(std::uint32_t message) const {
    return (poison_ && message == 1 ? *poison_ : message_).key(message);
}

bool ProcessRunner::is_hasty() const {
    return !options_.setup.publish && seen_.shortest_threshold &&
           seen_.hold >= *seen_.shortest_threshold;
}

processes::Usage ProcessRunner::usage() const {
    return {.skipped = seen_.requests.skipped(),
            .servers = seen_.servers,
            .was_restarted = seen_.was_restarted,
            .unchecked_effects = effects_.unchecked()};
}

std::vector<std::string> ProcessRunner::notes() const {
    std::vector<std::string> notes = refusals();
    for (const model::Protocol* const protocol : protocols_)
        for (std::string& note : protocol->notes()) notes.push_back(std::move(note));
    if (seen_.needs_single_messages)
        notes.emplace_back(
            "the keys of the messages are hidden from redeliver, so every trial has a single "
            "message");
    if (!broker_->has_own_clock())
        notes.push_back(
            fmt::format("{} follows the machine's clock, so trials wait for its real timeouts",
                        broker_->description()));
    if (seen_.futile_waits.contains("SIGTERM"))
        notes.emplace_back("a worker did not exit within 10 s of SIGTERM, and was killed");
    return notes;
}

std::vector<std::string> ProcessRunner::refusals() const {
    std::vector<std::string> refusals;
    for (const model::Protocol* const protocol : protocols_)
        for (std::string& refusal : protocol->refusals()) refusals.push_back(std::move(refusal));
    return refusals;
}

}  // namespace redeliver::bridge
