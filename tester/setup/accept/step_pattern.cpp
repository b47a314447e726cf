#include "tester/setup/accept/step_pattern.h"

#include "tester/setup/accept/accept_line.h"

namespace redeliver::tester {
namespace {

bool has_open_end(std::string_view text) { return text.ends_with(" *") || text.ends_with(".*"); }

bool starts_with_text(std::string_view text, std::string_view start) {
    return is_same_text(text.substr(0, start.size()), start);
}

}  // namespace

bool fits_step_pattern(std::string_view pattern, std::string_view name) {
    if (const std::size_t host = pattern.find(" */");
        host != std::string_view::npos && host == pattern.find(' ')) {
        const std::size_t path = name.find('/');
        return path != std::string_view::npos &&
               starts_with_text(name, pattern.substr(0, host + 1)) &&
               fits_step_pattern(pattern.substr(host + 2), name.substr(path));
    }
    if (!has_open_end(pattern)) return is_same_text(pattern, pattern_of_step(name));
    if (pattern.ends_with(".*"))
        return starts_with_text(name, pattern.substr(0, pattern.size() - 1));
    const std::string_view words = pattern.substr(0, pattern.size() - 2);
    return starts_with_text(name, words) &&
           (name.size() == words.size() || name[words.size()] == ' ' || name[words.size()] == ')');
}

std::string pattern_of_step(std::string_view name) {
    std::string pattern(name);
    if (has_open_end(name)) pattern.insert(pattern.size() - 1, "\\");
    return pattern;
}

}  // namespace redeliver::tester
