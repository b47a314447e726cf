#pragma once

#include "model/server.h"

namespace redeliver::tester {

/// Whether nothing is left of an executed request once its client has been killed: it has only
/// read, or its transaction will be rolled back. Anything unknown leaves a trace. `is_log_empty`
/// says that the server's store has a log of committed writes, and that this request added none.
bool leaves_no_trace(std::string_view server, const model::Request& request,
                     const model::Response& reply, bool is_log_empty);

}  // namespace redeliver::tester
