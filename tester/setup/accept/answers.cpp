#include "tester/setup/accept/answers.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/algorithm/string/replace.hpp>

#include "scenarios/json/printable.h"
#include "sim/ascii.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// As `claim_text` writes it, or empty. A # begins a comment only after a whole claim, because the
/// name of a key may have one.
std::string claim_at_start(std::string_view text) {
    for (std::size_t end = 0; end != std::string_view::npos;) {
        end = text.find('#', end + 1);
        const std::string_view claim = sim::trimmed(text.substr(0, end), " \t");
        for (const ClaimInfo& info : every_claim()) {
            if (!claim.ends_with(info.words)) continue;
            const std::string_view name =
                sim::trimmed(claim.substr(0, claim.size() - info.words.size()), " \t");
            if (!name.empty()) return fmt::format("{} {}", with_key_masked(name), info.words);
        }
    }
    return {};
}

}  // namespace

bool read_answer(std::string_view line, const scenarios::Place& place, UserAnswers& answers) {
    // People copy the line from a page, or from the terminal with its label.
    const std::string plain = boost::replace_all_copy(
        boost::replace_all_copy(std::string(line), "\xC2\xA0", " "), "\t", " ");
    constexpr std::string_view label = "answer ";
    line = sim::trimmed(std::string_view(plain).substr(plain.starts_with(label) ? label.size() : 0),
                        " \t");
    const std::string word = sim::lower_case(line.substr(0, line.find(' ')));
    if (word != "yes" && word != "no") {
        if (claim_at_start(line.substr(0, line.find('#'))).empty()) return false;
        throw scenarios::BadInput(
            place, fmt::format("found '{}', expected yes or no at the start of an answer",
                               scenarios::printable(line, 100)));
    }
    const std::string claim = claim_at_start(line.substr(word.size()));
    if (claim.empty()) {
        std::vector<std::string_view> all;
        for (const ClaimInfo& info : every_claim()) all.push_back(info.words);
        throw scenarios::BadInput(
            place, fmt::format("found '{}', expected a table or column and then one of: {}",
                               scenarios::printable(line, 100), fmt::join(all, ", ")));
    }
    const bool is_true = word == "yes";
    if (answers.emplace(claim, is_true).first->second != is_true)
        throw scenarios::BadInput(place,
                                  fmt::format("found both yes and no for '{}', expected one answer",
                                              scenarios::printable(claim, 100)));
    return true;
}

std::string answer_line(std::string_view claim, bool is_true) {
    return fmt::format("{:5}{}", is_true ? "yes" : "no", claim);
}

}  // namespace redeliver::tester
