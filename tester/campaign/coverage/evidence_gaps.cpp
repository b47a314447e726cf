#include "tester/campaign/coverage/evidence_gaps.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/overlap.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/verdict/endings/blind_spots.h"
#include "tester/verdict/endings/stale_keys.h"
#include "tester/world/writes/file_writes.h"

namespace redeliver::tester {
namespace {

using GapWeight = GapList::Weight;

std::set<std::string> temporary_data_of(const Reference& reference, const ApplicationFacts& facts) {
    std::set<std::string> names;
    for (const TrialWrites& trial : reference.evidence().baselines)
        names.insert(trial.temporary_places.begin(), trial.temporary_places.end());
    for (const Step& step : facts.steps)
        if (step.command.starts_with("PUBLISH")) names.insert(step.command);
    return names;
}

std::set<std::string> uncompared_files(const ApplicationFacts& facts, const Setup& setup) {
    std::map<std::string, std::set<std::string>> by_shape;
    for (const std::string& path : facts.changed_files) {
        const auto names_it = [&](const std::string& pattern) {
            return matches_file(pattern, path);
        };
        if (std::ranges::none_of(setup.compared_files, names_it) &&
            std::ranges::none_of(setup.ignored, names_it))
            by_shape[masked(path)].insert(path);
    }
    std::set<std::string> names;
    for (const auto& [shape, paths] : by_shape)
        names.insert(paths.size() == 1 ? *paths.begin() : shape);
    return names;
}

void list_overlaps(const Evidence& evidence, const Setup& setup, GapList& gaps) {
    std::map<std::string, bool> is_reached;
    std::map<std::string, bool> is_job_reached;
    for (const Observation& trial : evidence.trials()) {
        if (!trial.plan.has(Fault::requests_overlap) || !trial.record.was_struck ||
            trial.is_undecided())
            continue;
        const Step& held = trial.plan.fault.value().at;
        const Reach reach = reach_of_rival(trial.record, held);
        is_reached[held.service] |= reach != Reach::none;
        // The second request may reach a service long before its job starts there.
        if (const auto traits = trial.record.traits.find(held);
            traits != trial.record.traits.end() && traits->second.is_job)
            is_job_reached[held.service] |= reach == Reach::step;
    }
    std::set<std::string> alone;
    for (const auto& [service, is_met] : is_reached)
        if (!is_met) alone.insert(service);
    gaps.list(Gap::Kind::faults, GapWeight::listed, alone,
              "races in services that the second request never reached while the first was held");
    std::set<std::string> with_lone_jobs;
    for (const auto& [service, is_met] : is_job_reached)
        if (!is_met && !alone.contains(service)) with_lone_jobs.insert(service);
    gaps.list(Gap::Kind::faults, GapWeight::listed, with_lone_jobs,
              "races between jobs, because the second job never came to the step at which the "
              "first was held");
    if (setup.has_flows()) return;
    if (!is_reached.empty() && !(setup.compares_data() && setup.has_keyed_request()))
        gaps.add(Gap::Kind::faults, GapWeight::listed,
                 setup.compares_data()
                     ? "overlaps with different keys (put {key} into --request)"
                     : "overlaps with different keys, because an option names the effects");
    // Each key gets its own --prepare, and the same key may make a copy harmless.
    if (!is_reached.empty() && setup.prepare && setup.has_keyed_request())
        gaps.add(Gap::Kind::faults, GapWeight::listed,
                 "overlaps of two different requests after one --prepare, such as two transfers "
                 "from one account (use --flow)");
}

void list_uncompared(const Reference& reference, const ApplicationFacts& facts, const Setup& setup,
                     const AllSeries& recurring, GapList& gaps) {
    const auto list = [&](GapWeight weight, std::set<std::string> names, std::string_view which) {
        std::erase_if(names, [&](const std::string& name) {
            const bool is_in_queue =
                weight != GapWeight::prevents_pass && library_of(reference.roles(), name);
            return is_ignored(setup.ignored, name) || is_in_queue;
        });
        gaps.list(Gap::Kind::effects, weight, std::move(names), which);
    };
    if (!why_nothing_is_compared(reference, facts, setup).empty())
        gaps.add(Gap::Kind::effects, GapWeight::prevents_pass,
                 "--ignore leaves no data to compare");
    BlindSpots blind = blind_spots_of(reference);
    for (const std::string& name : std::exchange(blind.serious, {})) {
        const auto answer = setup.claims.find(claim_text(Claim::unchecked, name));
        const bool is_accepted = (answer != setup.claims.end() && answer->second) ||
                                 best_effort_answer(setup.claims, name);
        (is_accepted ? blind.others : blind.serious).insert(name);
    }
    list(
        GapWeight::prevents_pass, blind.serious,
        "a lost or repeated insert or increment would not be noticed in these (to accept that, add "
        "'yes  NAME may stay unchecked' to the accept file)");
    list(GapWeight::limits_result, blind.others, "the loss or repeat of some writes to");
    std::set<std::string> background = reference.background().places();
    std::set<std::string> watched;
    for (const Series& each : recurring)
        if (!setup.is_scheduled) watched.insert(each.place);
    for (const std::string& place : watched) background.erase(place);
    list(GapWeight::limits_result, watched, "faults during the recurring work (use --scheduled)");
    // The runs under test write to these too, so they do get faults.
    for (const RowPattern& row : reference.required())
        if (setup.is_scheduled) background.erase(row.place);
    list(GapWeight::limits_result, background,
         setup.is_scheduled
             ? "writes between the scheduled runs, which get no faults and are not compared"
             : "scheduled writes, which get no faults and are not compared (use --scheduled)");
    list(GapWeight::limits_result, reference.doubtful(),
         "whether the baseline's equal rows are intended");
    std::set<std::string> temporary = temporary_data_of(reference, facts);
    const std::set<std::string> caches = invalidated_places(reference);
    for (const std::string& place : caches) temporary.erase(place);
    list(GapWeight::limits_result, caches,
         "a race in which a read refills these keys with old data, and old values that expire "
         "within the horizon");
    list(GapWeight::limits_result, temporary, "data that expires or is temporary (use --check)");
    list(GapWeight::limits_result, uncompared_files(facts, setup),
         "changed files (use --compare-file)");
    list(GapWeight::listed, reference.unstable(),
         "the words and numbers that vary between trials without faults");
    const std::vector<Write>& writes = reference.evidence().baselines.back().writes;
    for (const std::string& pattern : setup.compared_files)
        if (std::ranges::count(writes, "file " + pattern, &Write::place) == 0)
            gaps.add(Gap::Kind::effects, GapWeight::limits_result,
                     fmt::format("--compare-file {}, which the baseline does not change", pattern));
    gaps.list(Gap::Kind::servers, GapWeight::limits_result,
              {setup.relays.begin(), setup.relays.end()}, "the data of the servers at the ports");
}

void list_probes(const Evidence& evidence, GapList& gaps) {
    if (const std::set<std::string>& failures = evidence.facts.own_failures; !failures.empty())
        return gaps.add(Gap::Kind::database, GapWeight::prevents_pass, *failures.begin());
    if (evidence.facts.needs_fresh_processes)
        return gaps.add(Gap::Kind::faults, GapWeight::limits_result,
                        "whether services still take work after a fault, because their data cannot "
                        "be restored while they run, or "
                        "they then answer differently");
    std::set<std::string> reasons;
    for (const Observation* const probe : evidence.with(Purpose::probe))
        if (probe->is_undecided()) reasons.insert(probe->record.why);
    if (!reasons.empty())
        gaps.add(Gap::Kind::faults, GapWeight::limits_result,
                 "whether services still take work after some faults, because " + *reasons.begin());
}

}  // namespace

void GapList::add(Gap::Kind kind, Weight weight, std::string text) {
    all.push_back(
        {kind, std::move(text), weight == Weight::prevents_pass, weight == Weight::limits_result});
}

void GapList::list(Gap::Kind kind, Weight weight, std::set<std::string> names,
                   std::string_view which) {
    if (names.erase("") > 0) names.insert("the worker");
    if (names.empty()) return;
    add(kind, weight, fmt::format("{}: {}", which, listed(names)));
    all.back().names = std::move(names);
}

std::vector<Gap> evidence_gaps(const Evidence& evidence, const Setup& setup) {
    GapList gaps;
    list_overlaps(evidence, setup, gaps);
    const auto has_ended_early = [&](const Observation& trial) {
        return trial.is_cut_short && evidence.find(Purpose::own_horizon, trial.id) == nullptr;
    };
    if (std::ranges::any_of(evidence.trials(), has_ended_early))
        gaps.add(Gap::Kind::faults, GapWeight::listed,
                 "a late timer that the next request cancels, in trials that have ended early (use "
                 "--exhaustive)");
    const auto has_pause = [](const Observation& trial) {
        return std::ranges::count(trial.record.events, Event::Kind::resumed, &Event::kind) > 0;
    };
    if (setup.within && std::ranges::any_of(evidence.trials(), has_pause))
        gaps.add(Gap::Kind::faults, GapWeight::limits_result,
                 "--within in trials that pause a process or hold a request, and so how soon a "
                 "replica takes over");
    const References references(evidence, setup);
    if (const References::Pointer reference = references.baseline())
        list_uncompared(*reference, evidence.facts, setup, references.schedule().recurring, gaps);
    if (!setup.is_scheduled)
        list_probes(evidence, gaps);
    else if (const Observation* const watch = evidence.find(Purpose::schedule, 0))
        gaps.add(Gap::Kind::inputs, GapWeight::limits_result,
                 fmt::format(
                     "any request to the services, and any job that writes nothing in its first {}",
                     time_text(length_of(watch->writes()))));
    return gaps.all;
}

std::string why_nothing_is_compared(const Reference& reference, const ApplicationFacts& facts,
                                    const Setup& setup) {
    if (!reference.required().empty() || !setup.checks.empty()) return {};
    std::set<std::string> left_out = reference.background().places();
    left_out.merge(reference.unstable());
    left_out.merge(temporary_data_of(reference, facts));
    for (const Write& write : reference.evidence().baselines.back().writes)
        if (is_ignored(setup.ignored, write.place))
            left_out.insert(write.place);
        else if (const JobLibrary* const library = library_of(reference.roles(), write.place))
            left_out.insert(fmt::format("{} as the storage of {}", write.place, library->name));
    const std::set<std::string> files = uncompared_files(facts, setup);
    return fmt::format(
        "without any fault, the {} changes no data that redeliver compares{}: name "
        "the database with --postgres, --mysql, --mongodb or --sqlite{}",
        setup.is_scheduled    ? "scheduled run"
        : setup.has_request() ? "request"
                              : "message",
        left_out.empty() ? "" : fmt::format(" (left out: {})", listed(left_out)),
        files.empty() ? "" : ", or one of these files with --compare-file: " + listed(files));
}

}  // namespace redeliver::tester
