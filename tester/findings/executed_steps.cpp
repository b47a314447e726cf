#include "tester/findings/executed_steps.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <utility>

namespace redeliver::tester {

std::string ExecutedStep::target() const {
    // The steps of a worker on Redis are named without their keys.
    const bool has_own_name = step.command.contains(' ') || event->server != "Redis" ||
                              !event->request.starts_with(step.command + " ");
    std::istringstream words(has_own_name ? step.command : event->request);
    std::string verb;
    std::string name;
    words >> verb >> name;
    return name;
}

/// Steps are listed as they begin, and events as they end. A step that a fault has held or cut
/// belongs to its connection, so an equal request from another connection takes the next one.
std::vector<ExecutedStep> executed_steps(const Record& record, std::uint32_t message) {
    constexpr std::size_t most_steps = 2000;
    std::map<std::string, std::set<std::size_t>> waiting;
    for (std::size_t i = 0; i < record.steps.size(); ++i)
        if (record.steps[i].message == message) waiting[record.steps[i].name()].insert(i);
    std::map<std::pair<std::uint64_t, std::string>, std::size_t> held;
    std::vector<ExecutedStep> executed;
    std::size_t faults = 0;
    for (const Event& event : record.events) {
        if (event.connection == 0 || (event.message != message && !event.fault)) continue;
        const std::string name = Step{.command = event.what, .service = event.service}.name();
        std::size_t position = record.steps.size();
        if (event.fault) {
            if (faults < record.fault_positions.size())
                position = record.fault_positions[faults++] - 1;
            if (position < record.steps.size() &&
                waiting[record.steps[position].name()].erase(position) > 0)
                held[{event.connection, record.steps[position].name()}] = position;
        } else if (const auto own = held.extract({event.connection, name})) {
            position = own.mapped();
        } else if (std::set<std::size_t>& left = waiting[name]; !left.empty()) {
            position = left.extract(left.begin()).value();
        } else if (!record.application) {
            // A batch is a step of its first message only.
            position = static_cast<std::size_t>(std::ranges::find(record.steps, name, &Step::name) -
                                                record.steps.begin());
        }
        if (position >= record.steps.size() || !record.traits.contains(record.steps[position]))
            continue;
        executed.push_back({&event, record.steps[position]});
        // A job that comes again for ever shows its pattern early.
        if (executed.size() == most_steps) break;
    }
    return executed;
}

}  // namespace redeliver::tester
