#include "tester/evidence/excuses/rules.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "sim/ensure.h"

namespace redeliver::tester {
namespace {

constexpr std::array rule_table = {
    RuleInfo{.rule = Rule::ignored,
             .name = "ignored",
             .sentence = "You have named the place with --ignore.",
             .example = "`--ignore 'metrics.*'`"},
    RuleInfo{.rule = Rule::answered,
             .name = "answered",
             .sentence = "You have answered a question about this difference with yes.",
             .example = "`emails.attempts counts attempts`"},
    RuleInfo{.rule = Rule::background,
             .name = "background",
             .sentence = "The services also make this write while they are idle or restart.",
             .example = "A heartbeat updates `workers.seen_at`."},
    RuleInfo{
        .rule = Rule::job_library,
        .name = "job-library",
        .sentence =
            "Only unfinished jobs count in the storage of a job library that redeliver recognises.",
        .example = "BullMQ logs a retry in `bull:mail:events`."},
    RuleInfo{.rule = Rule::next_run,
             .name = "next-run",
             .sentence =
                 "If a job that was scheduled before the request runs, the job that it leaves "
                 "in its place is not unfinished.",
             .example = "A daily job of BullMQ schedules the run of the next day."},
    RuleInfo{.rule = Rule::temporary_data,
             .name = "temporary-data",
             .sentence = "A Redis key that expires is not compared unless it is incremented or "
                         "appended to. Neither are the monitoring events of Celery.",
             .example = "A cache entry or a lock."},
    RuleInfo{
        .rule = Rule::varying_value,
        .name = "varying-value",
        .sentence =
            "A cell that differs between the baselines must only fit what they have in common.",
        .example = "A serial id, a time stamp or a random token."},
    RuleInfo{
        .rule = Rule::time_stamp,
        .name = "time-stamp",
        .sentence =
            "An update from a past time to the current time is no change. One from or to NULL is.",
        .example = "A failed request has set a token's `last_used_at`."},
    RuleInfo{.rule = Rule::measured_duration,
             .name = "measured-duration",
             .sentence = "A duration may differ if it is no longer than its trial, and the "
                         "baseline's is no longer than the baseline.",
             .example = "A call takes 14 ms, and 32 seconds after a pause."},
    RuleInfo{.rule = Rule::replaced_content,
             .name = "replaced-content",
             .sentence = "Only the last PUT or DELETE of a URL counts.",
             .example = "A retry puts `pending` and then `paid` once more."},
    RuleInfo{.rule = Rule::optional_row,
             .name = "optional-row",
             .sentence = "Only some trials without faults have such a row.",
             .example = "One request in three is logged."},
    RuleInfo{.rule = Rule::optional_column,
             .name = "optional-column",
             .sentence = "Only some trials without faults write this column.",
             .example = "A JSON object has a random member name."},
    RuleInfo{
        .rule = Rule::control,
        .name = "control",
        .sentence = "A later trial without faults differs from the baselines in the same place.",
        .example = "A due date moves at midnight."},
    RuleInfo{.rule = Rule::failed_request,
             .name = "failed-request",
             .sentence = "A request that fails may change nothing.",
             .example = "The transaction is rolled back, and the caller gets 500."},
    RuleInfo{.rule = Rule::recorded_failure,
             .name = "recorded-failure",
             .sentence = "A request that fails may leave new rows that the application has ended, "
                         "at once or later, with a state that the baseline never has.",
             .example = "A payment is `failed`, or a hold is `expired`.",
             .note = "the request fails, and leaves only a record of that in {}"},
    RuleInfo{.rule = Rule::expiring_counter,
             .name = "expiring-counter",
             .sentence = "A request that fails may add 1 to a counter in Redis, if the baseline "
                         "does so too and the counter expires.",
             .example = "A rate limit counts the attempt.",
             .note = "the request fails, and is counted in {}, which expires"},
    RuleInfo{.rule = Rule::repeated_message,
             .name = "repeated-message",
             .sentence = "A message that no service reads may come again with the same id.",
             .example = "An outbox relay is killed before it marks a row as sent.",
             .tolerates = {.repeat = true}},
    RuleInfo{.rule = Rule::unrecorded_mail,
             .name = "unrecorded-mail",
             .sentence = "A mail may come once more if the fault lies between sending it and the "
                         "next write of its sender.",
             .example = "A worker is killed before it sets `sent_at`.",
             .note = "a mail is sent again, because the fault comes between sending it and the "
                     "sender's next write",
             .tolerates = {.repeat = true}},
    RuleInfo{
        .rule = Rule::stalled_mail,
        .name = "stalled-mail",
        .sentence =
            "A mail may come once more if `second-replica` or `slow-work` has stalled its sender.",
        .example = "A lease ends while its worker is paused.",
        .note = "a mail is sent again, because another worker takes over the job while its sender "
                "is stalled",
        .tolerates = {.repeat = true}},
    RuleInfo{.rule = Rule::given_up_job,
             .name = "given-up-job",
             .sentence = "A job that a fault makes fail again and again need not do its work, if "
                         "it repeats none and nothing waits for it.",
             .example = "The job ends in a dead-letter queue."},
    RuleInfo{
        .rule = Rule::later_timer,
        .name = "later-timer",
        .sentence = "A timer beyond the horizon finishes the work. With --horizon, redeliver does "
                    "not wait for it.",
        .example = "A nightly job sends the missing invoice.",
        .note = "the data is right only after a timer beyond the horizon, such as a nightly job"},
    RuleInfo{.rule = Rule::serial_order,
             .name = "serial-order",
             .sentence = "Several requests may end as they do in some order, one after the other.",
             .example = "Either buyer gets the last seat."},
    RuleInfo{
        .rule = Rule::no_overlap,
        .name = "no-overlap",
        .sentence = "The planned overlap did not happen, because the request took other steps.",
        .example = "The other key has filled a cache.",
        .note =
            "no overlap with another key was possible, because the request then takes other steps"},
    RuleInfo{.rule = Rule::own_ending,
             .name = "own-ending",
             .sentence =
                 "A `backlog`, or an overlap whose held request times out, may end as a single "
                 "request does after that fault.",
             .example = "A job is lost after an error, and the next job is done.",
             .note = "a fault does the same harm with a second request as without, because of {}"},
    RuleInfo{.rule = Rule::optional_fault,
             .name = "optional-fault",
             .sentence = "A `backlog` may lose a job to a fault that is off by default, if that "
                         "fault also loses a single job.",
             .example = "The job takes a deadlock error as final.",
             .note = "work is lost after a {0} error, which is a finding only with --with {0}",
             .tolerates = {.loss = true}},
    RuleInfo{
        .rule = Rule::merged_jobs,
        .name = "merged-jobs",
        .sentence = "A `backlog` is not compared if its jobs write other values together than one "
                    "by one, even without a fault.",
        .example = "One call carries both orders.",
        .note =
            "a backlog was not compared, because jobs that wait together write other values to {}"},
    RuleInfo{.rule = Rule::skipped_run,
             .name = "skipped-run",
             .sentence = "A fault may shift a schedule, or make it skip whole runs, if the "
                         "schedule then goes on.",
             .example = "The database is down at the full hour.",
             .note = "a whole scheduled run is skipped or shifted, and the schedule then goes on",
             .tolerates = {.loss = true}},
    RuleInfo{.rule = Rule::own_process,
             .name = "own-process",
             .sentence = "A recurring write that names its process or its host is no repeat.",
             .example = "Each replica reports its own pid."},
    RuleInfo{
        .rule = Rule::resting_schedule,
        .name = "resting-schedule",
        .sentence = "Recurring work may be missing in a trial without a request if it began only "
                    "after one.",
        .example = "The first request starts a timer.",
        .note =
            "the recurring writes to {} were not tested, because they begin only after a request"},
    RuleInfo{.rule = Rule::other_answer,
             .name = "other-answer",
             .sentence = "An answer may have another status or other values, unless it names a row "
                         "that does not exist.",
             .example = "A retry gets 200 in place of 201.",
             .note = "{}, which matters only if your clients rely on it"},
    RuleInfo{
        .rule = Rule::other_header,
        .name = "other-header",
        .sentence =
            "A header may have another value, and one for transport or tracing may be missing.",
        .example = "An SDK counts its attempts in a header.",
        .note = "a call differs from the baseline's in {}"},
    RuleInfo{.rule = Rule::other_message_id,
             .name = "other-message-id",
             .sentence = "The copy of a message may have another id for tracing. Its message-id "
                         "property may differ if the ids in its body do not.",
             .example = "Each attempt has a new `trace_id`.",
             .note = "the copy of a message differs in {}"},
};

}  // namespace

std::span<const RuleInfo> every_rule() { return rule_table; }

bool is_excused_by(const Comparison& comparison, Rule rule) {
    const std::string_view name = every_rule()[static_cast<std::size_t>(rule)].name;
    return std::ranges::count(comparison.excused, name, &Excuse::rule) > 0;
}

void excuse(Comparison& comparison, Rule rule, const std::string& what) {
    const RuleInfo& info = rule_table.at(static_cast<std::size_t>(rule));
    sim::ensure(info.rule == rule, "the table of rules has the order of the enumeration");
    comparison.excused.insert({std::string(info.name), what});
    if (!info.note.empty()) comparison.tolerated.insert(fmt::format(fmt::runtime(info.note), what));
}

}  // namespace redeliver::tester
