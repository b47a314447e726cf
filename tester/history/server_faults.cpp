#include "tester/history/server_faults.h"

#include <array>

namespace redeliver::tester {
namespace {

constexpr std::array stub_faults = {failed_call, slow_call, slow_reply};

constexpr std::array postgres_table = {
    model::WorkerFault{.name = "deadlock",
                       .sentence = "PostgreSQL aborts {} with a deadlock error",
                       .before = model::inject_and_disturb,
                       .is_default = false},
    model::WorkerFault{.name = "silent connection",
                       .sentence = "the connections to PostgreSQL go silent {}",
                       .before = [](model::FaultControls& controls) { controls.silence(); },
                       .site = model::WorkerFault::Site::any_step,
                       .if_executed = model::WorkerFault::IfExecuted::fires,
                       .needs_clock = true,
                       .is_default = false}};

}  // namespace

std::span<const model::WorkerFault> http_stub_faults() { return stub_faults; }

std::span<const model::WorkerFault> postgres_faults() { return postgres_table; }

}  // namespace redeliver::tester
