#include "reports/steps/writes_read.h"

#include <algorithm>
#include <ranges>
#include <string_view>

#include "model/actor_steps.h"
#include "model/subjects.h"

namespace redeliver::reports {

namespace {

using model::Recording;
using sim::Step;

/// Half of an explanation, which leaves room for deliveries and faults.
constexpr std::size_t most_writes = 12;

struct Write {
    const Step* step;
    std::string_view place;  ///< Empty for an event.
};

/// The rows of a commit change at once, so a check at the first of them has seen them all.
sim::StepNumber end_of_commit(const Recording& recording, sim::StepNumber step) {
    const auto request_of = [&](sim::StepNumber write) {
        const auto remark = recording.remarks.find(write);
        const bool is_write = remark != recording.remarks.end() &&
                              remark->second.request != sim::no_step &&
                              !remark->second.place.empty();
        return is_write ? remark->second.request : sim::no_step;
    };
    while (request_of(step) != sim::no_step && request_of(step + 1) == request_of(step)) ++step;
    return step;
}

std::vector<Write> all_writes(const Recording& recording, const Recording::Counted& promise,
                              sim::StepNumber horizon) {
    std::vector<Write> writes;
    for (const Step& step : recording.steps | std::views::take(end_of_commit(recording, horizon))) {
        const auto remark = recording.remarks.find(step.number);
        if (remark == recording.remarks.end() || remark->second.place.empty()) {
            const bool is_event =
                step.kind == model::Noted::kind || step.kind == model::Stored::kind;
            if (is_event && promise.may_read_all) writes.push_back({&step, {}});
            continue;
        }
        const std::string& table = remark->second.table;
        if (promise.tables.contains(table) ||
            (promise.may_read_all && (table.empty() || promise.tables.empty())))
            writes.push_back({&step, remark->second.place});
    }
    return writes;
}

}  // namespace

std::vector<sim::StepNumber> writes_read(const Recording& recording,
                                         const Recording::Counted& promise, sim::Subject message,
                                         sim::StepNumber horizon,
                                         const std::set<sim::Subject>& needed) {
    if (!promise.may_read_all && promise.tables.empty()) return {};
    std::vector<Write> writes = all_writes(recording, promise, horizon);
    if (model::is_run(message)) {
        const auto is_own = [&](const Write& each) {
            return each.step->subject == message || recording.owner_of(*each.step) == message;
        };
        std::set<std::string_view> places;
        for (const Write& each : writes)
            if (is_own(each) && !each.place.empty()) places.insert(each.place);
        std::erase_if(writes, [&](const Write& each) {
            return each.step->number <= horizon && !is_own(each) && !places.contains(each.place);
        });
    }
    if (writes.size() > most_writes && !needed.empty())
        std::erase_if(writes, [&](const Write& each) {
            const sim::Subject owner = recording.owner_of(*each.step);
            return model::is_run(owner) && owner != message && !needed.contains(owner);
        });
    std::vector<sim::StepNumber> steps;
    for (const Write& each :
         writes | std::views::drop(writes.size() - std::min(writes.size(), most_writes)))
        steps.push_back(each.step->number);
    return steps;
}

}  // namespace redeliver::reports
