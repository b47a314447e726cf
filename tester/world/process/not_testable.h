#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "tester/evidence/worker_log.h"

namespace redeliver::tester {

/// The base of exceptions that end or redirect a run on purpose.
struct RunControl : std::exception {};

/// Why a test cannot go on, and what to do about it, in one line.
class NotTestable : public std::runtime_error {
public:
    using Logs = std::vector<std::shared_ptr<const WorkerLog>>;

    explicit NotTestable(const std::string& why, std::shared_ptr<const WorkerLog> log = {},
                         Logs others = {})
        : std::runtime_error(why), log_(std::move(log)), others_(std::move(others)) {}

    /// The output of the process that is to blame, or null.
    const std::shared_ptr<const WorkerLog>& log() const { return log_; }
    /// Those that may explain it too.
    const Logs& other_logs() const { return others_; }

private:
    std::shared_ptr<const WorkerLog> log_;
    Logs others_;
};

}  // namespace redeliver::tester
