#include "tester/setup/compose/sheet.h"

#include <utility>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "scenarios/json/value.h"
#include "tester/setup/compose/files.h"

namespace redeliver::tester::compose {

std::string json_string(const std::string& text) {
    // The name of a file need not be UTF-8.
    const bool is_valid = scenarios::valid_utf8(text) == text.size();
    std::string json =
        print(scenarios::json::text_value(is_valid ? text : scenarios::printable(text)));
    json.pop_back();
    return json;
}

std::string comment_lines(const std::string& text, const std::string& indent) {
    constexpr std::size_t width = 100;
    std::string lines;
    std::string line = indent + "//";
    for (const std::string& word : fields_of(scenarios::printable(text), " ")) {
        if (line.size() + 1 + word.size() > width)
            lines += std::exchange(line, indent + "//  ") + "\n";
        line += " " + word;
    }
    return lines + line + "\n";
}

std::string object_text(const std::vector<Member>& members) {
    std::string text = "{";
    for (const Member& member : members) {
        if (member.entries.empty()) continue;
        const std::string key = fmt::format("\"{}\": ", member.key);
        const std::string indent = member.is_list ? "    " : "  ";
        text += member.is_list ? fmt::format("\n  {}[\n", key) : "\n";
        for (const Entry& entry : member.entries) {
            for (const std::string& check : entry.checks)
                text += comment_lines("CHECK: " + check, indent);
            text += fmt::format("{}{}{}{},\n", indent, entry.is_commented_out ? "// " : "",
                                member.is_list ? "" : key, entry.json);
        }
        if (member.is_list) text += "  ],\n";
    }
    return text + "}\n";
}

}  // namespace redeliver::tester::compose
