// What a ProcessRunner has observed in all its trials, for the other jobs and for the summary.

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/campaign/running/process_runner.h"

namespace redeliver::tester {

void ProcessRunner::report_refusals() {
    constexpr std::size_t most_refusals = 10;
    const auto is_served = [&](std::uint16_t port) {
        return gate_.has_listened_on(port) ||
               std::ranges::count(network_.ports(), port, &PrivateNetwork::Route::port) > 0;
    };
    std::vector<Sandbox::Refusal> refusals = sandbox_->take_refusals(is_served);
    for (const std::string& host : network_.take_unserved())
        refusals.push_back({host, PrivateNetwork::refusal_of(host)});
    for (const auto& [target, text, is_file] : refusals) {
        refused_.insert(target);
        if (text.empty()) continue;
        if (!is_file) seen_.other_servers.insert(target);
        if (other_refusals_.size() < most_refusals && other_refusals_.insert(text).second)
            options_.on_notice("refused", text);
    }
}

std::set<std::string> ProcessRunner::take_refused() {
    if (sandbox_) sandbox_->forget_refusals();
    // A service may have tried the port of another before that listened.
    for (const auto& [service, port] : network_.ports())
        refused_.erase(Peer{"127.0.0.1", port}.text());
    return std::exchange(refused_, {});
}

void ProcessRunner::learn_from(const Lessons& other) {
    const Observations& theirs = other.seen;
    seen_.fatal_outages.insert(theirs.fatal_outages.begin(), theirs.fatal_outages.end());
    seen_.servers.insert(theirs.servers.begin(), theirs.servers.end());
    seen_.other_servers.insert(theirs.other_servers.begin(), theirs.other_servers.end());
    seen_.inputs.insert(theirs.inputs.begin(), theirs.inputs.end());
    seen_.reached.insert(theirs.reached.begin(), theirs.reached.end());
    seen_.taken_for_dead_letters.insert(theirs.taken_for_dead_letters.begin(),
                                        theirs.taken_for_dead_letters.end());
    for (const auto& [topic, delay] : theirs.retry_delays) {
        auto& shortest = seen_.retry_delays.emplace(topic, delay).first->second;
        shortest = std::min(shortest, delay);
    }
    seen_.has_failed_when_worn |= theirs.has_failed_when_worn;
    seen_.has_resent |= theirs.has_resent;
    seen_.was_restarted |= theirs.was_restarted;
    seen_.polls_database |= theirs.polls_database;
    seen_.background_statements.insert(theirs.background_statements.begin(),
                                       theirs.background_statements.end());
    seen_.writes_without_step.insert(theirs.writes_without_step.begin(),
                                     theirs.writes_without_step.end());
    seen_.unparsed.insert(theirs.unparsed.begin(), theirs.unparsed.end());
    seen_.bad_input.insert(theirs.bad_input.begin(), theirs.bad_input.end());
    seen_.slow_services.insert(theirs.slow_services.begin(), theirs.slow_services.end());
    seen_.internal_errors.insert(theirs.internal_errors.begin(), theirs.internal_errors.end());
    calibration_.has_claims |= other.calibration.has_claims;
    calibration_.longest_threshold =
        std::max(calibration_.longest_threshold, other.calibration.longest_threshold);
    const Shortcuts& shortcuts = other.shortcuts;
    shortcuts_.futile_waits.insert(shortcuts.futile_waits.begin(), shortcuts.futile_waits.end());
    for (const auto& [situation, quiet] : shortcuts.quiet_before_recovery) {
        Milliseconds& longest = shortcuts_.quiet_before_recovery[situation];
        longest = std::max(longest, quiet);
    }
    shortcuts_.ignores_sigterm |= shortcuts.ignores_sigterm;
    if (shortcuts.jump_limits > shortcuts_.jump_limits) {
        shortcuts_.jump_limits = shortcuts.jump_limits;
        shortcuts_.longest_jump = shortcuts.longest_jump;
    }
    for (const auto& [name, reason] : theirs.requests.skipped())
        seen_.requests.add_skipped(name, reason);
    other_refusals_.insert(other.refusals.begin(), other.refusals.end());
    seen_.violations.insert(theirs.violations.begin(), theirs.violations.end());
    if (pool_.has_clock() && !other.why_real_time.empty()) {
        pool_.use_real_time(other.why_real_time);
        can_keep_ = false;
    }
}

Usage ProcessRunner::usage(const Baseline& baseline) const {
    std::map<std::string, bool> untested = seen_.inputs;
    std::erase_if(untested, [&](const auto& input) { return seen_.reached.contains(input.first); });
    Usage usage = {.skipped = seen_.requests.skipped(),
                   .servers = seen_.servers,
                   .other_servers = seen_.other_servers,
                   .untested_inputs = std::move(untested),
                   .taken_for_dead_letters = seen_.taken_for_dead_letters,
                   .was_restarted = seen_.was_restarted,
                   .unchecked_effects = effects_.unchecked(),
                   .commits_by_timer = calibration_.commit_delay > timing::commit_by_timer,
                   .has_worker_clock = pool_.has_clock(),
                   .background_statements = seen_.background_statements,
                   .places_of_failures = effects_.places_of_failures()};
    // A service may have tried the port of another before that listened.
    for (const auto& [service, port] : network_.ports())
        for (const char* const host : {"127.0.0.1", "[::1]"})
            usage.other_servers.erase(Peer{host, port}.text());
    usage.own_gaps = evaluator_->gaps(baseline, usage);
    // A write may also be the one step of a request that repeats too often to get more.
    std::set<std::string> writes = seen_.writes_without_step;
    for (const Step& step : baseline.points.steps) writes.erase(step.name());
    if (!writes.empty())
        usage.own_gaps.push_back({.kind = Gap::Kind::faults,
                                  .text = "faults at writes that are no step: " + listed(writes),
                                  .limits_result = true});
    if (seen_.has_failed_when_worn)
        usage.own_gaps.push_back({.kind = Gap::Kind::faults,
                                  .text = "a violation that showed only after earlier trials, and "
                                          "never with fresh processes (use --faults 2)",
                                  .limits_result = true});
    if (!unparsed().empty())
        usage.own_gaps.push_back(
            {.kind = Gap::Kind::servers, .text = unparsed(), .prevents_pass = true});
    return usage;
}

std::string ProcessRunner::unparsed() const {
    std::set<std::string> all = gate_.unparsed();
    all.insert(seen_.unparsed.begin(), seen_.unparsed.end());
    if (all.empty()) return {};
    return fmt::format("redeliver may have missed steps, because {}{}", *all.begin(),
                       all.size() > 1 ? ", and it is not the only one" : "");
}

std::vector<std::string> ProcessRunner::notes() const {
    std::vector<std::string> notes = refusals();
    notes.insert(notes.end(), seen_.internal_errors.begin(), seen_.internal_errors.end());
    constexpr std::size_t most_violations = 3;
    std::size_t violations = 0;
    for (const auto& [what, when] : seen_.bad_input)
        if (++violations <= most_violations)
            notes.push_back(fmt::format("{}, {}; redeliver closed that connection", when, what));
    for (const model::Server* const server : servers_.all())
        for (std::string& note : server->notes()) notes.push_back(std::move(note));
    // These are about the messages that redeliver publishes and follows.
    const bool is_application = options_.setup.is_application();
    for (model::Server* const broker : servers_.brokers())
        for (std::string& note : broker->inbox()->worker_notes())
            if (!is_application) notes.push_back(std::move(note));
    for (const Store* const store : servers_.stores())
        for (std::string& note : store->notes()) notes.push_back(std::move(note));
    if (calibration_.needs_single_messages)
        notes.emplace_back(
            calibration_.has_hidden_keys
                ? "the keys of the messages are hidden from redeliver, so every trial has a single "
                  "message"
                : "the effect names no message, so every trial has a single message");
    if (!pool_.has_clock())
        notes.push_back(fmt::format(
            "workers run in real time, because {}: trials wait out every timer and outage, and a "
            "timer of more than {} s (--patience) is not tested",
            pool_.why_real_time(), options_.setup.patience.count()));
    else if (std::string note = shortcuts_.jump_check.note(); !note.empty())
        notes.push_back(std::move(note));
    for (const std::string& server : seen_.fatal_outages)
        notes.push_back(fmt::format(
            "a worker exited because of an outage of {}, and was restarted: it needs a supervisor",
            server));
    for (const auto& [topic, delay] : seen_.retry_delays)
        if (!is_application)
            notes.push_back(fmt::format("a message in '{}' is retried after about {}", topic,
                                        time_text(delay)));
    if (seen_.has_failed_when_worn)
        notes.emplace_back(
            "a violation showed only in processes that had been through earlier trials, and "
            "not in new ones: look for it with --faults 2 or a longer --horizon");
    if (seen_.has_resent)
        notes.emplace_back(
            "after some faults a message reached the broker twice, so consumers must deduplicate");
    for (const std::string& port : options_.setup.relays)
        notes.push_back(
            fmt::format("the server at port {} has no private copy, and gets real writes", port));
    for (const std::string& path : options_.setup.allowed_paths)
        notes.push_back(
            fmt::format("{} gets real writes, and is not restored between trials", path));
    if (!sandbox_)
        notes.emplace_back(is_application
                               ? "the services share this machine's files and network, so they can "
                                 "reach real servers, files are not restored, and calls between "
                                 "them are no steps"
                               : "the workers share this machine's files and network, so they can "
                                 "reach real servers");
    if (shortcuts_.ignores_sigterm)
        notes.emplace_back("a worker did not exit within 10 s of SIGTERM, and was killed");
    // A note about a consumer comes again for each of its random tags.
    std::set<std::string> seen;
    std::erase_if(notes, [&](std::string note) {
        for (const std::string& id : ids_in(note)) note = replaced(note, id, "*");
        return !seen.insert(note).second;
    });
    return notes;
}

std::vector<std::string> ProcessRunner::refusals() const {
    std::set<std::string> refusals = other_refusals_;
    for (const model::Server* const server : servers_.all())
        for (std::string& refusal : server->refusals()) refusals.insert(std::move(refusal));
    for (const Store* const store : servers_.stores()) refusals.merge(store->refusals());
    if (const auto& names = network_.service_lookups(); !names.empty())
        refusals.insert(
            fmt::format("the SRV record {} was not found, because only addresses are served: name "
                        "a host and a port, as with mongodb:// in place of mongodb+srv://",
                        *names.begin()));
    for (const std::string& server : gate_.failed_handshakes())
        refusals.insert(
            fmt::format("a client gave up the TLS handshake that redeliver offers in front of {}: "
                        "turn that off with --no-tls",
                        server));
    for (const std::string& service : seen_.slow_services)
        refusals.insert(fmt::format(
            "{} computed for more than {} s during a request, and redeliver then skipped time: if "
            "the request needs longer, raise --patience",
            service, options_.setup.patience.count()));
    constexpr std::size_t most_hosts = 5;
    std::size_t count = 0;
    for (const std::string& host : network_.unserved())
        if (++count <= most_hosts) refusals.insert(PrivateNetwork::refusal_of(host));
    return {refusals.begin(), refusals.end()};
}

}  // namespace redeliver::tester
