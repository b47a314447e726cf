#include "tester/trial/state/start_log.h"

#include <algorithm>

namespace redeliver::tester {

void StartLog::add(const std::string& service, std::string_view reason,
                   std::shared_ptr<const WorkerLog> log) {
    const std::scoped_lock lock(mutex_);
    auto known = std::ranges::find_if(counts_, [&](const StartCount& each) {
        return each.service == service && each.reason == reason;
    });
    if (known == counts_.end()) known = counts_.insert(known, {service, std::string(reason)});
    ++known->count;
    // The newest process may have printed nothing yet, and the one before it says why it has ended.
    Logs& logs = logs_[service];
    if (logs.size() == 2) logs.erase(logs.begin());
    logs.push_back(std::move(log));
}

std::vector<StartCount> StartLog::counts() const {
    const std::scoped_lock lock(mutex_);
    return counts_;
}

StartLog::Logs StartLog::last_logs() const {
    const std::scoped_lock lock(mutex_);
    Logs all;
    for (const auto& [service, logs] : logs_) all.insert(all.end(), logs.begin(), logs.end());
    return all;
}

}  // namespace redeliver::tester
