#include "scenarios/script/trial/observations.h"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/json/units.h"
#include "sim/words.h"

namespace redeliver::script {

namespace {

/// Removes the latency of a request from a time that was measured across it.
Duration without_latency(Duration time) {
    return std::chrono::round<std::chrono::duration<std::int64_t, std::deci>>(time);
}

}  // namespace

Duration Observations::longest_timer(Duration pause) const {
    return std::max(timers.empty() ? Duration{} : *timers.rbegin() + pause,
                    thresholds.empty() ? Duration{} : *thresholds.rbegin());
}

void Observer::warn(SiteIndex site, const std::string& text) {
    if (warned_.insert(site).second)
        seen_.warnings.push_back(program_.place(program_.sites[site].line) + ": " + text);
}

void Observer::note_setting(const std::string& value) {
    if (const auto time = scenarios::json::parse_duration(value); time > Duration{})
        return note_timer(*time, 0);
    // A number that is too small or too large for a timer is probably something else.
    const auto time = scenarios::json::parse_duration(value + "ms");
    if (time >= std::chrono::seconds{1} && time <= std::chrono::minutes{10}) note_timer(*time, 0);
}

void Observer::note_timer(Duration time, SiteIndex site) {
    time = without_latency(time);
    if (time > longest_awaited)
        warn(site, fmt::format("no trial waits for the time of {}, so what follows it is not "
                               "tested; shorten it to {} or less",
                               sim::length(time), sim::length(longest_awaited)));
    else if (time > Duration{})
        seen_.timers.insert(time);
}

void Observer::note_call(SiteIndex site, Duration time) {
    if (called_.empty()) first_call_ = time;
    if (called_.insert(site).second)
        seen_.work_delay = std::chrono::floor<std::chrono::seconds>(time - first_call_);
}

void Observer::note_age(Duration age, SiteIndex site) {
    // The age of a fixed time, such as a cursor, grows from call to call.
    constexpr int enough = 2;
    if (without_latency(age) == age && ++ages_[{site, age}] == enough) note_timer(age, site);
}

void Observer::note_threshold(Duration time, SiteIndex site) {
    // Some outage is longer than any retention, so a fault that outlasts one would prove nothing.
    constexpr Duration longest_outlasted = std::chrono::minutes{10};
    if (time > longest_outlasted)
        warn(site, fmt::format("no fault outlasts the time of {}; to test what follows it, shorten "
                               "it to {} or less",
                               sim::length(time), sim::length(longest_outlasted)));
    else if (time > Duration{})
        seen_.thresholds.insert(time);
}

}  // namespace redeliver::script
