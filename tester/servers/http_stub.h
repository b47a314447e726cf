#pragma once

#include <memory>
#include <span>
#include <string>

#include "model/server.h"
#include "model/worker_fault.h"

namespace redeliver::tester {

inline constexpr const char* default_stub_answer = R"({"id": "1", "status": "succeeded"})";

/// Stands in for a payment or mail service. It accepts any method and path, records each call that
/// changes something, and answers it with `answer`.
///
/// Equal PUT or DELETE requests count once, and so do requests with one Idempotency-Key. That key
/// gets 422 with another payload or endpoint, and 409 while the first request is still running.
/// A GET for a message finds nothing until a call about that message has been recorded.
/// Sources: RFC 9110, RFC 9112, draft-ietf-httpapi-idempotency-key-header.
std::unique_ptr<model::Server> http_stub(std::string answer = default_stub_answer);
std::span<const model::WorkerFault> http_stub_faults();

}  // namespace redeliver::tester
