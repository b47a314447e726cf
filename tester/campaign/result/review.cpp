#include "tester/campaign/result/review.h"

#include <algorithm>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/campaign/coverage/evidence_gaps.h"
#include "tester/campaign/result/failed_baseline.h"
#include "tester/campaign/result/promise_rows.h"
#include "tester/campaign/result/unmatched_patterns.h"
#include "tester/campaign/state/internal_error.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/values/job_libraries.h"

namespace redeliver::tester {
namespace {

/// The run has ended before it had a plan.
struct NoBaseline : std::exception {};

std::string missing_text(const std::vector<TrialPlan>& missing,
                         const std::vector<Finding>& findings) {
    if (!missing.empty())
        return fmt::format(
            "the verdict needs trials that were not run, for {}{}", trial_name(missing.front()),
            missing.size() > 1 ? fmt::format(" and {} more", missing.size() - 1) : "");
    const auto unconfirmed = std::ranges::find(findings, 0U, &Finding::tries);
    if (unconfirmed == findings.end()) return {};
    return "the verdict needs a trial that was not run, to confirm " +
           trial_name(unconfirmed->plan);
}

void list_answers(const CampaignResult& campaign, const UserAnswers& answers, Summary& summary) {
    const std::set<std::string> needed = claims_of(campaign);
    std::set<std::string> needless;
    for (const auto& [claim, is_true] : answers) {
        if (!is_true) continue;
        // These two take effect without any difference that they would excuse.
        const Claim kind = claim_in(claim)->claim;
        if (needed.contains(claim) || kind == Claim::unchecked || kind == Claim::idempotency_key)
            summary.answered.insert(claim);
        else
            needless.insert(fmt::format("'{}'", claim));
    }
    // A trial that has a violation or no verdict may need them once it is repaired.
    const bool is_settled =
        campaign.is_finished && campaign.findings.empty() &&
        std::ranges::count(every_trial(campaign), Tried::Outcome::undecided, &Tried::outcome) == 0;
    if (needless.empty() || !is_settled) return;
    summary.gaps.push_back({.kind = Gap::Kind::option,
                            .text = "these answers were not needed: " + listed(needless),
                            .names = needless});
}

void add_open_horizons(const StoredRun& run, std::vector<Gap>& gaps) {
    const Verdicts verdicts(*run.evidence, run.setup);
    const auto open = std::ranges::count_if(
        run.campaign, [&](TrialId trial) { return verdicts.lacks_horizon(trial); });
    if (open > 0)
        gaps.push_back({.kind = Gap::Kind::faults,
                        .text = fmt::format("late work after {} of the trials, because the horizon "
                                            "that they share has not passed",
                                            open),
                        .prevents_pass = true});
}

void list_other_writes(const StoredRun& run, CampaignResult& campaign, std::vector<Gap>& gaps) {
    using Weight = GapList::Weight;
    OtherWrites::Coverage places = OtherWrites(*run.evidence, run.setup).coverage();
    const UserAnswers& answers = run.setup.claims;
    std::set<std::string> denied;
    for (const std::string& place : places.varying_totals) {
        if (best_effort_answer(answers, place)) continue;
        const std::string claim = claim_text(Claim::unchecked, place);
        if (answers.contains(claim) && !answers.at(claim))
            denied.insert(place);
        else
            campaign.baseline_assumptions.insert(
                {place, claim,
                 fmt::format("all messages add to {} by amounts that vary, so a lost update there "
                             "cannot be seen (give them the same amount with --message)",
                             place)});
    }
    GapList list;
    list.list(Gap::Kind::effects, Weight::prevents_pass, denied,
              "lost updates of totals that grow by varying amounts");
    list.list(Gap::Kind::effects, Weight::limits_result, places.unchecked,
              "lost or repeated writes in keys that expire, or where messages differ in what they "
              "leave");
    places.with_losses.merge(places.with_repeats);
    list.list(Gap::Kind::effects, Weight::listed, places.with_losses,
              "wrong values that no lost or repeated write explains");
    if (!places.with_losses.empty()) list.all.back().is_general = true;
    gaps.append_range(list.all);
}

void list_unmatched(const StoredRun& run, std::vector<Gap>& gaps) {
    const std::set<std::string> patterns =
        unmatched_patterns(run.setup, *run.evidence, run.usage.other_servers);
    if (!patterns.empty())
        gaps.push_back({.kind = Gap::Kind::option,
                        .text = "these patterns of --ignore match nothing that a trial has written "
                                "(name a place as the baseline does, such as 'Redis hits'): " +
                                listed(patterns),
                        .names = patterns});
}

void list_libraries(const StoredRun& run, Summary& summary) {
    const References::Pointer reference = References(*run.evidence, run.setup).baseline();
    if (!reference) return;
    for (const JobLibrary* const library : reference->roles().libraries)
        if (std::string note = fmt::format(
                "the storage of {} counts as a queue: its counters and events are not compared",
                library->name);
            !std::ranges::contains(summary.notes, note))
            summary.notes.push_back(std::move(note));
}

}  // namespace

StoredTrials::StoredTrials(const StoredRun& run) : verdicts_(*run.evidence, run.setup) {
    for (const TrialId id : run.campaign)
        entries_.emplace(run.evidence->at(id).plan.fault, Entry{&run.evidence->at(id)});
}

bool StoredTrials::has(const TrialPlan& plan) {
    for (auto [at, end] = entries_.equal_range(plan.fault); at != end; ++at) {
        Entry& entry = at->second;
        if (entry.trial->plan != plan) continue;
        entry.is_read = true;
        if (entry.verdict) return true;
        Verdict verdict = verdicts_.of(entry.trial->id);
        if (!std::holds_alternative<Record>(verdict)) continue;
        entry.verdict = std::get<Record>(std::move(verdict));
        return true;
    }
    return false;
}

bool StoredTrials::has_unread() const {
    return std::ranges::any_of(entries_, [](const auto& each) {
        const TrialPlan& plan = each.second.trial->plan;
        return plan.fault && plan.processes == Processes::kept && !each.second.is_read;
    });
}

Record StoredTrials::take(const TrialPlan& plan) {
    const auto [first, end] = entries_.equal_range(plan.fault);
    const auto at = std::find_if(first, end, [&](const auto& each) {
        return each.second.verdict && each.second.trial->plan == plan;
    });
    sim::ensure(at != end, "only a trial that is there is taken");
    return std::move(entries_.extract(at).mapped().verdict).value();
}

std::optional<Record> StoredTrials::unfinished(const TrialPlan& plan) const {
    for (auto [at, end] = entries_.equal_range(plan.fault); at != end; ++at) {
        if (at->second.trial->plan != plan) continue;
        Record record = verdicts_.assessed(plan, at->second.trial->record);
        const std::vector<TableDifference>& differences = record.application.value().differences;
        record.ending = Record::Ending::undecided;
        record.why = (ending_in(record).rows.empty() ? "the data is right"
                                                     : difference_text(differences.front())) +
                     ", but the further trials that check this were not run";
        return record;
    }
    return {};
}

CampaignPlan plan_again(const StoredRun& run, const KnownBreaches& known, bool lists_everything) {
    CampaignPlan plan = run.plan;
    plan.known = known;
    plan.lists_everything = lists_everything;
    plan.shard = {run.shard.value_or(Shard()), plan.faults, run.setup.messages, plan.is_exhaustive};
    plan.limits_long_outages = [&run] { return run.limits_long_outages; };
    plan.claims_too_early = [&run] { return run.claims_too_early; };
    return plan;
}

Summary summarize(const StoredRun& run, const CampaignPlan& plan, CampaignResult& campaign) {
    Summary summary = run.summary;
    Usage usage = run.usage;
    const bool is_of_application = run.evidence && run.setup.is_application();
    if (is_of_application) {
        usage.own_gaps.append_range(evidence_gaps(*run.evidence, run.setup));
        add_open_horizons(run, usage.own_gaps);
    } else if (run.evidence) {
        list_other_writes(run, campaign, usage.own_gaps);
    }
    summary.gaps = gaps_of(campaign, plan, run.setup, usage, run.faults_left_out);
    std::vector<PlannedFault> ignored;
    for (const PlannedFault& fault : plan.shard.select(campaign.whole_plan, ignored))
        if (std::ranges::count(
                strikes_at_start({.fault = fault}) ? campaign.starts.tried : campaign.tried, fault,
                &Tried::fault) == 0)
            campaign.untried.push_back(fault);
    ask_about_failed_baseline(run, campaign, summary.gaps);
    summary.questions = raise_questions(campaign, run.setup.claims);
    list_answers(campaign, run.setup.claims, summary);
    if (is_of_application) list_libraries(run, summary);
    if (is_of_application) list_unmatched(run, summary.gaps);
    summary.ignored = run.setup.ignored;
    if (!run.shard && !run.setup.has_flows()) require_a_fault(campaign, summary.gaps);
    summary.passes = passes(campaign, summary.gaps) && summary.questions.empty();
    summary.endings = endings_of(campaign, plan.known);
    const std::vector<std::string> notes = tolerance_notes(campaign);
    summary.notes.insert(summary.notes.begin(), notes.begin(), notes.end());
    explain_findings(campaign);
    summary.promises = promise_rows(run, campaign, summary);
    return summary;
}

Result review(const StoredRun& run, const KnownBreaches& known, bool lists_everything) {
    Result result = {.setup = run.setup, .broker = run.broker, .effect_places = run.effect_places};
    StoredTrials trials(run);
    std::vector<TrialPlan> missing;
    CampaignPlan plan = plan_again(run, known, lists_everything);
    plan.can_run = [&](const TrialPlan& trial) {
        if (trials.has(trial)) return true;
        if (trial.confirms) return false;
        missing.push_back(trial);
        return trials.unfinished(trial).has_value();
    };
    plan.has_unread_trials = [&] { return trials.has_unread(); };
    const auto stored = [&](const TrialPlan& trial) -> Record {
        if (trials.has(trial)) return trials.take(trial);
        if (!trial.fault) throw NoBaseline();
        // Any other trial would only have made a finding simpler.
        return trials.unfinished(trial).value_or(Record{.ending = Record::Ending::undecided});
    };
    CampaignResult& campaign = result.campaign.emplace();
    std::string stopped;
    try {
        try_every_fault(
            stored, plan, [](const Record&) {}, campaign);
        if (has_enough_findings(plan, campaign)) missing.clear();
        stopped = missing_text(missing, campaign.findings);
    } catch (const NoBaseline&) {
        stopped = "the verdict needs the trials with faults, which were not run";
    }
    campaign.is_finished &= stopped.empty();
    result.summary = summarize(run, plan, campaign);
    result.summary.stopped = stopped.empty() ? "" : stopped + " (run redeliver test again)";
    for (const auto& [claim, is_true] : run.setup.claims)
        if (!is_true && !stopped.empty())
            result.summary.notes.push_back(fmt::format(
                "you have answered no to '{}': only a new run can confirm that as a finding",
                claim));
    for (const Sources& sources : run.sources) add_sources(sources, campaign);
    return result;
}

}  // namespace redeliver::tester
