#include "tester/campaign/confirming/keyless_retries.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view retry_subject = "requests";

std::string damage_by_retry(const Record& record, const Tried& tried) {
    if (tried.breaches.empty()) return "it has no verdict, because " + tried.why;
    const std::vector<TableDifference>& differences = record.application.value().differences;
    return differences.empty() ? std::string(info_of(tried.breaches.front().promise).consequence)
                               : difference_text(differences.front());
}

}  // namespace

bool changes_existing_rows(const Record& baseline) {
    return baseline.application &&
           std::ranges::any_of(baseline.application->changes, [](const ChangedRow& row) {
               return row.operation != Operation::insert;
           });
}

void ask_about_retry(const Record& record, const UserAnswers& answers, Tried& tried) {
    using Outcome = Tried::Outcome;
    const std::string claim = claim_text(Claim::not_retried, retry_subject);
    if (const auto answer = answers.find(claim); answer != answers.end() && !answer->second) return;
    if ((tried.outcome != Outcome::broken && tried.outcome != Outcome::undecided) ||
        !record.application)
        return;
    // Without a retry, the fault alone is to blame.
    if (!has_retry(record)) return;
    const std::vector<std::string>& names = record.application->request_names;
    tried.assumptions = {{.table = std::string(retry_subject),
                          .claim = claim,
                          .seen = fmt::format("{} has no key, and after a retry {}",
                                              names.empty() ? "the request" : names.front(),
                                              damage_by_retry(record, tried))}};
    tried.outcome = Outcome::as_promised;
    tried.breaches.clear();
    tried.why.clear();
}

bool is_question_about_retry(const Tried& tried) {
    return std::ranges::count(tried.assumptions, claim_text(Claim::not_retried, retry_subject),
                              &Assumption::claim) > 0;
}

}  // namespace redeliver::tester
