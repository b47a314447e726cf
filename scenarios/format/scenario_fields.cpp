#include "scenarios/format/scenario_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "properties/checking/property.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios::json {

Vocabulary promise_names(const SystemKind& system) {
    std::vector<std::string> words;
    for (const auto& each : system.promises()) words.emplace_back(each.name);
    return {"promise", std::move(words)};
}

Vocabulary rare_path_names(const SystemKind& system) {
    std::vector<std::string> words;
    for (const auto& each : system.rare_paths()) words.emplace_back(each.name);
    return {"rare path", std::move(words)};
}

Vocabulary system_pointers(const SystemKind& system) {
    Scenario defaults;
    if (&system != built_in_systems().front()) {
        defaults.kind = &system;
        std::vector<std::string> pointers;
        for (const Setting& setting : system.settings(defaults)) {
            std::string path = setting.path;
            if (system.nests_settings()) std::ranges::replace(path, '.', '/');
            pointers.push_back("/system/" + path);
        }
        // A repair of a pipeline may add a handler, or change two that work together.
        if (!system.outline().handler_steps.empty()) pointers.emplace_back("/system/handlers");
        return {"value of the system", std::move(pointers)};
    }
    Writer writer;
    system.fields(writer, defaults);
    std::vector<std::string> words;
    const Value written = writer.take();
    for (const Value& part : written.children) {
        if (part.kind != Value::Kind::object) words.push_back("/system/" + part.key);
        for (const Value& member : part.children)
            words.push_back(fmt::format("/system/{}/{}", part.key, member.key));
    }
    return {"value of the system", std::move(words)};
}

FaultTargetNames names_in(const Scenario& scenario, const std::vector<Message>& listed,
                          std::uint64_t generated) {
    std::uint64_t last = generated;
    for (const Message& message : listed) last = std::max<std::uint64_t>(last, message.number);
    return {scenario, last};
}

namespace {

FaultTargetNames names_in(const Scenario& scenario) {
    const Workload& workload = scenario.workload;
    return json::names_in(
        scenario, workload.messages,
        workload.arrivals.are_given() ? count_of(workload.arrivals) : workload.runs);
}

constexpr std::size_t most_checks = 20;
constexpr std::size_t longest_sharing = 100;

void totals_fields(Fields& in, std::map<std::string, std::uint64_t>& totals,
                   const std::vector<std::string>& names) {
    in.object("totals", [&](Fields& inner) {
        for (const std::string& name : names) {
            const auto current =
                totals.contains(name) ? Fields::Presence::present : Fields::Presence::absent;
            if (inner.has(name, current) == Fields::Presence::absent) continue;
            inner.number(name, totals[name], {0, std::uint64_t{1} << 53});
        }
    });
}

void check_fields(Fields& in, Check& check, const std::vector<std::string>& names) {
    in.span("messages", check.first, check.last, {1, max_messages});
    const auto is_shared =
        check.shared.empty() ? Fields::Presence::absent : Fields::Presence::present;
    if (in.has("shared", is_shared) == Fields::Presence::present)
        in.prose("shared", check.shared, longest_sharing);
    totals_fields(in, check.totals, names);
    in.require({"messages"});
    if (check.shared.empty() && check.totals.empty())
        in.reject("", "a check without \"totals\" and \"shared\" can find nothing wrong");
}

}  // namespace

void expectation_fields(Fields& in, Expectations& expect, const SystemKind& system) {
    const Vocabulary promises = promise_names(system);
    in.several_of("holds", expect.holds, promises);
    in.several_of("breaks", expect.breaks, promises);
    for (const std::string& each : expect.breaks)
        if (std::ranges::find(expect.holds, each) != expect.holds.end())
            in.reject("breaks", fmt::format("found \"{}\", which \"holds\" names as well", each));
    if (system.rare_paths().empty()) {
        in.texts("reaches", expect.reaches, max_name);
        if (!expect.reaches.empty())
            in.reject(
                "reaches",
                fmt::format("found \"{}\", but {} declares no rare paths; add one with rare_path()",
                            printable(expect.reaches.front(), 60), system.name()));
    } else {
        in.several_of("reaches", expect.reaches, rare_path_names(system));
    }
    totals_fields(in, expect.totals, system.totals());
    const auto has_checks =
        expect.checks.empty() ? Fields::Presence::absent : Fields::Presence::present;
    if (in.has("checks", has_checks) == Fields::Presence::present) {
        const std::vector<std::string> names = system.check_totals();
        in.objects("checks", expect.checks, most_checks, [&](Fields& inner, Check& check) {
            if (names.empty())
                inner.reject("", fmt::format("{} cannot evaluate checks; declare a total() and "
                                             "expect it under \"totals\"",
                                             system.name()));
            check_fields(inner, check, names);
        });
    }
    in.word("excuse", expect.excuse);
    const auto has_unreached =
        expect.unreached.empty() ? Fields::Presence::absent : Fields::Presence::present;
    // `unreached` lists the paths of handler steps that need not run. It accepts any text: a
    // suggested fix can move a step, so an unknown path only causes a warning.
    constexpr std::size_t longest_path = 500;
    if (!system.outline().coverage_points.empty() &&
        in.has("unreached", has_unreached) == Fields::Presence::present)
        in.texts("unreached", expect.unreached, longest_path);
}

namespace {

void twin_fields(Fields& in, std::optional<Twin>& twin, const SystemKind& system) {
    const auto current = twin ? Fields::Presence::present : Fields::Presence::absent;
    if (in.has("repaired_by", current) == Fields::Presence::absent) return;
    if (!twin) twin.emplace();
    in.object("repaired_by", [&](Fields& inner) {
        inner.name("scenario", twin->scenario);
        inner.one_of("differs", twin->differs, system_pointers(system));
        inner.require({"scenario", "differs"});
    });
}

/// Rejects a kind of random fault that has no target in this system. Such a fault would never fire,
/// and the story would pass without testing it.
void reject_faults_of_nobody(Fields& in, const Scenario& scenario) {
    if (scenario.faults.random.empty()) return;
    const std::vector<Member> members = system_of(scenario).members(scenario);
    std::vector<std::string_view> possible;
    for (const FaultInfo& info : fault_kinds())
        if (can_strike(info.kind, members)) possible.push_back(info.name);
    for (const auto& [kind, intensity] : scenario.faults.random)
        if (intensity.most > 0 && !can_strike(kind, members))
            in.reject("random", fmt::format("found \"{}\", which has no target in {}; allowed: {}",
                                            info_of(kind).name, system_of(scenario).name(),
                                            fmt::join(possible, ", ")));
}

}  // namespace

void system_fields(Fields& in, Scenario& scenario) {
    const auto is_named =
        scenario.kind == nullptr ? Fields::Presence::absent : Fields::Presence::present;
    if (in.has("kind", is_named) == Fields::Presence::present) {
        std::string name{system_of(scenario).name()};
        in.prose("kind", name, max_name);
        const SystemKind* const found = find_system(name);
        if (found == nullptr)
            in.reject("kind",
                      fmt::format("found \"{}\", a system that is not part of this program: "
                                  "the program that wrote the file knows it",
                                  printable(name, 60)));
        // Every pipeline has its own SystemKind, but all share one name. So keep the current kind
        // if the name has not changed. Without a kind, a user's `chat` wins over the built-in one.
        if (scenario.kind == nullptr || name != system_of(scenario).name())
            scenario.kind = found == built_in_systems().front() ? nullptr : found;
    }
    system_of(scenario).fields(in, scenario);
}

void scenario_fields(Fields& in, Scenario& scenario) {
    in.name("name", scenario.name);
    in.prose("story", scenario.story, max_story);
    in.object("system", [&](Fields& inner) { system_fields(inner, scenario); });
    in.object("workload",
              [&](Fields& inner) { workload_fields(inner, scenario.workload, scenario.system); });
    FaultTargetNames names = names_in(scenario);
    in.object("faults", [&](Fields& inner) {
        faults_fields(inner, scenario.faults, names);
        reject_faults_of_nobody(inner, scenario);
    });
    schedule_fields(in, scenario.schedule, names);
    in.object("expect", [&](Fields& inner) {
        expectation_fields(inner, scenario.expect, system_of(scenario));
    });
    in.number("seeds", scenario.seeds, {1, max_seeds});
    twin_fields(in, scenario.repaired_by, system_of(scenario));
    in.duration("quiet", scenario.quiet, {.least = std::chrono::seconds{1}});
    in.number("stream_bound", scenario.stream_bound, {0, 1'000'000'000});
    in.require({"name", "story"});
}

void plan_fields(Fields& in, Plan& plan, const Scenario& scenario) {
    messages_fields(in, plan.messages, scenario.system);
    // A fault may name a message that was removed from the plan. It is valid, and does nothing.
    FaultTargetNames names = names_in(scenario, plan.messages, names_in(scenario).last_message());
    names.add_absent(scenario.faults.absent);
    fault_plan_fields(in, "faults", plan.faults, names);
    schedule_fields(in, plan.schedule, names);
    in.require({"messages", "faults"});
}

void case_fields(Fields& in, Case& recorded) {
    in.object("scenario", [&](Fields& inner) { scenario_fields(inner, recorded.scenario); });
    in.object("plan", [&](Fields& inner) { plan_fields(inner, recorded.plan, recorded.scenario); });
    in.number("seed", recorded.seed, {0, ~std::uint64_t{0}});
    in.prose("build", recorded.build, 200);
    in.hash("fingerprint", recorded.fingerprint);
    in.hashes("step_hashes", recorded.step_hashes);
    if (recorded.step_hashes.size() > hashed_steps)
        in.reject("step_hashes", fmt::format("found {}, allowed are the first {}",
                                             recorded.step_hashes.size(), hashed_steps));
    in.hashes("checkpoints", recorded.checkpoints);
    in.require({"scenario", "plan", "seed", "fingerprint"});
}

}  // namespace redeliver::scenarios::json
