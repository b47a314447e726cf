// How the steps of the toy log read, and which faults it adds.

#include <fmt/format.h>

#include "toy_log.h"

namespace toy {

namespace {

using model::Line;
using model::Meaning;
using model::StepContext;

template <class Step>
sim::NodeId node_of(const StepContext& context) {
    return static_cast<sim::NodeId>(context.payload<Step>().node);
}

template <class Step>
void entry_line(const StepContext& context, Line& line) {
    line.detail = fmt::format("offset {} of {}", context.payload<Step>().offset,
                              context.text(node_of<Step>(context)));
}

template <class Step>
constexpr model::StepInfo entry_step(std::string_view name, Meaning meaning) {
    return {.kind = Step::kind,
            .name = name,
            .line = entry_line<Step>,
            .meaning = meaning,
            .node = node_of<Step>};
}

std::string truncated_sentence(const StepContext& context) {
    return fmt::format("{} drops {}, which the new leader does not have", context.who(),
                       context.subject());
}

constexpr auto steps = std::to_array<model::StepInfo>({
    entry_step<Appended>("Appended", Meaning::published),
    entry_step<Read>("Read", Meaning::delivered),
    entry_step<Committed>("Committed", Meaning::settled),
    {.kind = Truncated::kind,
     .name = "Truncated",
     .line = entry_line<Truncated>,
     .sentence = truncated_sentence,
     .mark = model::Mark::forgot,
     .weight = 95,
     .meaning = Meaning::dropped},
    {.kind = Elected::kind,
     .name = "Elected",
     .line =
         [](const StepContext& context, Line& line) {
             line.detail = fmt::format("epoch {}", context.payload<Elected>().epoch);
         }},
});

constexpr std::array kill_variants = {model::VariantInfo{.variant = model::FaultVariant{200},
                                                         .name = "kill_leader",
                                                         .heading = "leader",
                                                         .says = "the leader of the log crashes"}};
constexpr std::array isolate_variants = {
    model::VariantInfo{.variant = model::FaultVariant{201},
                       .name = "isolate_leader",
                       .heading = "isolate",
                       .says = "the leader of the log is cut off from all nodes"}};

constexpr auto faults = std::to_array<model::FaultInfo>({
    {.kind = model::FaultKind{200},
     .name = "kill_leader",
     .sentence = "the leader of the log crashes, and starts again",
     .written_as = "crash",
     .effect = [](const model::Measures& measures, const model::Others&) -> sim::What {
         return sim::Crash{.restart_after = measures.lasts};
     },
     .variants = kill_variants,
     .selector = "leader"},
    {.kind = model::FaultKind{201},
     .name = "isolate_leader",
     .sentence = "the leader of the log is cut off from all nodes",
     .written_as = "partition",
     .effect = [](const model::Measures& measures, const model::Others&) -> sim::What {
         return sim::Partition{std::string(sim::all_other_nodes), measures.lasts, sim::Ways::both};
     },
     .variants = isolate_variants,
     .selector = "leader"},
});

constexpr std::array<std::string_view, 1> background = {"FETCH"};

}  // namespace

const model::PartInfo& Log::info() const {
    static constexpr model::PartInfo toy{
        .name = "toy log", .steps = steps, .faults = faults, .background = background};
    return toy;
}

}  // namespace toy
