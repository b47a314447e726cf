#include "scenarios/story/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include "model/subjects.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/system_kind.h"
#include "sim/choices.h"
#include "sim/made.h"

namespace redeliver::scenarios {

namespace {

using model::Draws;
using model::is_server;
using model::is_worker;
using model::Measures;
using model::Placement;
using sim::Choices;
using sim::Label;
using sim::Point;
using sim::SubjectKey;

struct Ranked {
    std::uint64_t draw;
    std::uint32_t number;
    auto operator<=>(const Ranked&) const = default;
};

/// Chooses `count` different messages at random, for example to make them poison. Each message gets
/// a random rank, and the lowest ranks win. So adding a message replaces at most one of the chosen
/// messages.
std::vector<Ranked> choose(const Choices& choices, Label label, std::uint32_t messages,
                           std::uint32_t count) {
    std::vector<Ranked> least(std::min(count, messages));  // A heap, with the greatest on top.
    if (least.empty()) return least;
    const auto ranked = [&](std::uint32_t number) {
        return Ranked{choices.bits(label, SubjectKey{number}), number};
    };
    std::uint32_t number = 1;
    for (Ranked& each : least) each = ranked(number++);
    std::ranges::make_heap(least);
    for (; number <= messages; ++number) {
        const Ranked next = ranked(number);
        if (next.draw >= least.front().draw) continue;
        std::ranges::pop_heap(least);
        least.back() = next;
        std::ranges::push_heap(least);
    }
    std::ranges::sort_heap(least);
    return least;
}

}  // namespace

/// Generates the random faults of a plan. It places them at random times, or at the operations in
/// `book`: the requests and the work of a baseline trial.
class FaultDraws {
public:
    FaultDraws(const Scenario& scenario, const AddressBook& book)
        : scenario_(scenario),
          book_(book),
          until_(sim::at(faults_until(scenario))),
          limits_(fault_limits(scenario)),
          selectors_(system_of(scenario).selectors(scenario)) {
        for (Member& member : system_of(scenario).members(scenario)) {
            if (is_server(member.role)) servers_.push_back(names_.size());
            if (is_worker(member.role)) workers_.push_back(names_.size());
            names_.push_back(std::move(member.name));
            roles_.push_back(member.role);
            parts_.push_back(member.part);
        }
    }

    struct Drawn {
        sim::FaultPlan plan;
        std::vector<std::optional<FaultKind>> kinds;
    };

    Drawn draw(const Choices& choices) const {
        constexpr std::size_t usual_faults = 12;
        const sim::FaultPlan& pinned = scenario_.faults.pinned;
        Drawn drawn;
        drawn.plan.reserve(pinned.size() + usual_faults);
        drawn.kinds.reserve(pinned.size() + usual_faults);
        drawn.plan.assign(pinned.begin(), pinned.end());
        drawn.kinds.resize(pinned.size());
        for (const auto& [kind, intensity] : scenario_.faults.random) {
            const Draws draws(choices, thing(kind, 0));
            const std::uint64_t count =
                intensity.least +
                draws.below(Label{"fault count"}, intensity.most - intensity.least + 1);
            for (std::uint64_t each = 1; each <= count; ++each)
                draw_into(drawn.plan, kind, Draws(choices, thing(kind, each)));
            while (drawn.kinds.size() < drawn.plan.size()) drawn.kinds.emplace_back(kind);
        }
        return drawn;
    }

    /// Returns the phases at which this kind can be injected, such as `before_send` or `instant`.
    /// An injection point is left out if the baseline trial has no matching operation.
    std::vector<Phase> phases_of(FaultKind kind) const {
        std::vector<Phase> places;
        for (const Phase place : info_of(kind).phases)
            if (!place || std::ranges::any_of(book_.entries, [&](const AddressEntry& entry) {
                    return is_drawn_at(kind, *place, entry);
                }))
                places.push_back(place);
        return places;
    }

private:
    /// When a fault fires: at `point` of the operation `entry`, or at the time `at` if `entry` is
    /// null.
    struct Moment {
        const AddressEntry* entry = nullptr;
        Point point{};
        sim::Instant at{};
    };

    /// Whether this kind of fault, which targets servers, can target `node`.
    bool is_target(FaultKind kind, sim::NodeId node) const {
        const Whom whom = info_of(kind).whom;
        const bool fits =
            whom == Whom::server ? is_server(role(node))
            : whom == Whom::service
                ? role(node) == Role::service
                : role(node) == (whom == Whom::broker ? Role::broker : Role::database);
        return fits && applies_to(kind, parts_[static_cast<std::size_t>(node)]);
    }

    static std::uint64_t thing(FaultKind kind, std::uint64_t each) {
        return (static_cast<std::uint64_t>(kind) + 1) << 32 | each;
    }

    /// Whether this kind of fault can be injected at `point` of the operation `entry`. The node
    /// that performs the operation, or the server that receives it, must be a valid target.
    bool is_drawn_at(FaultKind kind, Point point, const AddressEntry& entry) const {
        const bool is_work = entry.server == sim::NodeId::none;
        if (is_work != (point >= Point::start)) return false;
        if (entry.at > until_) return false;
        switch (info_of(kind).whom) {
        case Whom::worker: return is_worker(role(entry.node));
        case Whom::gateway: return role(entry.node) == Role::gateway;
        case Whom::user: return role(entry.node) == Role::user;
        case Whom::broker:
        case Whom::database:
        case Whom::service:
        case Whom::server: return is_target(kind, entry.server);
        case Whom::anybody: return true;
        }
        return false;
    }

    /// Constructs the fault in place in the plan: it holds several strings, and is costly to move.
    template <class Effect>
    void add(sim::FaultPlan& plan, const Moment& moment, std::string_view target,
             Effect effect) const {
        plan.emplace_back(sim::Made{[&] {
            return sim::Fault{when(moment), effect(), std::string(target)};
        }});
    }

    /// Adds one random fault, or none if there is nowhere to inject it. A rolling fault, such as a
    /// deployment, adds one for each worker.
    void draw_into(sim::FaultPlan& plan, FaultKind kind, const Draws& draws) const {
        const FaultInfo& info = info_of(kind);
        const auto what = [&] { return info.effect(measures(info, draws), {}); };
        switch (info.placement) {
        case Placement::spread: return spread(plan, kind, draws);
        case Placement::never: return;
        case Placement::rolling: return roll(plan, info, draws);
        case Placement::between_nodes: return partition(plan, info, draws);
        case Placement::at_instant: return add(plan, instant(draws), target_of(kind, draws), what);
        case Placement::while_serving:
            if (const auto moment = while_serving(kind, draws))
                add(plan, *moment, name(moment->entry->server), what);
            return;
        case Placement::on_the_wire:
            if (const auto moment = on_the_wire(kind, draws, *info.phases.front()))
                add(plan, *moment, {}, what);
            return;
        case Placement::at_step:
            if (const auto moment =
                    at_step(kind, draws, info.whom == Whom::gateway ? is_gateway : is_worker))
                add(plan, *moment, {}, what);
            return;
        }
    }

    void roll(sim::FaultPlan& plan, const FaultInfo& info, const Draws& draws) const {
        const Duration down = lasts(draws);
        Moment next = instant(draws);
        for (const std::size_t node : workers_) {
            add(plan, next, names_[node],
                [&] { return info.effect({.lasts = std::max(down, Duration{1ms})}, {}); });
            next.at += down / 2 + 1ms;
        }
    }

    /// Adds a fault with `Placement::spread`. It chooses a random phase first and then an
    /// operation, so that every phase is equally likely.
    void spread(sim::FaultPlan& plan, FaultKind kind, const Draws& draws) const {
        const auto [known, is_new] = phases_.try_emplace(kind);
        std::vector<Phase>& places = known->second;
        if (is_new) places = phases_of(kind);
        if (places.empty()) return;
        const Phase place = places[draws.below(Label{"place"}, places.size())];
        if (!place) {
            const std::string struck = target_of(kind, draws);
            return add(plan, instant(draws), struck,
                       [&] { return effect(kind, draws, struck, server(draws)); });
        }
        const AddressEntry* const entry = pick(
            kind, place, draws,
            [&](const AddressEntry& candidate) { return is_drawn_at(kind, *place, candidate); });
        if (entry == nullptr) return;
        const bool is_work = entry->server == sim::NodeId::none;
        const std::string& asked = is_work ? server(draws) : name(entry->server);
        const FaultInfo& info = info_of(kind);
        const std::string target = !info.selector.empty()      ? target_of(kind, draws)
                                   : info.whom == Whom::worker ? ""
                                                               : asked;
        add(plan, {entry, *place}, target,
            [&] { return effect(kind, draws, name(entry->node), asked); });
    }

    /// Chooses a random target, for a fault whose target does not follow from its step.
    std::string target_of(FaultKind kind, const Draws& draws) const {
        const FaultInfo& info = info_of(kind);
        if (info.whom == Whom::worker) return worker(draws);
        std::vector<std::string_view> all;
        for (const std::string& selector : selectors_)
            if (std::string_view(selector).substr(0, selector.find(':')) == info.selector)
                all.push_back(selector);
        for (std::uint16_t node = 0; node < names_.size() && info.selector.empty(); ++node)
            if (info.whom == Whom::user ? roles_[node] == Role::user
                                        : is_target(kind, sim::NodeId{node}))
                all.push_back(names_[node]);
        sim::ensure(!all.empty(), "a random fault has a target in the system");
        return std::string(all[draws.below(
            info.whom == Whom::user ? Label{"user"} : Label{"server"}, all.size())]);
    }

    const std::string& one_of(const std::vector<std::size_t>& nodes, Label label,
                              const Draws& draws) const {
        return nodes.empty() ? nobody_ : names_[nodes[draws.below(label, nodes.size())]];
    }
    const std::string& server(const Draws& draws) const {
        return one_of(servers_, Label{"server"}, draws);
    }
    const std::string& worker(const Draws& draws) const {
        return one_of(workers_, Label{"worker"}, draws);
    }

    /// Builds the fault's effect with random parameters. `performer` is the node that performs the
    /// step, or the target of a fault that fires at a fixed time.
    sim::What effect(FaultKind kind, const Draws& draws, const std::string& performer,
                     const std::string& server) const {
        const bool is_known = std::ranges::any_of(
            workers_, [&](std::size_t node) { return names_[node] == performer; });
        const FaultInfo& info = info_of(kind);
        return info.effect(
            measures(info, draws),
            {.far_end = server,
             .worker = is_known ? performer : worker(draws),
             .admin = system_of(scenario_).admin_targets().value_or(model::AdminTargets{})});
    }

    Measures measures(const FaultInfo& info, const Draws& draws) const {
        Measures drawn{.lasts = lasts(draws)};
        if (info.draw != nullptr) info.draw(drawn, draws, limits_);
        return drawn;
    }

    Duration lasts(const Draws& draws) const {
        return draws.up_to(Label{"lasts"}, scenario_.faults.longest);
    }
    static bool is_gateway(Role role) { return role == Role::gateway; }

    Moment instant(const Draws& draws) const {
        // With `arrivals`, the length of the traffic is known without a baseline trial.
        const Arrivals& arrivals = scenario_.workload.arrivals;
        const Duration traffic =
            arrivals.are_given() ? end_of(arrivals) : book_.end.time_since_epoch();
        const Duration last = std::min(traffic, faults_until(scenario_));
        return {.at = sim::at(draws.up_to(Label{"instant"}, last))};
    }

    /// Chooses a random step of a node whose role `is_wanted`. That node is the fault's target.
    std::optional<Moment> at_step(FaultKind kind, const Draws& draws,
                                  bool (*is_wanted)(Role)) const {
        const auto* const entry = pick(kind, {}, draws, [&](const AddressEntry& candidate) {
            return is_wanted(role(candidate.node));
        });
        if (entry == nullptr) return {};
        const bool is_work = entry->server == sim::NodeId::none;
        static constexpr std::array requests = {Point::before_send, Point::before_apply,
                                                Point::after_apply, Point::after_reply};
        static constexpr std::array work = {Point::start, Point::middle, Point::end};
        const Point point =
            is_work ? draws.one_of(Label{"point"}, work) : draws.one_of(Label{"point"}, requests);
        return Moment{entry, point};
    }

    std::optional<Moment> while_serving(FaultKind kind, const Draws& draws) const {
        const auto* const entry = pick(kind, {}, draws, [&](const AddressEntry& candidate) {
            return is_target(kind, candidate.server);
        });
        if (entry == nullptr) return {};
        static constexpr std::array points = {Point::before_apply, Point::after_apply};
        return Moment{entry, draws.one_of(Label{"point"}, points)};
    }

    std::optional<Moment> on_the_wire(FaultKind kind, const Draws& draws, Point point) const {
        const auto* const entry = pick(kind, {}, draws, [](const AddressEntry& candidate) {
            return candidate.server != sim::NodeId::none;
        });
        if (entry == nullptr) return {};
        return Moment{entry, point};
    }

    void partition(sim::FaultPlan& plan, const FaultInfo& info, const Draws& draws) const {
        const bool is_outward = draws.below(Label{"direction"}, 2) == 0;
        add(plan, instant(draws), is_outward ? worker(draws) : server(draws), [&] {
            return info.effect(measures(info, draws),
                               {.far_end = is_outward ? server(draws) : worker(draws)});
        });
    }

    /// Chooses a random operation that satisfies `wanted`. Three times out of four, only operations
    /// on a message are considered, because polls for new messages are numerous and all alike.
    /// Operations after `until_` are excluded, because the period for faults is over.
    template <class Wanted>
    const AddressEntry* pick(FaultKind kind, Phase place, const Draws& draws, Wanted wanted) const {
        const auto [known, is_new] = candidates_.try_emplace({kind, place});
        auto& [all, about_runs] = known->second;
        if (is_new) {
            for (const AddressEntry& entry : book_.entries) {
                if (entry.at > until_ || !wanted(entry)) continue;
                all.push_back(&entry);
                if (model::is_run(entry.address.subject)) about_runs.push_back(&entry);
            }
        }
        const bool is_strict = draws.below(Label{"about runs"}, 4) > 0 && !about_runs.empty();
        const auto& candidates = is_strict ? about_runs : all;
        if (candidates.empty()) return nullptr;
        return candidates[draws.below(Label{"address"}, candidates.size())];
    }

    sim::When when(const Moment& moment) const {
        if (moment.entry == nullptr) return sim::AtInstant{moment.at};
        return sim::When(std::in_place_type<sim::AtStep>,
                         sim::Made{[&] { return step(*moment.entry, moment.point); }});
    }
    sim::AtStep step(const AddressEntry& entry, Point point) const {
        const sim::Subject subject = entry.address.subject;
        return {.operation = book_.operations[entry.address.operation],
                .subject = model::is_run(subject) ? *sim::subject_text(book_.series, subject)
                                                  : names_[sim::number_of(subject)],
                .occurrence = entry.address.occurrence,
                .point = point};
    }
    const std::string& name(sim::NodeId node) const {
        return names_[static_cast<std::size_t>(node)];
    }
    Role role(sim::NodeId node) const {
        const auto index = static_cast<std::size_t>(node);
        return index < roles_.size() ? roles_[index] : Role::nobody;
    }

    const Scenario& scenario_;
    const AddressBook& book_;
    sim::Instant until_;  // The end of the period in which faults are placed.
    std::string nobody_;
    std::vector<std::string> names_;
    std::vector<Role> roles_;           // The role of each node in `names_`.
    std::vector<std::size_t> servers_;  // Indexes into `names_`.
    std::vector<std::size_t> workers_;
    std::vector<const model::PartInfo*> parts_;
    model::FaultLimits limits_;
    std::vector<std::string> selectors_;
    struct Candidates {
        std::vector<const AddressEntry*> all;
        std::vector<const AddressEntry*> about_runs;
    };
    mutable std::map<std::pair<FaultKind, Phase>, Candidates> candidates_;  // Cache for `pick`.
    mutable std::map<FaultKind, std::vector<Phase>> phases_;                // Cache for `spread`.
};

namespace {

void give_content(std::vector<Message>& messages, const Workload& workload,
                  const Choices& choices) {
    // Choose poison, killer and flaky messages together, so that no message gets two of these.
    const auto chosen =
        choose(choices, Label{"content"}, static_cast<std::uint32_t>(messages.size()),
               workload.poison + workload.killers + workload.flaky);
    for (std::size_t index = 0; index < chosen.size(); ++index) {
        Message& message = messages[chosen[index].number - 1];
        if (index < workload.poison) {
            message.content = model::Content::poison;
        } else if (index < workload.poison + workload.killers) {
            message.content = model::Content::killer;
        } else {
            message.content = model::Content::flaky;
            message.failures = static_cast<std::uint8_t>(
                1 + Draws(choices, message.number)
                        .below(Label{"failures"}, std::max(workload.failures, 1u)));
        }
    }
}

}  // namespace

std::vector<Message> draw_messages(const Scenario& scenario, std::uint64_t seed) {
    return system_of(scenario).messages(scenario, seed);
}

std::vector<Message> draw_workload(const Scenario& scenario, std::uint64_t seed) {
    const Workload& workload = scenario.workload;
    if (workload.arrivals.are_given())
        return arriving_messages(workload, scenario.system.users.count, seed);
    const Choices choices(seed);
    std::vector<Message> drawn;
    drawn.reserve(workload.runs);
    const std::uint32_t users = std::max(scenario.system.users.count, 1u);
    for (std::uint32_t number = 1; number <= workload.runs; ++number) {
        const Draws draws(choices, number);
        const auto session =
            session_of(workload, choices, number,
                       static_cast<std::uint32_t>(
                           1 + draws.below(Label{"session"}, std::max(workload.sessions, 1u))));
        drawn.push_back({.number = number,
                         .user = 1 + (session - 1) % users,  // A session belongs to one user.
                         .session = session,
                         .at = sim::at(draws.up_to(Label{"at"}, workload.span))});
    }
    give_content(drawn, workload, choices);
    const auto duplicates = choose(choices, Label{"duplicate"}, workload.runs, workload.duplicates);
    for (const Ranked& chosen : duplicates) drawn[chosen.number - 1].submissions = 2;
    if (workload.messages.empty()) return drawn;
    std::vector<Message> messages = workload.messages;
    std::vector<std::uint32_t> taken;
    taken.reserve(workload.messages.size());
    for (const Message& fixed : workload.messages) taken.push_back(fixed.number);
    std::ranges::sort(taken);
    std::ranges::copy_if(drawn, std::back_inserter(messages), [&](const Message& message) {
        return !std::ranges::binary_search(taken, message.number);
    });
    return messages;
}

std::string small_workload(const Workload& load, std::uint32_t messages) {
    // Set the whole workload at once. Setting its values one by one could pass through an invalid
    // combination.
    return fmt::format(
        R"(workload={{"runs":{},"sessions":{},"poison":{},"killers":{},"flaky":{},"failures":{},)"
        R"("duplicates":{}}})",
        messages, load.sessions, std::min(load.poison, 1u), std::min(load.killers, 1u),
        std::min(load.flaky, 1u), load.failures, std::min(load.duplicates, 1u));
}

Planner::Planner(const Scenario& scenario, const AddressBook& book)
    : scenario_(scenario), faults_(std::make_unique<FaultDraws>(scenario, book)) {}
Planner::~Planner() = default;

DrawnPlan Planner::draw(std::uint64_t seed) {
    FaultDraws::Drawn faults = faults_->draw(Choices(seed));
    return {.plan = {.messages = draw_messages(scenario_, seed),
                     .faults = std::move(faults.plan),
                     .schedule = scenario_.schedule},
            .kinds = std::move(faults.kinds)};
}

DrawnPlan draw_plan(const Scenario& scenario, const AddressBook& book, std::uint64_t seed) {
    return Planner(scenario, book).draw(seed);
}

sim::Duration longest_lag(const Plan& plan, std::string_view server) {
    sim::Duration longest{};
    for (const sim::Fault& fault : plan.faults)
        if (const auto* const failover = std::get_if<sim::Failover>(&fault.what))
            if (fault.target == server) longest = std::max(longest, failover->lag);
    return longest;
}

Plan expand(const Scenario& scenario, const AddressBook& book, std::uint64_t seed) {
    return draw_plan(scenario, book, seed).plan;
}

bool needs_address_book(const Scenario& scenario) {
    const bool tells_how_long_it_lasts = scenario.workload.arrivals.are_given();
    return std::ranges::any_of(scenario.faults.random, [&](const auto& each) {
        const auto& [kind, intensity] = each;
        const bool strikes_at_steps = std::ranges::any_of(
            info_of(kind).phases, [](const Phase& phase) { return phase.has_value(); });
        return strikes_at_steps || !tells_how_long_it_lasts;
    });
}

std::set<std::pair<FaultKind, Phase>> drawable_phases(const Scenario& scenario,
                                                      const AddressBook& book) {
    const FaultDraws draws(scenario, book);
    std::set<std::pair<FaultKind, Phase>> all;
    for (const auto& [kind, intensity] : scenario.faults.random)
        if (intensity.most > 0)
            for (const Phase place : draws.phases_of(kind)) all.insert({kind, place});
    return all;
}

}  // namespace redeliver::scenarios
