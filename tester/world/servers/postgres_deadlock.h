#pragma once

#include <string>
#include <string_view>

namespace redeliver::tester {

/// Changes a client's messages so that their last statement fails. The server itself then aborts
/// the transaction and skips to the next Sync, as after any error.
std::string with_failing_statement(std::string_view messages);
/// Replaces each error among the server's messages with `deadlock_detected`.
std::string with_deadlock_error(std::string_view messages);

}  // namespace redeliver::tester
