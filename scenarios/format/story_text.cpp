#include "scenarios/format/story_text.h"

#include <algorithm>

#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/parse.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

namespace {

constexpr std::string_view edited_file = "story.json";

void erase_member(json::Value& object, std::string_view key) {
    std::erase_if(object.children, [&](const json::Value& each) { return each.key == key; });
}

/// Applies the differences between `before` and `after` to `text`. Those two are complete, while
/// `text` may omit members.
void copy_changes(json::Value& text, const json::Value& before, const json::Value& after) {
    constexpr auto object = json::Value::Kind::object;
    for (const json::Value& member : before.children)
        if (after.find(member.key) == nullptr) erase_member(text, member.key);
    for (const json::Value& member : after.children) {
        const json::Value* const old = before.find(member.key);
        if (old != nullptr && print(*old) == print(member)) continue;
        if (text.find(member.key) == nullptr)
            text.children.push_back({.kind = object, .key = member.key});
        json::Value& own = *std::ranges::find(text.children, member.key, &json::Value::key);
        if (old != nullptr && old->kind == object && member.kind == object && own.kind == object)
            copy_changes(own, *old, member);
        else
            own = member;
    }
}

/// Changes `text`, which describes `before`, so that it describes `after`.
std::string rewritten(std::string_view text, const Scenario& before, const Scenario& after) {
    std::string whole = write_scenario(after);
    json::Value changed = json::parse(text, edited_file);
    copy_changes(changed, json::parse(write_scenario(before), edited_file),
                 json::parse(whole, edited_file));
    std::string brief = print(changed);
    // Check that the short text means `after`, and fall back to the full text if not. A default may
    // depend on a changed value, or an object may require all of its members.
    try {
        if (write_scenario(read_scenario(brief, edited_file)) == whole) return brief;
    } catch (const BadInput&) {
        return whole;
    }
    return whole;
}

}  // namespace

std::string text_with_settings(std::string_view text, const std::vector<std::string>& settings) {
    const Scenario before = read_scenario(text, edited_file);
    Scenario after = before;
    apply_settings(after, settings);
    return rewritten(text, before, after);
}

std::string text_changed_to(std::string_view text, const Scenario& after) {
    return rewritten(text, read_scenario(text, edited_file), after);
}

std::string text_to_edit(std::string_view text) {
    const Scenario story = read_scenario(text, edited_file);
    json::Value root = json::parse(text, edited_file);
    if (root.find("expect") == nullptr) return print(root);
    json::Value expect = *root.find("expect");
    erase_member(root, "expect");
    // A pipeline expects all of its promises by default, and the user may add or remove some.
    if (!outline_of(story).handler_steps.empty()) {
        std::erase_if(expect.children,
                      [](const json::Value& each) { return each.key != "unreached"; });
        if (!expect.children.empty()) root.children.push_back(expect);
        return print(root);
    }
    const std::string plain = print(root);
    Scenario after = story;
    after.expect = {};
    after.expect.excuse = story.expect.excuse;
    after.expect.holds = story.expect.breaks;
    after.expect.holds.insert(after.expect.holds.end(), story.expect.holds.begin(),
                              story.expect.holds.end());
    return rewritten(plain, read_scenario(plain, edited_file), after);
}

}  // namespace redeliver::scenarios
