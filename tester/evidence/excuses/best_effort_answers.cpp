#include "tester/evidence/excuses/best_effort_answers.h"

#include <algorithm>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/changes.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// The "is best effort" answer that covers the place and has the wanted value.
std::optional<Assumption> wide_answer(const UserAnswers& answers, const std::string& place,
                                      bool wanted) {
    const std::size_t words = info_of(Claim::best_effort).words.size() + 1;
    for (const auto& [claim, is_true] : answers) {
        const ClaimInfo* const info = claim_in(claim);
        if (is_true != wanted || info == nullptr || info->claim != Claim::best_effort) continue;
        if (claim == claim_text(Claim::best_effort, place)) return Assumption{place, claim};
        if (const std::string pattern = claim.substr(0, claim.size() - words);
            is_ignored({pattern}, place))
            return Assumption{pattern, claim};
    }
    return {};
}

/// One answer serves all keys of `metrics:*`.
std::string widest_subject(const std::string& place) {
    const std::string space = place.substr(0, place.find(':'));
    const bool is_space = place.starts_with("Redis ") && space != place;
    return is_space && is_named_like_bookkeeping(space) ? space + ":*" : place;
}

}  // namespace

bool is_named_like_bookkeeping(const std::string& place) {
    return is_named_like(place, info_of(Claim::best_effort).names) && !holds_messages(place) &&
           !is_named_like(place, "outbox inbox queue dead dlq");
}

std::optional<Assumption> best_effort_answer(const UserAnswers& answers, const std::string& place) {
    return wide_answer(answers, place, false) ? std::nullopt : wide_answer(answers, place, true);
}

bool denies_best_effort(const UserAnswers& answers, const std::string& place) {
    return wide_answer(answers, place, false).has_value();
}

std::optional<Assumption> best_effort_question(const UserAnswers& answers,
                                               const std::string& place) {
    if (auto answer = best_effort_answer(answers, place)) return answer;
    // After any no, the same difference must not come back as a wider question.
    const auto denies = [&](const UserAnswers::value_type& each) {
        return !each.second &&
               (each.first.starts_with(place + " ") || each.first.starts_with(place + "."));
    };
    if (!is_named_like_bookkeeping(place) || wide_answer(answers, place, false) ||
        std::ranges::any_of(answers, denies))
        return {};
    const std::string subject = widest_subject(place);
    return Assumption{subject, claim_text(Claim::best_effort, subject)};
}

}  // namespace redeliver::tester
