#include "tester/evidence/record.h"

#include <algorithm>

#include <fmt/format.h>

namespace redeliver::tester {

const WorkerFault* StepTraits::row_of(Fault fault) const {
    if (const WorkerFault* const row = general_row(fault))
        return row->site == WorkerFault::Site::any_step ||
                       row->site == WorkerFault::Site::by_role ||
                       (row->site == WorkerFault::Site::call && !is_for_broker)
                   ? row
                   : nullptr;
    const auto found = std::ranges::find(server_faults, fault.name, &WorkerFault::name);
    return found == server_faults.end() ? nullptr : *found;
}

std::string time_text(std::chrono::milliseconds time) {
    using namespace std::chrono;
    if (time < 10s) return fmt::format("{:.2g} s", duration<double>(time).count());
    if (time < 2min) return fmt::format("{} s", round<seconds>(time).count());
    if (time < 2h) return fmt::format("{} minutes", floor<minutes>(time).count());
    if (time < 48h) return fmt::format("{} hours", floor<hours>(time).count());
    return fmt::format("{} days", floor<days>(time).count());
}

bool has_retry(const Record& record) {
    return std::ranges::count(record.events, retry_event, &Event::what) > 0;
}

std::string server_of(const Step& step, const Record& record) {
    if (const auto traits = record.traits.find(step); traits != record.traits.end())
        return traits->second.server;
    // `idle (PostgreSQL)`
    const std::size_t name = step.command.find('(');
    return name == std::string::npos
               ? record.broker
               : step.command.substr(name + 1, step.command.size() - name - 2);
}

bool is_of_schedule(const Step& step, const Record& record) {
    return std::ranges::any_of(record.traits, [&](const auto& each) {
        return each.second.is_routine && each.first.repeats(step);
    });
}

const std::set<Assumption>& assumptions_in(const Record& record) {
    return record.application ? record.application->assumptions : record.assumptions;
}

}  // namespace redeliver::tester
