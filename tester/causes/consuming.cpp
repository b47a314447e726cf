// Causes in how a service takes a message, and how it settles it.

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/causes/cause_table.h"
#include "tester/history/held_request.h"

namespace redeliver::tester {
namespace {

bool is_on_kafka(const Incident& it, const Match& /*match*/) {
    const Action* const fetch = first_of(it.job(), Action::Kind::fetch);
    return (fetch != nullptr ? fetch->event->server : it.record().broker) == "Kafka";
}

bool is_left_in_broker(const Incident& it) {
    return it.record().last_seen_in.contains(it.breach().message);
}

/// Whether a fetch is followed by an acknowledgement as often as in the baseline.
bool finishes_deliveries(const Incident& it, const Action& fetch) {
    const auto is_its_own = [&](const Action& each) {
        return each.step.service == fetch.step.service &&
               (each.is_like(fetch) || each.is(Action::Kind::ack) || each.is(Action::Kind::reject));
    };
    return those_of(it.trial(), is_its_own).size() >= those_of(it.baseline(), is_its_own).size();
}

MaybeMatch temporary_queue(const Incident& it) {
    for (const Action* const fetch : it.baseline()) {
        if (!fetch->traits.is_from_temporary_queue) continue;
        const Actions copies =
            those_of(it.trial(), [&](const Action& each) { return each.is_like(*fetch); });
        const bool has_copy_for_each =
            copies.size() > 1 && copies[0]->event->who != copies[1]->event->who;
        if (has_copy_for_each && !it.repeated().empty() &&
            (!it.plan().fault || it.has_fault({"second replica"})))
            return match_of({fetch});
        if (!it.lacks_work() || it.has_failed_request() || it.is_redelivered()) continue;
        // An error of another server leaves the queue alone, and so does a fault in the publisher.
        const Action* const fault = it.fault();
        const bool is_disconnected =
            fault == nullptr ? it.plan().fault && it.plan().fault->at.command == idle_step
                             : fault->step.service == fetch->step.service &&
                                   (!it.is_error() || fault->event->server == fetch->event->server);
        if (is_disconnected && !finishes_deliveries(it, *fetch)) return match_of({fetch});
    }
    return {};
}

MaybeMatch anonymous_group(const Incident& it) {
    if (!it.record().has_new_group || it.breach().message == 0) return {};
    if (!it.record().application)
        return match_if(it.breaks(Promise::none_lost) || it.breaks(Promise::none_twice), it);
    // The new group may be another consumer's, so this one must have left the message unread.
    const Action* const fetch = first_of(it.job(), Action::Kind::fetch);
    const bool is_skipped = (it.lacks_work() || it.breaks(Promise::none_stuck)) &&
                            it.has_stopped() &&
                            first_of(it.attempt(), Action::Kind::ack) == nullptr &&
                            first_of(it.later_attempts(), Action::Kind::fetch) == nullptr;
    return fetch != nullptr && is_on_kafka(it, {}) && is_skipped ? match_of({fetch}) : MaybeMatch();
}

/// The attempt was cut short, and the broker has nothing to deliver again.
bool is_gone_unfinished(const Incident& it) {
    if (!it.lacks_work() || it.fault() == nullptr || it.is_redelivered()) return false;
    if (!it.record().application && is_left_in_broker(it)) return false;
    if (it.has_fault({"requests overlap"}) || it.record().is_of_producer) return false;
    const bool compares = it.record().application.has_value();
    return first_of(it.attempt(), Action::Kind::fetch) != nullptr &&
           (!compares || !it.undone().empty());
}

/// A commit covers all earlier records, so leaving out that of a failed record does not keep it.
MaybeMatch skipped_record(const Incident& it) {
    if (it.fault() == nullptr || !is_on_kafka(it, {}) || it.is_redelivered()) return {};
    const Action& fault = *it.fault();
    const Action* const ack = first_of(it.attempt(), Action::Kind::ack);
    const Action* const usual_ack = first_of(it.job(), Action::Kind::ack);
    if (fault.traits.is_for_broker || usual_ack == nullptr) return {};
    if (ack == nullptr)
        return it.breaks(Promise::none_stuck) && it.is_error() ? match_of({&fault, usual_ack})
                                                               : MaybeMatch();
    const auto is_later_work = [&](const Event& event) {
        return &event > fault.event && &event < ack->event && event.who == fault.event->who &&
               event.message > it.breach().message && event.server == fault.event->server;
    };
    return is_gone_unfinished(it) && std::ranges::any_of(it.record().events, is_later_work)
               ? match_of({&fault, ack})
               : MaybeMatch();
}

/// The caller has been told of a success, and nothing was stored or sent before that.
bool is_answered_first(const Incident& it) {
    const auto& result = it.record().application;
    if (!result || result->is_scheduled || result->calls.empty() || it.fault() == nullptr ||
        it.has_failed_request() || !it.lacks_work())
        return false;
    // Time stamps are changes, but no effects.
    const auto is_earlier_effect = [&](const Action& each) {
        return each.is_effect() && each.index < it.fault()->index;
    };
    if (std::ranges::count(result->changes, Operation::update, &ChangedRow::operation) <
            std::ssize(result->changes) ||
        (!result->changes.empty() && first_of(it.trial(), is_earlier_effect) != nullptr))
        return false;
    const auto is_read_or_later = [](const Action* each) {
        return each->traits.is_job || each->is(Action::Kind::read);
    };
    // The job may go through a broker, if the request does not wait until it is there.
    const Action* const fetch = first_of(it.baseline(), Action::Kind::fetch);
    const Action* const usual = it.in_baseline(*it.fault());
    return std::ranges::all_of(it.baseline(), is_read_or_later) &&
           (fetch == nullptr || (usual != nullptr && usual->index < fetch->index));
}

MaybeMatch ack_before_work(const Incident& it) {
    if (is_answered_first(it)) return match_of({it.fault()});
    const Action* const ack = first_of(it.attempt(), Action::Kind::ack);
    if (ack == nullptr || !is_gone_unfinished(it)) return {};
    // After an error, a later acknowledgement is a reaction to it. A killed process has not
    // reacted.
    const bool is_killed = it.has_fault({"killed late", "killed before", "killed after"}) &&
                           !has_given_up_request(it.record());
    if (ack->index > it.fault()->index && !is_killed) return {};
    const Actions undone = it.undone();
    if (!undone.empty() && undone.front()->traits.is_unconfirmed && ack->index > it.fault()->index)
        return {};
    return match_of({ack, undone.empty() ? nullptr : undone.front()});
}

/// The job is in no list then, although a library may keep its record.
bool is_lost_with_pop(const Incident& it) {
    if (!it.breaks(Promise::none_stuck) || it.attempt().empty() || it.is_redelivered())
        return false;
    const Action& pop = *it.attempt().front();
    const auto may_keep_job = [&](const Action& each) {
        return &each != &pop && each.traits.changes_broker && !each.step.is_inferred;
    };
    return pop.is(Action::Kind::fetch) && pop.verb().ends_with("POP") &&
           first_of(it.attempt(), may_keep_job) == nullptr;
}

MaybeMatch ack_on_fetch(const Incident& it) {
    if (is_lost_with_pop(it)) return match_of({it.attempt().front()});
    if (!is_gone_unfinished(it) || is_on_kafka(it, {})) return {};
    const Action* const fetch = first_of(it.attempt(), Action::Kind::fetch);
    const auto is_for_its_broker = [&](const Action& each) {
        return each.event->server == fetch->event->server &&
               (each.is(Action::Kind::ack) || each.is(Action::Kind::reject) ||
                each.is(Action::Kind::other));
    };
    // Celery pops a task, and then stores it as unacknowledged. If that step fails, the task never
    // starts, and the library only reconnects.
    const bool is_popped = fetch->verb().ends_with("POP");
    const Action* const first = first_of(it.attempt(), is_for_its_broker);
    const bool follows_pop = is_popped && it.job().size() > 1 &&
                             it.job()[1]->is_like(*it.fault()) &&
                             it.fault()->event->server == fetch->event->server;
    const bool is_never_stored = follows_pop && first != nullptr &&
                                 first->index > it.fault()->index &&
                                 first->step != it.fault()->step;
    if (first != nullptr && !is_never_stored) return {};
    return is_popped || first_of(it.job(), is_for_its_broker) == nullptr ? match_of({fetch})
                                                                         : MaybeMatch();
}

Actions after_error(const Incident& it) {
    return those_of(it.attempt(), [&](const Action& each) {
        return each.index > it.fault()->index && each.step != it.fault()->step;
    });
}

/// The step has failed, and nothing has sent it again.
bool is_sent_once(const Incident& it) {
    if (!it.is_error() || it.is_redelivered()) return false;
    const Action& fault = *it.fault();
    const auto is_resent = [&](const Action& each) {
        return each.step == fault.step && each.was_resent;
    };
    if (fault.traits.is_unconfirmed || it.was_retried() ||
        first_of(it.attempt(), is_resent) != nullptr)
        return false;
    const auto is_alike = [&](const Action& each) { return each.is_like(fault); };
    const auto is_other_run = [&](const Action& each) {
        return is_alike(each) && each.step != fault.step;
    };
    return those_of(it.trial(), is_other_run).size() <
           std::max<std::size_t>(1, those_of(it.baseline(), is_alike).size());
}

/// A request that fails leaves the retry to its caller.
bool is_never_retried(const Incident& it) {
    const bool is_harmed =
        it.lacks_work() || (it.breaks(Promise::none_different) && it.repeated().empty());
    return is_harmed && !it.has_failed_request() && is_sent_once(it);
}

/// Whether the action leaves a text in a wrong cell that the baseline never has there, such as
/// `failed`. An ORM stores every state of a row with the same statement.
bool sets_new_state(const Incident& it, const Action& action) {
    const TableDifference* const damage = it.damage_at(action);
    if (damage == nullptr) return false;
    const auto sets = [](const Action& each, const std::string& column, const std::string& value) {
        return std::ranges::any_of(each.rows, [&](const Write* write) {
            return write->after && write->after->contains(column) &&
                   write->after->at(column) == value;
        });
    };
    for (const RowDifference& row : damage->details)
        for (const auto& [column, value] : row.real.cells) {
            const auto is_usual = [&](const Action& each) { return sets(each, column, value); };
            const bool is_text = !value.empty() && value != "NULL" &&
                                 std::isalpha(static_cast<unsigned char>(value.front())) != 0;
            if (is_text && row.baseline.contains(column) && sets(action, column, value) &&
                first_of(it.baseline(), is_usual) == nullptr)
                return true;
        }
    return false;
}

bool differs_from_baseline(const Incident& it, const Action& action) {
    const Action* const usual = it.in_baseline(action);
    return usual == nullptr ||
           (action.verb() == "UPDATE" &&
            (usual->statement() != action.statement() || sets_new_state(it, action)));
}

/// A job library's step that only follows an error. A process that fetches while its jobs run seems
/// to send it in another attempt.
bool reports_failure(const Incident& it) {
    return first_of(it.trial(), [&](const Action& each) {
               return each.index > it.fault()->index && each.is(Action::Kind::other) &&
                      each.traits.changes_broker && each.event->who == it.fault()->event->who &&
                      it.in_baseline(each) == nullptr;
           }) != nullptr;
}

/// The first other step of the baseline's job that the attempt takes after its error. A loop that
/// catches errors goes on with the same step, which says nothing about where they are caught.
std::string step_after_handler(const Incident& it) {
    const Action* const next = first_of(after_error(it), [&](const Action& each) {
        return !each.is_like(*it.fault()) && each.kind != Action::Kind::commit &&
               it.in_baseline(each) != nullptr;
    });
    return next == nullptr
               ? ""
               : fmt::format("{} {}", next->step.command, fmt::join(next->columns, ","));
}

/// It goes on as in the baseline, so it has not noticed the error, or has only logged it.
MaybeMatch swallowed_error(const Incident& it) {
    if (!is_never_retried(it) || (!it.record().application && is_left_in_broker(it)) ||
        reports_failure(it))
        return {};
    const Actions next = those_of(after_error(it), [](const Action& each) {
        return each.is_effect() || each.is(Action::Kind::ack) || each.is(Action::Kind::reject);
    });
    const auto is_new = [&](const Action& each) { return differs_from_baseline(it, each); };
    if (first_of(next, is_new) != nullptr) return {};
    if (!next.empty())
        return Match{it.fault()->step.service, {it.fault(), next.back()}, step_after_handler(it)};
    // To fail a request after its commit would only leave it half done.
    return !it.fault()->traits.is_job && it.done().empty() ? match_of({it.fault()}) : MaybeMatch();
}

/// A library's clean-up looks like a fetch too, so only the work shows another attempt.
bool is_attempted_again(const Incident& it) {
    return it.record().fault_positions.size() > 1 ||
           first_of(it.later_attempts(), [](const Action& each) { return each.traits.is_work; }) !=
               nullptr;
}

MaybeMatch registry_outage(const Incident& it) {
    const auto is_down = [&](const std::string& server) {
        return it.plan().fault && it.plan().fault->at.command == idle_step_of(server);
    };
    const bool is_consumer = !it.record().application && !it.record().is_of_producer;
    return match_if(is_consumer && it.breaks(Promise::none_lost) && it.plan().then.empty() &&
                        !it.has_stopped() &&
                        std::ranges::any_of(it.record().cached_servers, is_down),
                    it);
}

bool has_lost_reply_to_write(const Incident& it) {
    const Action::Kind kind = it.fault()->kind;
    return (kind == Action::Kind::commit || kind == Action::Kind::publish) &&
           it.has_fault({"answer lost"});
}

/// The UPDATE that stores a failure after an error: at a call or a commit, or at any step of a job.
/// If the request succeeds, only another statement than the baseline's shows that the service has
/// noticed the error.
const Action* record_of_failure(const Incident& it) {
    const bool fails_after_success = it.has_failed_request() && it.has_fault({"answer lost"});
    if (!(fails_after_success ? is_sent_once(it) : is_never_retried(it))) return nullptr;
    const bool has_open_result =
        has_lost_reply_to_write(it) || is_one_of(it.fault()->traits.server, {"HTTP", "SMTP"});
    const Action* const claim = it.claim();
    return first_of(after_error(it), [&](const Action& each) {
        const bool ends_job = claim != nullptr && each.shares_target(*claim) && each.is_effect();
        const bool may_record = has_open_result || it.fault()->traits.is_job;
        return each.verb() == "UPDATE" && (ends_job || (may_record && it.has_wrong_rows(each))) &&
               (fails_after_success || differs_from_baseline(it, each));
    });
}

MaybeMatch no_retry(const Incident& it) {
    if (is_never_retried(it))
        if (const Action* const reject = first_of(after_error(it), Action::Kind::reject))
            return match_of({it.fault(), reject});
    if (!it.record().application)
        return match_if(it.breaks(Promise::none_lost) && it.plan().fault && is_left_in_broker(it) &&
                            (it.is_error() || it.has_stopped()) && !is_attempted_again(it) &&
                            first_of(it.attempt(), Action::Kind::fetch) != nullptr,
                        it);
    if (const Action* const write = record_of_failure(it)) return match_of({it.fault(), write});
    // Another attempt would not repair a wrong value in work that is done.
    if (!is_never_retried(it) || !it.lacks_work()) return {};
    if (it.fault()->traits.is_job && reports_failure(it)) return match_of({it.fault()});
    if (first_of(it.attempt(), Action::Kind::fetch) == nullptr) return {};
    const auto gives_up = [](const Action& each) {
        return each.is(Action::Kind::ack) ||
               (each.is(Action::Kind::other) && each.traits.changes_broker);
    };
    return first_of(after_error(it), gives_up) != nullptr ? match_of({it.fault()}) : MaybeMatch();
}

/// Whether the job writes the same table again when it is done, as `running` becomes `done`.
bool is_claim(const Incident& it, const Action& write) {
    // A relay may note the id of its message after a mark that already meant "sent".
    if (!it.undone().empty() && it.undone().front()->is(Action::Kind::publish)) return false;
    return write.traits.is_job && write.verb() != "INSERT" &&
           first_of(it.undone(), [&](const Action& each) { return each.shares_target(write); }) !=
               nullptr;
}

/// Whether a later attempt has taken the job, and has made the job's last write.
bool is_finished_later(const Incident& it) {
    const Actions undone = it.undone();
    return !undone.empty() && first_of(it.later_attempts(), [&](const Action& each) {
                                  return each.is_effect() && each.is_like(*undone.back());
                              }) != nullptr;
}

/// The job has marked its row as done, and has only failed to delete it. It must not run again.
bool lacks_only_cleanup(const Incident& it, const Action& claim) {
    const Actions done = it.done();
    const Actions undone = it.undone();
    return undone.size() == 1 && undone.front()->verb() == "DELETE" && !done.empty() &&
           !done.back()->is_like(claim) && done.back()->shares_target(claim);
}

MaybeMatch no_takeover(const Incident& it) {
    if (it.fault() == nullptr || it.has_fault({"requests overlap", "always fails"})) return {};
    if (const Action* const mark = skipping_mark(it))
        return is_claim(it, *mark) && !is_finished_later(it) ? match_of({mark}) : MaybeMatch();
    if (it.is_redelivered() || it.attempt().empty()) return {};
    const Action* const start = it.attempt().front();
    if (start->is(Action::Kind::fetch)) {
        const bool needs_claim = start->event->server == "Redis" || !start->traits.is_for_broker;
        return match_if(it.breaks(Promise::none_stuck) && needs_claim &&
                            first_of(it.attempt(), Action::Kind::ack) == nullptr,
                        it);
    }
    const Action* const claim = it.claim();
    if (claim == nullptr || !is_claim(it, *claim) || it.is_claimed_again()) return {};
    if (lacks_only_cleanup(it, *claim)) return {};
    // The work may be done, so that only the job's own row stays as the claim has left it.
    const bool is_left =
        it.breaks(Promise::none_stuck) || it.lacks_work() || it.has_wrong_rows(*claim);
    return is_left ? match_of({claim}) : MaybeMatch();
}

/// The last attempt is alive, and has neither acknowledged nor rejected.
MaybeMatch unsettled_message(const Incident& it) {
    if (!it.breaks(Promise::none_stuck) || it.breach().is_stranded || it.fault() == nullptr)
        return {};
    if (!it.is_error() && !it.is_redelivered()) return {};
    const Actions fetches = those_of(it.trial(), [&](const Action& each) {
        return each.is(Action::Kind::fetch) && each.step.service == it.service();
    });
    if (fetches.empty() || it.record().fault_positions.size() > 1) return {};
    // A stream has no reject, so an unfinished entry rightly stays pending until it is claimed.
    if (!it.is_redelivered() && fetches.back()->event->server == "Redis") return {};
    const Actions last = attempt_of(*fetches.back(), it.trial());
    const Action* const ack = first_of(it.job(), Action::Kind::ack);
    const bool is_settled = first_of(last, Action::Kind::ack) != nullptr ||
                            first_of(last, Action::Kind::reject) != nullptr;
    const bool has_tried = ack != nullptr && ack->is_like(*it.fault()) && !it.is_redelivered();
    return ack != nullptr && !is_settled && !has_tried ? match_of({ack}) : MaybeMatch();
}

MaybeMatch short_timeout(const Incident& it) {
    if (it.breaks(Promise::none_taken)) return match_if(true, it);
    if (!it.breaks(Promise::none_twice) || it.record().application) return {};
    const auto is_fetch = [](const Action& each) { return each.is(Action::Kind::fetch); };
    const bool is_only_slow = !it.plan().fault || it.has_fault({"slow work"});
    // In two consumer groups, each has its first delivery.
    const Actions fetches = those_of(it.trial(), is_fetch);
    return match_if(is_only_slow && fetches.size() > 1 && fetches.back()->event->deliveries != 1 &&
                        fetches.front()->step.service == fetches.back()->step.service &&
                        !is_on_kafka(it, {}),
                    it);
}

bool has_had_several_deliveries(const Incident& it, const Match& /*match*/) {
    const Action* const fetch = first_of(it.attempt(), Action::Kind::fetch);
    const auto delivers = [&](const Action& each) {
        // An empty poll is the same request as a fetch, but it takes nothing from the broker.
        if (each.kind != Action::Kind::fetch && !each.traits.changes_broker) return false;
        // After a crash, a library's clean-up looks like a fetch too.
        return fetch != nullptr && each.step.service == fetch->step.service &&
               (each.is_like(*fetch) || (it.is_error() && each.is(Action::Kind::fetch)));
    };
    return those_of(it.trial(), delivers).size() >
           std::max<std::size_t>(1, those_of(it.baseline(), delivers).size());
}

/// An error at Celery's own request comes before the task has started, or after it has ended.
bool has_raised_in_celery(const Incident& it, const Match& /*match*/) {
    if (!it.uses("Celery") || !it.is_error() || !it.fault()->traits.is_job) return false;
    const Action::Kind kind = it.fault()->kind;
    return kind != Action::Kind::fetch && kind != Action::Kind::ack && kind != Action::Kind::other;
}

/// A call or a mail has gone out before the failing step, and no key would stop its copy.
bool follows_call(const Incident& it, const Match& /*match*/) {
    return first_of(it.done(), [&](const Action& each) {
               return each.is(Action::Kind::call) && each.index < it.fault()->index &&
                      !each.is_like(*it.fault()) &&
                      !contains_text(each.statement(), "idempotency-key: ");
           }) != nullptr;
}

bool records_failure(const Incident& /*it*/, const Match& match) {
    return match.steps.size() > 1 && match.steps.back()->verb() == "UPDATE";
}

constexpr std::string_view takes_error_as_final =
    "{service} takes an error at {0} as final, and records that with {1}";
constexpr std::string_view retry_in_celery =
    "Celery does not run a task again that has raised. Give the task autoretry_for and "
    "retry_backoff, and do not catch the error.{caution}";
constexpr std::string_view retry_in_rq =
    "Enqueue the job with retry=Retry(max=3), because RQ does not run a failed or abandoned job "
    "again.{caution}";

}  // namespace

CauseRows consuming_causes() {
    return {
        {.name = "broker-data-loss",
         .title = "the broker loses a message that it had confirmed",
         .test =
             [](const Incident& it) {
                 return match_if(
                     it.breaks(Promise::none_lost) && it.has_fault({"forgotten", "empty restart"}),
                     it);
             },
         .explains = {{Harm::missing}},
         .repairs = {{"Turn on persistence and wait for replicas, or keep each message in an "
                      "outbox and publish it again until it is done."}},
         .lesson = "kafka-acks"},
        {.name = "temporary-queue",
         .title = "{service} reads from an exclusive or auto-delete queue, which is deleted with "
                  "its connection",
         .test = temporary_queue,
         .explains = {{Harm::missing}, {Harm::repeated}},
         .repairs =
             {{"Declare the queue of {0} with a fixed name, as durable, and neither exclusive nor "
               "auto-delete. All replicas then share it, and its messages wait for a restart."}}},
        {.name = "anonymous-group",
         .title = "{service} joins a new consumer group at each start",
         .test = anonymous_group,
         .explains = {{Harm::missing}, {Harm::repeated}, {Harm::unfinished}},
         .repairs = {{"Give all replicas the same fixed group.id, and set auto.offset.reset to "
                      "earliest for its first start. A new group has no offsets, so it starts "
                      "where auto.offset.reset says."}},
         .lesson = "kafka-commit"},
        {.name = "registry-outage",
         .title = "{service} drops a record while the schema registry is down",
         .test = registry_outage,
         .explains = {{Harm::missing}},
         .repairs = {{"Tell a registry that cannot be reached from a record that cannot be "
                      "decoded. Retry the first, and set only the second aside."}},
         .lesson = "dead-letter"},
        {.name = "offset-reset",
         .title = "{service} starts at the end of a partition that has no valid offset",
         .test =
             [](const Incident& it) {
                 return match_if(it.breaks(Promise::none_lost) && resets_offset(it.plan()) &&
                                     !it.is_redelivered() &&
                                     first_of(it.attempt(), Action::Kind::ack) == nullptr,
                                 it);
             },
         .explains = {{Harm::missing}},
         .repairs = {{"Set auto.offset.reset to earliest.{caution} Alert on a lag that comes near "
                      "the topic's retention."}},
         .lesson = "kafka-commit"},
        {.name = "dropped-poison",
         .title = "{service} drops a message that it cannot process",
         .test =
             [](const Incident& it) {
                 return match_if(it.breaks(Promise::none_lost) && it.breach().is_about_poison, it);
             },
         .explains = {{Harm::missing}},
         .repairs =
             {{"Produce the record to a dead-letter topic, and wait for the acknowledgement before "
               "you commit its offset. If you drop such records on purpose, use --accept.",
               [](const Incident& it, const Match&) { return it.record().broker == "Kafka"; }},
              {"Move the message to a dead-letter queue before you acknowledge it. If you drop "
               "such messages on purpose, use --accept."}},
         .lesson = "dead-letter"},
        {.name = "lost-with-child",
         .title = "{service} gives up a job when the child process that runs it dies",
         .test =
             [](const Incident& it) {
                 return match_if(it.breaks(Promise::none_lost) && it.has_fault({"child killed"}) &&
                                     !it.is_redelivered(),
                                 it);
             },
         .explains = {{Harm::missing}},
         .repairs = {{"Set task_reject_on_worker_lost=True, which needs task_acks_late=True, so "
                      "that Celery gives back the task of a child that dies.",
                      [](const Incident& it, const Match&) { return it.uses("Celery"); }},
                     {retry_in_rq, [](const Incident& it, const Match&) { return it.uses("RQ"); }},
                     {"Have the pool give a job back when the process that runs it dies."}}},
        {.name = "skipped-record",
         .title = "{service} moves past a Kafka record that it has not finished",
         .test = skipped_record,
         .explains = {{Harm::missing}, {Harm::unfinished}},
         .repairs =
             {{"Kafka does not deliver the record again by itself, and the next commit covers it. "
               "Retry it in place, seek back to it, or forward it to a retry topic. Commit an "
               "offset only when all records before it are done.{caution}"}},
         .lesson = "kafka-commit"},
        {.name = "ack-before-work",
         .title = "{service} acknowledges a message before its work is done",
         .test = ack_before_work,
         .explains = {{Harm::missing, 1}},
         .repairs =
             {{"Store the work, or a job for it, before you answer. After an error, fail the "
               "request, so that the caller sends it again.{caution}",
               [](const Incident& it, const Match&) { return is_answered_first(it); },
               "{service} answers a request before it has stored its work"},
              {retry_in_celery, has_raised_in_celery},
              {"Set task_acks_late=True, so that Celery acknowledges a task after its "
               "work. That covers a crash, and an error also needs autoretry_for.{caution}",
               [](const Incident& it, const Match&) { return it.uses("Celery"); }},
              {retry_in_rq, [](const Incident& it, const Match&) { return it.uses("RQ"); }},
              {"Commit an offset only when that record and all before it are done, and "
               "everything produced for them is acknowledged. With auto-commit, store the "
               "offset only after the work.{caution}",
               is_on_kafka,
               {},
               "kafka-commit"},
              {"Send {0} only after {1} has succeeded and is committed.{caution}"}},
         .lesson = "ack-first"},
        {.name = "ack-on-fetch",
         .title = "{service} takes a message out of the broker as soon as it fetches it",
         .test = ack_on_fetch,
         .explains = {{Harm::missing}, {Harm::unfinished}},
         .repairs =
             {{"Turn off auto-ack, and acknowledge after the work is committed. After an "
               "error that can pass, reject the message with requeue.{caution}",
               [](const Incident&, const Match& match) {
                   return match.steps.front()->event->server == "RabbitMQ";
               }},
              {"Fetch in a way that keeps the message in the broker until you acknowledge "
               "it, such as BLMOVE or a stream with a consumer group. If a library sends "
               "{0}, choose another broker or mode for it, or accept this loss with --accept."}},
         .lesson = "ack-first"},
        {.name = "swallowed-error",
         .title = "{service} goes on after an error at {0}, as if it had succeeded",
         .test = swallowed_error,
         .explains = {{Harm::missing, 0}},
         .repairs = {{retry_in_celery, has_raised_in_celery},
                     // The fetch has succeeded, or there would be nothing to acknowledge.
                     {"Leave the message unacknowledged until its work is done or its retry is "
                      "stored. If a library stores the retry in the server that is down, retry "
                      "inside the job for as long as an outage may last.",
                      [](const Incident& it, const Match& match) {
                          return it.fault()->traits.is_fetch && it.record().lasting &&
                                 match.steps.size() > 1;
                      },
                      "{service} acknowledges a message although an outage kept it from doing the "
                      "work"},
                     {"Send the reply only after {0} has succeeded, and fail the request "
                      "otherwise. A commit that has failed cannot be repeated without its work.",
                      [](const Incident& it, const Match&) {
                          return it.fault()->kind == Action::Kind::commit &&
                                 it.fault()->traits.is_during_request && it.done().empty();
                      },
                      "{service} answers with a success although its {0} has failed"},
                     {"Check the result of {0}. After an error, retry only that step, or store it "
                      "as a job of its own. To start over would repeat the call or mail before it.",
                      follows_call},
                     {"Check the result of {0}. After an error, retry it, or roll back and fail "
                      "the request. If that step is optional, accept this finding.",
                      [](const Incident& it, const Match&) { return !it.fault()->traits.is_job; }},
                     {"Check the result of {0}. After an error, stop the job without acknowledging "
                      "it or marking it as done, and have it retried.{caution}"}}},
        {.name = "no-retry",
         .title = "{service} gives up a job after its first delivery",
         .test = no_retry,
         .explains = {{Harm::missing, 0}, {Harm::stale, 1}},
         .repairs =
             {{"A write whose reply is lost may have succeeded. Let {1} change the row only if "
               "the work is not marked as done.",
               [](const Incident& it, const Match& match) {
                   return records_failure(it, match) && has_lost_reply_to_write(it);
               },
               "{service} records a failure with {1}, although its {0} has succeeded"},
              {"After a timeout or a broken connection, the call may have succeeded or not. "
               "Leave the work open, and send the call again with the same idempotency "
               "key. Record a failure only if the reply says that it is final.",
               [](const Incident& it, const Match& match) {
                   return records_failure(it, match) && it.fault()->traits.server == "HTTP";
               },
               takes_error_as_final},
              {"After an error that can pass, leave the work open, and try it again later. Record "
               "a failure only after several attempts.{caution}",
               records_failure, takes_error_as_final},
              {"Add interval to the job's Retry, such as interval=[10, 60, 600]. Without "
               "it, RQ makes all attempts at once. Such a job needs a worker with "
               "--with-scheduler.",
               [](const Incident& it, const Match& match) {
                   return it.uses("RQ") && has_had_several_deliveries(it, match);
               }},
              {"Wait longer before each further attempt, so that the attempts together "
               "outlast an outage. If giving up is intended, store this with --accept.",
               has_had_several_deliveries,
               "{service} uses up the attempts of a job before the failure has passed"},
              {retry_in_celery, has_raised_in_celery},
              {retry_in_rq, [](const Incident& it, const Match&) { return it.uses("RQ"); }},
              {"Add the job with attempts and backoff, because the library does not retry a job "
               "that has thrown.{caution}",
               [](const Incident& it, const Match&) {
                   return it.uses("BullMQ") || it.uses("Bull");
               }},
              {"{1} does not requeue the message. Requeue it after an error that can pass, "
               "and give up only after several attempts, into a dead-letter queue.{caution}",
               [](const Incident&, const Match& match) { return match.steps.size() > 1; }},
              {"Retry after an error that can pass, and set aside only records that can "
               "never succeed.{caution} If another program reads that topic, start it in "
               "the same command, or use --accept.",
               [](const Incident& it, const Match&) {
                   return it.record().in_unread_topic.contains(it.breach().message);
               }},
              {"Retry after an error that can pass, and give up only after several "
               "attempts.{caution} If giving up is intended, store this with --accept."}},
         .lesson = "dead-letter"},
        {.name = "no-takeover",
         .title = "nobody takes over a job that {service} has taken and not finished",
         .test = no_takeover,
         .explains = {{Harm::missing}, {Harm::unfinished}},
         .repairs =
             {{"The job comes again, but {0} finds it marked as begun, so it is skipped. Skip only "
               "jobs that are finished, or let the mark expire like a lease.{caution}",
               [](const Incident& it, const Match&) {
                   return it.is_redelivered() && skipping_mark(it) != nullptr;
               }},
              {"Let a worker run the job again when its claim in {0} is older than a lease. If "
               "your code has such a recovery, it gives the job up, or it needs a longer "
               "--horizon.{caution}",
               [](const Incident&, const Match& match) { return !match.steps.empty(); }},
              {"The job stays in the list to which it was moved. Note when each job was taken, and "
               "regularly move those that are too old back to the queue. If your code or library "
               "has such a recovery, it has missed this job.{caution}",
               [](const Incident& it, const Match&) {
                   return is_one_of(it.attempt().front()->verb(),
                                    {"BLMOVE", "LMOVE", "BRPOPLPUSH", "RPOPLPUSH"});
               }},
              {"Some worker must regularly claim the messages that have been idle for too long, "
               "including those of other workers, with XAUTOCLAIM. If your code or library has "
               "such "
               "a recovery, it has missed this message.",
               [](const Incident& it, const Match&) {
                   return it.attempt().front()->verb().starts_with('X');
               }},
              {"Some worker must regularly take back the messages that others have held for too "
               "long. "
               "If your code or library has such a recovery, it has missed this message."}},
         .lesson = "idle-threshold"},
        {.name = "unsettled-message",
         .title = "{service} leaves a message unacknowledged, and never gives it back",
         .test = unsettled_message,
         .explains = {{Harm::unfinished}},
         .repairs = {{"The message comes again, and gets no {0}. Acknowledge a duplicate that you "
                      "skip. If the attempt fails again, replace the connection that the first "
                      "error has broken.",
                      [](const Incident& it, const Match&) { return it.is_redelivered(); }},
                     {"Retry a record that has failed, or forward it to a retry topic and commit "
                      "it. A running consumer never gets it again by itself.",
                      is_on_kafka,
                      {},
                      "kafka-commit"},
                     {"After an error that can pass, reject the message with requeue, so that it "
                      "comes again.{caution}"}},
         .lesson = "dead-letter"},
        {.name = "short-timeout",
         .title = "a message is delivered again while {service} still holds it",
         .test = short_timeout,
         .explains = {{Harm::repeated}},
         .repairs =
             {{"With Redis or SQS, raise visibility_timeout in broker_transport_options above the "
               "longest countdown and the longest task. Make the task idempotent as well.",
               [](const Incident& it, const Match&) { return it.uses("Celery"); }},
              {"Set the idle threshold or visibility timeout above the longest time that a worker "
               "holds a message, including the wait behind the rest of its batch. Or renew the "
               "claim while the work runs."}},
         .lesson = "idle-threshold"},
        {.name = "late-redelivery",
         .title = "a message that {service} has left waits too long for its next delivery",
         .test =
             [](const Incident& it) {
                 return match_if(it.breaks(Promise::none_late) && it.is_redelivered(), it);
             },
         .explains = {{Harm::late}},
         .repairs = {{"Give back what you will not process, also on SIGTERM. Keep the broker's "
                      "timeout and your retry delays below the limit."}},
         .lesson = "idle-threshold"}};
}

}  // namespace redeliver::tester
