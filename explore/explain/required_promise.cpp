#include "explore/explain/required_promise.h"

#include "explore/trial/judgement.h"
#include "scenarios/json/value.h"

namespace redeliver::explore {

namespace {

std::string names_text(const std::vector<std::string>& names) {
    json::Value list = json::list_value();
    for (const std::string& name : names) list.children.push_back(json::text_value(name));
    return setting_text(list);
}

}  // namespace

std::vector<std::string> settings_to_require(const Scenario& story, const std::string& promise) {
    if (expected_of(story, promise) == Expected::holds) return {};
    std::vector<std::string> holds = to_hold(story);
    holds.push_back(promise);
    std::vector<std::string> breaks = story.expect.breaks;
    std::erase(breaks, promise);
    std::vector<std::string> settings = {"expect.breaks=" + names_text(breaks),
                                         "expect.holds=" + names_text(holds)};
    if (!story.expect.reaches.empty()) settings.emplace_back("expect.reaches=[]");
    if (!story.expect.totals.empty()) settings.emplace_back("expect.totals={}");
    return settings;
}

}  // namespace redeliver::explore
