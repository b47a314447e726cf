#include "tester/campaign/coverage/open_questions.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/campaign/confirming/findings.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/changes.h"

namespace redeliver::tester {
namespace {

bool is_wide(const Question& question) {
    return claim_in(question.claims.begin()->first)->claim == Claim::best_effort;
}

/// A yes to the wide answer settles the narrow questions about its places too.
bool replaces(const Question& wide, const Question& narrow) {
    return is_wide(wide) && !is_wide(narrow) && is_ignored({wide.table}, narrow.table);
}

/// Returns whether any assumption of the trial has no answer.
bool ask_about(const std::set<Assumption>& assumptions, const TrialPlan& trial,
               const UserAnswers& answers, std::vector<Question>& all) {
    std::vector<std::string> faults;
    for (const PlannedFault& each : faults_of(trial))
        faults.push_back(is_request(each.at)
                             ? fmt::format("'{}' at {}", each.fault.name, each.at.name())
                             : fmt::format("'{}'", each.fault.name));
    const std::string example =
        faults.empty() ? "the baseline" : fmt::format("{}", fmt::join(faults, ", then "));
    std::set<std::string> tables;
    for (const auto& [table, claim, seen] : assumptions)
        if (!answers.contains(claim))
            add_question(all,
                         {table, {{claim, seen}}, tables.insert(table).second ? 1U : 0U, example});
    return !tables.empty();
}

}  // namespace

void add_question(std::vector<Question>& all, const Question& question) {
    if (std::ranges::any_of(all, [&](const Question& each) { return replaces(each, question); }))
        return;
    std::erase_if(all, [&](const Question& each) { return replaces(question, each); });
    const auto same = std::ranges::lower_bound(all, question.table, {}, &Question::table);
    if (same == all.end() || same->table != question.table) {
        all.insert(same, question);
        return;
    }
    same->claims.insert(question.claims.begin(), question.claims.end());
    same->trials += question.trials;
}

std::vector<Question> raise_questions(CampaignResult& campaign, const UserAnswers& answers) {
    std::vector<Question> all;
    ask_about(assumptions_in(campaign.calm), {}, answers, all);
    ask_about(campaign.baseline_assumptions, {}, answers, all);
    for (const Tried& trial : campaign.failing_messages)
        ask_about(trial.assumptions, plan_of(trial), answers, all);
    for (std::vector<Tried>* const trials :
         {&campaign.tried, &campaign.starts.tried, &campaign.pairs.tried, &campaign.random.tried})
        for (Tried& tried : *trials) {
            // Its violation matters more, and the repair may take the question away.
            if (tried.outcome == Tried::Outcome::broken) continue;
            if (ask_about(tried.assumptions, plan_of(tried), answers, all))
                tried.outcome = Tried::Outcome::question;
        }
    return all;
}

std::set<std::string> claims_of(const CampaignResult& campaign) {
    std::set<std::string> claims;
    for (const Assumption& each : assumptions_in(campaign.calm)) claims.insert(each.claim);
    for (const Assumption& each : campaign.baseline_assumptions) claims.insert(each.claim);
    std::vector<Tried> trials = every_trial(campaign);
    trials.append_range(campaign.failing_messages);
    for (const Tried& tried : trials)
        for (const Assumption& each : tried.assumptions) claims.insert(each.claim);
    return claims;
}

}  // namespace redeliver::tester
