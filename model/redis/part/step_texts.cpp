// The texts that reports show for Redis's steps, from an entry's XADD to its XACK or loss.

#include <fmt/format.h>

#include <algorithm>
#include "model/redis/part/info.h"
#include "model/redis/part/steps.h"
#include "model/redis/protocol/replies.h"
#include "sim/happenings.h"
#include "sim/words.h"

namespace redeliver::model {

namespace {

/// Formats an entry id. If the context allows short ids, keeps only the last three digits of the
/// id's timestamp.
std::string entry_text(const StepContext& context, const EntryKey& entry) {
    if (context.ellipsis.empty()) return fmt::format("{}-{}", entry.ms, entry.seq);
    return fmt::format("{}{:03}-{}", context.ellipsis, entry.ms % 1'000, entry.seq);
}

/// Returns a phrase such as ` to worker-1`, or an empty string if the consumer has the same name as
/// the step's actor.
std::string unless_actor(const StepContext& context, std::string_view word, Name consumer) {
    const std::string name = context.text(consumer);
    if (name.empty() || name == context.recording.text(context.step.actor)) return {};
    return fmt::format(" {} {}", word, name);
}

std::string plus_delivery(std::uint32_t count) { return fmt::format(", delivery {}", count); }

void added_line(const StepContext& context, Line& line) {
    line.what = "XADD";
    line.detail = entry_text(context, context.payload<Added>().entry);
}

void delivered_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Delivered>();
    line.what = "XREADGROUP";
    line.detail = entry_text(context, what.entry) + unless_actor(context, "to", what.consumer) +
                  plus_delivery(what.delivery_count);
}

void reread_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Reread>();
    line.what = "XREADGROUP own";
    line.detail = entry_text(context, what.entry) + unless_actor(context, "to", what.consumer) +
                  plus_delivery(what.delivery_count);
}

void claimed_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Claimed>();
    const sim::Step* const cause = context.recording.find(context.step.cause);
    const auto* const sent = cause == nullptr ? nullptr : cause->as<sim::Sent>();
    const bool is_xclaim = sent != nullptr && context.operation(sent->operation) == "XCLAIM";
    line.what = is_xclaim ? "XCLAIM" : "XAUTOCLAIM";
    line.detail = fmt::format("{} from {}{}, idle {}{}", entry_text(context, what.entry),
                              context.text(what.from), unless_actor(context, "to", what.to),
                              sim::length(std::chrono::milliseconds{what.idle_time_ms}),
                              plus_delivery(what.delivery_count));
}

void acknowledged_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Acknowledged>();
    line.what = "XACK";
    line.detail = entry_text(context, what.entry) + unless_actor(context, "owned by", what.owner) +
                  plus_delivery(what.delivery_count);
}

void entry_removed_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<EntryRemoved>();
    line.what = "trimmed";
    line.detail = entry_text(context, what.entry);
    if (what.unread_by > 0) {
        line.detail += fmt::format(", unread by {}", sim::counted(what.unread_by, "group"));
        line.mark = Mark::forgot;
    }
    if (what.pending_in > 0) line.detail += fmt::format(", pending in {}", what.pending_in);
}

std::string_view cause_text(PendingDropped::Cause cause) {
    switch (cause) {
    case PendingDropped::Cause::consumer_deleted: return "its consumer was deleted";
    case PendingDropped::Cause::group_destroyed: return "its group was destroyed";
    case PendingDropped::Cause::key_removed: return "its stream was removed";
    case PendingDropped::Cause::entry_gone: return "its entry had been trimmed";
    }
    return "?";
}

void pending_dropped_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<PendingDropped>();
    line.what = "pending dropped";
    line.detail = fmt::format("{} of {}, unacknowledged: {}", entry_text(context, what.entry),
                              context.text(what.owner), cause_text(what.cause));
}

void dead_lettered_line(const StepContext& context, Line& line) {
    line.what = "XADD dead";
    line.detail =
        entry_text(context, context.payload<DeadLettered>().entry) + " in the dead letters";
}

void consumer_deleted_line(const StepContext& context, Line& line) {
    line.what = "XGROUP DELCONSUMER";
    line.detail = context.text(context.payload<ConsumerDeleted>().consumer);
}

std::string_view forgotten_text(BrokerForgot::What what) {
    switch (what) {
    case BrokerForgot::What::entry: return "the entry is gone";
    case BrokerForgot::What::acknowledgement: return "it is pending again";
    case BrokerForgot::What::delivery: return "its delivery is undone";
    case BrokerForgot::What::claim: return "it is back with an earlier owner";
    case BrokerForgot::What::removal: return "the removed entry is back";
    case BrokerForgot::What::dead_letter: return "the dead letter is gone";
    case BrokerForgot::What::other: return "a write to a key or a group is lost";
    }
    return "?";
}

void broker_forgot_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<BrokerForgot>();
    line.what = "broker forgets";
    line.detail = forgotten_text(what.what);
    if (what.entry.ms != 0)
        line.detail = fmt::format("{}: {}", entry_text(context, what.entry), line.detail);
    if (const std::string consumer = context.text(what.consumer); !consumer.empty())
        line.detail += fmt::format(" ({} had it)", consumer);
}

/// Returns a phrase that says which delivery this is, or an empty string for the first delivery.
std::string repeated(std::uint32_t deliveries) {
    return deliveries < 2 ? std::string()
                          : fmt::format(" for the {} time", sim::ordinal(deliveries));
}

std::string added_sentence(const StepContext& context) {
    return fmt::format("{} is published as an entry of the stream", context.subject());
}

std::string delivered_sentence(const StepContext& context) {
    const auto& what = context.payload<Delivered>();
    return fmt::format("the broker gives {} to {}{}", context.subject(),
                       context.text(what.consumer), repeated(what.delivery_count));
}

std::string reread_sentence(const StepContext& context) {
    const auto& what = context.payload<Reread>();
    return fmt::format("{} reads {} again from its own history: delivery {}",
                       context.text(what.consumer), context.subject(), what.delivery_count);
}

std::string claimed_sentence(const StepContext& context) {
    const auto& what = context.payload<Claimed>();
    return fmt::format(
        "{} claims {} from {}, where it was idle for {}{}", context.text(what.to),
        context.subject(), what.from == what.to ? "itself" : context.text(what.from),
        sim::length(std::chrono::milliseconds{what.idle_time_ms}),
        what.delivery_count < 2 ? "" : fmt::format(": delivery {}", what.delivery_count));
}

std::string acknowledged_sentence(const StepContext& context) {
    return fmt::format("{} acknowledges {}, which leaves the pending list", context.who(),
                       context.subject());
}

std::string entry_removed_sentence(const StepContext& context) {
    return fmt::format("{} trims {} from the stream: {}", context.who(), context.subject(),
                       context.line().detail);
}

std::string pending_dropped_sentence(const StepContext& context) {
    const Line line = context.line();
    return fmt::format("{} drops {} from the pending list: {}", line.who, context.subject(),
                       line.detail);
}

std::string dead_lettered_sentence(const StepContext& context) {
    return fmt::format("{} puts {} among the dead letters", context.who(), context.subject());
}

/// Describes a write that a crash or failover lost: `redis forgets run-2: the entry is gone`.
std::string forgot_sentence(const StepContext& context) {
    const std::string run = context.subject();
    return fmt::format("{} forgets{}: {}", context.who(), run.empty() ? "" : " " + run,
                       context.line().detail);
}

sim::NodeId in_redis(const StepContext& context) {
    const auto& nodes = context.recording.nodes;
    const auto found = std::ranges::find(nodes, redis_node_name);
    return found == nodes.end() ? sim::NodeId::none
                                : sim::NodeId{static_cast<std::uint16_t>(found - nodes.begin())};
}

sim::Name stream_of(const sim::Step& step) { return step.as<Added>()->entry.stream; }

template <class Read>
Delivery delivery_of(const StepContext& context) {
    const auto& what = context.payload<Read>();
    return {.id = entry_text(context, what.entry),
            .consumer = context.text(what.consumer),
            .count = what.delivery_count};
}

Delivery claim_of(const StepContext& context) {
    const auto& what = context.payload<Claimed>();
    return {entry_text(context, what.entry), context.text(what.to), context.text(what.from),
            what.delivery_count, what.idle_time_ms};
}

Delivery acknowledgement_of(const StepContext& context) {
    const auto& what = context.payload<Acknowledged>();
    return {.id = entry_text(context, what.entry),
            .consumer = context.text(what.owner),
            .count = what.delivery_count};
}

bool was_marked_before(const StepContext& context) {
    const sim::Step* const cause = context.recording.find(context.step.cause);
    const auto* const replied = cause == nullptr ? nullptr : cause->as<sim::Replied>();
    return replied != nullptr && replied->content == hash(redis::Reply{redis::Nil{}});
}

void mark_line(const StepContext& context, Line& line) {
    line.what = "SET NX";
    line.detail = was_marked_before(context) ? "nil: the mark was there" : "OK: the mark is set";
}

std::string mark_sentence(const StepContext& context) {
    if (!was_marked_before(context))
        return fmt::format("{} marks {}", context.who(), context.subject());
    return fmt::format("{} finds {} marked already, as if it were done", context.who(),
                       context.subject());
}

constexpr auto steps_of_redis = std::to_array<StepInfo>({
    {.kind = Added::kind,
     .name = "Added",
     .line = added_line,
     .sentence = added_sentence,
     .weight = 50,
     .meaning = Meaning::published,
     .node = in_redis,
     .place = stream_of},
    {.kind = Delivered::kind,
     .name = "Delivered",
     .line = delivered_line,
     .sentence = delivered_sentence,
     .weight = 55,
     .meaning = Meaning::delivered,
     .node = in_redis,
     .delivery = delivery_of<Delivered>},
    {.kind = Reread::kind,
     .name = "Reread",
     .line = reread_line,
     .sentence = reread_sentence,
     .mark = Mark::claim,
     .weight = 75,
     .meaning = Meaning::delivered,
     .node = in_redis,
     .delivery = delivery_of<Reread>},
    {.kind = Claimed::kind,
     .name = "Claimed",
     .line = claimed_line,
     .sentence = claimed_sentence,
     .mark = Mark::claim,
     .weight = 85,
     .meaning = Meaning::delivered,
     .node = in_redis,
     .delivery = claim_of},
    {.kind = Acknowledged::kind,
     .name = "Acknowledged",
     .line = acknowledged_line,
     .sentence = acknowledged_sentence,
     .weight = 80,
     .meaning = Meaning::settled,
     .node = in_redis,
     .delivery = acknowledgement_of},
    {.kind = EntryRemoved::kind,
     .name = "EntryRemoved",
     .line = entry_removed_line,
     .sentence = entry_removed_sentence,
     .weight = 70,
     .node = in_redis},
    {.kind = PendingDropped::kind,
     .name = "PendingDropped",
     .line = pending_dropped_line,
     .sentence = pending_dropped_sentence,
     .mark = Mark::forgot,
     .weight = 90,
     .meaning = Meaning::dropped,
     .node = in_redis},
    {.kind = DeadLettered::kind,
     .name = "DeadLettered",
     .line = dead_lettered_line,
     .sentence = dead_lettered_sentence,
     .mark = Mark::set_aside,
     .weight = 85,
     .meaning = Meaning::dead_lettered,
     .node = in_redis},
    {.kind = ConsumerDeleted::kind,
     .name = "ConsumerDeleted",
     .line = consumer_deleted_line,
     .weight = 60,
     .node = in_redis},
    {.kind = BrokerForgot::kind,
     .name = "BrokerForgot",
     .line = broker_forgot_line,
     .sentence = forgot_sentence,
     .mark = Mark::forgot,
     .weight = 95,
     .node = in_redis},
});

constexpr std::array replies_of_redis = {ReplyInfo{"SET NX",
                                                   {.kind = sim::Arrived::kind,
                                                    .name = "Arrived",
                                                    .line = mark_line,
                                                    .sentence = mark_sentence,
                                                    .weight = 65}}};

}  // namespace

std::span<const StepInfo> redis_steps() { return steps_of_redis; }

std::span<const ReplyInfo> redis_replies() { return replies_of_redis; }

}  // namespace redeliver::model
