#include "tester/trial/flows/candidates.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

/// The same request in the second run. Null if a poll or a race has shifted the requests.
const HttpCall* twin_of(const HttpCall& call, const FlowRun& first, const FlowRun& second) {
    const auto alike_in = [&](const FlowRun& run) {
        std::vector<const HttpCall*> alike;
        for (const HttpCall& each : run.calls)
            if (each.request.method == call.request.method &&
                each.path().size() == call.path().size())
                alike.push_back(&each);
        return alike;
    };
    const std::vector<const HttpCall*> own = alike_in(first);
    const std::vector<const HttpCall*> others = alike_in(second);
    const bool recurs = std::ranges::count(others, call.path(), &HttpCall::path) > 0;
    if (recurs || own.size() != others.size()) return nullptr;
    return others.at(static_cast<std::size_t>(std::ranges::find(own, &call) - own.begin()));
}

std::string operation_name(const HttpCall& call, const HttpCall* twin, const std::string& key) {
    std::vector<std::string> segments = call.path();
    for (std::size_t i = 0; i < segments.size(); ++i) {
        std::string& segment = segments[i];
        const bool is_number =
            !segment.empty() && segment.find_first_not_of("0123456789") == std::string::npos;
        if (is_number || !ids_in(segment).empty() || segment.contains(key) ||
            (twin != nullptr && twin->path().at(i) != segment))
            segment = any_id;
    }
    return fmt::format("{} {}", call.request.method, fmt::join(segments, "/"));
}

}  // namespace

std::vector<Candidate> candidates_of(std::uint32_t flow, const FlowRun& first,
                                     const FlowRun& second) {
    constexpr int most_rounds = 2;
    std::vector<Candidate> candidates;
    std::map<std::string, int> rounds;
    for (auto call = first.calls.begin(); call != first.calls.end(); ++call) {
        if (call->is_safe() && !call->has_changed_data) continue;
        const std::string name = operation_name(*call, twin_of(*call, first, second), first.key);
        const bool is_later_round =
            ++rounds[fmt::format("{} {} {}", name, call->status(), masked(call->request.body))] >
            most_rounds;
        const auto occurrence =
            std::count_if(first.calls.begin(), call + 1,
                          [&](const HttpCall& each) { return each.has_name(name); });
        candidates.push_back(
            {{flow, name, static_cast<std::uint32_t>(occurrence)}, &*call, is_later_round});
    }
    return candidates;
}

}  // namespace redeliver::tester
