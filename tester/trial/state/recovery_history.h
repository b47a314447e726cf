#pragma once

#include <map>
#include <mutex>
#include <string>

#include "tester/trial/decide/snapshot.h"

namespace redeliver::tester {

/// What came of waiting thoroughly for a message to be recovered from a place. That takes thousands
/// of jumps, so one trial finds out for all that run side by side.
class RecoveryHistory {
public:
    /// If the result is unknown, it is pending from now on, and the caller must `set` it.
    Recovery claim(const std::string& name) {
        const std::lock_guard lock(mutex_);
        Recovery& result = results_[name];
        if (result != Recovery::unknown) return result;
        result = Recovery::pending;
        return Recovery::unknown;
    }

    void set(const std::string& name, Recovery result) {
        const std::lock_guard lock(mutex_);
        results_[name] = result;
    }

private:
    std::mutex mutex_;
    std::map<std::string, Recovery> results_;
};

}  // namespace redeliver::tester
