#include "tester/campaign/result/operation_merge.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/campaign/result/promise_rows.h"
#include "tester/campaign/result/shard_merge.h"
#include "tester/evidence/values/changes.h"

namespace redeliver::tester {
namespace {

void add_campaign(const CampaignResult& own, CampaignResult& whole) {
    const auto append = [](auto& all, const auto& more) {
        all.insert(all.end(), more.begin(), more.end());
    };
    whole.is_finished &= own.is_finished;
    whole.planned += own.planned;
    whole.not_sampled += own.not_sampled;
    whole.without_faults.insert(own.without_faults.begin(), own.without_faults.end());
    append(whole.tables, own.tables);
    append(whole.tried, own.tried);
    append(whole.untried, own.untried);
    append(whole.failing_messages, own.failing_messages);
    append(whole.findings, own.findings);
    if (own.slowest && (!whole.slowest || own.slowest->delay() > whole.slowest->delay()))
        whole.slowest = own.slowest;
    for (const auto group : {&CampaignResult::pairs, &CampaignResult::random}) {
        (whole.*group).planned += (own.*group).planned;
        append((whole.*group).tried, (own.*group).tried);
    }
}

void add_summary(const Result& operation, Summary& whole) {
    const Summary& own = operation.summary;
    whole.passes &= own.passes;
    whole.seconds += own.seconds;
    whole.effects_from = own.effects_from;
    whole.ignored = own.ignored;
    add_promise_rows(own.promises, whole.promises);
    if (whole.stopped.empty() && !own.stopped.empty())
        whole.stopped = fmt::format("in {}, {}", operation.setup.operation.label, own.stopped);
    whole.answered.insert(own.answered.begin(), own.answered.end());
    whole.endings.insert(whole.endings.end(), own.endings.begin(), own.endings.end());
    for (const Question& question : own.questions) add_question(whole.questions, question);
    // These count trials, so they are made again for the whole.
    const std::vector<std::string> counts = tolerance_notes(operation.campaign.value());
    for (const std::string& note : own.notes)
        if (std::ranges::count(counts, note) + std::ranges::count(whole.notes, note) == 0)
            whole.notes.push_back(note);
}

std::vector<Gap> survey_gaps(const Result& whole, CampaignResult& campaign) {
    using State = FoundOperation::State;
    using Kind = Gap::Kind;
    using Weight = GapList::Weight;
    const FlowSurvey& survey = whole.survey.value();
    std::map<State, std::set<std::string>> untested;
    std::set<std::string> not_retried;
    std::set<std::string> alone;
    for (std::size_t i = 0; i < survey.operations.size(); ++i) {
        const std::string& label = survey.operations[i].operation.label;
        const Result& own = whole.operations.at(i);
        if (!own.campaign) {
            untested[survey.operations[i].state].insert(label);
            continue;
        }
        if (!own.setup.operation.is_idempotent &&
            std::ranges::count(own.campaign->whole_plan, Fault::request_retried,
                               &PlannedFault::fault) == 0)
            not_retried.insert(label);
        if (!own.setup.operation.has_second_customer) alone.insert(label);
    }
    campaign.is_finished &= untested[State::chosen].empty();
    GapList gaps;
    gaps.list(Kind::inputs, Weight::prevents_pass, untested[State::chosen],
              "operations without a verdict");
    gaps.list(Kind::inputs, Weight::prevents_pass, untested[State::untestable],
              "operations without a baseline (leave one out with --ignore)");
    gaps.list(Kind::inputs, Weight::limits_result, untested[State::left_out],
              "operations that you have left out");
    gaps.list(Kind::inputs, Weight::limits_result, survey.unreached,
              "queues, topics and services in which no flow has caused a step");
    gaps.list(Kind::inputs, Weight::limits_result, untested[State::refused],
              "requests that never succeed in a flow");
    gaps.list(Kind::inputs, Weight::listed, survey.refused, "requests that fail in their flow");
    gaps.list(Kind::inputs, Weight::listed, survey.read_only,
              "requests that write nothing that is compared");
    gaps.list(Kind::inputs, Weight::listed, survey.repeats,
              "requests that look like an earlier one");
    gaps.list(Kind::faults, Weight::listed, not_retried,
              "retries of requests without a key (use --with request-retried)");
    gaps.list(Kind::faults, Weight::listed, alone,
              "races of two customers, because a second run of the flow fails, or sends the same "
              "request (use {key} in that)");
    gaps.list(Kind::faults, Weight::listed, survey.apart,
              "overlaps of operations that change the same table");
    if (campaign.not_sampled > 0) gaps.all.push_back(sample_gap(campaign.not_sampled));
    return gaps.all;
}

}  // namespace

FoundOperation::State choose_operation(const Options& options, const std::string& label,
                                       std::size_t index) {
    using State = FoundOperation::State;
    // A pattern of --ignore is about tables, so only the whole name leaves an operation out.
    if (std::ranges::count(options.setup.ignored, label) > 0 ||
        (!options.operations.empty() && !is_ignored(options.operations, label)))
        return State::left_out;
    const Shard shard = options.shard.value_or(Shard());
    return index % shard.count + 1 == shard.index ? State::chosen : State::in_other_shard;
}

void refuse_unknown_operations(const Options& options, const FlowSurvey& survey) {
    std::vector<std::string> labels;
    labels.reserve(survey.operations.size());
    for (const FoundOperation& each : survey.operations)
        if (each.state != FoundOperation::State::refused) labels.push_back(each.operation.label);
    for (const std::string& pattern : options.operations)
        if (std::ranges::none_of(
                labels, [&](const std::string& label) { return is_ignored({pattern}, label); }))
            throw NotTestable(fmt::format("--operation: found '{}', expected one of: {}", pattern,
                                          fmt::join(labels, ", ")));
    if (std::ranges::count(survey.operations, FoundOperation::State::left_out,
                           &FoundOperation::state) == std::ssize(labels))
        throw NotTestable("--ignore leaves out every operation, so there is nothing to test");
}

bool has_confirmed_finding(const Result& result) {
    return result.campaign &&
           std::ranges::any_of(result.campaign->findings, &Finding::is_confirmed);
}

void merge_operations(Result& whole, bool is_shard) {
    CampaignResult& campaign = whole.campaign.emplace();
    Summary& summary = whole.summary;
    campaign.is_planned = campaign.is_finished = summary.passes = true;
    summary.promises.clear();
    // An operation that was left out may need any line of the accept file.
    const bool is_partial = std::ranges::contains(
        whole.survey.value().operations, FoundOperation::State::left_out, &FoundOperation::state);
    std::vector<ShardResult> parts;
    for (const Result& each : whole.operations) {
        if (!each.campaign) continue;
        add_campaign(*each.campaign, campaign);
        add_summary(each, summary);
        ShardResult& part = parts.emplace_back(ShardResult{.summary = each.summary});
        std::erase_if(part.summary.gaps, [&](const Gap& gap) {
            return gap.text == sample_gap(each.campaign->not_sampled).text ||
                   (is_partial && gap.text.starts_with(unused_lines_text));
        });
    }
    summary.endings = grouped_endings(summary.endings);
    for (std::string& note : tolerance_notes(campaign)) summary.notes.push_back(std::move(note));
    summary.gaps = survey_gaps(whole, campaign);
    for (Gap& gap : merged_gaps(parts, false)) summary.gaps.push_back(std::move(gap));
    if (!is_shard) require_a_fault(campaign, summary.gaps);
    summary.passes &= std::ranges::none_of(summary.gaps, &Gap::prevents_pass);
}

}  // namespace redeliver::tester
