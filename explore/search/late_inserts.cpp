#include "explore/search/late_inserts.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>

#include "explore/search/other_keys.h"
#include "explore/trial/site.h"
#include "model/subjects.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

std::vector<Attempt> late_inserts_of(const Scenario& scenario, const std::vector<Message>& messages,
                                     const Recording& recording, std::uint64_t seed) {
    using namespace std::chrono_literals;
    if (system_of(scenario).script() == nullptr || messages.size() < 2) return {};
    std::vector<Message> sorted = messages;
    std::ranges::stable_sort(sorted, {}, &Message::at);
    const KeysApart two =
        find_keys_apart(scenario, sorted, seed).value_or(KeysApart{sorted, {0, 1}});
    const Message& slow = two.messages[two.pair.first];

    // By operation: how long after its arrival the slow message inserts, and when a loop polls.
    std::map<sim::OperationKind, Duration> inserts;
    std::map<sim::OperationKind, sim::Instant> polls;
    sim::Subject subject = sim::Subject::none;
    for (const Site& site : all_sites_of(recording)) {
        const std::string& name = recording.operations[site.address.operation];
        const sim::Instant at = recording.find(site.begun)->at;
        if (!model::is_run(site.address.subject)) {
            // A poll after all other messages leaves room to move the two.
            if (name.starts_with("SELECT ") && at > sorted.back().at + 1s)
                polls.try_emplace(site.address.operation, at);
        } else if (name.starts_with("INSERT ") &&
                   sim::number_of(site.address.subject) == slow.number) {
            subject = site.address.subject;
            inserts.try_emplace(site.address.operation, at - slow.at);
        }
    }

    std::vector<Attempt> attempts;
    for (const auto& [insert, after] : inserts)
        for (const auto& [poll, at] : polls) {
            Attempt& attempt = attempts.emplace_back(
                Attempt{.seed = seed, .plan = {.messages = two.messages, .faults = {}}});
            const sim::Instant first = std::max(at - after - 500ms, slow.at);
            attempt.plan.messages[two.pair.first].at = first;
            attempt.plan.messages[two.pair.second].at = first + 100ms;
            std::ranges::stable_sort(attempt.plan.messages, {}, &Message::at);
            sim::Fault& fault = attempt.plan.faults.emplace_back();
            fault.when = sim::AtStep{recording.operations[insert], recording.text(subject)};
            // It delays this request alone, and by less than the default timeout of a query.
            fault.what = sim::Latency{.by = 3s, .lasts = 1ms};
        }
    return attempts;
}

}  // namespace redeliver::scenarios
