#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/time.h"
#include "tester/evidence/call_ids.h"
#include "tester/evidence/ending.h"

namespace redeliver::tester {

struct RepeatRules {
    UserAnswers answers = {};
    /// A copy counts once if it has what may be a key. An application's comparison decides that
    /// later, and so needs every copy.
    bool assumes_keys = false;
};

/// Decides for the HTTP stub which calls take effect, as a real receiver would.
class CallReceiver {
public:
    struct Call {
        Write write;
        /// Equal for two requests that ask for the same thing.
        std::string fingerprint;
        /// The value of Idempotency-Key or X-Idempotency-Key.
        std::string standard_key;
        /// Each provider has its own keys.
        std::string provider;
        /// Its reply is held, so its key stays in use until `finish_slow_calls`.
        bool is_slow = false;
    };
    enum class Outcome : std::uint8_t { takes_effect, repeats, reuses_key, meets_running_call };

    explicit CallReceiver(RepeatRules rules) : rules_(std::move(rules)) {}

    /// `time` is counted from the start of the trial.
    Outcome receive(const Call& call, sim::Duration time);
    void finish_slow_calls() { running_keys_.clear(); }
    void next_trial();
    void use_ids(CallIds ids) { ids_ = std::move(ids); }

    const UserAnswers& answers() const { return rules_.answers; }
    /// What the user must confirm for the repeats of this trial to be harmless.
    const std::set<Assumption>& assumptions() const { return assumptions_; }

private:
    struct KeyUse {
        Call call;
        sim::Duration time{};
    };

    Outcome look_up_key(const Call& call, sim::Duration time);
    bool repeats_with_assumed_key(const Write& call, sim::Duration time);

    RepeatRules rules_;
    CallIds ids_;
    std::map<std::string, KeyUse> keys_;
    std::set<std::string> running_keys_;
    /// The last PUT or DELETE of each URL.
    std::map<std::string, Write> contents_;
    /// The other calls that have taken effect, by their places.
    std::map<std::string, std::vector<Write>> done_;
    std::set<Assumption> assumptions_;
};

}  // namespace redeliver::tester
