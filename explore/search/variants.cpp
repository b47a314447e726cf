#include "explore/search/variants.h"

#include <algorithm>
#include <array>

#include "scenarios/story/system_kind.h"
#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

using sim::Point;

bool targets_server(const VariantInfo& info) {
    return info.victim == Victim::server || info.victim == Victim::operated;
}

/// Whether the variant is a pause that takes its length from DesignOutline::longest_timer.
bool outlasts_timer(FaultVariant variant) {
    const FaultInfo& kind = info_of(kind_of(variant));
    return kind.placement == model::Placement::never && kind.written_as == "pause";
}

/// The system's longest timer, plus 5 s for the steps that it triggers. Zero if there is no timer.
Duration past_timer(const Scenario& scenario) {
    const Duration timer = outline_of(scenario).longest_timer;
    return timer == 0s ? timer : timer + 5s;
}

/// The fault's selector (a symbolic target, such as `leader`) if the system has it. If not, the
/// system's first selector of the form `selector:...`.
std::string selector_for(const FaultInfo& info, const Scenario& scenario) {
    const std::vector<std::string> all = system_of(scenario).selectors(scenario);
    if (std::ranges::count(all, info.selector) > 0) return std::string(info.selector);
    const auto found = std::ranges::find(
        all, info.selector, [](std::string_view each) { return each.substr(0, each.find(':')); });
    sim::ensure(found != all.end(), "a part has the selectors that its faults name");
    return *found;
}

}  // namespace

std::vector<FaultVariant> variants_of(const SystemKind& system) {
    std::vector<FaultVariant> all;
    for (const VariantInfo& info : fault_variants())
        if (has_fault(system, kind_of(info.variant)) &&
            (!info.is_admin_command || system.admin_targets()))
            all.push_back(info.variant);
    return all;
}

std::vector<FaultVariant> variants_of(const Scenario& scenario) {
    std::vector<FaultVariant> all = variants_of(system_of(scenario));
    if (past_timer(scenario) == 0s) std::erase_if(all, outlasts_timer);
    // Clients keep reconnecting while a server is paused, and simulating a day of that takes
    // minutes.
    if (past_timer(scenario) > 2h)
        std::erase_if(all, [](FaultVariant each) {
            return outlasts_timer(each) && targets_server(info_of(each));
        });
    if (!system_of(scenario).thresholds(scenario).lease)
        std::erase_if(all, [](FaultVariant each) { return info_of(each).needs_lease; });
    return all;
}

std::vector<FaultVariant> lone_variants(const Scenario& scenario,
                                        std::vector<FaultVariant> chosen) {
    if (chosen.empty()) chosen = variants_of(scenario);
    std::erase(chosen, find_variant("user_gives_up"));
    return chosen;
}

std::vector<FaultVariant> variants_left_out(const Scenario& scenario,
                                            const std::vector<FaultVariant>& tried) {
    const SystemKind& system = system_of(scenario);
    const std::vector<Member> members = system.members(scenario);
    const bool has_lease = system.thresholds(scenario).lease.has_value();
    std::vector<FaultVariant> left_out;
    for (const VariantInfo& info : fault_variants()) {
        const FaultKind kind = kind_of(info.variant);
        // A part that extends another, as Redis with all commands does, lists faults that it
        // cannot take.
        const bool is_known =
            has_fault(system, kind) || std::ranges::any_of(members, [&](const Member& each) {
                return each.part != nullptr &&
                       std::ranges::contains(each.part->faults, kind, &FaultInfo::kind);
            });
        const bool does_nothing = (info.needs_lease && !has_lease) ||
                                  (outlasts_timer(info.variant) && past_timer(scenario) == 0s);
        if (is_known && !does_nothing && !std::ranges::contains(tried, info.variant))
            left_out.push_back(info.variant);
    }
    return left_out;
}

std::span<const Point> points_of(Site::What what) {
    static constexpr std::array request = {Point::before_send, Point::before_apply,
                                           Point::after_apply, Point::after_reply};
    static constexpr std::array refusal = {Point::before_send};
    static constexpr std::array work = {Point::start, Point::middle, Point::end};
    static constexpr std::array handler_step = {Point::before_send, Point::after_apply};
    switch (what) {
    case Site::What::handler_request:
    case Site::What::handler_work: return handler_step;
    case Site::What::request: return request;
    case Site::What::refusal: return refusal;
    case Site::What::work: return work;
    }
    return {};
}

bool applies(FaultVariant variant, const Site& site, Point point) {
    const VariantInfo& info = info_of(variant);
    if (site.is_handler_step() != (info.victim == Victim::handler_step)) return false;
    const model::InjectionPoint at{site.what, point, site.role, site.asked, site.has_tries};
    if (targets_server(info) && !(at.is_at_server() && applies_to(kind_of(variant), site.part)))
        return false;
    return info.applies == nullptr || info.applies(at);
}

sim::Fault fault_at(const Site& site, Point point, FaultVariant variant, const Scenario& scenario,
                    const Recording& texts) {
    using Target = VariantInfo::Target;
    sim::ensure(applies(variant, site, point), "a fault is tried where it applies");
    const VariantInfo& info = info_of(variant);
    const FaultInfo& kind = info_of(kind_of(variant));
    const std::string_view performer = texts.text(site.performer);
    const std::string_view server =
        site.server == sim::NodeId::none ? std::string_view{} : texts.text(site.server);
    // NodeId::none is the largest id, so `min` picks a node that exists.
    const sim::NodeId worker = model::is_worker(site.role)
                                   ? site.performer
                                   : std::min(texts.first(Role::worker), texts.first(Role::actor));

    model::Measures measures{.lasts = outlasts_timer(variant) ? past_timer(scenario)
                                                              : scenario.faults.longest};
    if (info.measure != nullptr) info.measure(measures, fault_limits(scenario));
    sim::Fault fault{
        .when = sim::AtStep{.operation = site.is_handler_step()
                                             ? texts.executions[site.execution].operation
                                             : texts.operations[site.address.operation],
                            .subject = texts.text(site.address.subject),
                            .occurrence = site.address.occurrence,
                            .point = point},
        .what = kind.effect(
            measures,
            {.far_end = std::string(info.target == Target::server ? performer : server),
             .worker = std::string(texts.text(worker)),
             .admin = system_of(scenario).admin_targets().value_or(model::AdminTargets{})})};
    if (info.target == Target::performer)
        fault.target = performer;
    else if (!kind.selector.empty())
        fault.target = selector_for(kind, scenario);
    else if (targets_server(info) || info.target == Target::server)
        fault.target = server;
    return fault;
}

Duration longest_variant(const Scenario& scenario) {
    const Thresholds thresholds = system_of(scenario).thresholds(scenario);
    const Duration lease = thresholds.lease ? *thresholds.lease + 1s : 0s;
    return std::max({thresholds.idle + 1s, lease, scenario.faults.longest, past_timer(scenario)});
}

}  // namespace redeliver::explore
