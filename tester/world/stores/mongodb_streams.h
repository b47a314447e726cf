#pragma once

#include <cstdint>
#include <string>

#include "tester/world/stores/mongodb_connection.h"

namespace redeliver::tester::mongodb {

/// Keeps earlier trials and their undo out of the change streams that clients open.
class ChangeStreams {
public:
    /// No stream that is opened later will show what the server has done so far.
    void skip_history(Connection& server);
    /// Takes a client's message. If it resumes a stream in the skipped history, moves its start.
    void watch(std::string& message);
    bool are_used() const { return are_used_; }

private:
    /// The first timestamp of the oplog that clients may see.
    std::uint64_t start_ = 0;
    bool are_used_ = false;
};

}  // namespace redeliver::tester::mongodb
