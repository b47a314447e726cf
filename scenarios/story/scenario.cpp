#include "scenarios/story/scenario.h"

#include <algorithm>

#include "scenarios/json/limits.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

Scenario::Scenario() = default;
Scenario::Scenario(const Scenario& other) = default;
Scenario::Scenario(Scenario&& other) noexcept = default;
Scenario& Scenario::operator=(const Scenario& other) = default;
Scenario& Scenario::operator=(Scenario&& other) noexcept = default;
Scenario::~Scenario() = default;

std::uint32_t session_of(const Workload& workload, const sim::Choices& choices,
                         std::uint32_t number, std::uint32_t drawn) {
    if (workload.hot_session_percent == 0) return drawn;
    const std::uint64_t bits = choices.bits(sim::Label{"hot session"}, sim::SubjectKey{number});
    return sim::below(100, bits) < workload.hot_session_percent ? 1 : drawn;
}

std::uint64_t message_count(const Workload& workload) {
    if (workload.arrivals.are_given()) return count_of(workload.arrivals);
    return std::uint64_t{workload.runs} + workload.messages.size();
}

namespace {

[[gnu::noinline]] Duration last_of_messages_and_faults(const Scenario& scenario) {
    const Workload& workload = scenario.workload;
    Duration last = std::max(Duration{10s}, workload.runs > 0 ? workload.span : Duration{0});
    for (const Message& message : workload.messages)
        last = std::max(last, message.at.time_since_epoch());
    if (workload.arrivals.are_given()) last = std::max(last, end_of(workload.arrivals));
    last += system_of(scenario).work_delay(scenario);
    for (const sim::Fault& fault : scenario.faults.pinned) {
        const auto* const instant = std::get_if<sim::AtInstant>(&fault.when);
        const Duration begins = instant == nullptr ? Duration{} : instant->at.time_since_epoch();
        last = std::max(last, begins + length_of(fault.what));
    }
    return last;
}

const std::vector<std::string>& listed_to_hold(const Scenario& scenario) {
    const Expectations& expect = scenario.expect;
    if (!expect.holds.empty() || !expect.breaks.empty()) return expect.holds;
    return system_of(scenario).default_promises();
}

}  // namespace

// Returns the end of the period for faults: the story's own value, or else a default that is
// computed from its messages and pinned faults.
Duration faults_until(const Scenario& scenario) {
    if (scenario.faults.until) return *scenario.faults.until;
    if (scenario.faults.start_until) return *scenario.faults.start_until;
    return last_of_messages_and_faults(scenario);
}

void freeze_fault_window(Scenario& scenario) {
    if (!scenario.faults.until) scenario.faults.start_until = faults_until(scenario);
}

void extend_fault_window(Scenario& scenario, Duration by) {
    (scenario.faults.until ? scenario.faults.until : scenario.faults.start_until) =
        faults_until(scenario) + by;
}

Duration wait_after(const Users& users, std::uint32_t attempts) {
    Duration wait = users.retry_after;
    for (std::uint32_t failed = 1; failed < attempts; ++failed)
        wait = std::min(wait * users.retry_growth, json::max_duration);
    return wait;
}

Duration quiet_of(const Scenario& scenario) {
    const System& system = scenario.system;
    Duration longest = system.worker.work_time.longest();
    if (system.worker.claim != ClaimPolicy::never)
        longest = std::max(longest, system.worker.idle_threshold);
    if (uses_leases(system.worker.deduplicate))
        longest = std::max(longest, system.worker.lease_time);
    if (system.republisher.republish != Republish::never)
        longest = std::max({longest, system.republisher.age, system.republisher.interval});
    if (uses_outbox(system.gateway.publish)) longest = std::max(longest, system.relay.interval);
    const Duration retry = wait_after(system.users, std::max(system.users.attempts, 2u) - 1);
    longest = std::max({longest, retry, system.worker.block});
    for (const Message& message : scenario.workload.messages)
        longest = std::max(longest, message.work_time.value_or(Duration{0}));
    return scenario.quiet > longest ? scenario.quiet : 2 * longest;
}

std::vector<std::string> to_hold(const Scenario& scenario) {
    std::vector<std::string> all = listed_to_hold(scenario);
    for (const std::string& promise : outline_of(scenario).declared_promises)
        if (!std::ranges::contains(all, promise) && must_hold(scenario, promise))
            all.push_back(promise);
    return all;
}

bool must_hold(const Scenario& scenario, std::string_view promise) {
    return std::ranges::contains(listed_to_hold(scenario), promise) ||
           (std::ranges::contains(outline_of(scenario).declared_promises, promise) &&
            !std::ranges::contains(scenario.expect.breaks, promise));
}

}  // namespace redeliver::scenarios
