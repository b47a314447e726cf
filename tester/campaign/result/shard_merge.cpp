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

#include "tester/campaign/confirming/trial_groups.h"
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

/// Keeps one finding for each cause: a confirmed one if there is any, and the simplest
/// of those.
void merge_findings(const std::vector<Finding>& findings, std::size_t shard,
                    const std::vector<Cause>& causes, MergedShards& merged) {
    const auto rank = [](const Finding& each) {
        const PlannedFault first = each.plan.fault.value_or(PlannedFault());
        return std::tuple(!each.is_confirmed(), each.is_race(), faults_of(each.plan).size(),
                          strikes_at_start(each.plan), each.breach.service != first.at.service,
                          first.fault, each.breach.message);
    };
    const auto slot_of = [&](const Finding& each) {
        const Promise promise = each.breach.promise;
        const auto is_its_cause = [&](const Cause& cause) {
            return cause.promise == promise && cause.has(each.plan);
        };
        return std::tuple(promise, theme_of(each.plan, promise),
                          std::ranges::find_if(causes, is_its_cause));
    };
    std::vector<Finding>& all = merged.campaign.findings;
    for (std::size_t index = 0; index < findings.size(); ++index) {
        const Finding& finding = findings[index];
        const auto same = std::ranges::find(all, slot_of(finding), slot_of);
        if (same == all.end()) {
            all.push_back(finding);
            merged.finding_origins.push_back({shard, index});
            continue;
        }
        const std::uint32_t extent = same->extent + finding.extent;
        if (rank(finding) < rank(*same)) {
            *same = finding;
            merged.finding_origins[static_cast<std::size_t>(same - all.begin())] = {shard, index};
        }
        same->extent = extent;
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
    // A shard has seen only some moments of each stretch.
    std::vector<Tried> trials = merged.campaign.tried;
    for (Tried& each : trials)
        if (each.outcome != Tried::Outcome::broken) each.breaches.clear();
    const std::vector<Cause> causes = causes_of(trials, {});
    for (std::size_t i = 0; i < shards.size(); ++i) {
        merge_findings(shards[i].campaign.findings, i, causes, merged);
        merge_examples(shards[i].campaign.examples, i, merged);
    }
    for (Finding& finding : merged.campaign.findings)
        for (const Cause& cause : causes)
            if (cause.promise == finding.breach.promise && cause.has(finding.plan))
                finding.other_faults = cause.faults_besides(finding.plan);
    sort_as_planned(shards, merged.campaign);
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
