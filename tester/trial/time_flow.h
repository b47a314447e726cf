#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "tester/trial/publisher.h"

namespace redeliver::tester {

/// Lets the workers' time pass between steps and jumps.
///
/// Time stands still while a thread runs or a request is in flight, and then moves to the next
/// timer and no further. If a sleeping worker may be waiting for something that redeliver does not
/// see, it moves no faster than the machine's clock.
///
/// Reading /proc is the loop's largest cost. So this class may guess that a worker is busy, but
/// never that it sleeps.
class TimeFlow {
public:
    TimeFlow(TrialState& trial, Publisher& publisher) : trial_(trial), publisher_(publisher) {}

    /// Call it after each poll, and after anything else that may wake a worker.
    void forget_look() { state_.reset(); }
    /// How long the next poll should wait.
    std::chrono::microseconds poll_timeout();
    /// Whether the next step or decision may come. It always may while time runs by itself.
    bool is_at_rest();
    /// False once the real servers have worked without a break for so long that it may be a wait.
    bool awaits_real_server();
    /// The names of the requests that real servers are executing.
    std::set<std::string> requests_in_real_servers() const;
    /// Sets `is_awake` of each worker, unless that has been done since the last poll. While time
    /// stands still, it stops at the first sign that it must go on standing.
    void look();
    /// Lets up to `wanted` pass, or sets how long the next poll waits until some can.
    void pass(std::optional<Milliseconds> wanted);
    /// The same while the --effects command runs, which it has done since `began`.
    void pass_while_counting(Moment began);
    /// The time until the next timer of a worker, and of a server if `counts_servers`.
    Milliseconds next_timer(bool counts_servers);
    /// The time until a broker will next do something about a message by itself.
    std::optional<Milliseconds> next_deadline() const;

private:
    enum class State : std::uint8_t {
        busy,
        /// A worker sleeps, and the time that its work has taken has yet to pass.
        behind,
        at_rest
    };

    bool is_probably_busy();
    void look_at(Program& program, ClientId client, bool is_ready);
    bool has_reply_due(const Worker& worker);
    bool is_real_server_working();
    bool may_skip();
    void move(Milliseconds wanted, bool keeps_pace);

    TrialState& trial_;
    Publisher& publisher_;
    std::optional<State> state_;
    /// The most that may pass for the workers that are awake, and the least for those that sleep.
    std::optional<Milliseconds> most_;
    Milliseconds least_{0};
    /// The worker that was busy at the last look, with which the next one starts.
    std::size_t first_ = 0;
    // On the machine's clock.
    std::optional<Moment> guessing_since_;
    std::optional<Moment> busy_since_;
    std::optional<Moment> server_working_since_;
    std::optional<Moment> waiting_since_;
};

}  // namespace redeliver::tester
