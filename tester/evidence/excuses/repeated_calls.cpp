#include "tester/evidence/excuses/repeated_calls.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view key_field_names =
    "idempotency idempotence idempotent dedup dedupe deduplication event_id event_uuid delivery_id "
    "delivery_uuid";
/// These may differ between calls or trials and not between copies, but no receiver looks them up.
constexpr std::string_view no_key_header_names =
    "host origin referer agent forwarded length date time timestamp authorization cookie signature "
    "hmac digest md5 sha checksum crc "
    "trace traceparent traceid tracestate span spanid baggage b3 correlation datadog newrelic";

std::string key_claim(const std::string& name, const std::string& place) {
    return claim_text(Claim::idempotency_key, fmt::format("{} of {}", name, place));
}

/// Null if there is none. People write a header as its provider does, and the stub in lower case.
const UserAnswers::value_type* answer_about(const std::string& name, const std::string& place,
                                            const UserAnswers& answers) {
    for (const std::string& claim :
         {key_claim(name, place), claim_text(Claim::idempotency_key, name)})
        for (const auto& answer : answers)
            if (sim::lower_case(answer.first) == sim::lower_case(claim)) return &answer;
    return nullptr;
}

bool has_value(const std::string& value) { return !value.empty() && value != "NULL"; }

}  // namespace

std::optional<ConfirmedKey> confirmed_key(const Write& call, const UserAnswers& answers) {
    if (answers.empty()) return {};
    for (const Row* const part : {&call.headers, &call.after.value()})
        for (const auto& [name, value] : *part)
            if (const auto* const answer = answer_about(name, call.place, answers);
                answer != nullptr && answer->second && has_value(value))
                return ConfirmedKey{name, value,
                                    answer->first.size() == key_claim(name, call.place).size()};
    return {};
}

std::optional<Assumption> assumed_key(const std::vector<const Write*>& copies, const CallIds& ids,
                                      const UserAnswers& answers) {
    const Write& last = *copies.back();
    std::optional<Assumption> best;
    int best_rank = 0;
    const auto consider = [&](const std::string& name, std::string_view part, int rank) {
        const auto* const answer = answer_about(name, last.place, answers);
        constexpr int confirmed = 3;
        if (answer != nullptr) rank = answer->second ? confirmed : 0;
        if (rank <= best_rank) return;
        best_rank = rank;
        best = {
            .table = last.place,
            .claim = answer != nullptr ? answer->first : key_claim(name, last.place),
            .seen = fmt::format("{} is sent again with the same {} {}", last.place, part, name)};
    };
    const auto is_in_all = [&](const Row::value_type& cell, const auto& part_of) {
        return has_value(cell.second) && std::ranges::all_of(copies, [&](const Write* each) {
                   const auto found = part_of(*each).find(cell.first);
                   return found != part_of(*each).end() && *found == cell;
               });
    };
    for (const auto& header : last.headers) {
        if (!is_in_all(header, [](const Write& each) -> const Row& { return each.headers; }))
            continue;
        const std::string& name = header.first;
        const bool is_named = is_named_like(name, info_of(Claim::idempotency_key).names) &&
                              !ids.is_shared(last.place, name);
        const bool is_id =
            ids.identifies(last.place, name) && !is_named_like(name, no_key_header_names);
        consider(name, "header", is_named ? 2 : is_id ? 1 : 0);
    }
    for (const auto& cell : last.after.value())
        if (is_in_all(cell, [](const Write& each) -> const Row& { return each.after.value(); }))
            consider(cell.first, "field", is_named_like(cell.first, key_field_names) ? 2 : 0);
    return best;
}

bool is_copy_of(const Write& first, const Write& again, double trial_seconds, double now) {
    constexpr double rounding = 2;
    const auto is_same = [&](const Row::value_type& old, const Row::value_type& cell) {
        if (old == cell || old.first != cell.first) return old == cell;
        const auto from = time_in(old.second, now);
        const auto to = time_in(cell.second, now);
        return from && to && std::abs(*to - *from) <= trial_seconds + rounding;
    };
    return first.place == again.place && first.after && again.after &&
           std::ranges::equal(*first.after, *again.after, is_same);
}

}  // namespace redeliver::tester
