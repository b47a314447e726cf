#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "properties/delivery/strain.h"
#include "scenarios/story/deployment.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// The most work that the workers of a system can do.
struct Capacity {
    std::uint64_t at_a_time = 1;
    Duration mean_work_time{};
    std::string setting;  ///< The setting that raises the capacity, such as `workers`.
};

/// A summary of what happened to one message, shown on a trial's HTML page.
struct MessageLife {
    std::string name;
    /// The message's original id. Differs from `name` if a retry got a new id. Only the chat system
    /// sets it.
    std::string first_name;
    std::uint32_t key = 0;
    std::string content = {};
    std::string status = "none";
    std::string reason = {};
    bool accepted = false;
    bool told = false;
    bool forgotten = false;
    std::map<std::string, std::uint32_t> counts = {};  ///< `deliveries`, `executions`, …
};

/// The messages that enter a system, and how to follow them through a trial.
class SystemWorkload {
public:
    virtual ~SystemWorkload() = default;

    /// Generates the workload for a seed. A plan may leave out any of these messages.
    virtual std::vector<Message> messages(const Scenario& scenario, std::uint64_t seed) const = 0;
    /// An upper bound on the number of messages in a trial.
    virtual std::uint64_t message_count(const Scenario& scenario) const = 0;
    /// Returns the number of the message with this name, such as 6 for `run-6`. Returns nothing if
    /// `subject` names no message.
    virtual std::optional<std::uint32_t> message_about(const Scenario& scenario,
                                                       std::string_view subject) const = 0;
    /// How long after its arrival a message may still have to wait before it is due.
    virtual Duration work_delay(const Scenario&) const { return {}; }
    /// The capacity of the workers, or nothing if the system has not declared it.
    virtual std::optional<Capacity> capacity(const Scenario&) const { return {}; }

    /// Summarizes each message of a recorded trial.
    virtual std::vector<MessageLife> lives(const Recording& recording) const = 0;
    virtual std::unique_ptr<properties::StrainMeter> make_meter() const = 0;
};

}  // namespace redeliver::scenarios
