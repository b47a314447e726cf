#include "tester/world/servers/call_receiver.h"

#include <chrono>

#include <fmt/format.h>

#include "tester/evidence/call_names.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/excuses/repeated_calls.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// Stripe may forget an idempotency key after this time.
constexpr std::chrono::hours shortest_key_memory{24};

bool is_copy_within(const Write& first, const Write& again, sim::Duration time) {
    return is_copy_of(first, again, std::chrono::duration<double>(time).count(),
                      seconds_since_1970(std::chrono::system_clock::now()));
}

}  // namespace

void CallReceiver::next_trial() {
    keys_.clear();
    running_keys_.clear();
    contents_.clear();
    done_.clear();
    assumptions_.clear();
}

CallReceiver::Outcome CallReceiver::receive(const Call& call, sim::Duration time) {
    if (const Outcome outcome = look_up_key(call, time); outcome != Outcome::takes_effect)
        return outcome;
    const Write& write = call.write;
    if (!replaces_content(write.place))
        return repeats_with_assumed_key(write, time) ? Outcome::repeats : Outcome::takes_effect;
    const auto [held, is_new] = contents_.try_emplace(url_of(write), write);
    if (!is_new && is_copy_within(held->second, write, time)) return Outcome::repeats;
    held->second = write;
    return Outcome::takes_effect;
}

CallReceiver::Outcome CallReceiver::look_up_key(const Call& call, sim::Duration time) {
    const std::string& place = call.write.place;
    const std::optional<ConfirmedKey> confirmed =
        call.standard_key.empty() ? confirmed_key(call.write, rules_.answers) : std::nullopt;
    if (call.standard_key.empty() && !confirmed) return Outcome::takes_effect;
    const std::string key = fmt::format(
        "{} {}", confirmed && confirmed->is_for_one_url ? name_of_call(call.write) : call.provider,
        confirmed ? confirmed->value : call.standard_key);
    const std::string claim = claim_text(Claim::remembers_keys, place);
    const auto first = keys_.find(key);
    const bool is_old = first != keys_.end() && time - first->second.time > shortest_key_memory;
    if (first == keys_.end() ||
        (is_old && rules_.answers.contains(claim) && !rules_.answers.at(claim))) {
        keys_.insert_or_assign(key, KeyUse{call, time});
        if (call.is_slow) running_keys_.insert(key);
        return Outcome::takes_effect;
    }
    // The copies of a webhook often have a new time stamp, and only their id counts.
    if (first->second.call.fingerprint != call.fingerprint &&
        !(confirmed && is_copy_within(first->second.call.write, call.write, time)))
        return Outcome::reuses_key;
    if (running_keys_.contains(key)) return Outcome::meets_running_call;
    if (is_old)
        assumptions_.insert(
            {place, claim, place + " is sent again with its key after more than 24 hours"});
    return Outcome::repeats;
}

bool CallReceiver::repeats_with_assumed_key(const Write& call, sim::Duration time) {
    if (!rules_.assumes_keys) return false;
    std::vector<Write>& earlier = done_[call.place];
    for (const Write& first : earlier) {
        if (!is_copy_within(first, call, time)) continue;
        if (auto assumption = assumed_key({&first, &call}, ids_, rules_.answers)) {
            assumptions_.insert(*std::move(assumption));
            return true;
        }
    }
    earlier.push_back(call);
    return false;
}

}  // namespace redeliver::tester
