// How a ProcessRunner starts, keeps and stops its processes.

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/running/process_runner.h"
#include "tester/verdict/checks.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

void ProcessRunner::start_first_time() {
    pool_.log_stacks(options_.logs_first_stacks && !first_stacks_);
    if (has_checked_clock_)
        prepare({Processes::fresh, start_reason::clock});
    else
        start_and_check_clock();
}

void ProcessRunner::start_and_check_clock() {
    has_checked_clock_ = true;
    try {
        prepare({Processes::fresh, options_.logs_first_stacks == pool_.logs_stacks()
                                       ? start_reason::baseline
                                       : start_reason::no_hooks});
    } catch (const NotTestable& error) {
        if (pool_.logs_stacks() &&
            StackLog::may_have_harmed(error.what() + (error.log() ? error.log()->text() : ""))) {
            announce(fmt::format("{}; the services start again {}", error.what(),
                                 start_reason::no_hooks));
            pool_.log_stacks(false);
            start_and_check_clock();
            options_.logs_first_stacks = false;
            return;
        }
        // Programs that are built with a sanitizer refuse to run behind a preloaded library.
        const auto& log = error.log();
        const auto mentions = [&](const char* word) { return log && log->text().contains(word); };
        if (!pool_.has_clock() || (!mentions("LD_PRELOAD") && !mentions("Error relocating"))) throw;
        pool_.use_real_time("the worker does not start with the preloaded clock");
        return prepare({Processes::fresh, start_reason::failed});
    }
    pool_.check_clock();
}

void ProcessRunner::start_all(const Preparation& wanted) {
    evaluator_->pass_shared_wait();
    stop();
    pool_.restore_names();
    time_.reset();
    if (pool_.has_clock()) time_.set_ahead(wanted.ahead);
    // Message numbers never repeat, and no message needs this many ids.
    constexpr std::uint64_t ids_per_message = 100;
    for (model::Server* const broker : servers_.brokers())
        broker->inbox()->start_ids_at(ids_per_message * numbers_.next());
    for (model::Server* const server : servers_.all()) server->reset();
    used_places_.clear();
    evaluator_->before_start();
    std::set<std::string> waiting;
    for (const auto& services : late_services_) waiting.insert(services.begin(), services.end());
    for (const auto& next : late_services_) {
        for (Worker& worker : pool_.workers())
            if (is_missing(worker) && !waiting.contains(worker.service))
                pool_.start_service(worker, wanted.reason);
        run_trial({}, 0);
        for (const std::string& service : next) waiting.erase(service);
    }
    start_missing(wanted.reason);
}

bool ProcessRunner::is_missing(const Worker& worker) const {
    return !worker.child && !worker.is_spare && (crew_ == 0 || worker.replica < crew_);
}

void ProcessRunner::start_missing(std::string_view reason) {
    for (Worker& worker : pool_.workers())
        if (is_missing(worker)) pool_.start_service(worker, reason);
}

/// Empty unless a service is starting.
std::string ProcessRunner::starting_text() {
    for (const Worker& worker : pool_.workers())
        if (worker.child && !worker.is_ready)
            return fmt::format("{} to start {}", worker.name, worker.start_reason);
    return {};
}

bool ProcessRunner::has_stale_connections() {
    return std::ranges::any_of(pool_.workers(), [](const Worker& worker) {
        return worker.child && worker.may_have_stale_connection;
    });
}

/// Messages without a fault make the workers replace those connections, which is much cheaper than
/// new processes. False if that fails.
bool ProcessRunner::flush_stale_connections() {
    for (std::size_t i = 0; i < 2 * pool_.workers().size() && has_stale_connections(); ++i) {
        if (!can_keep_ || !evaluator_->clean_up(std::exchange(used_places_, {}))) return false;
        // Its retries say nothing about how long work usually takes.
        Knowledge before = {calibration_, shortcuts_, seen_.requests};
        const Record record = run_trial({.is_probe = true}, message_count_of(options_.setup));
        calibration_ = std::move(before.calibration);
        seen_.requests = std::move(before.requests);
        if (!judge(evaluator_->assessed({}, record), expected()).empty()) return false;
    }
    // A standby gets no message. If it stumbles later, that trial is repeated with new processes.
    for (Worker& worker : pool_.workers()) worker.may_have_stale_connection = false;
    return true;
}

/// Another service may have the same port, which redeliver had opened on its localhost.
bool ProcessRunner::frees_port_for(const EndedWorker& ended) {
    const std::string output = ended.log ? ended.log->text() : "";
    if (!output.contains("already in use") && !output.contains("EADDRINUSE")) return false;
    return network_.let_bind_first(ended.name.substr(0, ended.name.rfind('-')));
}

/// A service may exit because it needs another one that is still starting. So it gets one more
/// start whenever another service has come up since its last.
Record ProcessRunner::await_start() {
    const auto count_running = [&] {
        return std::ranges::count_if(pool_.workers(),
                                     [](const Worker& each) { return each.child != nullptr; });
    };
    Record record = run_trial({}, 0);
    std::ptrdiff_t running = 0;
    while (record.application && !record.ended.empty() && count_running() > running) {
        const EndedWorker& ended = record.ended.front();
        const std::vector<std::string> lines = failure_lines(ended.log->text());
        announce(fmt::format(
            "{} exited with {}{}; it starts again if another service comes up, which it may need",
            ended.name, ended.how, lines.empty() ? "" : " (" + lines.back() + ")"));
        // Each exit ends the wait for the others.
        for (bool has_exit = true; has_exit && count_running() > running;)
            has_exit = !run_trial({}, 0).ended.empty();
        if (count_running() <= running) break;
        running = count_running();
        std::set<std::string> failed;
        for (const Worker& worker : pool_.workers())
            if (is_missing(worker)) failed.insert(worker.service);
        for (std::set<std::string>& earlier : late_services_)
            std::erase_if(earlier, [&](const std::string& each) { return failed.contains(each); });
        std::erase(late_services_, std::set<std::string>());
        late_services_.push_back(std::move(failed));
        start_missing(start_reason::failed);
        record = run_trial({}, 0);
    }
    return record;
}

void ProcessRunner::prepare(const Preparation& wanted) {
    Preparation fresh = wanted;
    if (wanted.processes == Processes::kept) {
        if (flush_stale_connections() && can_keep_ &&
            evaluator_->clean_up(std::exchange(used_places_, {})) && can_keep_)
            return;
        fresh.reason = pool_.starts() == 0 ? start_reason::job : start_reason::not_kept;
    }
    const Moment began = real_now();
    start_all(fresh);
    const Record record = await_start();
    start_time_ = real_now() - began;
    if (!record.ended.empty()) {
        const EndedWorker& ended = record.ended.front();
        late_services_.clear();
        if (record.application && frees_port_for(ended)) {
            announce(ended.name + " needs a port that another service has too, so all start again");
            return prepare({Processes::fresh, start_reason::failed, fresh.ahead});
        }
        throw NotTestable(
            fmt::format("{} exited with {} before it got a message", ended.name, ended.how),
            ended.log);
    }
    if (record.ending == Record::Ending::undecided) {
        check_guess();
        throw NotTestable(record.why, telling_log(record));
    }
    evaluator_->after_start(record);
    start_ = record.steps;
    can_keep_ = true;
}

/// Some consumers join no group and read no lasting queue. Only their own broker can tell, by
/// watching them for a while.
void ProcessRunner::check_guess() const {
    const auto is_used = [&](const model::Server& server) {
        return seen_.servers.contains(std::string(server.name()));
    };
    if (!options_.topology.is_entry_guessed || options_.setup.publish ||
        calibration_.has_baseline || is_used(servers_.entry()))
        return;
    for (model::Server* const server : servers_.all())
        if (server->inbox() && is_used(*server) && !server->inbox()->can_publish())
            throw WrongGuess(server->name());
}

void ProcessRunner::stop() {
    can_keep_ = have_had_fault_ = are_worn_ = false;
    shared_publisher_.stop();
    for (Worker& worker : pool_.workers()) pool_.stop(worker);
}

}  // namespace redeliver::tester
