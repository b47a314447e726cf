#include "tester/evidence/excuses/questions.h"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>
#include <boost/algorithm/string/replace.hpp>

#include "sim/ascii.h"
#include "sim/ensure.h"
#include "tester/evidence/rows.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

constexpr std::array claim_table = {
    ClaimInfo{.claim = Claim::counts_attempts,
              .words = "counts attempts",
              .hides = "work that is counted twice",
              .names = "attempt try tries retry retries fail failure error redelivery redeliveries "
                       "delivery_count receive_count received_count run claim_count seen "
                       "duplicate replay "
                       "version epoch fence fencing lease rate ratelimit rl throttle",
              .tolerates = {.repeat = true}},
    ClaimInfo{.claim = Claim::holds_error,
              .words = "holds the last error",
              .hides = "finished work that looks failed",
              .names = "error err exception failure failed traceback"},
    ClaimInfo{
        .claim = Claim::holds_lease,
        .words = "holds a lease or a retry time",
        .hides = "a lock that is never released",
        .names =
            "lease leased locked_by locked_at locked_until lock_token lock_expires claimed_at "
            "claimed_until claim_token worker heartbeat retry retried attempt attempted backoff "
            "available_at visible_at run_at run_after enqueued requeued"},
    ClaimInfo{.claim = Claim::describes_attempt,
              .words = "describes the attempt",
              .hides = "a wrong value in that column",
              .names = "redelivered duplicate replayed retried recovered reconciled via trigger "
                       "triggered_by host hostname pid "
                       "duration latency elapsed http_status status_code response_code "
                       "response_status delivery_tag kafka_offset"},
    ClaimInfo{.claim = Claim::is_log,
              .words = "is a log",
              .hides = "work that is recorded twice, or recorded and not done",
              .names = "log logentry audit auditlog history trail attempt error failure",
              .tolerates = {.loss = true, .repeat = true}},
    ClaimInfo{.claim = Claim::row_per_attempt,
              .words = "gets a row for each attempt",
              .hides = "a row that must exist only once",
              .names = "session login access_token refresh_token run",
              .tolerates = {.repeat = true},
              .needs_reading = true},
    ClaimInfo{.claim = Claim::may_remain,
              .words = "may remain after a failed request",
              .hides = "half-done work that blocks a retry or is never cleaned up",
              .names = "idempotency nonce cache draft intent last_used last_seen last_login "
                       "last_active last_activity last_access last_accessed",
              .tolerates = {.loss = true},
              .needs_reading = true},
    ClaimInfo{.claim = Claim::per_replica,
              .words = "is written by each replica",
              .hides = "a scheduled job that runs twice",
              .names = "heartbeat beat tick ping alive keepalive health healthz healthcheck "
                       "checkin presence metric stat telemetry span trace",
              .tolerates = {.repeat = true}},
    ClaimInfo{.claim = Claim::unchecked,
              .words = "may stay unchecked",
              .hides = "a lost or repeated write",
              .names = ""},
    ClaimInfo{.claim = Claim::written_twice,
              .words = "may be written twice",
              .hides = "an amount or a row that is added twice",
              .names = "",
              .tolerates = {.repeat = true}},
    ClaimInfo{.claim = Claim::not_retried,
              .words = "without a key are not retried",
              .hides = "work that is done twice when a client, a proxy or a user tries again",
              .names = "",
              .question = "Can you rule out that a failed request is sent again?",
              .tolerates = {.repeat = true}},
    ClaimInfo{.claim = Claim::best_effort,
              .words = "is best effort",
              .hides = "any lost, repeated or wrong write there",
              .names =
                  "metric stat statistic telemetry analytic log logentry audit auditlog trace "
                  "span heartbeat job_run task_run cron_run scheduler_run sync_run run_history",
              .question = "Is this only bookkeeping, which need not be exact?",
              .tolerates = {.loss = true, .repeat = true},
              .needs_reading = true},
    ClaimInfo{.claim = Claim::may_be_dropped,
              .words = "that keep failing may be dropped",
              .hides = "work that is never done, and that nobody can find afterwards",
              .names = "",
              .question = "May a message that keeps failing be dropped?"},
    ClaimInfo{.claim = Claim::may_overtake,
              .words = "of one group may overtake each other",
              .hides = "an older change that undoes a newer one",
              .names = "",
              .question = "May the messages of one FIFO group take effect in any order?"},
    ClaimInfo{.claim = Claim::may_be_stale,
              .words = "may keep an old value",
              .hides = "a cache that serves old data until it expires",
              .names = "",
              .question = "May readers get the old value until the key expires?",
              .tolerates = {.loss = true}},
    ClaimInfo{.claim = Claim::real_work,
              .words = "is part of the real work",
              .hides = "every bug in the code that a real reply would reach",
              .names = "",
              .question = "Is this the real work?"},
    ClaimInfo{.claim = Claim::idempotency_key,
              .words = "is an idempotency key",
              .hides = "a call that takes effect twice",
              .names =
                  "idempotency idempotence idempotent dedup dedupe deduplication repeatability "
                  "request_id transaction_id operation_id message_id event_id delivery webhook_id",
              .question = "Does the receiver ignore a second call with the same value?",
              .tolerates = {.repeat = true},
              .needs_reading = true},
    ClaimInfo{.claim = Claim::remembers_keys,
              .words = "remembers its keys for longer than a day",
              .hides = "a call that takes effect again after a long delay",
              .names = "",
              .question = "Does the receiver still know a key after that time?",
              .tolerates = {.repeat = true},
              .needs_reading = true},
    ClaimInfo{.claim = Claim::refuses_retries,
              .words = "may refuse a retry",
              .hides = "work that a retry with a valid token loses or repeats",
              .names = "",
              .question = "Does a real caller get the same answer to its retry?",
              .tolerates = {.repeat = true}},
};

std::string in_snake_case(std::string_view name) {
    std::string text;
    bool was_lower = false;
    for (const char c : name) {
        const auto byte = static_cast<unsigned char>(c);
        if (was_lower && std::isupper(byte) != 0) text += '_';
        text += std::isalpha(byte) != 0 ? c : '_';
        was_lower = std::islower(byte) != 0;
    }
    return sim::lower_case(text);
}

}  // namespace

std::span<const ClaimInfo> every_claim() { return claim_table; }

const ClaimInfo& info_of(Claim claim) {
    const ClaimInfo& info = claim_table.at(static_cast<std::size_t>(claim));
    sim::ensure(info.claim == claim, "the table of claims has the order of the enumeration");
    return info;
}

std::string claim_text(Claim claim, std::string_view place) {
    return fmt::format(
        "{} {}",
        quoted_if_needed(boost::replace_all_copy(std::string(place), "\xC2\xA0", " "), "#"),
        info_of(claim).words);
}

bool is_denied(const UserAnswers& answers, Claim claim) {
    const auto answer = answers.find(claim_text(claim, all_messages));
    return answer != answers.end() && !answer->second;
}

const ClaimInfo* claim_in(std::string_view text) {
    for (const ClaimInfo& info : claim_table)
        if (text.ends_with(fmt::format(" {}", info.words))) return &info;
    return nullptr;
}

bool is_deadline_name(std::string_view column) {
    return is_named_like(
        column, "expire expiry expiration valid_until held_until hold_until reserved_until");
}

bool is_named_like(std::string_view name, std::string_view words) {
    const std::string own = fmt::format("_{}_", in_snake_case(name));
    return std::ranges::any_of(words_in(words), [&](std::string_view word) {
        return own.contains(fmt::format("_{}_", word)) || own.contains(fmt::format("_{}s_", word));
    });
}

}  // namespace redeliver::tester
