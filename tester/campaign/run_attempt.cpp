#include "tester/campaign/run_attempt.h"

#include <algorithm>
#include <array>
#include <utility>

#include "tester/campaign/baselines/only_sqlite.h"
#include "tester/campaign/state/internal_error.h"

namespace redeliver::tester {
namespace {

/// How clients word the error UNKNOWN_TOPIC_OR_PARTITION.
bool lacks_a_topic(std::string_view log) {
    return std::ranges::any_of(
        std::array{"Unknown Topic", "Unknown topic", "UnknownTopic", "UNKNOWN_TOPIC"},
        [&](const char* words) { return log.contains(words); });
}

void fail(const NotTestable& error, RunContext& context, Result& result) {
    const Setup& setup = result.setup;
    std::string why = result.summary.stopped = error.what();
    if (context.has_runner()) {
        const ProcessRunner& runner = context.runner().alone();
        for (const std::string& refusal : runner.refusals()) why += "; " + refusal;
        if (!runner.unparsed().empty()) why += "; " + runner.unparsed();
    }
    if (setup.is_kafka() && error.log() && lacks_a_topic(error.log()->text()))
        why +=
            "; if it produces to a topic that it does not ask for by name, create all its "
            "topics with --topic";
    if (setup.postgres && error.log() && error.log()->text().contains("channel binding required"))
        why +=
            "; channel_binding=require cannot work through redeliver's proxy, so use prefer "
            "for the test";
    NotTestable::Logs logs = error.other_logs();
    // A trial has no log of a service that exited before it began.
    if (setup.is_application())
        for (const auto& log : context.start_log().last_logs())
            if (std::ranges::count(error.other_logs(), log->worker(), &WorkerLog::worker) == 0)
                logs.push_back(log);
    result.failure.emplace(why, error.log(), logs);
}

}  // namespace

bool attempt(RunContext& context, const bool& has_begun, Result& result,
             const std::function<void()>& work) {
    try {
        const std::optional<std::string> error = internal_error_in(work);
        if (!error) return true;
        if (!has_begun) result.error_at_start = error;
        stop_for("internal error: " + *error, result);
    } catch (const InternalError& error) {
        stop_for(error.what(), result);
    } catch (const NotTestable& error) {
        fail(error, context, result);
    } catch (const HasOnlySqlite& only) {
        result.summary.stopped = only.why;
    } catch (const OutOfTime&) {
        result.summary.stopped = "--seconds ran out";
        if (!has_begun && !context.last_wait().empty())
            result.summary.stopped += " while waiting for " + context.last_wait();
    } catch (const Interrupted&) {
        result.summary.stopped = "the run was interrupted";
        result.is_interrupted = true;
    }
    return false;
}

void stop_for(std::string internal_error, Result& result) {
    result.summary.stopped = std::move(internal_error);
    result.summary.passes = false;
    result.has_internal_error = true;
}

void fall_back_to(std::optional<Result>& checkpoint, Result& result) {
    if (!result.has_internal_error || result.campaign || !checkpoint) return;
    std::string error = result.summary.stopped;
    result = std::move(*checkpoint);
    stop_for(std::move(error), result);
}

}  // namespace redeliver::tester
