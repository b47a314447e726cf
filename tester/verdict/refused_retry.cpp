#include "tester/verdict/refused_retry.h"

#include <fnmatch.h>

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// Whether a step's request names the table, or a key of the place in Redis.
bool names_place(const Event& step, std::string place) {
    if (constexpr std::string_view redis = "Redis "; place.starts_with(redis))
        return ::fnmatch(fmt::format("* {}*", place.substr(redis.size())).c_str(),
                         step.request.c_str(), FNM_NOESCAPE) == 0;
    place.erase(0, place.rfind('.') + 1);
    return std::ranges::count(words_in(step.what, "_"), place) > 0;
}

/// Whether the last request has come as far as the data that an earlier one has written.
bool has_read_earlier_write(const Record& record) {
    const ApplicationResult& result = record.application.value();
    if (!result.writes) return false;
    std::set<std::string> written = result.writes->temporary_places;
    // Every request may update the row of its session, so an update counts only if it is all.
    for (const ChangedRow& row : result.changes)
        if (row.operation != Operation::update || result.changes.size() == 1)
            written.insert(row.table);
    const auto sent = std::ranges::find(record.events.rbegin(), record.events.rend(),
                                        Event::Kind::published, &Event::kind);
    for (auto event = sent.base(); event != record.events.end(); ++event) {
        if (event->kind == Event::Kind::stopped) break;
        if (std::ranges::any_of(written,
                                [&](const std::string& each) { return names_place(*event, each); }))
            return true;
    }
    return false;
}

}  // namespace

void assess_refused_retry(const UserAnswers& answers, Record& record) {
    ApplicationResult& result = record.application.value();
    if (result.calls.empty()) return;
    const SentCall& last = result.calls.back();
    const bool is_forbidden = last.failure == "HTTP 403";
    if ((!is_forbidden && last.failure != "HTTP 401") ||
        (last.role != SentCall::Role::repeat && !has_retry(record)) ||
        (is_forbidden && has_read_earlier_write(record)))
        return;
    const std::string claim = claim_text(Claim::refuses_retries, result.operation);
    const std::string seen =
        fmt::format("{} gets {} when it is sent again{}", result.operation, last.failure,
                    is_forbidden ? ", before it reads anything that the first attempt wrote" : "");
    if (answers.contains(claim) && !answers.at(claim)) {
        record.ending = Record::Ending::undecided;
        record.why = seen + ": give the flow a token that stays valid for hours";
        return;
    }
    // The trial of the fault alone shows what the first attempt leaves behind.
    if (!result.request_failure.empty())
        static_cast<Comparison&>(result) = {.changes = std::move(result.changes)};
    result.is_retried_in_vain = false;
    result.assumptions.insert({result.operation, claim, seen});
}

}  // namespace redeliver::tester
