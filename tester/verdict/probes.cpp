// Whether a service that has survived a fault still works.

#include <algorithm>

#include "tester/durations.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

std::string what_it_lacks(const ApplicationResult& probe) {
    if (!probe.request_failure.empty()) return "the request fails: " + probe.request_failure;
    return probe.differences.empty() ? "it has no effect"
                                     : difference_text(probe.differences.front());
}

/// The first step that is missing shows who is deaf. Later services may have got no work.
void blame_deaf_service(const Record& probe, const std::vector<DeafWorker>& alive,
                        const std::vector<Step>& steps, Record& record) {
    const Step& missing = *std::ranges::find_if(
        steps.begin(), steps.end() - 1,
        [&](const Step& step) { return std::ranges::count(probe.steps, step) == 0; });
    const auto last_event = [&] { return record.events.empty() ? Event() : record.events.back(); };
    // The page shows the last of those requests.
    const std::chrono::microseconds start = last_event().at + timing::event_gap;
    for (Event event : probe.events) {
        event.at += start;
        if (event.kind == Event::Kind::published) event.what += " again, with a new key";
        if (event.kind != Event::Kind::compared) record.events.push_back(std::move(event));
    }
    for (DeafWorker worker : alive) {
        if (worker.service != missing.service) continue;
        worker.lacked = what_it_lacks(probe.application.value());
        worker.takes_work = std::ranges::count(probe.steps, missing.service, &Step::service) > 0;
        record.events.push_back({.kind = Event::Kind::deaf,
                                 .at = last_event().at + timing::event_gap,
                                 .who = worker.name,
                                 .what = "is alive, and does not do its part of further requests",
                                 .broker_time = last_event().broker_time});
        record.deaf.push_back(std::move(worker));
    }
}

}  // namespace

/// The last attempt is slow, because time moves timer by timer. It is left out if it has failed
/// after another fault with the very steps that this attempt has.
bool Verdicts::shows_known_deafness(const Observation& probe) const {
    if (probe.alive.empty() ||
        evidence_.find(Purpose::probe, probe.parent, probe.index + 1) != nullptr)
        return false;
    return std::ranges::any_of(evidence_.with(Purpose::probe), [&](const Observation* other) {
        return other->plan.confirms && !other->is_undecided() &&
               std::ranges::is_permutation(other->record.steps, probe.record.steps) &&
               !is_served(assessed(*other), evidence_.facts.steps);
    });
}

/// The data of one request shows nothing about the next. So a service that has seen an error must
/// serve another one. A pool may hold broken connections, each of which fails once.
void Verdicts::check_deafness(const Observation& trial, Record& record) const {
    constexpr std::uint32_t attempts = 3;
    const ApplicationFacts& facts = evidence_.facts;
    if (!trial.has_disturbed_process || facts.needs_fresh_processes || !record.ended.empty())
        return;
    // The retry was such a request.
    if (trial.plan.has(Fault::request_retried) && trial.result().request_failure.empty()) return;
    bool is_hidden = false;
    for (std::uint32_t i = 0; i < attempts; ++i) {
        const bool is_last = i + 1 == attempts;
        const Observation& probe =
            require({Purpose::probe, trial.id, i, {.confirms = is_last, .is_probe = true}});
        const Record seen = assessed(probe);
        if (seen.ending == Record::Ending::undecided || is_served(seen, facts.steps)) return;
        is_hidden |= probe.has_stopped_replica;
        if (!is_last && (trial.plan.confirms || !shows_known_deafness(probe))) continue;
        if (!facts.steps.empty()) blame_deaf_service(seen, probe.alive, facts.steps, record);
        break;
    }
    record.is_deafness_hidden = is_hidden;
}

}  // namespace redeliver::tester
