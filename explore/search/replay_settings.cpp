#include "explore/search/replay_settings.h"

#include <fmt/format.h>

#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/writer.h"

namespace redeliver::explore {

namespace {

/// Prints JSON on one line, without spaces outside of strings.
std::string without_blanks(const json::Value& value) {
    std::string text;
    bool in_quotes = false;
    bool is_escaped = false;
    for (const char each : json::print(value)) {
        if (in_quotes || (each != ' ' && each != '\n')) text += each;
        if (each == '"' && !is_escaped) in_quotes = !in_quotes;
        is_escaped = each == '\\' && !is_escaped;
    }
    return text;
}

}  // namespace

std::vector<std::string> settings_to_replay(const Finding& finding, const Scenario& story,
                                            const Strategy& strategy) {
    const Scenario& searched = strategy.scenario();
    Plan copy = finding.plan;
    json::Writer writer;
    json::plan_fields(writer, copy, {});
    const json::Value plan = writer.take();

    std::vector<std::string> settings;
    // Replace the workload in one setting: it may only refer to messages that it contains.
    if (finding.plan.messages != draw_messages(story, finding.seed))
        settings.push_back(fmt::format(R"(workload={{"runs":0,"messages":{}}})",
                                       without_blanks(*plan.find("messages"))));
    settings.emplace_back("faults.random={}");
    settings.push_back(fmt::format("faults.{}={}us",
                                   searched.faults.until ? "until" : "start_until",
                                   faults_until(searched).count()));
    settings.push_back("faults.pinned=" + without_blanks(*plan.find("faults")));
    if (const auto* const schedule = plan.find("schedule"))
        settings.push_back("schedule=" + without_blanks(*schedule));
    return settings;
}

}  // namespace redeliver::explore
