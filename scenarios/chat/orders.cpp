#include "scenarios/chat/orders.h"

#include <fmt/format.h>

namespace redeliver::scenarios::orders {

namespace {

using namespace std::chrono_literals;
using model::at_instants, model::Draws, model::FaultInfo, model::FaultKind, model::FaultLimits,
    model::FaultVariant, model::InjectionPoint, model::Measures, model::Others, model::Placement,
    model::Role, model::VariantInfo, model::Victim, model::Whom;

constexpr std::uint32_t most_resubmissions = 8;

constexpr auto retry_storm_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{10},
     .victim = Victim::performer,
     .name = "resubmit",
     .heading = "storm",
     .says = "it is a user, and submits whatever it has submitted again, four times at once",
     .measure = [](Measures& m, const FaultLimits&) { m.amount = 4; },
     .applies = [](const InjectionPoint& at) { return at.performer == Role::user; },
     .target = VariantInfo::Target::performer,
     .is_admin_command = true},
});

constexpr auto deploy_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{9},
     .victim = Victim::performer,
     .name = "redeploy",
     .heading = "deploy",
     .says = "it is a worker, and another takes its place after 2 s under another consumer name",
     .measure = [](Measures& m, const FaultLimits&) { m.lasts = 2s; },
     .applies = [](const InjectionPoint& at) { return at.performer == Role::worker; },
     .target = VariantInfo::Target::performer,
     .is_admin_command = true},
});

constexpr auto faults_of_chat = std::to_array<FaultInfo>({
    {.kind = FaultKind{28},
     .whom = Whom::user,
     .name = "retry_storm",
     .sentence = "a user submits whatever it has submitted again, many times at once",
     .parameters = "times: 1 to 4",
     .written_as = "order",
     .story = "retry-storm",
     .phases = at_instants,
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Order{submit_again(m.amount), {}};
     },
     .draw =
         [](Measures& m, const Draws& draws, const FaultLimits&) {
             m.amount = 1 + static_cast<std::uint32_t>(draws.below(sim::Label{"times"}, 4));
         },
     .variants = retry_storm_variants},
    {.kind = FaultKind{29},
     .whom = Whom::worker,
     .name = "deploy",
     .sentence = "all workers are replaced, one after the other, under new consumer names",
     .parameters = "lasts: 0 to faults.longest each; half of that between two",
     .written_as = "order",
     .story = "deployment",
     .phases = at_instants,
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Order{std::string(restart_renamed), m.lasts};
     },
     .variants = deploy_variants,
     .placement = Placement::rolling},
});

}  // namespace

std::string submit_again(std::uint32_t times) {
    return fmt::format("submit again {} times", times);
}

std::optional<std::uint32_t> resubmissions_in(std::string_view words) {
    for (std::uint32_t times = 1; times <= most_resubmissions; ++times)
        if (words == submit_again(times)) return times;
    return {};
}

const model::OrderInfo of_users = {
    .understands = [](std::string_view words) { return resubmissions_in(words).has_value(); },
    .lasts = [](std::string_view) { return false; },
    .allowed = R"("submit again 1 times" to "submit again 8 times")"};

const model::OrderInfo of_workers = {
    .understands = [](std::string_view words) { return words == restart_renamed; },
    .lasts = [](std::string_view) { return true; },
    .allowed = R"("restart under a new name")"};

std::span<const model::FaultInfo> faults() { return faults_of_chat; }

}  // namespace redeliver::scenarios::orders
