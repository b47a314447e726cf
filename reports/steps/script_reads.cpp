#include "reports/steps/script_reads.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "reports/steps/script_lines.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using model::Recording;
using Access = Recording::Remark::Access;

bool is_read(const Recording& recording, const sim::Step& step) {
    const auto remark = recording.remarks.find(step.number);
    return step.as<sim::Arrived>() != nullptr && remark != recording.remarks.end() &&
           !remark->second.sentence.empty() && remark->second.access != Access::uncommitted_write;
}

}  // namespace

std::set<sim::StepNumber> reads_before(const Recording& recording,
                                       const std::set<sim::StepNumber>& steps) {
    std::set<sim::StepNumber> reads;
    if (recording.script == nullptr) return reads;
    for (const sim::StepNumber number : steps) {
        const auto write = recording.remarks.find(number);
        if (write == recording.remarks.end() || write->second.place.empty()) continue;
        sim::NodeId writer = sim::NodeId::none;
        // The steps of a handler's calls have lines, so this ends where the handler began.
        for (const sim::Step* step = recording.find(number);
             step != nullptr && script_line_of(recording, step->number) != 0;
             step = recording.find(step->cause)) {
            if (writer == sim::NodeId::none && step->as<sim::Sent>() != nullptr)
                writer = step->actor;
            if (step->actor != writer || !is_read(recording, *step)) continue;
            reads.insert(step->number);
            break;
        }
    }
    return reads;
}

sim::StepNumber overwrite_of(const Recording& recording, sim::StepNumber write) {
    const auto own = recording.remarks.find(write);
    if (recording.script == nullptr || own == recording.remarks.end() || own->second.place.empty())
        return sim::no_step;
    const auto next = std::find_if(own, recording.remarks.end(), [&](const auto& each) {
        return each.second.place == own->second.place &&
               script_line_of(recording, each.first) != script_line_of(recording, write);
    });
    return next == recording.remarks.end() ? sim::no_step : next->first;
}

std::set<sim::StepNumber> last_polls(const Recording& recording) {
    if (recording.script == nullptr) return {};
    std::map<std::string, sim::StepNumber> writes;
    std::map<std::uint32_t, std::vector<sim::StepNumber>> calls;
    // By line. Only the first poll after the table's last write says something new.
    std::map<std::uint32_t, std::pair<sim::StepNumber, sim::StepNumber>> polls;
    for (const auto& [number, remark] : recording.remarks) {
        if (recording.find(number) == nullptr) continue;
        if (remark.access == Access::committed_write || remark.access == Access::removal)
            writes[remark.table] = number;
        if (remark.access != Access::poll) continue;
        calls[script_line_of(recording, number)].push_back(number);
        // A poll of Redis has no table, and depends on the last write to its key.
        const sim::StepNumber seen = remark.table.empty()            ? remark.depends_on
                                     : writes.contains(remark.table) ? writes[remark.table]
                                                                     : sim::no_step;
        if (seen == sim::no_step) continue;
        auto& [write, poll] = polls[script_line_of(recording, number)];
        if (std::exchange(write, seen) != seen) poll = number;
    }
    std::set<sim::StepNumber> steps;
    for (const auto& [line, both] : polls) steps.insert({both.first, both.second});
    // A loop makes such a rare call to set itself up, as when it creates its consumer group.
    constexpr std::size_t rare = 2;
    for (const auto& [line, numbers] : calls)
        if (numbers.size() <= rare) steps.insert(numbers.back());
    return steps;
}

}  // namespace redeliver::reports
