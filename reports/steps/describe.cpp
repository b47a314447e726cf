#include "reports/steps/describe.h"

#include "model/subjects.h"
#include "sim/happenings.h"

namespace redeliver::reports {

Line describe(const scenarios::Recording& recording, const sim::Step& step,
              std::string_view ellipsis) {
    return model::StepContext{recording, step, ellipsis}.line();
}

std::uint32_t weight_of(const scenarios::Recording& recording, const sim::Step& step) {
    return info_of(recording, step).weight;
}

bool is_shown(const scenarios::Recording& recording, const sim::Step& step) {
    if (const auto remark = recording.remarks.find(step.number);
        remark != recording.remarks.end() && !remark->second.finding.empty())
        return true;
    const Interest interest = info_of(recording, step).interest;
    if (interest != Interest::of_messages) return interest == Interest::always;
    if (!model::is_run(step.subject)) return false;
    // Hide a Cut (an operation cut off by a crash) if the crash's own line names that message.
    const sim::Step* const cause = find_step(recording, step.cause);
    const bool is_told = step.as<sim::Cut>() != nullptr && cause != nullptr &&
                         describe(recording, *cause).about == recording.text(step.subject);
    return !is_told;
}

const sim::Step* find_step(const scenarios::Recording& recording, sim::StepNumber number) {
    return recording.find(number);
}

std::string with_arrows(std::string detail, Charset charset) {
    const std::string_view written = arrow(Charset::ascii);
    const std::string_view wanted = arrow(charset);
    for (std::size_t at = 0; (at = detail.find(written, at)) != std::string::npos;
         at += wanted.size())
        detail.replace(at, written.size(), wanted);
    return detail;
}

bool is_poll(const sim::Step& step) { return !model::is_run(step.subject); }

}  // namespace redeliver::reports
