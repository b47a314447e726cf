// The text that timelines and reports show for each kind of Kafka step.

#include "model/kafka/part/steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>

namespace redeliver::model::kafka {

namespace {

/// Copies a step's payload into `Layout`. All record steps share one layout, and so do all cluster
/// steps, so any step type of the same family can serve as `Layout`.
template <class Layout>
Layout payload_of(const sim::Step& step) {
    Layout payload{};
    std::memcpy(&payload, static_cast<const void*>(step.payload), sizeof payload);
    return payload;
}

sim::NodeId broker_of(const StepContext& context) {
    return static_cast<sim::NodeId>(payload_of<Appended>(context.step).broker);
}

std::string record_text(std::string_view pattern, const StepContext& context) {
    const auto record = payload_of<Appended>(context.step);
    return fmt::format(fmt::runtime(pattern), fmt::arg("who", context.who()),
                       fmt::arg("message", context.subject()),
                       fmt::arg("partition", context.text(record.partition)),
                       fmt::arg("offset", record.offset),
                       fmt::arg("broker", context.text(broker_of(context))),
                       fmt::arg("detail", context.text(record.detail)));
}

std::string cluster_text(std::string_view pattern, const StepContext& context) {
    const auto event = payload_of<LeaderChanged>(context.step);
    return fmt::format(fmt::runtime(pattern), fmt::arg("who", context.who()),
                       fmt::arg("what", context.text(event.what)),
                       fmt::arg("how", context.text(event.how)));
}

struct Wording {
    StepKind kind;
    std::string_view name;
    std::string_view verb;
    std::string_view detail;
    std::string_view sentence;
    std::uint32_t weight;
    Meaning meaning = Meaning::none;
    Mark mark = Mark::none;
};

constexpr std::string_view place = "{partition} offset {offset}";
constexpr std::string_view polled_sentence =
    "{who} polls {message} from {partition}, offset {offset}";

constexpr auto wordings = std::to_array<Wording>({
    {Appended::kind, "Appended", "Produce", "-> {partition} offset {offset} on {broker}",
     "{broker} appends {message} to {partition}, at offset {offset}", 62},
    {DuplicateIgnored::kind, "DuplicateIgnored", "Produce",
     "a retry of {partition} offset {offset}",
     "{broker} recognises the retry of {message} by its sequence number, and ignores it", 70,
     Meaning::none, Mark::absorbed},
    {Published::kind, "RecordPublished", "readable", place,
     "the high watermark of {partition} passes {message}, so consumers can read it", 40,
     Meaning::published},
    {DeadLettered::kind, "RecordDeadLettered", "dead letter", place,
     "{message} is a dead letter in {partition}", 85, Meaning::dead_lettered, Mark::set_aside},
    {Replicated::kind, "RecordReplicated", "readable", place,
     "the high watermark of {partition} passes the result of {message}", 40},
    {SendSucceeded::kind, "SendSucceeded", "send succeeds", "{partition}, {detail}",
     "the producer of {who} reports that {message} was sent ({detail})", 72, Meaning::accepted},
    {SendFailed::kind, "SendFailed", "send fails", "{partition}: {detail}",
     "the producer of {who} reports that sending {message} failed with {detail}", 85, Meaning::none,
     Mark::lost},
    {SendRetried::kind, "SendRetried", "will retry", "{partition}: {detail}",
     "the producer of {who} gets {detail} for {message}, and will send it again", 80},
    {Delivered::kind, "RecordDelivered", "poll", place, polled_sentence, 75, Meaning::delivered},
    {Polled::kind, "RecordPolled", "poll", place, polled_sentence, 60},
    {OffsetCommitted::kind, "OffsetCommitted", "OffsetCommit", "past {partition} offset {offset}",
     "{who} commits the offset of the group {detail} past {message}", 80, Meaning::settled},
    {CommitRefused::kind, "CommitRefused", "commit refused", "{partition}: {detail}",
     "the commit of {who} past {message} is refused with {detail}", 85, Meaning::none, Mark::lost},
    {Truncated::kind, "RecordTruncated", "truncates", place,
     "{who} truncates its copy of {partition}, and drops {message}", 90, Meaning::none,
     Mark::forgot},
    {Unflushed::kind, "RecordUnflushed", "not flushed", place,
     "{who} had not flushed {message}, and loses it", 90, Meaning::none, Mark::forgot},
    {RecordLost::kind, "RecordLost", "leads without", place,
     "{who} is the new leader of {partition}, and does not have {message}", 95, Meaning::dropped,
     Mark::forgot},
    {Expired::kind, "RecordExpired", "retention", place,
     "retention deletes {message} from {partition} before the group {detail} has committed it", 95,
     Meaning::dropped, Mark::forgot},
    {Skipped::kind, "RecordSkipped", "skips", place,
     "{who} has no valid offset for {partition}, starts at the latest, and skips {message}", 95,
     Meaning::dropped, Mark::forgot},

    {LeaderChanged::kind, "LeaderChanged", "election", "{what}: {how}",
     "the leader of {what} changes: {how}", 78},
    {IsrChanged::kind, "IsrChanged", "ISR", "{what}: {how}", "the ISR of {what} is now {how}", 60},
    {BrokerFenced::kind, "BrokerFenced", "fences", "{what}",
     "the controller gets no heartbeats from {what}, and fences it", 60},
    {PartitionsAdded::kind, "PartitionsAdded", "CreatePartitions", "{what} has {how}",
     "{what} now has {how}, so keys map to other partitions", 90},
    {MemberRemoved::kind, "MemberRemoved", "leaves", "group {what}: {how}",
     "{who} leaves the group {what}, because {how}", 88},
    {Assigned::kind, "PartitionsAssigned", "is assigned", "{how}",
     "the group {what} assigns {how} to {who}", 55},
    {Revoked::kind, "PartitionsRevoked", "gives up", "{how}",
     "the group {what} rebalances, and {who} gives up {how}", 55},
    {AssignmentLost::kind, "PartitionsLost", "has lost", "{how}",
     "{who} is no longer a member of the group {what}, and has lost {how}", 70},
    {TransactionEnded::kind, "TransactionEnded", "transaction", "{what}: {how}",
     "the transaction of {what} is {how}", 75},
});

constexpr bool is_about_record(StepKind kind) { return kind < LeaderChanged::kind; }

std::string text_of(std::string_view Wording::*pattern, const StepContext& context) {
    const Wording& wording = *std::ranges::find(wordings, context.step.kind, &Wording::kind);
    return is_about_record(wording.kind) ? record_text(wording.*pattern, context)
                                         : cluster_text(wording.*pattern, context);
}

/// A repeated poll names what is missing, because no step shows a commit that never happened.
std::string delivery_sentence(const StepContext& context) {
    const auto own = payload_of<Appended>(context.step);
    std::string text = record_text(polled_sentence, context);
    bool is_repeat = false;
    for (const sim::Step* step = context.recording.find(context.step.previous); step != nullptr;
         step = context.recording.find(step->previous)) {
        if (step->kind != Delivered::kind && step->kind != OffsetCommitted::kind) continue;
        const auto earlier = payload_of<Appended>(*step);
        if (earlier.partition != own.partition || earlier.offset != own.offset) continue;
        // Only an offset's first commit is a step, so nothing is known about those after a reset.
        if (step->kind == OffsetCommitted::kind) return text;
        is_repeat = true;
    }
    return is_repeat ? text + ", again: the group has not committed that offset" : text;
}

constexpr auto steps_of_kafka = [] {
    std::array<StepInfo, wordings.size()> infos{};
    for (std::size_t i = 0; i < infos.size(); ++i) {
        const Wording& wording = wordings[i];
        StepInfo& info = infos[i];
        info = {.kind = wording.kind,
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
        for (const StepKind in_broker :
             {Appended::kind, DuplicateIgnored::kind, OffsetCommitted::kind})
            if (wording.kind == in_broker) info.node = broker_of;
        if (wording.kind == Delivered::kind) info.sentence = delivery_sentence;
        if (wording.kind == Published::kind)
            info.place = [](const sim::Step& step) { return step.as<Published>()->topic; };
    }
    return infos;
}();

}  // namespace

std::span<const StepInfo> kafka_steps() { return steps_of_kafka; }

}  // namespace redeliver::model::kafka
