#include "scenarios/story/arrivals.h"

#include <algorithm>
#include <utility>

#include "scenarios/story/scenario.h"
#include "sim/choices.h"
#include "sim/histogram.h"

namespace redeliver::scenarios {

namespace {

using sim::Choices;
using sim::Histogram;
using sim::Label;
using sim::SubjectKey;

constexpr sim::Duration day = std::chrono::hours{24};
/// A curve is approximated by this many constant steps. Over a whole day, each lasts 20 seconds.
constexpr std::int64_t curve_steps = 4'320;
constexpr std::uint64_t microseconds_of_rate = 1'000ull * 3'600'000'000;

/// The fixed seed for measured arrivals, whose messages must be the same in every trial.
constexpr std::uint64_t of_every_trial = 0;

Arrivals::Rate rate_at(const std::vector<Arrivals::Point>& curve, sim::Duration time) {
    if (curve.size() == 1) return curve.front().rate;
    time %= day;
    const auto next = std::ranges::upper_bound(curve, time, {}, &Arrivals::Point::at);
    const Arrivals::Point& before = next == curve.begin() ? curve.back() : *std::prev(next);
    const Arrivals::Point& after = next == curve.end() ? curve.front() : *next;
    const auto since = (time - before.at + day) % day;
    const auto whole = (after.at - before.at + day) % day;
    const auto rise =
        static_cast<std::int64_t>(after.rate) - static_cast<std::int64_t>(before.rate);
    return before.rate +
           static_cast<std::uint64_t>(rise * (since.count() / 1'000) / (whole.count() / 1'000));
}

/// Divides the arrival period into histogram buckets, each weighted by the rate at its midpoint.
std::vector<Histogram::Bucket> steps_of(const Arrivals& arrivals) {
    const std::int64_t steps = arrivals.curve.size() == 1 ? 1 : curve_steps;
    std::vector<Histogram::Bucket> buckets;
    for (std::int64_t step = 0; step < steps; ++step) {
        const sim::Duration begin = arrivals.lasts * step / steps;
        const sim::Duration end = arrivals.lasts * (step + 1) / steps;
        if (end == begin) continue;
        buckets.push_back({begin, end - sim::Duration{1},
                           rate_at(arrivals.curve, arrivals.from + begin + (end - begin) / 2)});
    }
    return buckets;
}

/// Returns the number of messages that the curve produces: its mean rate times its duration.
std::uint64_t curve_count(const Arrivals& arrivals, const std::vector<Histogram::Bucket>& steps) {
    if (steps.empty()) return 0;
    sim::Wide sum = 0;
    for (const Histogram::Bucket& step : steps) sum += step.count;
    const sim::Wide count =
        sum * static_cast<std::uint64_t>(arrivals.lasts.count()) / steps.size() +
        microseconds_of_rate / 2;
    return static_cast<std::uint64_t>(count / microseconds_of_rate);
}

std::uint64_t bursts_of(const Arrivals& arrivals) {
    if (arrivals.burst == 0 || arrivals.every <= sim::Duration{0} ||
        arrivals.lasts <= sim::Duration{0})
        return 0;
    return static_cast<std::uint64_t>((arrivals.lasts - sim::Duration{1}) / arrivals.every) + 1;
}

/// Returns `count` different random indexes below `messages`.
std::vector<std::uint32_t> chosen_among(const Choices& choices, Label label, std::size_t messages,
                                        std::size_t count) {
    std::vector<std::pair<std::uint64_t, std::uint32_t>> ranks;
    for (std::uint32_t at = 0; count > 0 && at < messages; ++at)
        ranks.emplace_back(choices.bits(label, SubjectKey{at}), at);
    std::ranges::sort(ranks);
    std::vector<std::uint32_t> chosen;
    for (std::size_t at = 0; at < std::min(count, ranks.size()); ++at)
        chosen.push_back(ranks[at].second);
    return chosen;
}

void give_contents(std::vector<Message>& messages, const Workload& workload,
                   const Choices& choices) {
    std::uint32_t given = 0;
    const auto unusual = chosen_among(choices, Label{"content"}, messages.size(),
                                      workload.poison + workload.killers + workload.flaky);
    for (const std::uint32_t at : unusual) {
        Message& message = messages[at];
        if (given < workload.poison) {
            message.content = model::Content::poison;
        } else if (given < workload.poison + workload.killers) {
            message.content = model::Content::killer;
        } else {
            message.content = model::Content::flaky;
            message.failures = static_cast<std::uint8_t>(
                1 + sim::below(std::max(workload.failures, 1u),
                               choices.bits(Label{"failures"}, SubjectKey{at})));
        }
        ++given;
    }
    const auto duplicates =
        chosen_among(choices, Label{"duplicate"}, messages.size(), workload.duplicates);
    for (const std::uint32_t at : duplicates) messages[at].submissions = 2;
}

/// Returns the arrival time of each message, in ascending order.
std::vector<sim::Duration> instants_of(const Arrivals& arrivals, const Choices& choices) {
    if (!arrivals.instants.empty()) return arrivals.instants;
    std::vector<sim::Duration> instants;
    if (!arrivals.curve.empty()) {
        std::vector<Histogram::Bucket> steps = steps_of(arrivals);
        const std::uint64_t count = curve_count(arrivals, steps);
        if (count > 0) {
            const Histogram traffic(std::move(steps));
            for (std::uint64_t each = 0; each < count; ++each)
                instants.push_back(
                    traffic.sample(choices.bits(Label{"arrival"}, SubjectKey{each})));
        }
    }
    for (std::uint64_t burst = 0; burst < bursts_of(arrivals); ++burst)
        for (std::uint64_t each = 0; each < arrivals.burst; ++each) {
            const std::uint64_t bits =
                choices.bits(Label{"burst"}, SubjectKey{burst * arrivals.burst + each});
            const auto within = static_cast<std::uint64_t>(arrivals.within.count()) + 1;
            instants.push_back(arrivals.every * static_cast<std::int64_t>(burst) +
                               sim::Duration{static_cast<std::int64_t>(sim::below(within, bits))});
        }
    std::ranges::sort(instants);
    return instants;
}

}  // namespace

std::uint64_t count_of(const Arrivals& arrivals) {
    if (!arrivals.instants.empty()) return arrivals.instants.size();
    std::uint64_t count = bursts_of(arrivals) * arrivals.burst;
    if (!arrivals.curve.empty()) count += curve_count(arrivals, steps_of(arrivals));
    return count;
}

sim::Duration end_of(const Arrivals& arrivals) {
    if (!arrivals.instants.empty()) return arrivals.instants.back();
    const std::uint64_t bursts = bursts_of(arrivals);
    if (bursts == 0) return arrivals.lasts;
    const sim::Duration last_burst = arrivals.every * static_cast<std::int64_t>(bursts - 1);
    return std::max(arrivals.lasts, last_burst + arrivals.within);
}

std::vector<Message> arriving_messages(const Workload& workload, std::uint32_t users,
                                       std::uint64_t seed) {
    const Choices choices(workload.arrivals.instants.empty() ? seed : of_every_trial);
    std::vector<Message> messages;
    for (const sim::Duration at : instants_of(workload.arrivals, choices)) {
        const auto number = static_cast<std::uint32_t>(messages.size() + 1);
        const auto session =
            session_of(workload, choices, number,
                       static_cast<std::uint32_t>(
                           1 + sim::below(std::max(workload.sessions, 1u),
                                          choices.bits(Label{"session"}, SubjectKey{number}))));
        messages.push_back({.number = number,
                            .user = 1 + (session - 1) % std::max(users, 1u),
                            .session = session,
                            .at = sim::at(at)});
    }
    give_contents(messages, workload, choices);
    return messages;
}

}  // namespace redeliver::scenarios
