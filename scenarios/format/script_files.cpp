#include "scenarios/format/script_files.h"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <utility>

#include "scenarios/json/limits.h"
#include "scenarios/json/printable.h"
#include "sim/ascii.h"

namespace redeliver::scenarios::json {

namespace {

Value keyed(std::string_view key, Value value) {
    value.key = key;
    return value;
}

std::string first_comment(std::string_view text) {
    std::string comment;
    for (const auto each : std::views::split(text, '\n')) {
        std::string_view line(each.begin(), each.end());
        if (line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
        if (line.ends_with('\r')) line.remove_suffix(1);
        if (line.starts_with("/// <reference") || line.starts_with("// @ts-")) continue;
        if (!line.starts_with("// ")) break;
        comment.append(comment.empty() ? "" : " ").append(line.substr(3));
    }
    constexpr std::size_t longest = 400;
    return comment.empty() ? "A design in JavaScript." : printable(comment, longest);
}

}  // namespace

bool is_script_file(std::string_view file_name) {
    return file_name.ends_with(".js") || file_name.ends_with(".mjs");
}

std::string story_name_of(std::string_view file_name) {
    std::string name;
    for (const char each : std::filesystem::path(file_name).stem().string()) {
        const char small = sim::lower_letter(each);
        const bool is_plain = (small >= 'a' && small <= 'z') || (small >= '0' && small <= '9');
        if (is_plain || (!name.empty() && name.back() != '-')) name += is_plain ? small : '-';
    }
    while (name.ends_with('-')) name.pop_back();
    return name.empty() ? "mine" : name.substr(0, max_name);
}

Value story_of_script(std::string_view text, std::string_view file_name) {
    Value system = object_value();
    system.children = {keyed("kind", text_value("script")),
                       keyed("file", text_value(std::string(file_name))),
                       keyed(script_file_text, text_value(std::string(text)))};
    Value story = object_value();
    story.children = {keyed("name", text_value(story_name_of(file_name))),
                      keyed("story", text_value(first_comment(text))),
                      keyed("system", std::move(system))};
    return story;
}

void take_in_script(Value& story, const FileReader& read) {
    const auto system = std::ranges::find(story.children, "system", &Value::key);
    if (system == story.children.end()) return;
    const Value* const kind = system->find("kind");
    const Value* const file = system->find("file");
    if (kind != nullptr && kind->text == "script" && file != nullptr &&
        is_script_file(file->text) && system->find("source") == nullptr)
        system->children.push_back(keyed(script_file_text, text_value(read(file->text))));
}

}  // namespace redeliver::scenarios::json
