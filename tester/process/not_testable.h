#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "tester/process/worker_log.h"

namespace redeliver::tester {

/// Why a test cannot go on, and what to do about it, in one line.
class NotTestable : public std::runtime_error {
public:
    explicit NotTestable(const std::string& why, std::shared_ptr<const WorkerLog> log = {})
        : std::runtime_error(why), log_(std::move(log)) {}

    /// The output of the process that is to blame, or null.
    const std::shared_ptr<const WorkerLog>& log() const { return log_; }

private:
    std::shared_ptr<const WorkerLog> log_;
};

}  // namespace redeliver::tester
