#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tester/evidence/call_ids.h"
#include "tester/evidence/ending.h"

/// When a call that is sent again counts only once.
///
/// Many receivers take their idempotency key from a header or a field of their own, such as
/// `PayPal-Request-Id`. Only the user knows that, so a name or a value only decides whether we ask.
namespace redeliver::tester {

struct ConfirmedKey {
    /// A header, or a cell of the call.
    std::string name;
    std::string value;
    /// The user's answer names the call. Otherwise it holds for every URL.
    bool is_for_one_url = false;
};

/// The first header or field of a call that the user has confirmed as a key.
std::optional<ConfirmedKey> confirmed_key(const Write& call, const UserAnswers& answers);

/// The answer under which these copies of a call count once. Nothing unless all have the same value
/// in a header or a field that may be a key.
std::optional<Assumption> assumed_key(const std::vector<const Write*>& copies, const CallIds& ids,
                                      const UserAnswers& answers);

/// Whether two calls are equal, apart from time stamps that are no further apart than the trial is
/// long. A date that moves further, such as the end of a subscription, is the result of work that
/// was done twice. `now` is in seconds since 1970.
bool is_copy_of(const Write& first, const Write& again, double trial_seconds, double now);

}  // namespace redeliver::tester
