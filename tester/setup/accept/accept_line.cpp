#include "tester/setup/accept/accept_line.h"

#include <algorithm>

#include "sim/ascii.h"

namespace redeliver::tester {

bool is_same_letter(char a, char b) { return sim::lower_letter(a) == sim::lower_letter(b); }

bool is_same_text(std::string_view a, std::string_view b) {
    return std::ranges::equal(a, b, is_same_letter);
}

std::string_view without_comment(std::string_view line) {
    return sim::trimmed(line.substr(0, std::min(line.find(" #"), line.find("\t#"))));
}

bool is_name_or_has_comment(std::string_view written, std::string_view name) {
    return is_same_text(written.substr(0, name.size()), name) &&
           without_comment(written.substr(name.size())).empty();
}

bool take_words(std::string_view& line, std::string_view words) {
    const auto fits = [](char found, char wanted) {
        return is_same_letter(found, wanted) || (found == '-' && wanted == ' ');
    };
    if (!std::ranges::equal(line.substr(0, words.size()), words, fits) ||
        (line.size() > words.size() && line[words.size()] != ' ' && line[words.size()] != '\t'))
        return false;
    line = sim::trimmed(line.substr(words.size()));
    return true;
}

}  // namespace redeliver::tester
