#pragma once

#include <string>

namespace redeliver::model::kafka::wire {

struct Reply {
    /// Empty for a Produce with `acks=0`.
    std::string bytes = {};
    /// Advice for the user, if the request was refused. It is worded as for ProtocolViolation.
    std::string problem = {};
    /// The connection must be closed after these bytes.
    bool closes = false;
};

}  // namespace redeliver::model::kafka::wire
