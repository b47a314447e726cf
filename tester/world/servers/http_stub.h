#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "model/server.h"
#include "tester/evidence/messages/cells.h"
#include "tester/world/servers/call_receiver.h"
#include "tester/world/servers/stub_answers.h"

namespace redeliver::tester {

inline constexpr const char* default_stub_answer = R"({"id": "1", "status": "succeeded"})";

/// Stands in for a payment or mail service. It accepts any method and path, records each call that
/// changes something, and answers it with the first of `answers` that fits, or else with `answer`.
/// The name of a call to one of `hosts` includes the host.
///
/// A PUT or DELETE that leaves its URL as it is has no effect, and requests with one
/// Idempotency-Key count once. That key gets 422 with another payload or endpoint, and 409 while
/// the first request is still running. A GET for a message finds nothing until a call about that
/// message has been recorded. Sources: RFC 9110, RFC 9112,
/// draft-ietf-httpapi-idempotency-key-header.
std::unique_ptr<model::Server> http_stub(std::string answer = default_stub_answer,
                                         std::vector<StubAnswer> answers = {},
                                         std::set<std::string> hosts = {}, RepeatRules rules = {});
/// See `CallReceiver`. These do nothing with any other server.
std::set<Assumption> assumptions_of(const model::Server& server);
void use_call_ids(model::Server& server, const CallIds& ids);

/// The headers of a call among the server's places. Empty if the server is not the HTTP stub.
std::map<std::string, std::string> headers_of_call(const model::Server& server,
                                                   const model::Item& call);

/// The headers of the last request on this connection to the HTTP stub.
std::map<std::string, std::string> last_headers_at(const model::Server& server,
                                                   model::ConnectionId connection);

}  // namespace redeliver::tester
