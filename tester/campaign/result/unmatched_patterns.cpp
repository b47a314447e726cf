#include "tester/campaign/result/unmatched_patterns.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/values/changes.h"
#include "tester/world/writes/file_writes.h"

namespace redeliver::tester {
namespace {

std::set<std::string> written_names(const Evidence& evidence) {
    std::set<std::string> names;
    for (const Observation& trial : evidence.trials()) {
        if (!trial.record.application || !trial.result().writes) continue;
        names.insert(trial.writes().temporary_places.begin(),
                     trial.writes().temporary_places.end());
        for (const Write& write : trial.writes().writes) {
            names.insert(write.place);
            for (const std::string& column : changed_columns(write))
                names.insert(write.place + "." + column);
        }
    }
    for (const Step& step : evidence.facts.steps) names.insert(step.command);
    return names;
}

}  // namespace

std::set<std::string> unmatched_patterns(const Setup& setup, const Evidence& evidence,
                                         const std::set<std::string>& servers) {
    if (setup.ignored.empty()) return {};
    std::set<std::string> names = written_names(evidence);
    names.insert(servers.begin(), servers.end());
    std::set<std::string> unmatched;
    for (const std::string& pattern : setup.ignored) {
        const auto is_file = [&](const auto& path) { return matches_file(pattern, path); };
        const auto is_place = [&](const auto& name) { return is_ignored({pattern}, name); };
        const bool may_be_operation = setup.has_flows() && pattern.contains('/');
        if (!may_be_operation && !detail_of(pattern) && std::ranges::none_of(names, is_place) &&
            std::ranges::none_of(evidence.facts.changed_files, is_file))
            unmatched.insert(fmt::format("'{}'", pattern));
    }
    return unmatched;
}

}  // namespace redeliver::tester
