#include "tester/campaign/run.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/campaign/campaign_run.h"
#include "tester/campaign/case_replay.h"
#include "tester/campaign/operation_runs.h"
#include "tester/campaign/run_attempt.h"
#include "tester/campaign/state/internal_error.h"
#include "tester/setup/built_in.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

/// The first trial also starts the servers and sets up the data, so the runner cannot repeat it.
Result repeated_after_error_at_start(Listener& listener, const std::function<Result()>& run) {
    Result result = run();
    if (!result.error_at_start) return result;
    const std::string note = repeated_trial_note("the first trial", *result.error_at_start);
    listener.on_notice("warning", note);
    result = run();
    result.summary.notes.push_back(note);
    return result;
}

Result run_in(const Options& options, RunContext& context) {
    if (options.replayed) {
        Result result = {.setup = options.setup};
        attempt(context, false, result, [&] { replay(*options.replayed, context, result); });
        return result;
    }
    if (options.setup.has_flows() && options.setup.operation.requests.empty())
        return test_flows(options, context);
    CampaignRun run(options, context,
                    [&](const Result& so_far) { context.listener().on_checkpoint(so_far); });
    run.search();
    run.prove();
    return std::move(run).finish();
}

Result run_once(const Options& options, const Topology& topology, Listener& listener) {
    return repeated_after_error_at_start(listener, [&] {
        RunContext context(options, topology, listener);
        Result result = run_in(options, context);
        if (options.setup.is_application() && !result.summary.stopped.empty() && !result.failure &&
            options.setup.operation.requests.empty())
            result.last_logs = context.start_log().last_logs();
        return result;
    });
}

Result run_on_any_broker(const Options& options, const Topology& topology, Listener& listener) {
    Options again = options;
    try {
        return run_once(options, topology, listener);
    } catch (const PublishesThroughService&) {
        again.setup.requests = {std::exchange(again.setup.publish, std::nullopt).value()};
        again.setup.messages = 1;
        Result result = run_once(again, topology_of(again), listener);
        result.summary.notes.emplace_back(
            "the --publish command goes through the worker, so it is taken for --request");
        return result;
    } catch (const HasOnlySchedule&) {
        again.setup.is_scheduled = true;
        return run_once(again, topology_of(again), listener);
    } catch (const WrongGuess& guess) {
        again.setup.broker = guess.server;
    }
    // The workers must start again, because their variables and placeholders depend on the broker.
    again.setup.broker = sim::lower_case(*again.setup.broker);
    return run_once(again, topology_of(again), listener);
}

bool has_seen_no_effect(const Result& result) {
    return result.failure &&
           std::string_view(result.failure->what()).starts_with("no effect was seen");
}

}  // namespace

Case case_of(const Finding& finding, const Result& result) {
    const TrialPlan& plan = finding.plan;
    Setup setup = result.setup;
    // With fewer messages, a replay might choose another place.
    const std::string place = place_of(finding.breach, finding.record);
    for (const EffectPlace& each : result.effect_places)
        if (!setup.effects_in && wrong_write_of(finding.breach, finding.record) == nullptr &&
            (result.effect_places.size() == 1 || text(each) == place))
            setup.effects_in = each.name;
    if (plan.messages > 0) setup.messages = plan.messages - (setup.poison ? 1 : 0);
    if (has_single_message(plan)) setup.messages = 1;
    if (plan.workers > 0) {
        setup.workers = plan.workers;
        std::erase_if(setup.replicas, [](const std::string& each) {
            return !each.ends_with("=0") && !each.ends_with("=1");
        });
    }
    return {setup,
            plan.fault,
            plan.then,
            plan.clock,
            finding.breach,
            finding.record.lasting.has_value(),
            finding.record.has_one_group,
            statement_at_fault(finding.record)};
}

Result run(const Options& options, const Topology& topology, Listener& listener) {
    Result result = run_on_any_broker(options, topology, listener);
    if (options.setup.key || options.replayed || !has_seen_no_effect(result)) return result;
    // The first word with {n} may belong to an envelope, like the MessageId that SNS adds.
    constexpr std::size_t most_keys = 4;
    const std::vector<std::string> words = MessageTemplate(options.setup.message).numbered_words();
    for (std::size_t i = 1; i < std::min(words.size(), most_keys); ++i) {
        Options again = options;
        again.setup.key = words[i];
        Result other = run_on_any_broker(again, topology, listener);
        if (has_seen_no_effect(other)) continue;
        other.summary.notes.push_back(
            fmt::format("no effect shows '{}', so the key of a message is '{}': pass it as --key "
                        "to save the first attempt",
                        words.front(), words[i]));
        return other;
    }
    return result;
}

}  // namespace redeliver::tester
