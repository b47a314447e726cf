#include "reports/tester/advice.h"

#include <algorithm>
#include <array>
#include <initializer_list>

namespace redeliver::reports {
namespace {

using tester::Fault;

/// The faults of a finding, and the step at which the last one fired.
struct Window {
    std::vector<tester::PlannedFault> faults;
    tester::StepTraits step;
    bool is_about_poison = false;
    bool is_on_kafka = false;
    bool is_of_producer = false;
    bool broker_redelivers = false;
    bool is_about_registry = false;

    bool has(std::initializer_list<Fault> kinds) const {
        return std::ranges::any_of(faults, [&](const tester::PlannedFault& each) {
            return std::ranges::count(kinds, each.fault) > 0;
        });
    }
};

std::string_view advice_on_duplicate(const Window& window) {
    if (window.has({Fault::published_twice}))
        return "Deduplicate by a key that the producer puts in the message, because each copy "
               "gets its own id in the broker. Use that key in a unique constraint or as an "
               "idempotency key.";
    if (window.faults.empty())
        return "Check that the timeout for redelivery is longer than the work, and that the "
               "worker does not retry an effect that has succeeded. Make the effect idempotent "
               "as well.";
    if (window.has({Fault::paused, Fault{"slow"}, Fault{"expelled"}, Fault{"joined"}}))
        return "A slow worker goes on after another one has taken over its message. Make the "
               "effect idempotent with a unique constraint or an idempotency key. A longer "
               "timeout only makes this rarer.";
    if ((!window.step.is_for_broker || window.step.is_work) &&
        window.has({Fault::killed_after, Fault::answer_lost}))
        return "The worker cannot know whether this request succeeded, so it is sent again. Give"
               " every attempt the same idempotency key, taken from the message, or add a unique"
               " constraint.";
    return "If a worker fails between the effect and the acknowledgement, the message comes "
           "again. Make the effect idempotent with a unique constraint or an idempotency "
           "key, or commit the effect and the acknowledgement in one transaction.";
}

std::string_view advice_on_loss(const Window& window) {
    if (window.has({Fault{"forgotten"}, Fault::empty_restart}))
        return "The broker lost data that it had confirmed. Turn on persistence and wait for "
               "replicas, or keep each message in an outbox and publish it again until it is "
               "done.";
    if (window.is_of_producer)
        return "Mark a row as sent only after the broker has acknowledged it. Ask for "
               "acknowledgements from all replicas, and check the result of every send.";
    if (window.is_about_poison)
        return "Produce the record to a dead-letter topic, and wait for the acknowledgement "
               "before you commit its offset. If you drop such records on purpose, use --accept.";
    if (window.is_about_registry)
        return "Tell a registry that cannot be reached from a record that cannot be decoded. Retry "
               "the first, and set only the second aside.";
    if (window.faults.empty())
        return "Check that the worker does not acknowledge a message that it has skipped or "
               "failed on, and that the effect is counted in the right place.";
    if (window.is_on_kafka && !window.has({Fault{"failed"}}))
        return "Commit an offset only when that record and all records before it are done, and "
               "everything produced for them is acknowledged. Turn auto-commit off, or store "
               "offsets only after the work.";
    if (window.has({Fault::terminated, Fault{"rolling deployment"}}))
        return "On SIGTERM, stop fetching and finish the messages in progress. Leave the others "
               "unacknowledged, and do not delete a consumer that still has pending messages.";
    if (window.step.is_fetch)
        return "Fetch in a way that keeps the message in the broker until you acknowledge it, "
               "and acknowledge only after the effect.";
    if (window.has({Fault{"failed"}, Fault{"memory full"}}))
        return "Do not acknowledge a message after an error. Leave it for redelivery, or move it"
               " to a dead-letter queue.";
    return "Acknowledge a message only after its effect has succeeded, and never after an "
           "error. If you mark messages as done to skip duplicates, write the mark together "
           "with the effect, not before it.";
}

std::string_view advice_on_stuck_message(const Window& window) {
    if (window.is_about_poison && window.is_on_kafka)
        return "Retry a record in place only briefly. Then forward it to a retry topic or a "
               "dead-letter topic, and commit it.";
    if (window.is_about_poison)
        return "Limit the number of deliveries. After the last one, move the message to a dead-"
               "letter queue and acknowledge it.";
    if (window.is_on_kafka)
        return "Retry a record that has failed, or forward it to a retry topic and commit it. A "
               "running consumer never gets it again by itself.";
    if (window.broker_redelivers)
        return "Acknowledge or delete every message that is done, including duplicates that you "
               "skip. After an error, reject the message, so that it comes again.";
    if (window.has({Fault::renamed}))
        return "A worker with a new name does not get the messages of its old name. Have every "
               "worker claim messages that have been idle for too long, or keep names stable "
               "across restarts.";
    return "Have every worker regularly claim messages that have been idle for too long, or "
           "turn on your library's recovery of stalled jobs. Also acknowledge duplicates "
           "that you skip.";
}

/// The examples and tests try each of these settings once. Empty if none fits.
std::string_view library_setting(const tester::Finding& finding) {
    using tester::Promise;
    const Promise promise = finding.breach.promise;
    const auto& fault = finding.plan.fault;
    const auto uses = [&](const char* library) { return finding.libraries.contains(library); };
    const bool is_lost_in_own_code = promise == Promise::none_lost && fault &&
                                     !finding.is_in_library() &&
                                     !finding.plan.has(Fault::killed_twice);
    const bool follows_kill = is_lost_in_own_code && kills(fault->fault);
    if (uses("Celery") && promise == Promise::none_lost && finding.plan.has(Fault::child_killed))
        return "Set task_reject_on_worker_lost=True and task_acks_late=True, so that Celery gives "
               "back the task of a child that dies.";
    if (uses("Celery") && follows_kill)
        return "Set task_acks_late=True, so that Celery acknowledges a task after its work. It can "
               "then run twice, so make it idempotent.";
    if (uses("Celery") && promise == Promise::none_twice &&
        (!fault || finding.plan.has(Fault::slow_work)))
        return "With Redis or SQS, raise visibility_timeout in broker_transport_options above the "
               "longest countdown and the longest task. Make the task idempotent as well.";
    if (uses("RQ") && is_lost_in_own_code)
        return "Enqueue the job with retry=Retry(max=3), because RQ does not run a failed or "
               "abandoned job again. Make it idempotent as well.";
    if (uses("BullMQ") && is_lost_in_own_code && !follows_kill)
        return "Add the job with attempts and backoff, because BullMQ does not retry a job that "
               "has thrown. Make it idempotent as well.";
    if (uses("Spring Data Redis") && promise == Promise::none_deaf)
        return "Add cancelOnError(error -> false) to the StreamReadRequest. By default, the first "
               "exception cancels the subscription.";
    return {};
}

/// A push to a Redis list is left out, because the list may be plain data.
bool sends_message(const std::optional<tester::Step>& step) {
    return step &&
           std::ranges::any_of(std::array{"XADD", "basic.publish", "Produce", "SendMessage"},
                               [&](const char* name) { return step->command.starts_with(name); });
}

/// The user's code has no say in a message that is gone as soon as a library has fetched it.
bool follows_fetch_by_library(const tester::Finding& finding) {
    const std::optional<tester::Step>& step = finding.window.after;
    return step && kills(finding.plan.fault.value().fault) && finding.sources.contains(*step) &&
           finding.sources.at(*step).file.empty() && finding.record.traits.contains(*step) &&
           finding.record.traits.at(*step).is_fetch;
}

/// For retries, races and jobs that keep failing. Otherwise empty.
std::string_view advice_on_role(const tester::Finding& finding) {
    using tester::Promise;
    const Promise promise = finding.breach.promise;
    const tester::TrialPlan& plan = finding.plan;
    const tester::Theme theme = theme_of(plan, promise);
    if (theme == tester::Theme::races && plan.fault.value().rival == tester::Rival::next_request)
        return "Store a version or the time of the event, and update the row only if the event is "
               "newer. Or lock the row, and check its state before you change it.";
    if (theme == tester::Theme::races)
        return "Do not check or read in one statement and write in another. Use a unique "
               "constraint, one conditional UPDATE, or a lock in the database that lasts until the "
               "commit. A lock in memory covers only one process.";
    if (theme == tester::Theme::retries && promise == Promise::none_lost)
        return "Record the request's key in the same transaction as its work. A key that is "
               "recorded first makes the retry look like a duplicate.";
    if (theme == tester::Theme::retries)
        return "Record each request's own id, such as its idempotency key or the id of its event, "
               "under a unique constraint in the same transaction as its work. Skip a request "
               "whose id is there.";
    if (promise == Promise::none_stuck && plan.has(Fault::requests_overlap) &&
        finding.record.last_seen_in.empty())
        return "The two requests probably wait for each other. Take locks in the same order, and "
               "give each a timeout.";
    if (promise == Promise::none_stuck && plan.has(Fault::always_fails) &&
        finding.record.is_cut_short)
        return "Limit the number of attempts. After the last one, mark the job as failed or move "
               "it to a dead-letter queue.";
    if (promise == Promise::none_stuck &&
        (plan.has(Fault::always_fails) ||
         finding.record.fault_positions.size() > plan.then.size() + 1))
        return "When a job is given up, settle it, and fail whatever waits for it, such as a "
               "parent job. If a library does that, try its latest version.";
    if (promise == Promise::none_lost && plan.has(Fault::child_killed))
        return "Have the pool give a job back when the process that runs it dies.";
    if (promise == Promise::none_twice &&
        (plan.has(Fault::slow_work) || plan.has(Fault::second_replica)))
        return "Two workers do the same job. Make the effect idempotent with a unique constraint. "
               "Let replicas share one queue, and renew a job's lease while it runs.";
    return {};
}

/// Empty if rows differ too, except for those that a failed request has not written.
std::string_view advice_on_detail(const tester::Finding& finding) {
    constexpr std::array<std::string_view, 6> by_detail = {
        "If the row exists already, read its id and answer with that.",
        "Build the call once, and send the same headers with every attempt.",
        "Choose the message's id once, store it with the work, and send it with every attempt. "
        "Consumers need it to drop the copy.",
        "Write the key and its expiry together: in one command, in MULTI or in a script.",
        "Whenever you send a new value, replace the stored hash first.",
        "Send the NOTIFY in the transaction of the change that it announces."};
    const auto& result = finding.record.application;
    if (!result || !is_about_data(finding.breach.promise)) return {};
    std::string_view advice;
    for (const tester::TableDifference& each : result->differences) {
        const bool is_unwritten =
            !result->request_failure.empty() && each.kind == tester::TableDifference::Kind::lost;
        if (is_unwritten) continue;
        const std::optional<tester::Detail> detail = tester::detail_of(each.table);
        if (!detail) return {};
        advice = by_detail.at(static_cast<std::size_t>(*detail));
    }
    return advice;
}

std::string_view advice_on_deafness(const Window& window) {
    if (window.has({Fault::empty_restart}))
        return "Create the queue or the consumer group again when the broker reports that it is "
               "missing, and not only at start-up.";
    if (window.faults.empty())
        return "Catch errors for each message inside the consumer loop. Move a message that "
               "always fails to a dead-letter queue.";
    if (window.has({Fault{"break during recovery"}}))
        return "Retry the whole recovery after an error at any of its requests, and not only the "
               "connection. If a library does the recovery, try its latest version.";
    if (window.has({Fault{"timed out"}, Fault{"cancelled"}}))
        return "The connection stays open when the broker closes a channel or cancels a consumer. "
               "Watch for both, and consume again or exit.";
    return "Catch connection errors inside the consumer loop, reconnect, and subscribe "
           "again. If the loop ends, exit the process so that a supervisor restarts it. If a"
           " library runs the loop, try its latest version.";
}

}  // namespace

std::string_view advice_for(const tester::Finding& finding) {
    using tester::Promise;
    if (const std::string_view advice = advice_on_detail(finding); !advice.empty()) return advice;
    if (const std::string_view setting = library_setting(finding); !setting.empty()) return setting;
    if (finding.breach.is_stranded)
        return "Nobody takes over this job. Give jobs a lease or a heartbeat, and have workers "
               "take again those whose worker is gone. If a library runs the queue, turn on its "
               "recovery of stalled jobs.";
    if (finding.breach.promise == Promise::none_deaf && finding.record.deaf.front().takes_work)
        return "The service goes on with something that the error has broken, such as a connection "
               "or an open transaction. Replace it after an error, or exit so that a supervisor "
               "restarts the process.";
    if (finding.breach.promise == Promise::none_lost && finding.plan.fault &&
        (finding.is_in_library() || follows_fetch_by_library(finding)))
        return "The library takes the message out of the broker before it is safe. Use a broker or "
               "a mode that keeps it there until it is acknowledged, or store this loss with "
               "--accept.";
    const tester::Record& record = finding.record;
    Window window = {.faults = faults_of(finding.plan),
                     .step = {},
                     .is_about_poison = finding.breach.message == record.poison,
                     .is_on_kafka = record.broker == "Kafka",
                     .is_of_producer = record.is_of_producer,
                     .broker_redelivers = record.broker_redelivers};
    for (const std::string& server : record.cached_servers)
        for (const tester::PlannedFault& each : window.faults)
            window.is_about_registry |= each.at.command == tester::idle_step_of(server);
    if (!window.faults.empty() && record.traits.contains(window.faults.back().at))
        window.step = record.traits.at(window.faults.back().at);
    const Promise promise = finding.breach.promise;
    if (record.outlasts_heartbeats && promise == Promise::none_stuck)
        return "Keep the connection's heartbeats going while the work runs, for example by working "
               "in another thread. Or set a heartbeat timeout that is longer than the work.";
    if (record.has_new_group && (promise == Promise::none_lost || promise == Promise::none_twice))
        return "Give all workers the same fixed group.id. A new group has no offsets, so it starts "
               "where auto.offset.reset says.";
    if (promise == Promise::none_lost && record.in_unread_topic.contains(finding.breach.message))
        return "Retry after an error that can pass, and set aside only records that can never "
               "succeed. If another program reads that topic, start it in the same command, or use "
               "--accept.";
    if (promise == Promise::none_lost && resets_offset(finding.plan))
        return "Set auto.offset.reset to earliest, and make the effect idempotent. Alert on a lag "
               "that comes near the topic's retention.";
    const bool hangs = promise == Promise::none_deaf || promise == Promise::none_stuck;
    if (hangs && window.has({Fault{"call never answered"}}))
        return "Give every call a timeout, and treat a timeout like any other error.";
    if (hangs && window.has({Fault{"silent connection"}}))
        return "Turn on heartbeats, a read timeout or TCP keepalive in the client, and reconnect "
               "when they fail. If they are on, try the library's latest version.";
    if (const std::string_view advice = advice_on_role(finding); !advice.empty()) return advice;
    const std::optional<tester::Step>& last = finding.window.after;
    if (record.application && promise == Promise::none_lost && last &&
        record.traits.contains(*last) && record.traits.at(*last).settles)
        return "Acknowledge the message only after its work is committed. It can then come twice, "
               "so make the work idempotent.";
    if (record.application && promise == Promise::none_lost && last &&
        sends_message(finding.window.before))
        return "The change is stored, and the message that must follow is never sent. Write the "
               "message into an outbox in the same transaction, and mark it as sent only after the "
               "broker has confirmed it.";
    if (record.application && promise == Promise::none_lost &&
        !(window.step.is_fetch && window.step.is_for_broker))
        return "Write what must follow into the same transaction as the change, as in an outbox. "
               "Acknowledge a message only when its work is committed, and retry after an error. "
               "If this ending is intended, store it with --accept.";
    if (record.application && promise == Promise::none_twice && window.faults.empty())
        return "Look for a job that runs in several processes, or for longer than its timeout. Let "
               "it claim its work in one statement, or under a unique constraint.";
    if (record.application && promise == Promise::none_twice && sends_message(last))
        return "The message is sent again, which no sender can avoid. Repair the consumer that "
               "does this damage: let it record the message's key under a unique constraint, in "
               "the same transaction as its work.";
    if (record.application && promise == Promise::none_twice)
        return "Give the work an id, and record that id under a unique constraint in the same "
               "transaction. Send it as an idempotency key with calls to other systems.";
    switch (promise) {
    case Promise::none_half_done:
        return "Make all changes of a request in one transaction, and write the messages that must "
               "follow into an outbox in that transaction.";
    case Promise::none_different:
        return "Make the update idempotent: set a value, or record the id of the work in the same "
               "transaction. If this ending is intended, store it with --accept.";
    case Promise::checks_hold:
        return "Make the writes that this check relates in one transaction, or finish them after a "
               "failure.";
    case Promise::none_late:
        return "A message that nobody settles waits for the broker's timeout. Give back what you "
               "will not process, also on SIGTERM, and keep that timeout and your retry delays "
               "below the limit.";
    case Promise::none_twice: return advice_on_duplicate(window);
    case Promise::none_lost: return advice_on_loss(window);
    case Promise::none_stuck: return advice_on_stuck_message(window);
    case Promise::none_deaf: return advice_on_deafness(window);
    case Promise::none_taken:
        return "Set the idle threshold above the longest time that a worker holds a message, "
               "including the wait behind the rest of its batch. Or renew the claim while the "
               "work runs.";
    case Promise::all_at_work:
        return "Catch the error and retry with a backoff. If a supervisor restarts your workers "
               "in production, pass --restart.";
    case Promise::none_overtaken:
        return "Give all messages with the same key to one worker, and finish redelivered "
               "messages before new ones. Or store a version with the effect, and ignore older "
               "messages.";
    }
    return {};
}

}  // namespace redeliver::reports
