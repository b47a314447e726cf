#include "reports/steps/polls.h"

#include <utility>

#include "reports/steps/describe.h"
#include "sim/happenings.h"

namespace redeliver::reports {

void IdlePolls::observe(const model::Recording& recording, const sim::Step& step) {
    if (step.as<sim::Sent>() != nullptr && is_poll(step)) {
        idle_.insert(step.number);
        latest_[step.actor] = step.number;
        return;
    }
    const bool brings_a_run = info_of(recording, step).meaning == model::Meaning::delivered;
    const auto poll = latest_.find(step.actor);
    if (brings_a_run && poll != latest_.end()) idle_.erase(poll->second);
}

std::uint64_t IdlePolls::take_idle() { return std::exchange(idle_, {}).size(); }

}  // namespace redeliver::reports
