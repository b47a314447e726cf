#include "tester/campaign/result/shard_merge.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/campaign/result/promise_rows.h"

namespace redeliver::tester {
namespace {

using ShardResults = std::vector<ShardResult>;

void merge_trials(const ShardResult& part, MergedShards& merged) {
    CampaignResult& whole = merged.campaign;
    const CampaignResult& own = part.campaign;
    whole.is_planned |= own.is_planned;
    whole.tried.insert(whole.tried.end(), own.tried.begin(), own.tried.end());
    for (const auto group : {&CampaignResult::starts, &CampaignResult::pairs}) {
        std::vector<Tried>& tried = (whole.*group).tried;
        tried.insert(tried.end(), (own.*group).tried.begin(), (own.*group).tried.end());
    }
    whole.pairs.planned += own.pairs.planned;
    whole.pairs.left_out += own.pairs.left_out;
    for (const auto time :
         {&Summary::seconds, &Summary::on_singles, &Summary::on_starts, &Summary::on_pairs})
        merged.summary.*time += part.summary.*time;
}

/// Tables list the steps in the order of the trials.
void sort_as_planned(const ShardResults& shards, CampaignResult& whole) {
    std::map<PlannedFault, std::size_t> positions;
    for (const ShardResult& part : shards)
        for (const PlannedFault& each : part.campaign.whole_plan)
            positions.emplace(each, positions.size());
    for (std::vector<Tried>* const trials : {&whole.tried, &whole.starts.tried})
        std::ranges::stable_sort(*trials, {},
                                 [&](const Tried& each) { return positions[each.fault]; });
}

/// A shard has only the branches that its own errors have led into.
EffectTable merged_table(const ShardResults& shards) {
    EffectTable whole;
    for (const ShardResult& part : shards) {
        const EffectTable& own = part.campaign.tables.front();
        for (const EffectTable::CoursePointer& course : own.courses)
            if (!std::ranges::contains(whole.courses, course->key, &Course::key))
                whole.courses.push_back(course);
        for (const auto& [branch, steps] : own.errors) whole.errors[branch].insert_range(steps);
        for (const auto& [row, events] : own.kills) whole.kills.emplace(row, events);
        whole.sources.append_range(own.sources);
    }
    return whole;
}

/// A stored site has only the key of its course. The baselines of two shards may differ.
void link_sites(CampaignResult& whole) {
    const std::vector<EffectTable::CoursePointer>& courses = whole.tables.front().courses;
    const auto link = [&](FaultSite& site) {
        if (!site.course) return;
        const auto course = std::ranges::find(courses, site.course->key, &Course::key);
        const bool fits = course != courses.end() && site.step < (*course)->steps.size() &&
                          site.position <= (*course)->effects.size();
        if (fits)
            site.course = *course;
        else
            site = FaultSite{site.family};
    };
    for (std::vector<Tried>* const trials : {&whole.tried, &whole.starts.tried, &whole.pairs.tried})
        for (Tried& tried : *trials) {
            link(tried.site);
            for (Breach& breach : tried.breaches) link(breach.site);
        }
}

/// Keeps one finding for each promise that a group of windows breaks: a confirmed one if there is
/// any, and the simplest of those. A shard has seen only some positions of each window.
void merge_findings(const ShardResults& shards, MergedShards& merged) {
    const auto rank = [](const Finding& each) {
        const PlannedFault first = each.plan.fault.value_or(PlannedFault());
        return std::tuple(!each.is_confirmed(), each.is_race(), faults_of(each.plan).size(),
                          strikes_at_start(each.plan), each.breach.service != first.at.service,
                          first.fault, each.breach.message);
    };
    const auto origins_of = [&](const auto& fits) {
        std::vector<MergedShards::Origin> origins;
        for (std::size_t shard = 0; shard < shards.size(); ++shard)
            for (std::size_t i = 0; i < shards[shard].campaign.findings.size(); ++i)
                if (fits(shards[shard].campaign.findings[i])) origins.push_back({shard, i});
        return origins;
    };
    const auto finding_at = [&](MergedShards::Origin origin) -> const Finding& {
        return shards[origin.shard].campaign.findings[origin.index];
    };
    const std::vector<WindowGroup> groups = window_groups(every_trial(merged.campaign));
    std::vector<std::pair<Finding, MergedShards::Origin>> all;
    const auto keep_best = [&](const std::vector<MergedShards::Origin>& origins,
                               const std::string& window_id, std::size_t extent) {
        if (origins.empty()) return;
        const auto best =
            std::ranges::min(origins, {}, [&](auto each) { return rank(finding_at(each)); });
        Finding& finding = all.emplace_back(finding_at(best), best).first;
        finding.window_id = window_id;
        finding.extent = static_cast<std::uint32_t>(extent);
        if (!window_id.empty()) add_windows(groups, merged.campaign.tables.front(), finding);
    };
    for (const PromiseInfo& info : every_promise()) {
        const Promise promise = info.promise;
        const auto is_in = [&](const WindowGroup& group, const Finding& each) {
            return each.breach.promise == promise && group.has(promise, each.plan);
        };
        for (const WindowGroup& group : groups)
            keep_best(origins_of([&](const Finding& each) { return is_in(group, each); }), group.id,
                      group.trials(promise).size());
        const auto without_window = origins_of([&](const Finding& each) {
            return each.breach.promise == promise &&
                   std::ranges::none_of(groups,
                                        [&](const auto& group) { return is_in(group, each); });
        });
        std::size_t extent = 0;
        for (const MergedShards::Origin origin : without_window)
            extent += finding_at(origin).extent;
        keep_best(without_window, "", extent);
    }
    std::ranges::stable_sort(all, {}, [](const auto& each) { return each.first.rank(); });
    for (auto& [finding, origin] : all) {
        merged.campaign.findings.push_back(std::move(finding));
        merged.finding_origins.push_back(origin);
    }
}

void merge_examples(const std::vector<Finding>& examples, std::size_t shard, MergedShards& merged) {
    const auto key = [](const Finding& each) {
        return std::pair(each.breach.promise, cell_of(each.plan));
    };
    std::vector<Finding>& all = merged.campaign.examples;
    for (std::size_t index = 0; index < examples.size() && all.size() < most_examples; ++index)
        if (std::ranges::count(all, key(examples[index]), key) == 0) {
            all.push_back(examples[index]);
            merged.example_origins.push_back({shard, index});
        }
}

std::vector<EndingGroup> merged_endings(const ShardResults& shards) {
    std::vector<EndingGroup> all;
    for (const ShardResult& part : shards)
        all.insert(all.end(), part.summary.endings.begin(), part.summary.endings.end());
    return grouped_endings(all);
}

/// The text of a gap without its list of names.
std::string gap_heading(const Gap& gap) {
    return gap.text.substr(0, gap.text.size() - listed(gap.names).size());
}

/// Each text once. One that only some shards have starts with their names.
template <class TextsOf>
std::vector<std::string> texts_by_shard(const ShardResults& shards, const TextsOf& texts_of) {
    using Entry = std::pair<std::string, std::set<std::string>>;
    std::vector<Entry> entries;
    for (const ShardResult& part : shards)
        for (const std::string& text : texts_of(part)) {
            if (text.empty()) continue;
            auto entry = std::ranges::find(entries, text, &Entry::first);
            if (entry == entries.end()) entry = entries.insert(entry, {text, {}});
            entry->second.insert(part.shard.text());
        }
    std::vector<std::string> texts;
    texts.reserve(entries.size());
    for (const auto& [text, names] : entries)
        texts.push_back(names.size() == shards.size()
                            ? text
                            : fmt::format("in shard{} {}, {}", names.size() > 1 ? "s" : "",
                                          listed(names), text));
    return texts;
}

std::vector<std::string> merged_notes(const ShardResults& shards, const CampaignResult& whole) {
    // These notes count trials, so they are made again for the whole.
    std::vector<std::string> notes = tolerance_notes(whole);
    const auto other_notes = [](const ShardResult& part) {
        std::vector<std::string> own = part.summary.notes;
        for (const std::string& note : tolerance_notes(part.campaign)) std::erase(own, note);
        return own;
    };
    for (std::string& note : texts_by_shard(shards, other_notes)) notes.push_back(std::move(note));
    return notes;
}

PlannedFault without_batch_names(PlannedFault fault) {
    fault.batch_names.clear();
    return fault;
}

/// Compares all plans with all trials. It does not rely on how the faults were assigned.
void account_for_plans(const ShardResults& shards, MergedShards& merged) {
    CampaignResult& whole = merged.campaign;
    std::set<PlannedFault> tried;
    for (const Tried& each : every_trial(whole))
        if (each.then.empty()) tried.insert(without_batch_names(each.fault));
    std::set<PlannedFault> untried;
    std::set<std::set<PlannedFault>> plans;
    for (const ShardResult& part : shards) {
        std::set<PlannedFault> plan;
        for (const PlannedFault& each : part.campaign.whole_plan)
            plan.insert(without_batch_names(each));
        std::ranges::set_difference(plan, tried, std::inserter(untried, untried.end()));
        if (part.campaign.is_planned) plans.insert(std::move(plan));
    }
    whole.planned = whole.tried.size();
    whole.starts.planned = whole.starts.tried.size();
    if (untried.empty()) return;
    std::set<std::string> steps;
    for (const PlannedFault& each : untried) {
        ++(strikes_at_start({.fault = each}) ? whole.starts.planned : whole.planned);
        steps.insert(each.at.name());
    }
    whole.untried.assign(untried.begin(), untried.end());
    const bool covers_a_plan = std::ranges::any_of(
        plans, [&](const auto& plan) { return std::ranges::includes(tried, plan); });
    merged.summary.gaps.push_back(
        {.kind = Gap::Kind::faults,
         .text =
             fmt::format("{} planned fault{} that no shard tried{}, at {}", untried.size(),
                         untried.size() > 1 ? "s" : "",
                         plans.size() > 1 ? " (the shards' baselines differ)" : "", listed(steps)),
         .prevents_pass = !covers_a_plan,
         .limits_result = covers_a_plan});
}

}  // namespace

std::vector<Gap> merged_gaps(const ShardResults& shards, bool is_planned) {
    struct Entry {
        std::string heading;
        Gap gap;
        std::size_t shards = 0;
    };
    std::vector<Entry> entries;
    for (const ShardResult& part : shards) {
        // Its only gap says that no fault was injected, which is not true of the whole.
        if (is_planned && !part.campaign.is_planned) continue;
        for (const Gap& gap : part.summary.gaps) {
            auto entry = std::ranges::find(entries, gap_heading(gap), &Entry::heading);
            if (entry == entries.end()) entry = entries.insert(entry, {gap_heading(gap), gap});
            ++entry->shards;
            entry->gap.prevents_pass |= gap.prevents_pass;
            entry->gap.limits_result |= gap.limits_result;
            if (gap.kind == Gap::Kind::option)
                std::erase_if(entry->gap.names,
                              [&](const std::string& name) { return !gap.names.contains(name); });
            else
                entry->gap.names.insert(gap.names.begin(), gap.names.end());
        }
    }
    std::vector<Gap> gaps;
    for (auto& [heading, gap, count] : entries) {
        const bool has_lost_all_names = gap.names.empty() && gap.text != heading;
        if (gap.kind == Gap::Kind::option && (count < shards.size() || has_lost_all_names))
            continue;
        gap.text = heading + listed(gap.names);
        gaps.push_back(std::move(gap));
    }
    return gaps;
}

MergedShards merge_shards(const std::vector<ShardResult>& shards) {
    MergedShards merged;
    for (const ShardResult& part : shards) merge_trials(part, merged);
    sort_as_planned(shards, merged.campaign);
    merged.campaign.tables = {merged_table(shards)};
    link_sites(merged.campaign);
    merge_findings(shards, merged);
    for (std::size_t i = 0; i < shards.size(); ++i)
        merge_examples(shards[i].campaign.examples, i, merged);
    const auto joined = [&](std::string Summary::*text) {
        const auto text_of = [&](const ShardResult& part) {
            return std::vector{part.summary.*text};
        };
        return fmt::format("{}", fmt::join(texts_by_shard(shards, text_of), "; "));
    };
    Summary& summary = merged.summary;
    summary.effects_from = joined(&Summary::effects_from);
    summary.stopped = joined(&Summary::stopped);
    summary.endings = merged_endings(shards);
    for (const ShardResult& part : shards) {
        for (const Question& question : part.summary.questions)
            add_question(summary.questions, question);
        summary.answered.insert(part.summary.answered.begin(), part.summary.answered.end());
        if (summary.ignored.empty()) summary.ignored = part.summary.ignored;
        add_promise_rows(part.summary.promises, summary.promises);
    }
    summary.notes = merged_notes(shards, merged.campaign);
    summary.gaps = merged_gaps(shards, merged.campaign.is_planned);
    account_for_plans(shards, merged);
    require_a_fault(merged.campaign, summary.gaps);
    summary.passes = std::ranges::all_of(shards, &Summary::passes, &ShardResult::summary) &&
                     std::ranges::none_of(summary.gaps, &Gap::prevents_pass);
    return merged;
}

}  // namespace redeliver::tester
