#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

namespace redeliver::bridge {

/// What came of waiting thoroughly for a message to be recovered from a place. That takes thousands
/// of steps of the clock, so one trial finds out for all that run side by side.
class RecoveryHistory {
public:
    enum class Result : std::uint8_t { unknown, pending, futile, fruitful };

    /// If the result is unknown, it is pending from now on, and the caller must `set` it.
    Result claim(const std::string& name) {
        const std::lock_guard lock(mutex_);
        Result& result = results_[name];
        if (result != Result::unknown) return result;
        result = Result::pending;
        return Result::unknown;
    }

    void set(const std::string& name, Result result) {
        const std::lock_guard lock(mutex_);
        results_[name] = result;
    }

private:
    std::mutex mutex_;
    std::map<std::string, Result> results_;
};

}  // namespace redeliver::bridge
