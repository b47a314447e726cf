#pragma once

#include <map>
#include <vector>

#include "tester/evidence/ending.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/verdict/endings/best_effort.h"
#include "tester/verdict/endings/reference.h"

namespace redeliver::tester {

/// What the rules need to know about a trial besides its writes.
struct Circumstances {
    bool has_failed = false;
    /// The positions of the mails that may come once more, and why.
    std::multimap<std::size_t, Rule> repeatable_mails = {};
    /// An attempt has failed and was retried, and some call has succeeded.
    bool was_retried = false;
    bool has_success = false;
    /// How much more often than in the baseline any part of the work was attempted.
    std::size_t extra_attempts = 0;
    /// Null if no difference may become a question.
    const UserAnswers* answers = nullptr;
    /// A difference in one of these places is only an assumption.
    BestEffort best_effort = {};
};

/// How a trial differs from the reference.
Comparison compare(const Reference& reference, const TrialWrites& trial,
                   const Circumstances& circumstances);
/// The same for its rows alone.
Comparison compare_changes(const Reference& reference, const TrialWrites& trial,
                           const std::vector<Change>& changes,
                           const Circumstances& circumstances = {});

}  // namespace redeliver::tester
