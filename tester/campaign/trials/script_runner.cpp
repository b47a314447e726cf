#include "tester/campaign/trials/script_runner.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "scenarios/json/printable.h"
#include "sim/ensure.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/trial/flows/other_operation.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

/// Each round lets the time pass that services get to settle after their start.
constexpr int most_prepare_rounds = 10;

/// The places and columns that get new values. A delete is only a clean-up.
std::set<std::string> targets_of(const TrialWrites& trial) {
    std::set<std::string> targets;
    for (const Write& write : trial.writes) {
        if (!write.before) targets.insert(write.place);
        if (!write.before || !write.after) continue;
        for (const std::string& column : changed_columns(write))
            targets.insert(column_id(write, column));
    }
    return targets;
}

/// Whether something that the command has made, such as a cart, would expire during so many more
/// rounds.
bool expires_soon(const TrialWrites& prepared, int rounds = 1) {
    const double now = seconds_since_1970(prepared.ended);
    const double soon =
        seconds_since_1970(prepared.ended + (rounds + 2) * timing::application_start);
    for (const Write& write : prepared.writes)
        for (const auto& [column, value] : write.after.value_or(Row()))
            if (const auto time = time_in(value, now);
                time && *time < soon && is_deadline_name(column))
                return true;
    return false;
}

}  // namespace

Record ScriptRunner::run_round(TrialWrites& prepared, int rounds) {
    Record record =
        horizon_.watch({.staging = {.settles_for = rounds * timing::application_start}});
    if (const auto& writes = record.application.value().writes) {
        prepared.writes.insert(prepared.writes.end(), writes->writes.begin(), writes->writes.end());
        prepared.ended = writes->ended;
    }
    return record;
}

/// A login may queue a mail that a poller sends a minute later. The first baseline waits for all
/// rounds to see such work, and later trials wait only until it is done.
void ScriptRunner::await_jobs(TrialWrites& prepared) {
    const Observation* const idle = job_.evidence->find(Purpose::idle);
    if (idle == nullptr || !job_.pool.has_clock()) return;
    const auto is_done = [&] {
        return targets_ && std::ranges::includes(targets_of(prepared), *targets_) &&
               std::ranges::all_of(job_.data.leftovers(), &Leftover::is_in_log);
    };
    // Each round begins with short jumps, so one long round is much quicker.
    const int at_once =
        targets_ || expires_soon(prepared, most_prepare_rounds) ? 1 : most_prepare_rounds;
    for (int i = 0; i < most_prepare_rounds && !is_done() && !expires_soon(prepared); i += at_once)
        if (const Record round = run_round(prepared, at_once);
            !round.ended.empty() || !round.why.empty())
            break;
    // Only what all baselines have is worth waiting for.
    if (targets_ && job_.evidence->reference()) return;
    const std::set<std::string> written = targets_of(prepared);
    const std::set<std::string> background = targets_of(idle->writes());
    if (!targets_) targets_ = written;
    std::erase_if(*targets_, [&](const std::string& each) {
        return !written.contains(each) || background.contains(each);
    });
}

bool ScriptRunner::stop_waiting_for_jobs() {
    if (targets_) targets_->clear();
    return targets_.has_value();
}

ScriptRunner::Prepared ScriptRunner::run_script(const std::string& script, std::uint64_t number,
                                                const std::shared_ptr<FlowTap>& tap) {
    Worker& command = *std::ranges::find(job_.pool.workers(), prepare_name, &Worker::service);
    job_.context.message.begin_anew(number);
    Prepared prepared;
    const std::string& key = prepared.run.key = job_.context.message.key(number);
    job_.pool.start(command, {{"{key}", key}, {"{keys}", key}}, script);
    job_.context.gate.tap(command.client, tap);
    command.state = Worker::State::working;
    command.is_ready = true;
    prepared.log = command.log;
    Record& record = prepared.record;
    // A round in real time is much shorter than one that skips time, so rounds are not counted.
    std::chrono::microseconds elapsed{0};
    while (command.child && elapsed <= timing::script_timeout && record.ended.empty() &&
           record.why.empty()) {
        record = run_round(prepared.writes);
        elapsed += record.lasted + record.skipped;
    }
    if (command.child)
        prepared.failure() =
            record.why.empty()
                ? fmt::format("it has not ended after {} minutes, which is the limit",
                              timing::script_timeout.count())
                : record.why;
    if (!record.ended.empty()) prepared.failure() = record.ended.front().name + " exits";
    job_.pool.stop(command);
    return prepared;
}

std::optional<Record> ScriptRunner::prepare_key(std::uint64_t number, Call call) {
    Prepared prepared = job_.setup.prepare ? run_script(*job_.setup.prepare, number, {})
                                           : prepare_operation(number, call);
    if (prepared.failure().empty()) {
        // The first request of a flow follows no other.
        if (job_.setup.prepare || prepared.run.calls.size() > 1) await_jobs(prepared.writes);
        job_.data.skip_writes();
        return {};
    }
    if (processes_.are_new() && !job_.context.calibration.has_baseline && !job_.host.must_repeat())
        throw NotTestable(
            fmt::format("{} failed: {}{}",
                        job_.setup.prepare ? "the --prepare command"
                                           : flow_text(job_.setup.operation.requests.at(0).flow),
                        prepared.failure(), job_.pool.port_hint()),
            prepared.log);
    job_.host.discard_processes();
    return prepared.record;
}

/// The trial's own key comes last, so that its files, such as a cookie jar, are the ones that stay.
std::optional<Record> ScriptRunner::prepare(const TrialPlan& plan) {
    sim::ensure(plan.number > 0, "the keys are reserved before they are prepared");
    if (needs_other_key(plan))
        if (std::optional<Record> failed = prepare_key(plan.number + 1, {.has_other_key = true}))
            return failed;
    return prepare_key(plan.number, {});
}

std::string ScriptRunner::flow_text(std::uint32_t flow) const {
    constexpr std::size_t longest_name = 60;
    return fmt::format("the flow '{}'",
                       scenarios::printable(flow_name(job_.setup.flows.at(flow)), longest_name));
}

ScriptRunner::Prepared ScriptRunner::run_flow(std::uint32_t flow, std::uint64_t number,
                                              const std::optional<FlowRequest>& until) {
    const auto tap = std::make_shared<FlowTap>(until);
    Prepared prepared = run_script(flow_command(job_.setup.flows.at(flow)), number, tap);
    if (tap->is_over_limit())
        throw NotTestable(fmt::format(
            "{} sends more than {} requests, which is the limit: split it into shorter flows",
            flow_text(flow), most_flow_requests));
    // What the flow itself cannot reach, such as the updates of a browser, says nothing about a
    // baseline.
    job_.host.take_refused();
    prepared.run.calls = tap->calls();
    for (HttpCall& call : prepared.run.calls) job_.pool.resolve(call);
    if (until && !tap->has_arrived() && prepared.failure().empty())
        prepared.failure() = "it has ended without sending " + until->name;
    return prepared;
}

FlowRun ScriptRunner::record_flow(std::uint32_t flow) {
    const bool were_new = processes_.are_new();
    processes_.note_request();
    Prepared whole = run_flow(flow, job_.context.numbers.reserve(1), {});
    const std::vector<HttpCall>& calls = whole.run.calls;
    if (job_.host.must_repeat()) return {};
    if (whole.failure().empty() && !calls.empty()) {
        processes_.restore_or_restart();
        return whole.run;
    }
    if (!were_new) {
        job_.host.prepare({Processes::fresh, start_reason::not_kept, job_.idle_watch_length()});
        return record_flow(flow);
    }
    if (whole.failure().empty())
        throw NotTestable(fmt::format("{} sends no HTTP/1 request to a service: it must use the "
                                      "network, and not a test client in its own process{}",
                                      flow_text(flow), job_.pool.port_hint()),
                          whole.log);
    const std::string last =
        calls.empty()
            ? "; it has sent no request to a service" + job_.pool.port_hint()
            : fmt::format(
                  "; its last request, {} {}, got {}", calls.back().request.method,
                  fmt::join(calls.back().path(), "/"),
                  calls.back().status() == 0 ? "no reply" : status_text(*calls.back().reply));
    throw NotTestable(
        fmt::format("{} failed without any fault: {}{}", flow_text(flow), whole.failure(), last),
        whole.log, whole.record.logs);
}

void ScriptRunner::record_flows() {
    std::vector<FlowRun> runs;
    runs.reserve(job_.setup.flows.size());
    for (std::uint32_t flow = 0; flow < job_.setup.flows.size(); ++flow)
        runs.push_back(record_flow(flow));
    // Only a case has an operation by now.
    for (const FlowRequest& each : job_.setup.operation.requests)
        if (const FlowRun& run = runs.at(each.flow);
            run.position_of(each) == run.calls.size() && !job_.host.must_repeat())
            throw NotTestable(fmt::format("{} no longer sends {}, which the case needs",
                                          flow_text(each.flow), each.name));
    flow_runs_ = std::make_shared<const std::vector<FlowRun>>(std::move(runs));
}

const std::vector<FlowRun>& ScriptRunner::flow_runs() const {
    sim::ensure(flow_runs_ != nullptr, "the flows are recorded before any operation runs");
    return *flow_runs_;
}

ScriptRunner::Prepared ScriptRunner::prepare_operation(std::uint64_t number, Call call) {
    const std::vector<FlowRequest>& requests = job_.setup.operation.requests;
    const FlowRequest& own = requests.at(0);
    Prepared prepared = run_flow(own.flow, number, own);
    if (!prepared.failure().empty()) return prepared;
    // A script without curl -f goes on after an error.
    if (prepared.run.failures_before(own) > flow_runs().at(own.flow).failures_before(own))
        prepared.failure() = fmt::format("a request before {} has failed this time", own.name);
    prepared_calls_[call] = prepared.run.calls.back();
    for (call.request = 1; call.request < requests.size() && !job_.host.must_repeat();
         ++call.request)
        prepared_calls_[call] =
            requests[call.request] == own
                ? with_new_keys(prepared.run, flow_runs().at(own.flow))
                : adapted_call(requests[call.request], own, prepared.run, flow_runs());
    return prepared;
}

bool ScriptRunner::has_second_customer() {
    processes_.restore_or_restart();
    processes_.note_request();
    const std::uint64_t number = job_.context.numbers.reserve(2);
    const Call other = {.has_other_key = true};
    return prepare_operation(number + 1, other).failure().empty() &&
           prepare_operation(number, {}).failure().empty() &&
           plain_bytes(prepared_calls_.at(other).request) !=
               plain_bytes(prepared_calls_.at({}).request);
}

}  // namespace redeliver::tester
