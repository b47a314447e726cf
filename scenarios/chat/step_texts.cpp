// The text that timelines and explanations show for the chat system's steps: the actions of its
// actors, and the changes committed to its tables.

#include "scenarios/chat/step_texts.h"

#include <fmt/format.h>

#include "model/chat/steps.h"
#include "model/database/part/info.h"
#include "scenarios/chat/policy_defaults.h"
#include "scenarios/story/policies.h"
#include "sim/words.h"

namespace redeliver::scenarios::step_texts {

namespace {

using namespace model;
using model::Judged;

std::string content_text(const Submitted& what) {
    switch (what.content) {
    case Content::healthy: return {};
    case Content::poison: return ", poison";
    case Content::killer: return ", a killer";
    case Content::flaky:
        return fmt::format(", flaky: fails {}", sim::counted(what.failures, "time"));
    }
    return {};
}

void submitted_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Submitted>();
    line.what = "submit";
    line.detail =
        fmt::format("attempt {}, session {}{}", what.attempt, what.session, content_text(what));
}

void answered_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Answered>();
    line.what = "answer";
    const std::string run = context.text(what.run);
    switch (what.answer) {
    case Answer::accepted: line.detail = "accepted as " + run; break;
    case Answer::duplicate: line.detail = "a duplicate of " + run; break;
    case Answer::rejected: line.detail = "rejected"; break;
    }
}

void gave_up_line(const StepContext& context, Line& line) {
    line.what = "gives up";
    line.detail =
        fmt::format("after {}", sim::counted(context.payload<GaveUp>().attempts, "attempt"));
}

void judged_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Judged>();
    line.what = "judges";
    line.detail =
        fmt::format("{}: {}, threshold {}", what.as == Judged::As::poison ? "poison" : "not poison",
                    sim::counted(what.delivery_count, "delivery", "deliveries"), what.threshold);
}

/// Converts a JSON pointer to a `--set` path: `/system/worker/acknowledge` to `worker.acknowledge`.
std::string setting_path(std::string_view pointer) {
    constexpr std::string_view system = "/system/";
    pointer.remove_prefix(pointer.starts_with(system) ? system.size() : 1);
    std::string path(pointer);
    for (char& c : path)
        if (c == '/') c = '.';
    return path;
}

void decided_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Decided>();
    line.what = "setting";
    const auto policies = policy_table();
    if (what.policy >= policies.size()) {
        line.detail = fmt::format("number {}", what.policy);
        return;
    }
    const PolicyInfo& policy = policies[what.policy];
    line.detail = fmt::format("{} = {}", setting_path(policy.path),
                              what.value < policy.values.size() ? policy.values[what.value] : "?");
}

std::string_view skipped_run_text(const StepContext& context) {
    return context.payload<ShortCircuited>().status == Status::failed ? "has failed already"
                                                                      : "is done already";
}

void short_circuited_line(const StepContext& context, Line& line) {
    line.what = "skips work";
    line.detail = fmt::format("the run {}", skipped_run_text(context));
}

std::string_view keeper_text(model::KeptOut::By by) {
    using By = model::KeptOut::By;
    switch (by) {
    case By::mark: return "it is among the processed messages";
    case By::status: return "the run has another status by now";
    case By::lease: return "another worker has the lease";
    case By::fence: return "the lease has passed to another worker";
    }
    return "?";
}

void kept_out_line(const StepContext& context, Line& line) {
    line.what = "is kept out";
    line.detail = keeper_text(context.payload<KeptOut>().by);
}

void run_unknown_line(const StepContext&, Line& line) {
    line.what = "no such run";
    line.detail = "the database has no row for it";
}

std::string_view status_text(Status status) {
    switch (status) {
    case Status::none: return "none";
    case Status::pending: return "pending";
    case Status::running: return "running";
    case Status::done: return "done";
    case Status::failed: return "failed";
    }
    return "?";
}

void accepted_line(const StepContext& context, Line& line) {
    line.what = "INSERT run";
    line.detail =
        fmt::format("row stored: accepted, session {}", context.payload<Accepted>().session);
}

void submission_absorbed_line(const StepContext& context, Line& line) {
    line.what = "INSERT run";
    line.detail = fmt::format("absorbed: the key belongs to {}",
                              context.text(context.payload<SubmissionAbsorbed>().existing));
}

void status_changed_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<StatusChanged>();
    line.what = "UPDATE run";
    line.detail = fmt::format("{} -> {}", status_text(what.from), status_text(what.to));
    if (const std::string reason = context.text(what.reason); !reason.empty())
        line.detail += ": " + reason;
}

void reply_stored_line(const StepContext& context, Line& line) {
    line.what = "INSERT reply";
    line.detail = fmt::format("stored, seq {}", context.payload<ReplyStored>().seq);
}

void reply_absorbed_line(const StepContext& context, Line& line) {
    line.what = "INSERT reply";
    line.detail =
        fmt::format("absorbed: seq {} is there already", context.payload<ReplyAbsorbed>().seq);
}

void lease_taken_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<LeaseTaken>();
    line.what = "leases";
    line.detail = fmt::format("the lease is {}'s, token {}", context.text(what.owner), what.token);
}

std::string_view forgotten_text(DatabaseForgot::What what) {
    switch (what) {
    case DatabaseForgot::What::run: return "the row is gone";
    case DatabaseForgot::What::status: return "an older status is back";
    case DatabaseForgot::What::reply: return "the reply is gone";
    }
    return "?";
}

void database_forgot_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<DatabaseForgot>();
    line.what = "database forgets";
    line.detail = forgotten_text(what.what);
    if (what.now != Status::none)
        line.detail += fmt::format("; the run is {}", status_text(what.now));
}

std::string submitted_sentence(const StepContext& context) {
    const auto& what = context.payload<Submitted>();
    constexpr std::array contents = {"", ", which is poison", ", which kills whoever works on it",
                                     ", whose work fails at first"};
    return fmt::format("{} submits {}{}{}", context.who(), context.subject(),
                       what.attempt < 2 ? "" : " once more",
                       contents[static_cast<std::size_t>(what.content)]);
}

std::string answered_sentence(const StepContext& context) {
    const auto& what = context.payload<Answered>();
    constexpr std::array answers = {"is accepted as {}", "is a duplicate of {}", "is rejected"};
    return fmt::format("{} is told that its message {}", context.who(),
                       fmt::format(fmt::runtime(answers[static_cast<std::size_t>(what.answer)]),
                                   context.text(what.run)));
}

std::string gave_up_sentence(const StepContext& context) {
    return fmt::format("{} gives {} up after {}", context.who(), context.subject(),
                       sim::counted(context.payload<GaveUp>().attempts, "attempt"));
}

std::string judged_sentence(const StepContext& context) {
    return fmt::format("{} checks whether {} is poison: {}", context.who(), context.subject(),
                       context.line().detail);
}

std::string decided_sentence(const StepContext& context) {
    const Line line = context.line();
    const std::string about = context.subject();
    return fmt::format("{} follows the setting {}{}", line.who, line.detail,
                       about.empty() ? "" : " for " + about);
}

std::string short_circuited_sentence(const StepContext& context) {
    return fmt::format("{} skips the work on {}, which {}", context.who(), context.subject(),
                       skipped_run_text(context));
}

std::string kept_out_sentence(const StepContext& context) {
    return fmt::format("{} is kept out of {}: {}", context.who(), context.subject(),
                       context.line().detail);
}

std::string run_unknown_sentence(const StepContext& context) {
    return fmt::format("{} finds no row of {} in the database", context.who(), context.subject());
}

std::string accepted_sentence(const StepContext& context) {
    return fmt::format("{} is accepted: its row is committed", context.subject());
}

std::string submission_absorbed_sentence(const StepContext& context) {
    return fmt::format("{} inserts no row for {}: the key belongs to {} already", context.who(),
                       context.subject(),
                       context.text(context.payload<SubmissionAbsorbed>().existing));
}

std::string status_changed_sentence(const StepContext& context) {
    const auto& what = context.payload<StatusChanged>();
    if (what.from == what.to)
        return fmt::format("the status of {} is set once more: {}", context.subject(),
                           context.line().detail);
    return fmt::format("the status of {} changes: {}", context.subject(), context.line().detail);
}

std::string reply_stored_sentence(const StepContext& context) {
    return fmt::format("{} stores a reply to {}", context.who(), context.subject());
}

std::string reply_absorbed_sentence(const StepContext& context) {
    return fmt::format("the unique key absorbs another reply to {}", context.subject());
}

std::string leased_sentence(const StepContext& context) {
    const Line line = context.line();
    return fmt::format("{} asks for the lease of {}: {}", line.who, context.subject(), line.detail);
}

/// Describes data that the database lost, as in `postgres forgets run-2: the row is gone`.
std::string forgot_sentence(const StepContext& context) {
    const std::string run = context.subject();
    return fmt::format("{} forgets{}: {}", context.who(), run.empty() ? "" : " " + run,
                       context.line().detail);
}

Decision decision_of(const StepContext& context) {
    const auto& what = context.payload<Decided>();
    const auto policies = policy_table();
    return {what.policy < policies.size() ? setting_path(policies[what.policy].path) : "",
            !departs_from_default(what.policy, what.value)};
}

constexpr auto steps_of_chat = std::to_array<StepInfo>({
    {.kind = Submitted::kind,
     .name = "Submitted",
     .line = submitted_line,
     .sentence = submitted_sentence,
     .weight = 20},
    {.kind = Answered::kind,
     .name = "Answered",
     .line = answered_line,
     .sentence = answered_sentence,
     .weight = 25},
    {.kind = GaveUp::kind,
     .name = "GaveUp",
     .line = gave_up_line,
     .sentence = gave_up_sentence,
     .mark = Mark::lost,
     .weight = 50},
    {.kind = Judged::kind,
     .name = "Judged",
     .line = judged_line,
     .sentence = judged_sentence,
     .weight = 45},
    {.kind = Decided::kind,
     .name = "Decided",
     .line = decided_line,
     .sentence = decided_sentence,
     .interest = Interest::none,
     .weight = 90,
     .decision = decision_of},
    {.kind = ShortCircuited::kind,
     .name = "ShortCircuited",
     .line = short_circuited_line,
     .sentence = short_circuited_sentence,
     .mark = Mark::absorbed,
     .weight = 78},
    {.kind = KeptOut::kind,
     .name = "KeptOut",
     .line = kept_out_line,
     .sentence = kept_out_sentence,
     .mark = Mark::absorbed,
     .weight = 78},
    {.kind = RunUnknown::kind,
     .name = "RunUnknown",
     .line = run_unknown_line,
     .sentence = run_unknown_sentence,
     .mark = Mark::lost,
     .weight = 80},
    {.kind = Accepted::kind,
     .name = "Accepted",
     .line = accepted_line,
     .sentence = accepted_sentence,
     .weight = 50,
     .meaning = Meaning::accepted,
     .node = in_postgres},
    {.kind = SubmissionAbsorbed::kind,
     .name = "SubmissionAbsorbed",
     .line = submission_absorbed_line,
     .sentence = submission_absorbed_sentence,
     .mark = Mark::absorbed,
     .weight = 40,
     .node = in_postgres},
    {.kind = StatusChanged::kind,
     .name = "StatusChanged",
     .line = status_changed_line,
     .sentence = status_changed_sentence,
     .weight = 72,
     .node = in_postgres},
    {.kind = ReplyStored::kind,
     .name = "ReplyStored",
     .line = reply_stored_line,
     .sentence = reply_stored_sentence,
     .mark = Mark::stored,
     .weight = 80,
     .node = in_postgres},
    {.kind = ReplyAbsorbed::kind,
     .name = "ReplyAbsorbed",
     .line = reply_absorbed_line,
     .sentence = reply_absorbed_sentence,
     .mark = Mark::absorbed,
     .weight = 60,
     .node = in_postgres},
    {.kind = LeaseTaken::kind,
     .name = "LeaseTaken",
     .line = lease_taken_line,
     .sentence = leased_sentence,
     .weight = 68,
     .node = in_postgres},
    {.kind = DatabaseForgot::kind,
     .name = "DatabaseForgot",
     .line = database_forgot_line,
     .sentence = forgot_sentence,
     .mark = Mark::forgot,
     .weight = 95,
     .node = in_postgres},
});

}  // namespace

std::span<const model::StepInfo> all() { return steps_of_chat; }

}  // namespace redeliver::scenarios::step_texts
