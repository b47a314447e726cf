#include "tester/trial/flows/survey.h"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "scenarios/json/bad_input.h"

namespace redeliver::tester {
namespace {

/// Version 2 adds `repeats`.
constexpr int survey_version = 2;
constexpr std::array<std::string_view, 5> operation_states = {
    "chosen", "left out", "in other shard", "untestable", "refused"};
constexpr std::array survey_lists = {
    std::pair("refused", &FlowSurvey::refused), std::pair("read_only", &FlowSurvey::read_only),
    std::pair("apart", &FlowSurvey::apart), std::pair("unreached", &FlowSurvey::unreached),
    std::pair("repeats", &FlowSurvey::repeats)};

}  // namespace

std::string folder_of(const FlowSurvey& survey, std::size_t operation) {
    constexpr std::size_t longest_name = 60;
    std::string name = fmt::format("operation-{}-", operation + 1);
    for (const char c : survey.operations.at(operation).operation.label.substr(0, longest_name))
        if (const auto letter = static_cast<unsigned char>(c); std::isalnum(letter) != 0)
            name += static_cast<char>(std::tolower(letter));
        else if (!name.ends_with('-'))
            name += '-';
    if (name.ends_with('-')) name.pop_back();
    return name;
}

std::string write_survey(const StoredSurvey& stored) {
    nlohmann::json file = {{"survey", survey_version},
                           {"typed", stored.typed},
                           {"shard", stored.shard ? stored.shard->text() : ""},
                           {"options", stored.options},
                           {"accepted", stored.accepted}};
    for (const auto& [key, list] : survey_lists) file[key] = stored.survey.*list;
    for (const FoundOperation& each : stored.survey.operations)
        file["operations"].push_back(
            {{"name", each.operation.label},
             {"state", operation_states.at(static_cast<std::size_t>(each.state))},
             {"why", each.why}});
    return file.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

StoredSurvey read_survey(const std::string& text, const std::string& file) try {
    nlohmann::json json = nlohmann::json::parse(text);
    if (const int version = json.at("survey"); version < 1 || version > survey_version)
        throw std::invalid_argument(
            fmt::format("found version {}, expected 1 to {}", version, survey_version));
    if (json.at("survey") == 1) json["repeats"] = nlohmann::json::array();
    StoredSurvey stored = {
        .typed = json.at("typed"), .options = json.at("options"), .accepted = json.at("accepted")};
    if (const std::string shard = json.at("shard"); !shard.empty())
        stored.shard = read_shard(shard);
    for (const auto& [key, list] : survey_lists) json.at(key).get_to(stored.survey.*list);
    for (const nlohmann::json& each : json.at("operations")) {
        const auto* const state =
            std::ranges::find(operation_states, each.at("state").get<std::string>());
        if (state == operation_states.end()) throw std::invalid_argument("found an unknown state");
        stored.survey.operations.push_back(
            {.operation = {.label = each.at("name")},
             .state = static_cast<FoundOperation::State>(state - operation_states.begin()),
             .why = each.at("why")});
    }
    if (stored.survey.operations.empty()) throw std::invalid_argument("found no operation");
    return stored;
} catch (const std::invalid_argument& error) {
    throw scenarios::BadInput({file}, fmt::format("{}: run redeliver test again", error.what()));
} catch (const nlohmann::json::exception&) {
    throw scenarios::BadInput({file},
                              "the list of operations is damaged: run redeliver test again");
}

}  // namespace redeliver::tester
