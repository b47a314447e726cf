#include "scenarios/format/codec.h"

#include "scenarios/format/reader.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/script_files.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/parse.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

namespace {

/// Removes the key `$schema`, which only editors use, for completion and validation.
void forget_schema(json::Value& object) {
    std::erase_if(object.children,
                  [](const json::Value& member) { return member.key == "$schema"; });
}

/// Parses a file that holds a scenario, or a case (a saved trial) that contains one, and removes
/// `$schema`.
json::Value parse_file(std::string_view text, std::string_view file_name) {
    if (json::is_script_file(file_name)) return json::story_of_script(text, file_name);
    json::Value whole = json::parse(text, file_name);
    forget_schema(whole);
    for (json::Value& member : whole.children)
        if (member.key == "scenario") forget_schema(member);
    return whole;
}

template <class Visit>
void read(const json::Value& value, std::string_view file_name, Visit visit) {
    const std::string file{file_name};
    json::Reader reader{file, value};
    visit(reader);
    reader.finish();
}

bool is_case(const json::Value& value) {
    return value.find("plan") != nullptr || value.find("fingerprint") != nullptr;
}

Scenario scenario_in(json::Value value, std::string_view file_name,
                     const json::FileReader& tables) {
    const bool is_script = json::is_script_file(file_name);
    if (tables && !is_script) {
        take_in_tables(value, tables);
        take_in_script(value, tables);
    }
    Scenario scenario;
    read(value, file_name, [&](json::Fields& in) { json::scenario_fields(in, scenario); });
    // A script has no place for faults, so `run` tries those that suit its system.
    if (is_script) scenario.faults.random = system_of(scenario).story().value().faults.random;
    return scenario;
}

Case case_in(const json::Value& value, std::string_view file_name) {
    Case recorded;
    read(value, file_name, [&](json::Fields& in) { json::case_fields(in, recorded); });
    return recorded;
}

template <class Visit>
std::string write(Visit visit) {
    json::Writer writer;
    visit(writer);
    return json::print(writer.take());
}

}  // namespace

Scenario read_scenario(std::string_view text, std::string_view file_name,
                       const json::FileReader& tables) {
    return scenario_in(parse_file(text, file_name), file_name, tables);
}

// The `*_fields` functions serve both reading and writing, so they take non-const references. That
// is why the `write_*` functions work on a copy.
std::string write_scenario(const Scenario& scenario) {
    Scenario copy = scenario;
    return write([&](json::Fields& in) { json::scenario_fields(in, copy); });
}

Plan read_plan(std::string_view text, std::string_view file_name, const Scenario& scenario) {
    Plan plan;
    read(parse_file(text, file_name), file_name,
         [&](json::Fields& in) { json::plan_fields(in, plan, scenario); });
    return plan;
}

std::string write_plan(const Plan& plan) {
    Plan copy = plan;
    return write([&](json::Fields& in) { json::plan_fields(in, copy, {}); });
}

Case read_case(std::string_view text, std::string_view file_name) {
    return case_in(parse_file(text, file_name), file_name);
}

std::variant<Scenario, Case> read_story_or_case(std::string_view text, std::string_view file_name,
                                                const json::FileReader& tables) {
    json::Value value = parse_file(text, file_name);
    const std::string file{file_name};
    const json::Reader must_be_an_object{file, value};
    if (is_case(value)) return case_in(value, file_name);
    return scenario_in(std::move(value), file_name, tables);
}

std::string write_case(const Case& recorded) {
    Case copy = recorded;
    return write([&](json::Fields& in) { json::case_fields(in, copy); });
}

FileKind kind_of(std::string_view text, std::string_view file_name) {
    const std::string file{file_name};
    const json::Value value = json::parse(text, file_name);
    const json::Reader must_be_an_object{file, value};
    return is_case(value) ? FileKind::case_file : FileKind::scenario;
}

}  // namespace redeliver::scenarios
