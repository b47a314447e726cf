// How timelines and explanations show the steps of RocketMQ.

#include "model/rocketmq/part/steps.h"

#include <fmt/format.h>

#include <array>
#include <cstring>

namespace redeliver::model::rocketmq {

namespace {

struct Wording {
    std::string_view name;
    std::string_view verb;
    std::string_view detail;
    std::string_view sentence;
    std::uint32_t weight;
    Meaning meaning = Meaning::none;
    Mark mark = Mark::none;
};

/// The texts for each value of `Action`, in the order of that enum.
constexpr auto wordings = std::to_array<Wording>({
    {"SendReturned", "send", "returns {text}", "{who} sends {message}, and gets {text}", 72,
     Meaning::accepted},
    {"LocalTransactionCommitted", "executeLocal", "returns COMMIT_MESSAGE",
     "{who} has committed the local transaction of {message}", 72, Meaning::accepted},
    {"LocalRetry", "local retry", "reconsume times {count}",
     "{who} retries {message} from its own memory: retry {count}", 75, Meaning::delivered},
    {"MessageAppended", "SendMessage", "-> {place}", "{server} adds {message} to the queue {place}",
     50, Meaning::published},
    {"MessageDelayed", "SendMessage", "-> {place} in {text}",
     "{server} holds {message} back for {text}", 70, Meaning::published},
    {"DelayEnded", "due", "-> {place}", "{message} is due, and {server} adds it to {place}", 60},
    {"MessageIllegal", "SendMessage", "MESSAGE_ILLEGAL: {text}",
     "{server} refuses {message}, because {text}", 90},
    {"FlushTimedOut", "SendMessage", "FLUSH_DISK_TIMEOUT",
     "{server} has not flushed {message} in time, and answers FLUSH_DISK_TIMEOUT", 90},
    {"MessagePulled", "PullMessage", "{place}, reconsume times {count}",
     "{server} gives {message} to {who} from {place}", 75, Meaning::delivered},
    {"OffsetPassed", "commit offset", "consumed in {place}",
     "{who} commits an offset in {place} that is past {message}", 80, Meaning::settled},
    {"MessageSentBack", "SendMsgBack", "-> {place} in {text}, retry {count}",
     "{who} sends {message} back, and retry {count} follows in {text}", 82, Meaning::published},
    {"RetriesExhausted", "SendMsgBack", "-> {place}: no retry is left",
     "{server} moves {message} to the dead-letter queue {place}, because no retry is left", 85,
     Meaning::dead_lettered, Mark::set_aside},
    {"UnflushedMessageLost", "lost", "not flushed, in {place}",
     "{server} loses {message}, which it had not flushed to disk", 95, Meaning::dropped,
     Mark::forgot},
    {"HalfMessageStored", "SendMessage", "half message, hidden from consumers",
     "{server} stores {message} as a half message, which consumers cannot see", 70},
    {"HalfMessageCommitted", "EndTransaction", "commit -> {place}",
     "{who} commits the half message {message}, and {server} adds it to {place}", 78,
     Meaning::published},
    {"TransactionEndLost", "lost", "its commit or rollback was not flushed",
     "{server} loses the commit or rollback of {message}, and will check it again", 88,
     Meaning::none, Mark::forgot},
    {"HalfMessageRolledBack", "EndTransaction", "rollback",
     "{who} rolls back the half message {message}", 88},
    {"HalfMessageChecked", "check", "number {count}, to {place}{text}",
     "{server} sends check {count} for {message} to the producer group {place}{text}", 65},
    {"HalfMessageParked", "park", "-> TRANS_CHECK_MAX_TIME_TOPIC after {count} checks",
     "{server} gives up after {count} checks, and parks {message} where no consumer sees it", 95,
     Meaning::none, Mark::set_aside},
    {"QueueLocked", "LockBatchMQ", "locks {place}", "{who} takes the lock of {place}", 70,
     Meaning::none, Mark::claim},
    {"QueueUnlocked", "UnlockBatchMQ", "unlocks {place}", "{who} releases the lock of {place}", 40},
    {"QueuesAssigned", "rebalance", "now reads {place}", "after a rebalance, {who} reads {place}",
     60},
});
static_assert(wordings.size() == static_cast<std::size_t>(Action::rebalanced) + 1);

StepFields fields_of(const sim::Step& step) {
    StepFields fields{};
    std::memcpy(&fields, static_cast<const void*>(step.payload), sizeof fields);
    return fields;
}

sim::NodeId server_of(const StepContext& context) {
    return static_cast<sim::NodeId>(fields_of(context.step).server);
}

std::string text_of(std::string_view Wording::*pattern, const StepContext& context) {
    const StepFields fields = fields_of(context.step);
    const Wording& wording = wordings.at(context.step.kind - first_rocketmq_kind);
    return fmt::format(fmt::runtime(wording.*pattern), fmt::arg("who", context.who()),
                       fmt::arg("message", context.subject()),
                       fmt::arg("place", context.text(fields.place)),
                       fmt::arg("text", context.text(fields.text)), fmt::arg("count", fields.count),
                       fmt::arg("server", context.text(server_of(context))));
}

constexpr auto steps = [] {
    std::array<StepInfo, wordings.size()> infos{};
    for (std::size_t i = 0; i < infos.size(); ++i) {
        const Wording& wording = wordings[i];
        infos[i] = {
            .kind = static_cast<sim::StepKind>(first_rocketmq_kind + i),
            .name = wording.name,
            .line =
                [](const StepContext& context, Line& line) {
                    line.what = text_of(&Wording::verb, context);
                    line.detail = text_of(&Wording::detail, context);
                },
            .sentence =
                [](const StepContext& context) { return text_of(&Wording::sentence, context); },
            .mark = wording.mark,
            .weight = wording.weight,
            .meaning = wording.meaning};
        if (static_cast<Action>(i) >= Action::queued) infos[i].node = server_of;
        if (wording.meaning == Meaning::published)
            infos[i].place = [](const sim::Step& step) { return fields_of(step).place; };
    }
    return infos;
}();

}  // namespace

std::span<const StepInfo> rocketmq_steps() { return steps; }

}  // namespace redeliver::model::rocketmq
