#include "bridge/processes/process_runner.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "bridge/http/schema_registry.h"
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

std::vector<std::unique_ptr<model::Protocol>> servers_for(const ProcessRunner::Options& options) {
    const Setup& setup = options.setup;
    std::vector<std::unique_ptr<model::Protocol>> servers;
    servers.push_back(http_stub(setup.answer.value_or(default_stub_answer)));
    if (setup.postgres) servers.push_back(postgres_proxy(DatabaseAddress(*setup.postgres)));
    // A Redis worker keeps the registry that the user has given it.
    if (setup.is_kafka() || std::getenv("SCHEMA_REGISTRY_URL") == nullptr)
        servers.push_back(schema_registry());
    if (options.other_brokers)
        for (auto& other : options.other_brokers([&] { options.attend("the broker"); }))
            servers.push_back(std::move(other));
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

/// Nothing if the workers share the machine's network.
std::optional<std::vector<std::uint16_t>> allowed_ports(const Setup& setup) {
    if (!setup.is_isolated.value_or(false)) return {};
    std::vector<std::uint16_t> ports;
    ports.reserve(setup.allowed_ports.size() + 1);
    for (const std::string& port : setup.allowed_ports)
        ports.push_back(static_cast<std::uint16_t>(std::stoul(port)));
    // The --publish command of a producer writes to the database itself.
    if (setup.postgres && setup.is_producer)
        ports.push_back(DatabaseAddress(*setup.postgres).port());
    return ports;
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
      groups_(options_.setup.is_producer ? nullptr
                                         : dynamic_cast<model::GroupBroker*>(broker_.get())),
      other_servers_(servers_for(options_)),
      protocols_(all_of(*broker_, other_servers_)),
      effects_(options_.setup, effects_command(options_.setup), protocols_),
      pool_(gate_, protocols_,
            {.command = options_.command,
             .workers = options_.setup.workers,
             .has_spare = groups_ != nullptr,
             .on_line = options_.setup.effects_output
                            ? [this](std::string_view line) { effects_.add_output_line(line); }
                            : std::function<void(std::string_view)>(),
             .why_real_time = options_.setup.is_real_time ? "--real-time is given" : "",
             .allowed_ports = allowed_ports(options_.setup),
             .hidden_variables = options_.hidden_variables}),
      numbers_(message_, options_.folder) {
    if (!options_.setup.publish && !broker_->has_own_clock())
        throw NotTestable(fmt::format(
            "{} ignores the clock that redeliver preloads, probably because it is linked "
            "statically: install a dynamically linked one, or use the built-in broker",
            broker_->description()));
    if (!broker_->has_own_clock() && pool_.has_clock())
        pool_.use_real_time(broker_->description() + " ignores the preloaded clock");
}

void ProcessRunner::copy_baseline(const ProcessRunner& other) {
    seen_ = other.seen_;
    effects_.copy_choice(other.effects_);
    numbers_.start_after(other.numbers_);
    has_checked_clock_ = true;
}

void ProcessRunner::learn_from(const ProcessRunner& other) {
    const Observations& theirs = other.seen_;
    seen_.futile_waits.insert(theirs.futile_waits.begin(), theirs.futile_waits.end());
    seen_.fatal_outages.insert(theirs.fatal_outages.begin(), theirs.fatal_outages.end());
    seen_.servers.insert(theirs.servers.begin(), theirs.servers.end());
    seen_.other_servers.insert(theirs.other_servers.begin(), theirs.other_servers.end());
    seen_.inputs.insert(theirs.inputs.begin(), theirs.inputs.end());
    seen_.reached.insert(theirs.reached.begin(), theirs.reached.end());
    seen_.taken_for_dead_letters.insert(theirs.taken_for_dead_letters.begin(),
                                        theirs.taken_for_dead_letters.end());
    seen_.disputed_effects.insert(theirs.disputed_effects.begin(), theirs.disputed_effects.end());
    for (const auto& [topic, delay] : theirs.retry_delays) {
        auto& shortest = seen_.retry_delays.emplace(topic, delay).first->second;
        shortest = std::min(shortest, delay);
    }
    seen_.has_resent |= theirs.has_resent;
    seen_.was_restarted |= theirs.was_restarted;
    seen_.has_claims |= theirs.has_claims;
    seen_.longest_threshold = std::max(seen_.longest_threshold, theirs.longest_threshold);
    if (theirs.step_limits > seen_.step_limits) {
        seen_.step_limits = theirs.step_limits;
        seen_.longest_step = theirs.longest_step;
    }
    for (const auto& [name, reason] : theirs.requests.skipped())
        seen_.requests.add_skipped(name, reason);
    for (std::string& refusal : other.refusals()) other_refusals_.insert(std::move(refusal));
    if (pool_.has_clock() && !other.pool_.has_clock()) {
        pool_.use_real_time(other.pool_.why_real_time());
        can_keep_ = false;
    }
}

Record ProcessRunner::run(const TrialPlan& plan) {
    while (true) {
        must_repeat_ = false;
        Record record = run_once(plan);
        if (!must_repeat_) return record;
    }
}

Record ProcessRunner::run_once(const TrialPlan& plan) {
    if (plan.idle_for.count() > 0) {
        prepare(Processes::kept);
        return run_trial(plan, 0);
    }
    std::uint32_t messages = options_.setup.messages + (poison_ ? 1 : 0);
    if (plan.messages > 0) messages = std::min(messages, plan.messages);
    if (std::exchange(crew_, plan.workers) != plan.workers) can_keep_ = false;
    if (!seen_.has_baseline) return run_first(plan, messages);
    if (strikes_at_start(plan)) return run_with_faults_at_start(plan, messages);
    const bool needs_empty_caches = std::ranges::any_of(protocols_, [&](const auto* server) {
        return plan.fault && server->is_cached_by_clients() &&
               plan.fault->at.command == processes::idle_step_of(server->name());
    });
    prepare(needs_empty_caches ? Processes::fresh : plan.processes);
    Record record = run_trial(plan, messages);
    // Timers and races can keep a step away, and some steps come only in a new process.
    for (const Processes which : {plan.processes, Processes::kept, Processes::fresh}) {
        if (!plan.fault || must_repeat_ || record.was_struck ||
            record.ending == Record::Ending::undecided)
            break;
        // Another attempt would hide a violation that needed no fault.
        if (plan.then.empty() && plan.messages == 0 && !judge(record, expected()).empty()) break;
        prepare(which);
        record = run_trial(plan, messages, true);
    }
    return record;
}

Record ProcessRunner::run_first(const TrialPlan& plan, std::uint32_t messages) {
    numbers_.start_after(
        effects_.existing_effects([&] { options_.attend("the --effects command"); }));
    if (has_checked_clock_)
        prepare(Processes::fresh);
    else
        start_and_check_clock();
    Record record = run_trial(plan, messages);
    if (must_repeat_) return record;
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
    // The poison message may keep the workers from ever showing an effect.
    if (must_repeat_ || (poison_ && !record.deaf.empty() && record.effects.empty())) return record;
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

void ProcessRunner::start_and_check_clock() {
    has_checked_clock_ = true;
    try {
        prepare(Processes::fresh);
    } catch (const NotTestable& error) {
        // Programs that are built with a sanitizer refuse to run behind a preloaded library.
        const auto& log = error.log();
        const auto mentions = [&](const char* word) {
            return log && log->text().find(word) != std::string::npos;
        };
        if (!pool_.has_clock() || (!mentions("LD_PRELOAD") && !mentions("Error relocating"))) throw;
        pool_.use_real_time("the worker does not start with the preloaded clock");
        return prepare(Processes::fresh);
    }
    pool_.check_clock();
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
    for (processes::OutputLine& line : record.output) line.at += before.took;
    record.output.insert(record.output.begin(), before.output.begin(), before.output.end());
    record.took += before.took;
    return record;
}

Record ProcessRunner::run_trial(const TrialPlan& plan, std::uint32_t messages,
                                bool matches_batches) {
    Trial trial({options_.setup, message_, poison_, *broker_, groups_, protocols_, gate_, pool_,
                 effects_, numbers_, seen_, options_.attend},
                plan, messages);
    if (matches_batches) trial.match_batches();
    Record record = trial.run();
    must_repeat_ |= trial.must_be_repeated();
    seen_.other_servers.insert(pool_.other_servers().begin(), pool_.other_servers().end());
    if (messages == 0) return record;
    record.start = start_;
    if (has_outrun_a_timer(record, messages)) {
        must_repeat_ = true;
        can_keep_ = false;
    } else if (record.ending != Record::Ending::undecided) {
        seen_.disputed_effects.insert(effects_.disputed().begin(), effects_.disputed().end());
    }
    used_places_ = trial.used_places();
    if (trial.has_marked_workers()) can_keep_ = false;
    return record;
}

/// A worker may begin a wait that the clock does not know only after a fault. Skipping past that
/// wait makes a right worker look wrong, so the workers get the machine's clock from then on.
bool ProcessRunner::has_outrun_a_timer(const Record& record, std::uint32_t messages) {
    processes::Effects published = expected();
    published.erase(published.upper_bound(messages), published.end());
    if (!pool_.has_clock() || record.skipped.count() == 0 || judge(record, published).empty())
        return false;
    pool_.check_waits();
    return !pool_.has_clock();
}

void ProcessRunner::start_all() {
    stop();
    pool_.restore_names();
    pool_.set_ahead({});
    // Message numbers never repeat, and no message needs this many offsets.
    constexpr std::uint64_t offsets_per_message = 100;
    if (groups_) groups_->start_logs_at(offsets_per_message * numbers_.next());
    for (model::Protocol* const protocol : protocols_)
        if (auto* const each = dynamic_cast<model::Broker*>(protocol)) each->clear_all();
    used_places_.clear();
    start_missing();
}

void ProcessRunner::start_missing() {
    std::vector<Worker>& workers = pool_.workers();
    for (std::size_t i = 0; i < options_.setup.workers && (crew_ == 0 || i < crew_); ++i)
        if (!workers[i].child) pool_.start(workers[i]);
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
        start_missing();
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
    return !options_.setup.publish && !groups_ && seen_.shortest_threshold &&
           seen_.hold >= *seen_.shortest_threshold;
}

processes::Usage ProcessRunner::usage() const {
    std::map<std::string, bool> untested = seen_.inputs;
    std::erase_if(untested, [&](const auto& input) { return seen_.reached.contains(input.first); });
    return {.skipped = seen_.requests.skipped(),
            .servers = seen_.servers,
            .other_servers = seen_.other_servers,
            .untested_inputs = std::move(untested),
            .taken_for_dead_letters = seen_.taken_for_dead_letters,
            .disputed_effects = seen_.disputed_effects,
            .was_restarted = seen_.was_restarted,
            .unchecked_effects = effects_.unchecked(),
            .commits_by_timer = seen_.commit_delay > std::chrono::milliseconds{700}};
}

std::vector<std::string> ProcessRunner::notes() const {
    std::vector<std::string> notes = refusals();
    for (const model::Protocol* const protocol : protocols_)
        for (std::string& note : protocol->notes()) notes.push_back(std::move(note));
    if (seen_.needs_single_messages)
        notes.emplace_back(
            "the keys of the messages are hidden from redeliver, so every trial has a single "
            "message");
    if (!pool_.has_clock())
        notes.push_back(fmt::format(
            "workers run in real time, because {}: trials wait out every timer and outage, and a "
            "timer of more than {} s (--patience) is not tested",
            pool_.why_real_time(), options_.setup.patience.count()));
    for (const std::string& server : seen_.fatal_outages)
        notes.push_back(fmt::format(
            "a worker exited because of an outage of {}, and was restarted: it needs a supervisor",
            server));
    for (const auto& [topic, delay] : seen_.retry_delays)
        notes.push_back(fmt::format("a message in '{}' is retried after about {}", topic,
                                    processes::time_text(delay)));
    if (seen_.has_resent)
        notes.emplace_back(
            "after some faults a message reached the broker twice, so consumers must deduplicate");
    if (seen_.futile_waits.contains("SIGTERM"))
        notes.emplace_back("a worker did not exit within 10 s of SIGTERM, and was killed");
    return notes;
}

std::vector<std::string> ProcessRunner::refusals() const {
    std::set<std::string> refusals = other_refusals_;
    for (const model::Protocol* const protocol : protocols_)
        for (std::string& refusal : protocol->refusals()) refusals.insert(std::move(refusal));
    return {refusals.begin(), refusals.end()};
}

}  // namespace redeliver::bridge
