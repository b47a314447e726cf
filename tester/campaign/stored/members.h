#pragma once

#include <array>
#include <string_view>

#include "tester/campaign/result/stored_run.h"

namespace redeliver::tester {

/// The members of each stored type, as scenarios/json/members.h describes. `io.data` marks texts
/// that may hold secrets, and `io.page` what is stored only for trials that confirm a finding. A
/// member that is missing in a file is zero or empty, so older files lack a new one without harm.
namespace evidence_format {

template <class Type>
struct Of {};

void members(Of<Step> /*type*/, auto& io, auto& it) {
    io("command", it.command);
    io("message", it.message);
    io("occurrence", it.occurrence);
    io("is_inferred", it.is_inferred);
    io("service", it.service);
    io("request", it.request);
}

void members(Of<PlannedFault> /*type*/, auto& io, auto& it) {
    io("at", it.at);
    io("fault", it.fault);
    io("former_names", it.batch_names);
    io("cause", it.cause);
    io("rival", it.rival);
    io("other", it.other);
}

void members(Of<Call> /*type*/, auto& io, auto& it) {
    io("request", it.request);
    io("has_other_key", it.has_other_key);
    io("is_late", it.is_late);
}

void members(Of<SentCall> /*type*/, auto& io, auto& it) {
    io("call", it.call);
    io("role", it.role);
    io("failure", it.failure);
    io("meets_timer", it.meets_timer);
}

void members(Of<TrialPlan> /*type*/, auto& io, auto& it) {
    io("fault", it.fault);
    io("then", it.then);
    io("processes", it.processes);
    io("clock", it.clock);
    io("confirms", it.confirms);
    io("messages", it.messages);
    io("workers", it.workers);
    io("is_single", it.is_single);
    io("is_serial", it.is_serial);
    io("is_probe", it.is_probe);
    io("idle_for_ms", it.idle_for);
    io("only_waits", it.only_waits);
    io("keeps_horizon", it.keeps_horizon);
    io("awaits_later_timers", it.awaits_later_timers);
    io("is_slow", it.is_slow);
    io("serial_order", it.serial_order);
    io("is_schedule_watch", it.is_schedule_watch);
    io("replicated", it.replicated);
}

void members(Of<WorkerFault> /*type*/, auto& io, auto& it) {
    io("name", it.name);
    io("sentence", it.sentence);
    io("site", it.site);
    io("if_executed", it.if_executed);
    io("needs", it.needs);
    io("fires_anywhere", it.fires_anywhere);
    io("needs_clock", it.needs_clock);
    io("is_default", it.is_default);
    io("before", it.before);
    io("after", it.after);
    io("when_idle", it.when_idle);
}

void members(Of<StepTraits> /*type*/, auto& io, auto& it) {
    io("is_late", it.is_late);
    io("can_undo", it.can_undo);
    io("is_fetch", it.is_fetch);
    io("is_for_broker", it.is_for_broker);
    io("changes_broker", it.changes_broker);
    io("is_incidental", it.is_incidental);
    io("is_routine", it.is_routine);
    io("server_faults", it.server_faults);
    io("server", it.server);
    io("former_names", it.batch_names);
    io("leaves_trace", it.leaves_trace);
    io("access", it.access);
    io("locks_rows", it.locks_rows);
    io("store", it.store);
    io("has_default_reply", it.has_default_reply);
    io("state_before", it.state_before);
    io("state_after", it.state_after);
    io("is_during_request", it.is_during_request);
    io("is_job", it.is_job);
    io("is_work", it.is_work);
    io("settles", it.settles);
    io("is_from_child", it.is_from_child);
    io("is_unconfirmed", it.is_unconfirmed);
    io("is_from_temporary_queue", it.is_from_temporary_queue);
}

void members(Of<model::Column> /*type*/, auto& io, auto& it) {
    io("name", it.name);
    io("shows", it.shows);
    io("is_compared", it.is_compared);
}

void members(Of<model::Table> /*type*/, auto& io, auto& it) {
    io.data("title", it.title);
    io("columns", it.columns);
    io.data("rows", it.rows);
    io("node", it.node);
}

void members(Of<Event> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io("at_us", it.at);
    io("who", it.who);
    io("message", it.message);
    io("what", it.what);
    io("deliveries", it.deliveries);
    io("from", it.from);
    io("service", it.service);
    io("fault", it.fault);
    io("sentence", it.sentence);
    io("server", it.server);
    io.data("request", it.request);
    io.data("reply", it.reply);
    io("changed_nothing", it.changed_nothing);
    io.page("tables", it.tables);
    io("broker_time_us", it.broker_time);
    io("connection", it.connection);
}

void members(Of<OutputLine> /*type*/, auto& io, auto& it) {
    io("at_us", it.at);
    io("who", it.who);
    io.data("text", it.text);
}

void members(Of<EndedWorker> /*type*/, auto& io, auto& it) {
    io("name", it.name);
    io("how", it.how);
    io("log", it.log);
    io("is_restarted", it.is_restarted);
    io("service", it.service);
}

void members(Of<DeafWorker> /*type*/, auto& io, auto& it) {
    io("name", it.name);
    io("log", it.log);
    io("service", it.service);
    io("lasted_ms", it.lasted);
}

void members(Of<TakenMessage> /*type*/, auto& io, auto& it) {
    io("message", it.message);
    io("from", it.from);
    io("by", it.by);
}

void members(Of<Column> /*type*/, auto& io, auto& it) {
    io("type", it.type);
    io("is_generated", it.is_generated);
    io("references", it.references);
}

void members(Of<Write> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io("place", it.place);
    io("key", it.key);
    io.data("before", it.before);
    io.data("after", it.after);
    io("clock_ns", it.clock);
    io("cause", it.cause);
    io("writer", it.writer);
    io("step", it.step);
    io("call", it.call);
    io("columns", it.columns);
    io.data("headers", it.headers);
    io("process", it.process);
    io("messages", it.messages);
}

void members(Of<Answer> /*type*/, auto& io, auto& it) {
    io("call", it.call);
    io("request", it.request);
    io("status", it.status);
    io.data("cells", it.cells);
}

void members(Of<KeyExpiry> /*type*/, auto& io, auto& it) {
    io("place", it.place);
    io("lifetime_ms", it.lifetime);
    io("is_counter", it.is_counter);
}

void members(Of<OlderKeys> /*type*/, auto& io, auto& it) {
    io("place", it.place);
    io("replaced", it.replaced);
    io("kept", it.kept);
    io("lifetime_ms", it.lifetime);
}

void members(Of<WritingStep> /*type*/, auto& io, auto& it) {
    io("position", it.position);
    io("service", it.service);
    io("mail", it.mail);
}

void members(Of<TrialWrites> /*type*/, auto& io, auto& it) {
    io("key", it.key);
    io("other_key", it.other_key);
    io("began_ns", it.began);
    io("ended_ns", it.ended);
    io("machine_began_ns", it.machine_began);
    io("machine_ended_ns", it.machine_ended);
    io("writes", it.writes);
    io("answers", it.answers);
    io("expiries", it.expiries);
    io("older_keys", it.older_keys);
    io.data("delivered_ids", it.delivered_ids);
    io("writing_steps", it.writing_steps);
    io("temporary_places", it.temporary_places);
    io("host", it.host);
}

void members(Of<Leftover> /*type*/, auto& io, auto& it) {
    io("place", it.place);
    io("is_in_log", it.is_in_log);
}

void members(Of<ApplicationResult::FailedCheck> /*type*/, auto& io, auto& it) {
    io.data("check", it.check);
    io("how", it.how);
    io.data("lines", it.lines);
}

void members(Of<ApplicationResult> /*type*/, auto& io, auto& it) {
    io("request_failure", it.request_failure);
    io("http_status", it.http_status);
    io("failed_checks", it.failed_checks);
    io("calls", it.calls);
    io("is_retried_in_vain", it.is_retried_in_vain);
    io("has_failed_without_effect", it.has_failed_without_effect);
    io("has_lock_wait", it.has_lock_wait);
    io("replicated", it.replicated);
    io("has_replica_exited", it.has_replica_exited);
    io("scalable", it.scalable);
    io("may_run_twice", it.may_run_twice);
    io("keyed_requests", it.keyed_requests);
    io("request_names", it.request_names);
    io("data", it.writes);
    io("leftovers", it.leftovers);
}

void members(Of<LastingFault::Time> /*type*/, auto& io, auto& it) {
    io("measured_ms", it.measured);
    io("at_least_ms", it.at_least);
}

void members(Of<LastingFault> /*type*/, auto& io, auto& it) {
    io("server", it.server);
    io("call", it.call);
    io("is_strict", it.is_strict);
    io("end", it.end);
    io("length", it.length);
    io("worker", it.worker);
    io("service", it.service);
    io("repeated_by", it.repeated_by);
    io("last_attempt", it.last_attempt);
}

void members(Of<Assumption> /*type*/, auto& io, auto& it) {
    io("place", it.table);
    io("claim", it.claim);
    io("seen", it.seen);
}

void members(Of<Record> /*type*/, auto& io, auto& it) {
    io("ending", it.ending);
    io.data("why", it.why);
    io("has_fired", it.was_struck);
    io("missed_purpose", it.missed_purpose);
    io("steps", it.steps);
    io("fault_positions", it.fault_positions);
    io("traits", it.traits);
    io("start", it.start);
    io("settled_by", it.settled_by);
    io("left", it.left);
    io("last_seen_in", it.last_seen_in);
    io("owed_to", it.owed_to);
    io("given_up", it.given_up);
    io("is_still_retried", it.is_still_retried);
    io("waited_ms", it.waited);
    io("waited_on_broker_ms", it.waited_on_broker);
    io("has_worker_clock", it.has_worker_clock);
    io("skipped_ms", it.skipped);
    io("paused_for_ms", it.paused_for);
    io("later_timers_ms", it.later_timers);
    io("last_breaks", it.last_breaks);
    io("delays_ms", it.delays);
    io("within_s", it.within);
    io("idle_faults", it.idle_faults);
    io("silenced_servers", it.silenced_servers);
    io("with_replicas", it.with_replicas);
    io("lasting", it.lasting);
    io("lack_child", it.lack_child);
    io("ended", it.ended);
    io("deaf", it.deaf);
    io("is_deafness_hidden", it.is_deafness_hidden);
    io("taken", it.taken);
    io("held_for_ms", it.held_for);
    io("effects", it.effects);
    io("effects_by_place", it.effects_by_place);
    io("order", it.order);
    io("shown_order", it.shown_order);
    io("has_one_group", it.has_one_group);
    io("assumptions", it.assumptions);
    io("data", it.writes);
    io("application", it.application);
    io("events", it.events);
    io.page("output", it.output);
    io("broker", it.broker);
    io("uses_broker", it.uses_broker);
    io("items_left_out", it.items_left_out);
    io("keys", it.keys);
    io("poison", it.poison);
    io("is_poison_dropped", it.is_poison_dropped);
    io("skipped_probe", it.skipped_probe);
    io("held_up_ms", it.held_up);
    io("is_of_producer", it.is_of_producer);
    io("is_cut_short", it.is_cut_short);
    io("outlasts_heartbeats", it.outlasts_heartbeats);
    io("has_new_group", it.has_new_group);
    io("in_unread_topic", it.in_unread_topic);
    io("broker_redelivers", it.broker_redelivers);
    io("cached_servers", it.cached_servers);
    io("unpublished", it.unpublished);
    io.page("logs", it.logs);
    io("has_free_sleep", it.has_free_sleep);
    io("lasted_us", it.lasted);
    io("took_us", it.took);
}

void members(Of<Observation> /*type*/, auto& io, auto& it) {
    io("id", it.id);
    io("purpose", it.purpose);
    io("parent", it.parent);
    io("index", it.index);
    io("plan", it.plan);
    io("record", it.record);
    io("elapsed_ms", it.elapsed);
    io("has_disturbed_process", it.has_disturbed_process);
    io("alive", it.alive);
    io("has_stopped_replica", it.has_stopped_replica);
    io("is_hurried", it.needs_shared_wait);
    io("is_cut_short", it.is_cut_short);
    io("earlier", it.earlier);
}

void members(Of<ApplicationFacts> /*type*/, auto& io, auto& it) {
    io("steps", it.steps);
    io("replicable", it.replicable);
    io("needs_fresh_processes", it.needs_fresh_processes);
    io("short_idle_watch_ms", it.short_idle_watch);
    io("changed_files", it.changed_files);
    io.data("own_failures", it.own_failures);
    io("effect_places", it.effect_places);
    io("queue_places", it.queue_places);
}

void members(Of<Shard> /*type*/, auto& io, auto& it) {
    io("index", it.index);
    io("count", it.count);
}

void members(Of<CampaignPlan> /*type*/, auto& io, auto& it) {
    io("faults", it.faults);
    io("enough_findings", it.enough_findings);
    io("has_starts", it.has_starts);
    io("has_pairs", it.has_pairs);
    io("random", it.random);
    io("seed", it.seed);
    io("expected", it.expected);
    io("workers", it.workers);
    io("needs_all_messages", it.needs_all_messages);
    io("is_exhaustive", it.is_exhaustive);
    io("optional_faults", it.optional_faults);
    io("is_sample", it.is_sample);
    io("faults_at_all_steps", it.faults_at_all_steps);
    io("confirms_at_once", it.confirms_at_once);
    io("may_retry_without_key", it.may_retry_without_key);
    io("shows_failing_message", it.shows_failing_message);
}

void members(Of<EffectPlace> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io("name", it.name);
}

void members(Of<Gap> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io("text", it.text);
    io("prevents_pass", it.prevents_pass);
    io("limits_result", it.limits_result);
    io("names", it.names);
}

void members(Of<Usage> /*type*/, auto& io, auto& it) {
    io("skipped", it.skipped);
    io("servers", it.servers);
    io("other_servers", it.other_servers);
    io("taken_for_dead_letters", it.taken_for_dead_letters);
    io("was_restarted", it.was_restarted);
    io("unchecked_effects", it.unchecked_effects);
    io("commits_by_timer", it.commits_by_timer);
    io("has_worker_clock", it.has_worker_clock);
    io("own_gaps", it.own_gaps);
    io("background_statements", it.background_statements);
    io("places_of_failures", it.places_of_failures);
}

void members(Of<StartCount> /*type*/, auto& io, auto& it) {
    io("service", it.service);
    io("reason", it.reason);
    io("count", it.count);
}

void members(Of<Summary> /*type*/, auto& io, auto& it) {
    io.data("effects_from", it.effects_from);
    io("seconds", it.seconds);
    io("on_singles", it.on_singles);
    io("on_starts", it.on_starts);
    io("on_pairs", it.on_pairs);
    io("on_random", it.on_random);
    io.data("notes", it.notes);
    io("service_starts", it.service_starts);
}

void members(Of<SourceLine> /*type*/, auto& io, auto& it) {
    io("file", it.file);
    io("line", it.line);
    io.data("code", it.code);
    io("library", it.library);
    io("library_file", it.library_file);
}

void members(Of<Sources> /*type*/, auto& io, auto& it) {
    io("lines", it.lines);
    io("libraries", it.libraries);
    io("error", it.error);
}

void members(Of<StoredRun> /*type*/, auto& io, auto& it) {
    io("setup", it.setup);
    io.data("command", it.command);
    io.data("typed", it.typed);
    io("accept_file", it.accept_file);
    io("ignore_file", it.ignore_file);
    io("shard", it.shard);
    io("plan", it.plan);
    io("faults_left_out", it.faults_left_out);
    io("is_hasty", it.claims_too_early);
    io("limits_long_outages", it.limits_long_outages);
    io("broker", it.broker);
    io("effect_places", it.effect_places);
    io("usage", it.usage);
    io("summary", it.summary);
    io("sources", it.sources);
    io("campaign", it.campaign);
}

// The words for the values of each enumeration, in their order.

inline auto words_for(Of<Purpose> /*type*/) {
    return std::array{
        "planned",      "idle",         "baseline", "late_idle", "late_baseline", "probe",
        "control",      "sample",       "repeat",   "fresh",     "two_replicas",  "longer",
        "kept_control", "continuation", "schedule", "part",      "shared_wait",   "own_horizon"};
}
inline auto words_for(Of<Rival> /*type*/) {
    return std::array{"same_key", "other_key", "next_request", "other_operation"};
}
inline auto words_for(Of<Processes> /*type*/) { return std::array{"kept", "fresh"}; }
inline auto words_for(Of<Clock> /*type*/) { return std::array{"stands", "runs"}; }
inline auto words_for(Of<SentCall::Role> /*type*/) {
    return std::array{"in_order", "serial", "overlapping", "following", "repeat", "early"};
}
inline auto words_for(Of<WorkerFault::Site> /*type*/) {
    return std::array{"any_step", "own_request", "consumer_step", "consumer_work",
                      "call",     "by_role",     "none"};
}
inline auto words_for(Of<WorkerFault::IfExecuted> /*type*/) {
    return std::array{"fires", "needs_undo", "too_late"};
}
inline auto words_for(Of<WorkerFault::Needs> /*type*/) {
    return std::array{"nothing", "messages", "consumers"};
}
inline auto words_for(Of<model::Column::Shows> /*type*/) {
    return std::array{"text", "message", "instant", "age"};
}
inline auto words_for(Of<Event::Kind> /*type*/) {
    return std::array{"published",   "delivered", "claimed",     "acknowledged", "asked",
                      "took_effect", "crashed",   "paused",      "resumed",      "cut",
                      "ended",       "started",   "time_passed", "other_fault",  "server_back",
                      "stopped",     "deaf"};
}
inline auto words_for(Of<Column::Type> /*type*/) { return std::array{"other", "number", "time"}; }
inline auto words_for(Of<Write::Kind> /*type*/) {
    return std::array{"row", "message", "mail", "call", "line"};
}
inline auto words_for(Of<Write::Cause> /*type*/) {
    return std::array{"unknown", "step", "near_step", "timer"};
}
inline auto words_for(Of<LastingFault::End> /*type*/) {
    return std::array{"horizon", "no_pause", "lock", "exit", "call_given_up", "call_repeated"};
}
inline auto words_for(Of<model::Access> /*type*/) {
    return std::array{"unknown", "reads", "writes", "commits"};
}
inline auto words_for(Of<StepTraits::Store> /*type*/) {
    return std::array{"none", "with_log", "without_log"};
}
inline auto words_for(Of<Record::Ending> /*type*/) {
    return std::array{"settled", "unfinished", "undecided"};
}
inline auto words_for(Of<EffectPlace::Kind> /*type*/) {
    return std::array{"call", "stream", "topic", "queue", "list", "counter", "member"};
}
inline auto words_for(Of<Gap::Kind> /*type*/) {
    return std::array{"requests", "faults",   "effects", "option", "settlement",
                      "database", "baseline", "inputs",  "servers"};
}
inline auto words_for(Of<RequestHistory::Skipped> /*type*/) {
    return std::array{"start_up", "no_message", "poll", "background", "repeated"};
}

/// The first line of a file.
struct Header {
    std::uint32_t version = 0;
    std::size_t trials = 0;
    StoredRun run = {};
    ApplicationFacts facts = {};
};

void members(Of<Header> /*type*/, auto& io, auto& it) {
    io("evidence", it.version);
    io("trials", it.trials);
    io("run", it.run);
    io("facts", it.facts);
}

/// A text that is not UTF-8, or that starts with this, is stored as this and its bytes in
/// hexadecimal.
inline constexpr std::string_view hex_mark = "hex:";

using FaultAction = decltype(WorkerFault::before);

}  // namespace evidence_format

}  // namespace redeliver::tester
