#pragma once

#include <string>

namespace redeliver::model::kafka::wire {

struct Reply {
    /// The response frame. Empty for a Produce with `acks=0`.
    std::string bytes = {};
    /// Advice for the user, set for some refused requests. As in ProtocolViolation, the text
    /// continues a sentence that starts with the client's name.
    std::string problem = {};
    /// The connection must be closed after these bytes.
    bool closes = false;
};

}  // namespace redeliver::model::kafka::wire
