#include "tester/evidence/server_faults.h"

#include <array>

namespace redeliver::tester {
namespace {

constexpr std::array stub_faults = {failed_call, slow_call, slow_reply};

constexpr model::WorkerFault silent_database(std::string_view sentence) {
    model::WorkerFault row = model::silent_connection(false);
    row.sentence = sentence;
    row.when_idle = nullptr;
    row.needs = model::WorkerFault::Needs::nothing;
    return row;
}

constexpr model::WorkerFault without_steps(model::WorkerFault row) {
    row.site = model::WorkerFault::Site::none;
    row.is_default = true;
    return row;
}

constexpr std::array postgres_table = {
    model::WorkerFault{.name = "deadlock",
                       .sentence = "PostgreSQL aborts {} with a deadlock error",
                       .before = model::inject_and_disturb,
                       .is_default = false},
    silent_database("the connections to PostgreSQL go silent {}")};

constexpr std::array other_database_table = {
    silent_database("the connections to the database go silent {}")};

}  // namespace

constexpr model::WorkerFault silence_of_idle_broker = without_steps(model::silent_connection(true));
constexpr model::WorkerFault silence_of_listeners = without_steps(other_database_table.front());

std::span<const model::WorkerFault> http_stub_faults() { return stub_faults; }

std::span<const model::WorkerFault> postgres_faults() { return postgres_table; }

std::span<const model::WorkerFault> other_database_faults() { return other_database_table; }

}  // namespace redeliver::tester
