// How timelines and explanations show the steps of RabbitMQ, SQS and Pulsar.

#include "model/queue/part/steps.h"

#include <fmt/format.h>

#include <array>
#include <cstring>

namespace redeliver::model::queue {

namespace {

struct Wording {
    std::string_view name;
    std::string_view detail;
    std::string_view sentence;
    std::uint32_t weight;
    Meaning meaning = Meaning::none;
    Mark mark = Mark::none;
};

/// The texts for each value of `Happening`, in the order of that enum.
constexpr auto wordings = std::to_array<Wording>({
    {"MessageAccepted", "{why}", "{who} counts {message} as sent: {why}", 72, Meaning::accepted},
    {"MessageQueued", "-> {queue}", "{server} adds {message} to the queue {queue}", 50,
     Meaning::published},
    {"MessageDeduplicated", "a duplicate in {queue}",
     "{server} knows the deduplication id of {message}, and drops this copy", 70, Meaning::none,
     Mark::absorbed},
    {"MessageUnroutable", "no queue: {why}", "no queue is bound for {message}, so {why}", 95,
     Meaning::none, Mark::lost},
    {"MessageDelivered", "{queue}, delivery {deliveries}",
     "{server} gives {message} to {who}: delivery {deliveries}", 75, Meaning::delivered},
    {"MessageSettled", "leaves {queue}", "{server} removes {message} from {queue}, because {why}",
     80, Meaning::settled},
    {"MessageRequeued", "back in {queue}: {why}", "{message} is ready again, because {why}", 82,
     Meaning::none, Mark::claim},
    {"MessageDeadLettered", "-> {queue}: {why}",
     "{server} moves {message} to the dead-letter queue {queue}, because {why}", 85,
     Meaning::dead_lettered, Mark::set_aside},
    {"MessageDropped", "from {queue}: {why}", "{server} drops {message}, because {why}", 95,
     Meaning::dropped, Mark::forgot},
    {"LateAcknowledgement", "{why}", "{who} acknowledges {message} too late: {why}", 85},
    {"MessageMoved", "leaves {queue}", "{message} leaves {queue}", 20, Meaning::settled},
    {"ChannelClosed", "{why}", "{server} closes the channel of {who}: {why}", 88, Meaning::none,
     Mark::partition},
    {"ConsumerSubscribed", "{queue}", "{who} subscribes to {queue}", 30},
    {"ConsumerClosed", "{why}", "{server} closes the consumer of {who}: {why}", 88, Meaning::none,
     Mark::partition},
    {"MessageDispatched", "{queue}, redelivery count {deliveries}",
     "{server} gives {message} to {who}, with redelivery count {deliveries}", 75,
     Meaning::delivered},
    {"NegativeAcknowledgement", "the client starts its redelivery delay",
     "{who} acknowledges {message} negatively, and will ask for it again after a delay", 82},
    {"RedeliveryCountLost", "the redelivery count: {why}",
     "{server} forgets the redelivery count of {message}, because {why}", 86},
});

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
    const Wording& wording = wordings.at(context.step.kind - first_queue_kind);
    return fmt::format(
        fmt::runtime(wording.*pattern), fmt::arg("who", context.who()),
        fmt::arg("message", context.subject()), fmt::arg("queue", context.text(fields.queue)),
        fmt::arg("why", context.text(fields.why)), fmt::arg("deliveries", fields.deliveries),
        fmt::arg("server", context.text(server_of(context))));
}

constexpr auto steps = [] {
    std::array<StepInfo, wordings.size()> infos{};
    for (std::size_t i = 0; i < infos.size(); ++i) {
        const Wording& wording = wordings[i];
        infos[i] = {
            .kind = static_cast<sim::StepKind>(first_queue_kind + i),
            .name = wording.name,
            .line =
                [](const StepContext& context, Line& line) {
                    line.what = context.text(fields_of(context.step).verb);
                    line.detail = text_of(&Wording::detail, context);
                },
            .sentence =
                [](const StepContext& context) { return text_of(&Wording::sentence, context); },
            .mark = wording.mark,
            .weight = wording.weight,
            .meaning = wording.meaning};
        const auto happening = static_cast<Happening>(i);
        if (happening != Happening::accepted && happening != Happening::nacked)
            infos[i].node = server_of;
        if (happening == Happening::moved) infos[i].interest = Interest::none;
        if (happening == Happening::published)
            infos[i].place = [](const sim::Step& step) { return fields_of(step).queue; };
    }
    return infos;
}();

}  // namespace

std::span<const StepInfo> queue_steps() { return steps; }

}  // namespace redeliver::model::queue
