#include "reports/tester/question_words.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/text/words.h"
#include "tester/evidence/excuses/questions.h"

namespace redeliver::reports {

std::string question_text(const tester::Question& question) {
    std::vector<std::string> all;
    all.reserve(question.claims.size());
    for (const auto& [claim, seen] : question.claims) all.push_back(seen);
    const tester::ClaimInfo& info = *tester::claim_in(question.claims.begin()->first);
    if (info.claim == tester::Claim::real_work)
        return fmt::format("{} {}", info.question, fmt::join(all, "; "));
    return fmt::format("{} {} (in {}{} {})", info.question, fmt::join(all, "; "),
                       counted(question.trials, "trial"), question.trials > 1 ? ", such as" : ":",
                       question.example);
}

std::string risk_text(const tester::Question& question) {
    std::vector<std::string_view> risks;
    for (const auto& [claim, seen] : question.claims)
        if (const tester::ClaimInfo* const info = tester::claim_in(claim);
            info && std::ranges::count(risks, info->hides) == 0)
            risks.push_back(info->hides);
    return fmt::format("A wrong yes would hide {}.", fmt::join(risks, ", or "));
}

std::vector<std::string> answer_lines(const tester::Question& question) {
    std::vector<std::string> lines;
    lines.reserve(question.claims.size());
    for (const auto& [claim, seen] : question.claims) lines.push_back(tester::answer_line(claim));
    return lines;
}

std::string how_to_answer() {
    return fmt::format(
        "Run 'redeliver review' in a terminal, or add each line with yes or no to your accept file "
        "(default: {}).",
        tester::default_accept_file);
}

std::vector<std::string> premise_notes(const tester::Summary& summary) {
    std::vector<std::string> notes;
    if (!summary.ignored.empty())
        notes.push_back(fmt::format("ignored: {}", fmt::join(summary.ignored, ", ")));
    if (!summary.answered.empty())
        notes.push_back(fmt::format("answered: {}", fmt::join(summary.answered, "; ")));
    return notes;
}

}  // namespace redeliver::reports
