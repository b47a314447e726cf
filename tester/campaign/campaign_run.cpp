#include "tester/campaign/campaign_run.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/result/review.h"
#include "tester/campaign/run_attempt.h"
#include "tester/campaign/run_pace.h"
#include "tester/campaign/state/internal_error.h"
#include "tester/findings/step_sources.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {

double CampaignRun::seconds() const {
    return Seconds(spent_ + (began_ ? real_now() - *began_ : Elapsed())).count();
}

void CampaignRun::run_phase(const std::function<void()>& work) {
    if (is_stopped_) return;
    began_ = real_now();
    is_stopped_ = !attempt(context_, has_begun_, result_, [&] {
        if (is_of_operation()) context_.runner().turn_to(options_.setup.operation);
        work();
    });
    if (summary_.stopped == "--seconds ran out" && !campaign_.is_planned &&
        !context_.last_wait().empty())
        summary_.stopped += " while waiting for " + context_.last_wait();
    spent_ += real_now() - std::exchange(began_, {}).value();
}

void CampaignRun::search() {
    run_phase([this] {
        phases_.emplace([this](const TrialPlan& trial) { return run_trial(trial); },
                        campaign_plan(), campaign_);
        phases_->search([this](const Record& first) { inspect(first); });
        // The next operation gets the same processes.
        if (is_of_operation()) finish_shared_waits();
    });
}

void CampaignRun::confirm_postponed() {
    if (phases_ && phases_->has_postponed()) run_phase([this] { phases_->confirm_postponed(); });
}

void CampaignRun::prove() {
    run_phase([this] {
        phases_.value().prove();
        revise(campaign_);
        is_proved_ = true;
        if (!is_of_operation()) context_.runner().stop();
        if (!campaign_.is_finished && context_.is_past_deadline())
            summary_.stopped = "--seconds ran out";
    });
}

/// The trials so far count for nothing without their shared wait, so that may outlast --seconds.
void CampaignRun::finish_shared_waits() {
    if (!options_.setup.is_application()) return;
    context_.set_grace(timing::long_grace);
    context_.runner().finish_shared_waits();
}

Result CampaignRun::finish() && {
    began_ = real_now();
    if (phases_) attempt(context_, has_begun_, result_, [this] { make_result(); });
    fall_back_to(checkpoint_, result_);
    return std::move(result_);
}

void CampaignRun::make_result() {
    // An exception may have left them in the middle of a trial.
    if (is_stopped_ && is_of_operation()) context_.runner().stop();
    if (!is_proved_) {
        if (summary_.stopped.empty())
            summary_.stopped = context_.is_past_deadline()
                                   ? "--seconds ran out"
                                   : "the run stopped before all faults were tried";
        phases_.value().give_up();
        confirmed_.add_to(campaign_.findings);
    }
    if (result_.error_at_start ||
        (result_.failure && campaign_.tried.empty() && campaign_.findings.empty()))
        return;
    campaign_.is_finished &= is_proved_ && !is_stopped_;
    if (is_of_operation()) context_.runner().turn_to(options_.setup.operation);
    add_observations(context_.runner().alone(), result_, stored_);
    stored_->evidence = context_.runner().alone().evidence();
    summary_ = summarize(*stored_, plan_without_listener(), campaign_);
    if (const std::optional<Record>& record = context_.runner().alone().first_stacks())
        keep_sources(*record, {}, campaign_);
    if (!result_.is_interrupted && !result_.failure && !result_.has_internal_error)
        find_sources(campaign_);
    result_.campaign = std::move(campaign_);
}

void CampaignRun::on_planned(const std::vector<PlannedFault>& singles, const TrialOrder& order) {
    const ProcessRunner& runner = context_.runner().alone();
    const Pace pace =
        pace_of(runner, campaign_.baseline, options_, topology_, context_.runner().jobs());
    costs_ = costs_of(singles, order, pace);
    confirmation_time_ = cost_of_confirmation(pace);
    Forecast& forecast = context_.forecast();
    Seconds own{};
    for (const auto& [fault, cost] : costs_) own += cost;
    forecast.set_total(options_.setup.operation.label, own);
    listener_.on_planned(campaign_);
    if (!forecast.has_started()) {
        Estimate estimate = {.trials = singles.size(),
                             .is_sample = campaign_.not_sampled > 0,
                             .is_rough = !later_.empty()};
        for (const std::string& operation : later_) {
            const auto faults = likely_faults(runner.first_baseline(operation), stored_->plan);
            estimate.trials += faults.size();
            forecast.set_total(operation, cost_of_operation(faults, pace));
        }
        estimate.time = forecast.total();
        estimate.advice = advice_for(singles, pace, options_.setup, campaign_.baseline);
        estimate.uses = time_uses(singles, pace, runner.service_times());
        listener_.on_estimate(estimate);
        forecast.start();
    }
    on_trial(0, singles.size());
}

void CampaignRun::on_trial(std::size_t done, std::size_t of) {
    account_time(summary_);
    Seconds cost{};
    for (const Tried& each : campaign_.tried)
        if (const auto found = costs_.find(each.fault); found != costs_.end())
            cost += found->second;
    context_.forecast().set_done(options_.setup.operation.label, cost);
    listener_.on_trial(done, of, context_.forecast().left());
}

void CampaignRun::on_confirmed(const Finding& finding) {
    if (confirmed_.add(finding))
        if (const auto error = internal_error_in([this] { save_checkpoint(); }))
            listener_.on_notice("warning", "the findings so far are not saved: " + *error);
    Finding labelled = finding;
    labelled.labels = labels_of(campaign_.calm, finding.record);
    listener_.on_confirmed(labelled, seconds());
}

/// Works on copies, because the campaign and its jobs go on.
void CampaignRun::save_checkpoint() {
    Result so_far = result_;
    so_far.summary.stopped = not_ended;
    CampaignResult& campaign = so_far.campaign.emplace(campaign_);
    campaign.is_finished = false;
    campaign.findings = confirmed_.all();
    const auto stored = std::make_shared<StoredRun>(*stored_);
    context_.runner().read_alone([&](const ProcessRunner& runner) {
        add_observations(runner, so_far, stored);
        stored->evidence = runner.copy_of_evidence();
    });
    so_far.summary = summarize(*stored, plan_without_listener(), campaign);
    save_(checkpoint_.emplace(std::move(so_far)));
}

void CampaignRun::keep_sources(const Record& record, const std::optional<PlannedFault>& error,
                               CampaignResult& campaign) {
    stored_->sources.push_back(sources_of(record, std::filesystem::current_path()));
    stored_->sources.back().error = error;
    if (!error) drop_doubtful_lines(stored_->sources.back(), record, campaign.calm);
    add_sources(stored_->sources.back(), campaign);
}

/// The result is complete by now, so nothing that the hooks do to a worker can change it.
void CampaignRun::find_sources(CampaignResult& campaign) {
    const std::vector<TrialPlan> trials =
        trials_for_sources(campaign, options_.setup.is_application());
    if (trials.empty()) return;
    // With --seconds, a short time more is worth the lines.
    context_.set_grace(timing::long_grace);
    try {
        for (const TrialPlan& trial : trials)
            keep_sources(context_.runner().run(trial), trial.fault, campaign);
        context_.runner().stop();
    } catch (const NotTestable& error) {
        summary_.notes.push_back(fmt::format(
            "there are no source lines, because with the hooks that find them, {}", error.what()));
    } catch (const OutOfTime&) {
        summary_.notes.emplace_back("there are no source lines, because --seconds ran out");
    } catch (const Interrupted&) {
        result_.is_interrupted = true;
    } catch (const InternalError& error) {
        summary_.notes.push_back(
            fmt::format("there are no source lines, because of an {}", error.what()));
    }
}

/// The part of the plan that a review shares.
CampaignPlan CampaignRun::lasting_plan() {
    const bool is_application = options_.setup.is_application();
    const bool needs_all_steps = options_.has_all_steps || options_.is_exhaustive ||
                                 !options_.only.empty() || options_.faults_at_a_time > 1;
    return {.faults = faults_.faults,
            .enough_findings = options_.enough_findings,
            .has_starts = options_.has_starts,
            .has_pairs = options_.faults_at_a_time > 1,
            .random = options_.random,
            .seed = options_.seed,
            .expected = context_.runner().alone().expected(),
            .workers = std::ranges::max(topology_.services, {}, &Service::replicas).replicas,
            .needs_all_messages = !options_.setup.inputs.empty(),
            .is_exhaustive = options_.is_exhaustive,
            .optional_faults = faults_.optional,
            .is_sample = is_application && !needs_all_steps,
            .faults_at_all_steps = options_.with,
            .confirms_at_once = is_application && options_.seconds.has_value(),
            .may_retry_without_key = faults_.may_retry_without_key,
            .shows_failing_message = faults_.shows_failing_message};
}

CampaignPlan CampaignRun::plan_without_listener() const {
    return plan_again(*stored_, options_.known,
                      options_.accepted && !std::filesystem::exists(*options_.accepted));
}

/// A finding counts only once it is confirmed. So --first cannot wait for that, and neither can a
/// run that may be cut short soon.
bool CampaignRun::postpones_confirmations() const {
    return confirmation_time_ > timing::postponed_confirmation && options_.enough_findings == 0 &&
           !context_.has_used_half_its_time();
}

CampaignPlan CampaignRun::campaign_plan() {
    stored_->plan = lasting_plan();
    CampaignPlan plan = plan_without_listener();
    plan.has_time = [this] { return !context_.is_past_deadline(); };
    plan.postpones_confirmations = [this] { return postpones_confirmations(); };
    plan.on_planned = [this](const auto& singles, const auto& order) {
        on_planned(singles, order);
    };
    plan.on_queued = [this](const auto& trials) { context_.runner().queue(trials); };
    plan.limits_long_outages = [this] {
        const bool is_wanted = std::ranges::count(options_.only, Fault::long_outage) > 0 ||
                               std::ranges::count(options_.with, Fault::long_outage) > 0;
        return stored_->limits_long_outages =
                   !context_.runner().alone().has_worker_clock() && !is_wanted;
    };
    plan.on_trial = [this](std::size_t done, std::size_t of) { on_trial(done, of); };
    plan.on_confirmed = [this](const Finding& finding) { on_confirmed(finding); };
    plan.claims_too_early = [this] {
        return stored_->claims_too_early = context_.runner().alone().claims_too_early();
    };
    return plan;
}

bool CampaignRun::has_outdated_verdict() const {
    const Verdicts verdicts(*stored_->evidence, stored_->setup);
    return std::ranges::any_of(violations_, [&](const auto& each) {
        const Verdict verdict = verdicts.of(each.first);
        const auto* const record = std::get_if<Record>(&verdict);
        return !record || judge(*record, stored_->plan.expected) != each.second;
    });
}

/// A late control may excuse what an early trial was blamed for, and a shared wait may send trials
/// back. The result must not depend on which came first, so the campaign then goes through the
/// stored trials once more.
void CampaignRun::revise(CampaignResult& campaign) {
    finish_shared_waits();
    stored_->evidence = context_.runner().alone().evidence();
    // Each round may confirm other trials, and one that does not recur needs more controls.
    constexpr int most_rounds = 4;
    for (int i = 0; i < most_rounds && has_outdated_verdict(); ++i) {
        revise_once(campaign);
        finish_shared_waits();
    }
}

void CampaignRun::revise_once(CampaignResult& campaign) {
    const bool was_finished = std::exchange(campaign.is_finished, false);
    // A new trial in its place could hide a rare race.
    for (const auto& [trial, violations] : std::exchange(violations_, {}))
        context_.runner().alone().complete(trial);
    StoredTrials trials(*stored_);
    CampaignPlan plan = plan_without_listener();
    plan.can_run = [&](const TrialPlan& trial) {
        return trials.has(trial) || !context_.is_past_deadline();
    };
    plan.on_confirmed = [this](const Finding& finding) { on_confirmed(finding); };
    const auto run = [&](const TrialPlan& trial) {
        if (!trials.has(trial)) return run_trial(trial);
        Record record = trials.take(trial);
        violations_[record.trial] = judge(record, plan.expected);
        return record;
    };
    CampaignResult revised;
    try_every_fault(
        run, plan, [](const Record&) {}, revised);
    revised.is_finished &= was_finished || !context_.is_past_deadline();
    campaign = std::move(revised);
}

Record CampaignRun::run_trial(const TrialPlan& plan) {
    const bool confirms = plan.confirms && options_.setup.is_application();
    context_.set_grace(confirms ? timing::long_grace : timing::deadline_grace);
    Record record = context_.runner().run(plan);
    if (record.ending == Record::Ending::undecided && result_.undecided_logs.empty())
        result_.undecided_logs = record.logs;
    stored_->campaign.push_back(record.trial);
    // Later trials never change the verdict on a worker.
    if (record.application) violations_[record.trial] = judge(record, stored_->plan.expected);
    return record;
}

void CampaignRun::inspect(const Record& first) {
    has_begun_ = true;
    result_.broker = context_.runner().alone().entry_description();
    summary_.effects_from = options_.setup.compares_data()
                                ? "the data of the application"
                                : context_.runner().alone().effects().source();
    const auto repeats = [](const auto& each) { return each.second > 1; };
    if (std::ranges::all_of(first.effects, repeats))
        summary_.notes.push_back(fmt::format(
            "without any fault, every message shows more than once in {}: if that is intended, "
            "choose an effect that shows once",
            summary_.effects_from));
    listener_.on_first_trial(first, result_);
}

/// The group of trials that ran last gets the time since the others.
void CampaignRun::account_time(Summary& summary) const {
    double& latest = !campaign_.random.tried.empty()   ? summary.on_random
                     : !campaign_.pairs.tried.empty()  ? summary.on_pairs
                     : !campaign_.starts.tried.empty() ? summary.on_starts
                                                       : summary.on_singles;
    latest = 0;
    latest =
        seconds() - summary.on_singles - summary.on_starts - summary.on_pairs - summary.on_random;
}

void CampaignRun::add_observations(const ProcessRunner& runner, Result& result,
                                   const std::shared_ptr<StoredRun>& stored) const {
    Summary& summary = result.summary;
    summary.seconds = seconds();
    account_time(summary);
    result.broker = runner.entry_description();
    result.effect_places = runner.effects().chosen();
    for (std::string& note : runner.notes()) summary.notes.push_back(std::move(note));
    if (!context_.runner().why_serial().empty())
        summary.notes.push_back(
            "trials ran one at a time, as with --jobs 1, in case the workers of different "
            "trials disturb each other: " +
            context_.runner().why_serial());
    if (options_.setup.is_application() && !is_of_operation())
        summary.service_starts = context_.start_log().counts();
    stored->broker = result.broker;
    stored->effect_places = result.effect_places;
    stored->usage = runner.usage(campaign_.baseline);
    stored->summary = summary;
    if (!stored->campaign.empty()) result.stored = stored;
}

}  // namespace redeliver::tester
