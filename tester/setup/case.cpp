#include "tester/setup/case.h"

#include <algorithm>
#include <array>
#include <limits>
#include <sstream>
#include <vector>

#include <fmt/format.h>

#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/value.h"
#include "tester/setup/accept/answers.h"
#include "tester/setup/case_migration.h"
#include "tester/setup/option_table.h"
#include "tester/setup/topology.h"

namespace redeliver::tester {
namespace {

using scenarios::json::number_value;
using scenarios::json::Reader;
using scenarios::json::text_value;
using scenarios::json::Value;

constexpr std::string_view version_key = "worker_case";

constexpr std::uint32_t any = std::numeric_limits<std::uint32_t>::max();

/// Adds the fault's position to `patterns` if its step is a pattern.
PlannedFault read_fault(Reader in, std::size_t position, std::set<std::size_t>& patterns) {
    std::vector<std::string_view> kinds;
    for (const Fault fault : every_fault()) kinds.push_back(fault.name);
    PlannedFault read{};
    read.at.command = in.text("command").value_or("");
    read.at.service = in.text("service").value_or("");
    in.number("message", read.at.message, {0, any});
    bool is_pattern = false;
    in.boolean("pattern", is_pattern);
    if (is_pattern) patterns.insert(position);
    in.number("occurrence", read.at.occurrence, {is_pattern ? 0U : 1U, any});
    in.boolean("inferred", read.at.is_inferred);
    read.fault = every_fault()[in.choose("kind", 0, kinds)];
    std::uint32_t request = 1;
    in.number("request", request, {1, most_requests});
    read.at.request = request - 1;
    if (read.is_retry() || read.fault == Fault::backlog) {
        const std::span<const Fault> allowed =
            read.is_retry() ? causes_of_retries() : faults_in_backlog();
        std::vector<std::string_view> causes;
        for (const Fault cause : allowed) causes.push_back(cause.name);
        read.cause = allowed[in.choose("cause", 0, causes)];
    }
    if (read.fault == Fault::backlog) in.number("other", read.other, {0, 1});
    if (read.has_rival()) read.rival = static_cast<Rival>(in.choose("rival", 0, rival_names));
    if (read.rival == Rival::other_operation)
        in.number("other", read.other, {1, most_requests - 1});
    in.require({"command", "message", "occurrence", "kind"});
    in.finish();

    const auto refuse_command = [&](std::string_view allowed) {
        in.reject("command",
                  fmt::format("found {}, allowed is {}", describe(*in.take("command")), allowed));
    };
    if (read.fault == Fault::published_twice && is_request(read.at))
        refuse_command("publish or idle");
    const WorkerFault& row = first_row(read.fault);
    if ((row.site == WorkerFault::Site::none || read.fault == Fault::request_repeated ||
         read.fault == Fault::swapped) &&
        read.fault != Fault::published_twice && read.at.command != idle_step)
        refuse_command("idle");
    if (!is_request(read.at) &&
        (!fires_outside_requests(read.fault) ||
         (read.fault != Fault::published_twice && read.at.command == publish_step)))
        refuse_command("the name of a request, such as XACK");
    return read;
}

Value fault_value(const PlannedFault& planned, bool is_pattern) {
    Value fault = scenarios::json::object_value();
    put(fault, "kind", text_value(std::string(planned.fault.name)));
    put(fault, "command", text_value(planned.at.command));
    if (is_pattern) put(fault, "pattern", Value{.kind = Value::Kind::boolean, .text = "true"});
    if (!planned.at.service.empty()) put(fault, "service", text_value(planned.at.service));
    put(fault, "message", number_value(planned.at.message));
    put(fault, "occurrence", number_value(planned.at.occurrence));
    if (planned.at.is_inferred)
        put(fault, "inferred", Value{.kind = Value::Kind::boolean, .text = "true"});
    if (planned.at.request > 0) put(fault, "request", number_value(planned.at.request + 1));
    if (planned.cause) put(fault, "cause", text_value(std::string(planned.cause->name)));
    if (planned.has_rival())
        put(fault, "rival",
            text_value(std::string(rival_names.at(static_cast<std::size_t>(planned.rival)))));
    if (planned.other > 0) put(fault, "other", number_value(planned.other));
    return fault;
}

/// A request is written as `1 2 POST /orders`: its flow, its occurrence and its name.
void write_operation(const FlowOperation& operation, Value& document) {
    if (operation.requests.empty()) return;
    Value requests = scenarios::json::list_value();
    for (const FlowRequest& each : operation.requests)
        requests.children.push_back(
            text_value(fmt::format("{} {} {}", each.flow + 1, each.occurrence, each.name)));
    put(document, "operation", text_value(operation.label));
    put(document, "operation_requests", std::move(requests));
    const Value yes = {.kind = Value::Kind::boolean, .text = "true"};
    if (operation.is_idempotent) put(document, "idempotent", yes);
    if (operation.has_second_customer) put(document, "second_customer", yes);
}

FlowOperation read_operation(Reader& in, std::size_t flows) {
    FlowOperation operation = {.label = in.text("operation").value_or("")};
    for (const std::string& line : in.text_list("operation_requests")) {
        FlowRequest& request = operation.requests.emplace_back();
        std::istringstream words(line);
        if (!std::getline(words >> request.flow >> request.occurrence >> std::ws, request.name) ||
            request.flow == 0 || request.flow > flows || request.occurrence == 0)
            in.reject("operation_requests",
                      "found a line that names no request of a flow, allowed is one such as '1 1 "
                      "POST /orders'");
        --request.flow;
    }
    if (operation.requests.empty()) in.reject("", "key 'operation_requests' is missing or empty");
    in.boolean("idempotent", operation.is_idempotent);
    in.boolean("second_customer", operation.has_second_customer);
    return operation;
}

}  // namespace

std::string write_case(const Case& recorded) {
    Value document = scenarios::json::object_value();
    put(document, std::string(version_key), number_value(case_version));
    write_options({.setup = recorded.setup}, OptionInfo::Scope::setup, document);
    write_operation(recorded.setup.operation, document);
    Value answers = scenarios::json::list_value();
    for (const auto& [claim, is_true] : recorded.setup.claims)
        answers.children.push_back(text_value(answer_line(claim, is_true)));
    if (!answers.children.empty()) put(document, "claims", std::move(answers));
    if (recorded.clock == Clock::runs) put(document, "clock", text_value("runs"));
    if (recorded.has_open_ends)
        put(document, "open_ends", Value{.kind = Value::Kind::boolean, .text = "true"});
    if (recorded.has_one_group)
        put(document, "one_group", Value{.kind = Value::Kind::boolean, .text = "true"});
    if (recorded.fault)
        put(document, "fault", fault_value(*recorded.fault, recorded.patterns.contains(0)));
    if (!recorded.statement.empty()) put(document, "statement", text_value(recorded.statement));
    if (!recorded.then.empty()) {
        Value then = scenarios::json::list_value();
        for (const PlannedFault& each : recorded.then)
            then.children.push_back(
                fault_value(each, recorded.patterns.contains(then.children.size() + 1)));
        put(document, "then", std::move(then));
    }

    Value breach = scenarios::json::object_value();
    put(breach, "what", text_value(std::string(info_of(recorded.breach.promise).breach)));
    put(breach, "message", number_value(recorded.breach.message));
    put(document, "breach", std::move(breach));
    return print(document);
}

Case read_case(std::string_view text, const std::string& file) {
    const Value document = migrated_case(scenarios::json::parse(text, file));
    Reader in(file, document);
    std::uint64_t version = case_version;
    in.number(version_key, version, {1, any});
    if (!document.find(version_key) && !document.find("breach"))
        in.reject("",
                  fmt::format("key '{}' is missing, so this is no case of a test", version_key));
    if (version > case_version)
        in.reject(
            version_key,
            fmt::format(
                "found version {}, but this program reads up to version {}: upgrade redeliver",
                version, case_version));
    Case recorded;
    Options options;
    read_options(in, OptionInfo::Scope::setup, options);
    recorded.setup = options.setup;
    if (options.setup.has_flows())
        recorded.setup.operation = read_operation(in, options.setup.flows.size());
    for (const std::string& line : in.text_list("claims"))
        if (!read_answer(line, in.place("claims"), recorded.setup.claims))
            in.reject("claims",
                      "found a line that is no answer, allowed is one that starts with yes or no");
    constexpr std::array<std::string_view, 1> clocks = {"runs"};
    if (in.choose("clock", clocks.size(), clocks) == 0) recorded.clock = Clock::runs;
    in.boolean("open_ends", recorded.has_open_ends);
    in.boolean("one_group", recorded.has_one_group);
    recorded.statement = in.text("statement").value_or("");
    if (const Value* const planned = in.take("fault"))
        recorded.fault = read_fault({file, *planned, "/fault"}, 0, recorded.patterns);
    if (const Value* const then = in.take("then")) {
        if (then->kind != Value::Kind::list || !recorded.fault)
            in.reject("then",
                      fmt::format("found {}, allowed is a list of faults, together with 'fault'",
                                  describe(*then)));
        for (std::size_t i = 0; i < then->children.size(); ++i)
            recorded.then.push_back(read_fault(
                {file, then->children[i], fmt::format("/then/{}", i)}, i + 1, recorded.patterns));
    }
    // A trial sends the requests that its fault names.
    const auto requests = static_cast<std::uint32_t>(
        std::max(recorded.setup.requests.size(), recorded.setup.operation.requests.size()));
    if (const auto& fault = recorded.fault;
        fault && rival_of(*fault).request >= std::max(requests, 1U))
        in.reject("fault", fmt::format("found a fault that needs request {}, but the case has {}",
                                       rival_of(*fault).request + 1, requests));
    if (const auto& fault = recorded.fault;
        fault && !option_needed_by(fault->fault, recorded.setup).empty())
        in.reject("fault", fmt::format("found '{}', which needs {}", fault->fault.name,
                                       option_needed_by(fault->fault, recorded.setup)));
    in.object("breach", [&](scenarios::json::Fields& breach) {
        std::vector<std::string_view> breaches;
        for (const PromiseInfo& info : every_promise()) breaches.push_back(info.breach);
        recorded.breach.promise = every_promise()[breach.choose("what", 0, breaches)].promise;
        breach.number("message", recorded.breach.message, {0, any});
        breach.require({"what", "message"});
    });
    in.require({"breach"});
    in.finish();
    return recorded;
}

}  // namespace redeliver::tester
