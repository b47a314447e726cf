#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// The runs of the --request commands in one trial.
namespace redeliver::tester {

inline constexpr std::uint32_t most_requests = 10;

/// One run of a --request command.
struct Call {
    /// Which of the commands, from 0.
    std::uint32_t request = 0;
    /// It has the trial's second key.
    bool has_other_key = false;
    /// Only in a serial order: it waits for the delayed work of the calls before it.
    bool is_late = false;
    friend auto operator<=>(const Call&, const Call&) = default;
};
using Calls = std::vector<Call>;

/// The first `count` commands, with the trial's own key.
Calls calls_in_order(std::size_t count);
/// The same calls with the two keys exchanged.
Calls mirrored(Calls calls);

/// A call with its outcome. Its retries count as the same call.
struct SentCall {
    enum class Role : std::uint8_t {
        /// It is sent when the one before it has succeeded.
        in_order,
        /// It belongs to a serial order, which goes on after a failure.
        serial,
        /// It is sent while the one before it is held, so either may count as the first.
        overlapping,
        /// The same, but its caller has seen the one before it succeed, so it must come second.
        following,
        /// It repeats an earlier call, and must change nothing.
        repeat,
        /// It comes before the call that it usually follows. If it is refused, it is sent again
        /// after that one.
        early
    };

    Call call = {};
    Role role = Role::in_order;
    /// `exit code 22`. Empty if it has succeeded.
    std::string failure = {};
    /// It overlaps with delayed work, which a timer has begun long after the call before it.
    bool meets_timer = false;

    bool is_rival() const { return role == Role::overlapping || role == Role::following; }
};

/// The `Event::what` of a call that is sent again after it has failed.
inline constexpr std::string_view retry_event = "is retried";

/// The failure of a call whose command still runs.
inline constexpr std::string_view never_ends = "it never ends";

/// The orders whose endings are right for these calls. A call that has failed may be left out, but
/// no order is empty. The first has all calls, as they were sent.
std::vector<Calls> serial_orders(const std::vector<SentCall>& calls);
/// Sorted, and without repeats.
Calls succeeded_calls(const std::vector<SentCall>& calls);

}  // namespace redeliver::tester
