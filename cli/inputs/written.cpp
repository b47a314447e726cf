#include "cli/inputs/written.h"

#include <algorithm>
#include <filesystem>

#include "cli/io/files.h"
#include "scenarios/format/script_files.h"
#include "scenarios/json/parse.h"

namespace redeliver::cli {

Written::Written(const Selected& story, const std::vector<std::string>& settings) {
    for (const std::string& setting : settings)
        paths_.push_back(setting.substr(0, setting.find('=')));
    // Reread only regular files. A pipe is empty once it has been read.
    if (!is_file(story.argument) || !std::filesystem::is_regular_file(story.argument)) return;
    if (scenarios::json::is_script_file(story.argument)) return;
    const scenarios::json::Value whole =
        scenarios::json::parse(read_file(story.argument), story.argument);
    const scenarios::json::Value* const system = whole.find("system");
    if (system == nullptr) return;
    for (const scenarios::json::Value& part : system->children) {
        paths_.push_back(part.key);
        for (const scenarios::json::Value& value : part.children)
            paths_.push_back(part.key + "." + value.key);
    }
}

bool Written::has(std::string_view path) const {
    return std::ranges::any_of(paths_, [&](std::string_view each) {
        return each == path || (each.starts_with("system.") && each.substr(7) == path);
    });
}

}  // namespace redeliver::cli
