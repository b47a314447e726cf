#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tester/evidence/worker_log.h"

namespace redeliver::tester {

/// Why the process of a service starts. Each text completes "web-1 starts", and is in --json.
namespace start_reason {
inline constexpr std::string_view baseline = "for the baselines";
inline constexpr std::string_view job = "for another job";
inline constexpr std::string_view killed = "after a fault has stopped it";
inline constexpr std::string_view exited = "after it has exited";
inline constexpr std::string_view damaged = "after a fault has damaged it";
inline constexpr std::string_view replica = "as a second replica";
inline constexpr std::string_view confirmation = "to confirm a finding";
inline constexpr std::string_view control = "for a control";
inline constexpr std::string_view later_timers = "to wait for timers beyond the horizon";
inline constexpr std::string_view fresh_trial = "for a trial that needs fresh processes";
inline constexpr std::string_view not_kept = "because its process cannot be kept";
inline constexpr std::string_view clock = "to try other jumps of the clock";
inline constexpr std::string_view early_request = "after an early try of the request";
inline constexpr std::string_view no_hooks = "without the hooks for source lines";
inline constexpr std::string_view failed = "after a failed start";
}  // namespace start_reason

struct StartCount {
    std::string service = {};
    std::string reason = {};
    std::size_t count = 0;
};

/// The starts of the services in all jobs. Any thread may use it.
class StartLog {
public:
    using Logs = std::vector<std::shared_ptr<const WorkerLog>>;

    void add(const std::string& service, std::string_view reason,
             std::shared_ptr<const WorkerLog> log);
    /// In the order of the first start of each.
    std::vector<StartCount> counts() const;
    /// Those of the last processes of each service. Read them only when no job runs.
    Logs last_logs() const;

private:
    mutable std::mutex mutex_;
    std::vector<StartCount> counts_;
    std::map<std::string, Logs> logs_;
};

}  // namespace redeliver::tester
