#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "tester/evidence/excuses/rules.h"

namespace redeliver::tester {

/// What only the user can know about a column or a table. bookkeeping.cpp has the test of each.
/// The comparison assumes a yes, so that answer needs no new trial.
enum class Claim : std::uint8_t {
    counts_attempts,
    holds_error,
    holds_lease,
    describes_attempt,
    is_log,
    row_per_attempt,
    may_remain,
    per_replica,
    unchecked,
    written_twice,
    not_retried,
    best_effort,
    may_be_dropped,
    may_overtake,
    may_be_stale,
    real_work,
    idempotency_key,
    remembers_keys,
    refuses_retries
};

/// The subject of the claims that are about all messages, and about no place.
inline constexpr std::string_view all_messages = "messages";

struct ClaimInfo {
    Claim claim;
    /// They follow the place in the accept file.
    std::string_view words;
    /// What a wrong yes would hide.
    std::string_view hides;
    /// A difference whose name has one of these words, in the singular or the plural, is a question
    /// and no finding. A name never makes a pass.
    std::string_view names;
    /// A yes to this makes the claim true.
    std::string_view question = "Is this intended?";
    Tolerated tolerates = {};
    /// A new accept file has its answer only as a comment, because a wrong yes hides too much.
    bool needs_reading = false;
};

std::span<const ClaimInfo> every_claim();
const ClaimInfo& info_of(Claim claim);
/// `emails.attempts counts attempts`
std::string claim_text(Claim claim, std::string_view place);
/// Whether the user has answered no to this claim about `all_messages`.
bool is_denied(const UserAnswers& answers, Claim claim);
/// The row whose words end the text, or null.
const ClaimInfo* claim_in(std::string_view text);

/// Whether a name in snake case or camel case has one of the words, which blanks separate.
bool is_named_like(std::string_view name, std::string_view words);
/// `expires_at`, `held_until`
bool is_deadline_name(std::string_view column);

}  // namespace redeliver::tester
