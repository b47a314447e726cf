#include "explore/processes/case.h"

#include <algorithm>
#include <limits>
#include <vector>

#include <fmt/format.h>

#include "scenarios/json/bad_input.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/value.h"

namespace redeliver::processes {
namespace {

using scenarios::BadInput;
using scenarios::json::number_value;
using scenarios::json::text_value;
using scenarios::json::Value;

constexpr std::string_view version_key = "worker_case";

constexpr std::uint32_t any = std::numeric_limits<std::uint32_t>::max();

std::optional<Promise> promise_named(std::string_view name) {
    for (const PromiseInfo& info : every_promise())
        if (info.breach == name) return info.promise;
    return {};
}

PlannedFault read_fault(const Value& planned, const std::string& file, const std::string& pointer) {
    Members fault(planned, file, pointer);
    std::vector<std::string_view> faults;
    for (const FaultInfo& info : every_fault()) faults.push_back(info.name);
    PlannedFault read{.at = {fault.text("command"), fault.number("message", 0, any),
                             fault.number("occurrence", 1, any), fault.boolean("inferred")},
                      .fault = fault.named<Fault>("kind", fault_named, faults)};
    const bool is_outage = read.fault == Fault::short_outage || read.fault == Fault::long_outage;
    if (read.fault == Fault::published_twice && is_request(read.at))
        fault.refuse("command", "publish or idle");
    if (read.fault == Fault::empty_restart && read.at.command != idle_step)
        fault.refuse("command", "idle");
    if (!is_request(read.at) &&
        (!is_new_kind(read.fault) || (is_outage && read.at.command == publish_step)))
        fault.refuse("command", "the name of a request, such as XACK");
    fault.finish();
    return read;
}

Value fault_value(const PlannedFault& planned) {
    Value fault = scenarios::json::object_value();
    put(fault, "kind", text_value(std::string(info_of(planned.fault).name)));
    put(fault, "command", text_value(planned.at.command));
    put(fault, "message", number_value(planned.at.message));
    put(fault, "occurrence", number_value(planned.at.occurrence));
    if (planned.at.is_inferred)
        put(fault, "inferred", Value{.kind = Value::Kind::boolean, .text = "true"});
    return fault;
}

/// The oldest version that can hold the case. Version 2 adds several faults, faults at start-up and
/// OVERTAKEN. Version 3 adds inferred steps and newer options. Version 4 adds outages, messages
/// that are published twice, empty restarts, DEAF and the options for time.
std::uint64_t version_of(const Case& recorded) {
    const Setup& setup = recorded.setup;
    const TrialPlan plan = {.fault = recorded.fault, .then = recorded.then};
    if (setup.is_real_time || setup.horizon != Setup().horizon ||
        recorded.breach.promise == Promise::none_deaf ||
        std::ranges::any_of(faults_of(plan), is_new_kind, &PlannedFault::fault))
        return 4;
    if (setup.effects_output || setup.start_timeout || has_single_message(plan) ||
        (setup.message + setup.poison.value_or("")).find("{n:") != std::string::npos)
        return 3;
    const bool is_new = !recorded.then.empty() ||
                        (recorded.fault && recorded.fault->at.message == 0) ||
                        recorded.breach.promise == Promise::none_overtaken;
    return is_new ? 2 : 1;
}

}  // namespace

std::string write_case(const Case& recorded) {
    Value document = scenarios::json::object_value();
    put(document, std::string(version_key), number_value(version_of(recorded)));
    write_setup(recorded.setup, document);
    if (recorded.clock == Clock::runs) put(document, "clock", text_value("runs"));
    if (recorded.fault) put(document, "fault", fault_value(*recorded.fault));
    if (!recorded.then.empty()) {
        Value then = scenarios::json::list_value();
        for (const PlannedFault& each : recorded.then) then.children.push_back(fault_value(each));
        put(document, "then", std::move(then));
    }

    Value breach = scenarios::json::object_value();
    put(breach, "what", text_value(std::string(info_of(recorded.breach.promise).breach)));
    put(breach, "message", number_value(recorded.breach.message));
    put(document, "breach", std::move(breach));
    return print(document);
}

Case read_case(std::string_view text, const std::string& file) {
    const Value document = scenarios::json::parse(text, file);
    Members members(document, file, "");
    const std::uint32_t version = members.number(version_key, 1, any);
    if (version > case_version)
        throw BadInput(
            {file, document.find(version_key)->line, 0, "/worker_case"},
            fmt::format(
                "found version {}, but this program reads up to version {}: upgrade redeliver",
                version, case_version));
    Case recorded;
    recorded.setup = read_setup(members);
    if (members.optional("clock"))
        recorded.clock = members.named<Clock>("clock",
                                              [](std::string_view name) {
                                                  return name == "runs" ? std::optional(Clock::runs)
                                                                        : std::nullopt;
                                              },
                                              {"runs"});
    if (const Value* const planned = members.optional("fault"))
        recorded.fault = read_fault(*planned, file, "/fault");
    if (const Value* const then = members.optional("then")) {
        if (then->kind != Value::Kind::list || !recorded.fault)
            members.refuse("then", "a list of faults, together with 'fault'");
        for (std::size_t i = 0; i < then->children.size(); ++i)
            recorded.then.push_back(
                read_fault(then->children[i], file, fmt::format("/then/{}", i)));
    }

    Members breach(members.required("breach"), file, "/breach");
    std::vector<std::string_view> breaches;
    for (const PromiseInfo& info : every_promise()) breaches.push_back(info.breach);
    recorded.breach = {breach.named<Promise>("what", promise_named, breaches),
                       breach.number("message", 0, any)};
    breach.finish();
    members.finish();
    return recorded;
}

}  // namespace redeliver::processes
