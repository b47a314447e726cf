#include "reports/campaign/load_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>

#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

/// Formats a rate in messages per second, with two significant digits: `40`, `0.29`.
std::string a_second(std::uint64_t messages, sim::Duration time) {
    const double seconds = std::max(std::chrono::duration<double>(time).count(), 1e-6);
    const double rate = static_cast<double>(std::max<std::uint64_t>(messages, 1)) / seconds;
    const double unit = std::pow(10, std::floor(std::log10(rate)) - 1);
    return fmt::format("{:.6g}", std::round(rate / unit) * unit);
}

}  // namespace

std::string load_text(const scenarios::Load& load) {
    return fmt::format("your workers manage {} a second, {} arrive",
                       a_second(load.messages, load.work), a_second(load.messages, load.coming));
}

std::string load_advice(const scenarios::Load& load) {
    return fmt::format("to keep up they have to deal with {} at a time, not {} ({})",
                       counted(load.handlers_needed(), "message"), grouped(load.handlers),
                       load.setting);
}

std::optional<std::string> republisher_text(const scenarios::Scenario& story) {
    constexpr std::uint32_t one_percent = 10;  // In per mille. Less is not worth a warning.
    const std::uint32_t longer = republished_while_worked_on(story);
    if (longer < one_percent) return {};
    return fmt::format(
        "the republisher publishes again what has no answer after {}, and {:g} % of the work takes "
        "longer: that is done twice, whatever the idle threshold; republisher.republish=never or a "
        "longer republisher.age ends it",
        length(story.system.republisher.age), longer / 10.0);
}

}  // namespace redeliver::reports
