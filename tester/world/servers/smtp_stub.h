#pragma once

#include <memory>
#include <span>

#include "model/server.h"
#include "model/worker_fault.h"

namespace redeliver::tester {

/// Stands in for a mail server. It accepts any login, sender and recipient, and records each mail
/// in the place `mail`. Its one step, `send mail`, is the end of the mail's data. Source: RFC 5321.
std::unique_ptr<model::Server> smtp_stub();
std::span<const model::WorkerFault> smtp_stub_faults();

}  // namespace redeliver::tester
