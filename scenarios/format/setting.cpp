#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "scenarios/format/codec.h"
#include "scenarios/format/reader.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/pointer.h"
#include "scenarios/json/printable.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/system_kind.h"
#include "sim/fault_table.h"

namespace redeliver::scenarios {

namespace {

using json::Value;

[[noreturn]] void refuse(const std::string& file, const std::string& message) {
    throw BadInput({.file = file}, message);
}

/// The keys between the dots; none of them is empty.
std::vector<std::string_view> keys_of(std::string_view path, const std::string& file) {
    std::vector<std::string_view> keys;
    while (true) {
        const std::size_t dot = path.find('.');
        keys.push_back(path.substr(0, dot));
        if (keys.back().empty()) refuse(file, "found an empty key in the path");
        if (keys.size() > json::max_nesting) refuse(file, "found too many keys in the path");
        if (dot == std::string_view::npos) return keys;
        path.remove_prefix(dot + 1);
    }
}

/// `5s` and `never` need no quotes on a command line.
Value value_of(std::string_view written, const std::string& file) {
    const bool is_json = !written.empty() && std::string_view{"{[\"-0123456789"}.find(
                                                 written.front()) != std::string_view::npos;
    const bool is_number =
        is_json && written.find_first_not_of("0123456789") == std::string_view::npos;
    const bool has_structure =
        is_json && std::string_view{"{[\""}.find(written.front()) != std::string_view::npos;
    if (is_number || has_structure) return json::parse(written, file);
    return json::text_value(std::string(written));
}

void forget_lines(Value& value) {
    value.line = 0;
    for (Value& child : value.children) forget_lines(child);
}

std::vector<std::string_view> keys_in(const Value& object) {
    std::vector<std::string_view> keys;
    for (const Value& member : object.children) keys.push_back(member.key);
    return keys;
}

/// Paths begin at `/system` or at the outermost object. If the system's settings are flat, a dot in
/// their path is part of the name.
std::vector<std::string_view> absolute_keys(std::string_view path, const Value& scenario,
                                            const Scenario& story, const std::string& file) {
    const bool is_flat = !system_of(story).nests_settings();
    constexpr std::string_view system_prefix = "system.";
    std::vector<std::string_view> keys = keys_of(path, file);
    const Value& system = *scenario.find("system");
    if (is_flat && keys.size() > 1 && system.find(path) != nullptr) return {"system", path};
    if (is_flat && path.starts_with(system_prefix))
        return {"system", path.substr(system_prefix.size())};
    std::vector<std::string_view> outermost = keys_in(scenario);
    for (const char* const optional : {"repaired_by", "schedule"})
        if (scenario.find(optional) == nullptr) outermost.emplace_back(optional);
    if (std::ranges::find(outermost, keys.front()) != outermost.end()) return keys;
    if (is_flat) keys = {path};
    std::vector<std::string_view> valid = keys_in(system);
    // A pipeline writes only the sections that its story has.
    if (!is_flat && story.kind != nullptr)
        for (const Setting& each : story.kind->settings(story)) {
            const auto section = std::string_view{each.path}.substr(0, each.path.find('.'));
            if (std::ranges::count(valid, section) == 0) valid.push_back(section);
        }
    if (!outline_of(story).handler_steps.empty())
        for (const std::string_view section : {"broker", "queues", "tables", "services"})
            if (std::ranges::count(valid, section) == 0) valid.push_back(section);
    if (std::ranges::find(valid, keys.front()) == valid.end()) {
        valid.insert(valid.end(), outermost.begin(), outermost.end());
        refuse(file, fmt::format("unknown key '{}'{}", printable(keys.front(), 60),
                                 json::advice(keys.front(), valid)));
    }
    keys.insert(keys.begin(), "system");
    return keys;
}

/// The child of this key, made if need be: whether it may exist is for the reader to say.
Value& child(Value& parent, std::string_view key) {
    if (parent.kind != Value::Kind::object && parent.kind != Value::Kind::list)
        parent = {.kind = Value::Kind::object, .key = parent.key};
    const std::string token = json::pointer_token(key);
    if (const Value* const found = json::resolve(parent, token)) return const_cast<Value&>(*found);
    return parent.children.emplace_back(Value{.key = std::string(key)});
}

Value written(Scenario scenario) {
    json::Writer writer;
    json::scenario_fields(writer, scenario);
    return writer.take();
}

/// What `system.worker.name` leads to; nullptr for what is no name of actors.
std::string* actor_name_at(const std::vector<std::string_view>& keys, System& system) {
    if (keys.size() != 3 || keys[0] != "system" || keys[2] != "name") return nullptr;
    if (keys[1] == "users") return &system.users.name;
    if (keys[1] == "gateway") return &system.gateway.name;
    if (keys[1] == "worker") return &system.worker.name;
    return keys[1] == "relay" ? &system.relay.name : nullptr;
}

/// The scenario with its actors called otherwise. Whether they may be is for the reader to say.
Scenario renamed(const Scenario& scenario, const std::vector<std::string_view>& keys,
                 const std::string& name) {
    Scenario result = scenario;
    *actor_name_at(keys, result.system) = name;
    follow_names(scenario.system, result.system, result.faults.pinned, result.schedule);
    return result;
}

/// Of the nodes that there were, or that were missing already, those that faults name and that are
/// not there now.
std::vector<std::string> absent_from(const Scenario& has, const Scenario& had,
                                     const sim::FaultPlan& faults) {
    std::vector<std::string> nodes = node_names(had);
    nodes.insert(nodes.end(), had.faults.absent.begin(), had.faults.absent.end());
    const std::vector<std::string> present = node_names(has);
    std::erase_if(nodes, [&](const std::string& node) {
        return std::ranges::count(present, node) > 0 ||
               std::ranges::none_of(
                   faults, [&](const sim::Fault& fault) { return names_node(fault, node); });
    });
    return nodes;
}

}  // namespace

void apply_setting(Scenario& scenario, std::string_view setting) {
    const std::string file = fmt::format("--set {}", setting);
    const std::size_t equals = setting.find('=');
    if (equals == std::string_view::npos)
        refuse(file,
               "found no '=': a setting is a path and a value, such as "
               "worker.idle_threshold=5s");
    // Nodes that the faults name may be gone afterwards.
    Scenario had = scenario;
    if (!had.faults.pinned.empty()) {
        const std::vector<std::string> nodes = node_names(had);
        had.faults.absent.insert(had.faults.absent.end(), nodes.begin(), nodes.end());
    }
    Value whole = written(had);
    const std::vector<std::string_view> keys =
        absolute_keys(setting.substr(0, equals), whole, scenario, file);
    Value value = value_of(setting.substr(equals + 1), file);
    forget_lines(value);
    if (scenario.kind == nullptr && actor_name_at(keys, scenario.system) != nullptr &&
        value.kind == Value::Kind::text)
        whole = written(renamed(had, keys, value.text));
    Value* changed = &whole;
    for (const std::string_view key : keys) changed = &child(*changed, key);
    value.key = changed->key;
    *changed = std::move(value);

    Scenario result;
    json::Reader reader{file, whole};
    json::scenario_fields(reader, result);
    reader.finish();
    result.faults.absent = absent_from(result, scenario, result.faults.pinned);
    scenario = std::move(result);
}

void apply_setting(Case& recorded, std::string_view setting) {
    const Scenario had = recorded.scenario;
    apply_setting(recorded.scenario, setting);
    const Scenario& has = recorded.scenario;
    follow_names(had.system, has.system, recorded.plan.faults, recorded.plan.schedule);
    recorded.scenario.faults.absent = absent_from(has, had, recorded.plan.faults);
}

}  // namespace redeliver::scenarios
