#include "model/step_info.h"

#include <fmt/format.h>

#include <stdexcept>

#include "model/actor_steps.h"
#include "model/subjects.h"
#include "sim/ensure.h"
#include "sim/happenings.h"

namespace redeliver::model {

std::string StepContext::operation(sim::OperationKind kind) const {
    return kind < recording.operations.size() ? recording.operations[kind] : std::string("?");
}

std::string StepContext::by_fault() const {
    const sim::Step* cause = recording.find(step.cause);
    // A dropped request or reply is caused by its sending, so look one step further for the fault.
    const bool was_sent = cause != nullptr && (cause->as<sim::Sent>() != nullptr ||
                                               cause->as<sim::Replied>() != nullptr);
    if (was_sent) cause = recording.find(cause->cause);
    const auto* const fired = cause == nullptr ? nullptr : cause->as<sim::FaultFired>();
    return fired == nullptr ? "" : ", fault " + std::to_string(fired->fault + 1);
}

Line StepContext::line() const {
    const StepInfo& info = info_of(recording, step);
    Line line{
        .mark = info.mark, .who = {}, .what = std::string(info.name), .about = {}, .detail = {}};
    if (step.actor != sim::NodeId::none) line.who = who();
    if (is_run(step.subject)) line.about = subject();
    if (info.line != nullptr) info.line(*this, line);
    if (const auto remark = recording.remarks.find(step.number);
        remark != recording.remarks.end() && !remark->second.finding.empty() &&
        step.as<sim::Arrived>() != nullptr)
        line.detail = remark->second.finding;
    return line;
}

std::string StepContext::sentence() const {
    const auto own = info_of(recording, step).sentence;
    std::string text = own != nullptr ? own(*this) : plain_sentence(line());
    const auto remark = recording.remarks.find(step.number);
    if (remark == recording.remarks.end()) return text;
    const std::string& finding = remark->second.finding;
    if (!remark->second.sentence.empty())
        text = remark->second.sentence;
    else if (const auto* const reply = step.as<sim::Arrived>();
             reply != nullptr && !finding.empty())
        text = fmt::format("{} runs {} for {}, and {}", who(), operation(reply->operation),
                           subject(), finding);
    return text + remark->second.text;
}

std::string plain_sentence(const Line& line) {
    std::string text = line.who.empty() ? line.what : fmt::format("{}: {}", line.who, line.what);
    if (!line.about.empty()) text += fmt::format(" ({})", line.about);
    if (!line.detail.empty()) text += fmt::format(": {}", line.detail);
    return text;
}

StepTable::StepTable() {
    add(engine_steps());
    add(actor_steps());
}

void StepTable::add(std::span<const StepInfo> infos, std::span<const ReplyInfo> replies) {
    for (const StepInfo& info : infos) {
        if (info.kind >= sim::kind_limit)
            throw std::logic_error(fmt::format("the step {} has the number {}; the highest is {}",
                                               info.name, info.kind, sim::kind_limit - 1));
        const StepInfo*& known = by_kind_[info.kind];
        if (known != nullptr && known != &info)
            throw std::logic_error(fmt::format("the steps {} and {} both have the number {}",
                                               known->name, info.name, info.kind));
        known = &info;
    }
    replies_.insert(replies_.end(), replies.begin(), replies.end());
}

sim::KindMask StepTable::kinds_with_meaning() const {
    sim::KindMask kinds;
    for (const StepInfo* const info : by_kind_)
        if (info != nullptr && info->meaning != Meaning::none)
            kinds |= sim::KindMask::of(info->kind);
    return kinds;
}

const StepInfo& StepTable::info(const Recording& recording, const sim::Step& step) const {
    const auto* const arrived = step.as<sim::Arrived>();
    if (arrived != nullptr && arrived->operation < recording.operations.size())
        for (const ReplyInfo& reply : replies_)
            if (reply.operation == recording.operations[arrived->operation]) return reply.info;
    sim::ensure(step.kind < sim::kind_limit && by_kind_[step.kind] != nullptr,
                "every kind of step can be described");
    return *by_kind_[step.kind];
}

const StepInfo& info_of(const Recording& recording, const sim::Step& step) {
    static const StepTable common;
    return (recording.kinds == nullptr ? common : *recording.kinds).info(recording, step);
}

}  // namespace redeliver::model
