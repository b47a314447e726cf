#pragma once

#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "model/server.h"
#include "model/worker_fault.h"
#include "tester/messages/cells.h"
#include "tester/servers/stub_answers.h"

namespace redeliver::tester {

inline constexpr const char* default_stub_answer = R"({"id": "1", "status": "succeeded"})";

/// Further ways in which a call may repeat an earlier one. Each may be empty.
struct RepeatRules {
    /// Given a call's headers, returns the one that is its key besides Idempotency-Key, if any.
    std::function<std::string(const Row& headers)> key_header = {};
    /// The same for a header that may be a key, given those of two calls that are otherwise equal.
    std::function<std::string(const Row& first, const Row& again)> assumed_key_header = {};
    /// Whether two PUT requests with these cells store the same.
    std::function<bool(const Row& first, const Row& again, double trial_seconds)> store_the_same =
        {};
};

/// Stands in for a payment or mail service. It accepts any method and path, records each call that
/// changes something, and answers it with the first of `answers` that fits, or else with `answer`.
/// The name of a call to one of `hosts` includes the host.
///
/// Equal PUT or DELETE requests count once, and so do requests with one Idempotency-Key. That key
/// gets 422 with another payload or endpoint, and 409 while the first request is still running.
/// A GET for a message finds nothing until a call about that message has been recorded.
/// Sources: RFC 9110, RFC 9112, draft-ietf-httpapi-idempotency-key-header.
std::unique_ptr<model::Server> http_stub(std::string answer = default_stub_answer,
                                         std::vector<StubAnswer> answers = {},
                                         std::set<std::string> hosts = {}, RepeatRules rules = {});
std::span<const model::WorkerFault> http_stub_faults();
/// For each call of this trial that has counted only once because of an `assumed_key_header`: its
/// name, and that header. Empty for any other server.
std::set<std::pair<std::string, std::string>> assumed_keys_of(const model::Server& server);

/// The headers of a call among the server's places. Empty if the server is not the HTTP stub.
std::map<std::string, std::string> headers_of_call(const model::Server& server,
                                                   const model::Item& call);

/// The headers of the last request on this connection to the HTTP stub.
std::map<std::string, std::string> last_headers_at(const model::Server& server,
                                                   model::ConnectionId connection);

}  // namespace redeliver::tester
