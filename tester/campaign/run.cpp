#include "tester/campaign/run.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/confirmed_findings.h"
#include "tester/campaign/internal_error.h"
#include "tester/campaign/operation_merge.h"
#include "tester/campaign/review.h"
#include "tester/campaign/run_context.h"
#include "tester/campaign/time_estimate.h"
#include "tester/topology/built_in.h"
#include "tester/topology/fault_choice.h"

namespace redeliver::tester {
namespace {

/// How clients word the error UNKNOWN_TOPIC_OR_PARTITION.
bool lacks_a_topic(std::string_view log) {
    return std::ranges::any_of(
        std::array{"Unknown Topic", "Unknown topic", "UnknownTopic", "UNKNOWN_TOPIC"},
        [&](const char* words) { return log.find(words) != std::string_view::npos; });
}

/// The first trial also starts the servers and sets up the data, so the runner cannot repeat it.
Result repeated_after_error_at_start(Listener& listener, const std::function<Result()>& run) {
    Result result = run();
    if (!result.error_at_start) return result;
    const std::string note = repeated_trial_note("the first trial", *result.error_at_start);
    listener.on_notice("warning", note);
    result = run();
    result.summary.notes.push_back(note);
    return result;
}

class Run {
public:
    using Save = std::function<void(const Result& so_far)>;

    Run(const Options& options, RunContext& context, Save save)
        : options_(options), context_(context), save_(std::move(save)) {}

    Result finish() && {
        attempt([this] {
            if (options_.replayed)
                replay(*options_.replayed);
            else if (options_.setup.has_flows() && !is_of_operation())
                test_flows();
            else
                try_everything();
        });
        // The error was in the making of the result itself.
        if (result_.has_internal_error && !result_.campaign && checkpoint_) {
            std::string error = summary_.stopped;
            result_ = std::move(*checkpoint_);
            stop_for(std::move(error));
        }
        if (options_.setup.is_application() && !summary_.stopped.empty() && !result_.failure &&
            !is_of_operation())
            result_.last_logs = context_.start_log().last_logs();
        return std::move(result_);
    }

private:
    double seconds() const {
        return std::chrono::duration<double>(std::chrono::steady_clock::now() - began_).count();
    }

    bool is_of_operation() const { return !options_.setup.operation.requests.empty(); }

    /// Calls `work`. If an exception ends it, the result says why.
    void attempt(const std::function<void()>& work) try {
        const std::optional<std::string> error = internal_error_in(work);
        if (!error) return;
        if (!has_begun_) result_.error_at_start = error;
        stop_for("internal error: " + *error);
    } catch (const InternalError& error) {
        stop_for(error.what());
    } catch (const NotTestable& error) {
        fail(error);
    } catch (const OutOfTime&) {
        summary_.stopped = "--seconds ran out before the first trial";
    } catch (const Interrupted&) {
        summary_.stopped = "the run was interrupted";
        result_.is_interrupted = true;
    }

    void stop_for(std::string internal_error) {
        summary_.stopped = std::move(internal_error);
        summary_.passes = false;
        result_.has_internal_error = true;
    }

    void test_flows() {
        const FlowSurvey& survey = result_.survey.emplace(
            context_.runner().alone().survey([this](const auto& label, std::size_t index) {
                return choose_operation(options_, label, index);
            }));
        refuse_unknown_operations(options_, survey);
        has_begun_ = true;
        listener_.on_survey(survey);
        result_.operations.resize(survey.operations.size());
        std::size_t failed = 0;
        std::optional<std::string> error;
        for (std::size_t i = 0; i < survey.operations.size() && !context_.is_past_deadline(); ++i) {
            if (survey.operations[i].state != FoundOperation::State::chosen) continue;
            Options own = options_;
            own.setup.operation = survey.operations[i].operation;
            own.shard.reset();
            listener_.on_operation(own.setup.operation);
            const auto save = [this, i](const Result& so_far) { save_operation(i, so_far); };
            const Result& result = result_.operations[i] =
                repeated_after_error_at_start(listener_, [&] {
                    Result first = Run(own, context_, save).finish();
                    if (first.failure || first.error_at_start) context_.runner().stop();
                    return first;
                });
            result_.is_interrupted = result.is_interrupted;
            failed += has_confirmed_finding(result) ? 1U : 0U;
            if (result.has_internal_error)
                error = fmt::format("in {}, {}", own.setup.operation.label, result.summary.stopped);
            if (result.is_interrupted || error ||
                (options_.enough_findings > 0 && failed >= options_.enough_findings))
                break;
        }
        context_.runner().stop();
        merge_operations(result_, options_.shard.has_value());
        if (context_.is_past_deadline() && !result_.campaign.value().is_finished)
            summary_.stopped = "--seconds ran out";
        summary_.seconds = seconds();
        summary_.service_starts = context_.start_log().counts();
        if (error) stop_for(*error);
    }

    void save_operation(std::size_t index, const Result& so_far) {
        Result whole = result_;
        whole.operations.at(index) = so_far;
        merge_operations(whole, options_.shard.has_value());
        whole.summary.stopped = not_ended;
        whole.summary.seconds = seconds();
        save_(checkpoint_.emplace(std::move(whole)));
    }

    void fail(const NotTestable& error) {
        std::string why = summary_.stopped = error.what();
        if (context_.has_runner()) {
            const ProcessRunner& runner = context_.runner().alone();
            for (const std::string& refusal : runner.refusals()) why += "; " + refusal;
            if (!runner.unparsed().empty()) why += "; " + runner.unparsed();
        }
        if (options_.setup.is_kafka() && error.log() && lacks_a_topic(error.log()->text()))
            why +=
                "; if it produces to a topic that it does not ask for by name, create all its "
                "topics with --topic";
        if (options_.setup.postgres && error.log() &&
            error.log()->text().find("channel binding required") != std::string::npos)
            why +=
                "; channel_binding=require cannot work through redeliver's proxy, so use prefer "
                "for the test";
        const bool lacks_logs = options_.setup.is_application() && error.other_logs().empty();
        result_.failure.emplace(why, error.log(),
                                lacks_logs ? context_.start_log().last_logs() : error.other_logs());
    }

    void replay(const Case& recorded) {
        // The trials without faults show what an idle worker and a finished message look like.
        const auto run = [this](const TrialPlan& plan) { return context_.runner().run(plan); };
        const TrialPlan plan = {.fault = recorded.fault,
                                .then = recorded.then,
                                .processes = Processes::fresh,
                                .clock = recorded.clock,
                                .confirms = true};
        Record record = run({.processes = Processes::fresh});
        if (has_single_message(plan)) find_injection_points(run, record);
        if (plan.fault || plan.clock == Clock::runs) record = run(plan);
        context_.runner().stop();
        result_.replay = {plan, record, judge(record, context_.runner().alone().expected())};
    }

    void try_everything() {
        if (is_of_operation()) context_.runner().turn_to(options_.setup.operation);
        CampaignResult& campaign = campaign_;
        const CampaignPlan plan = campaign_plan();
        bool has_ended = false;
        attempt([&] {
            run_campaign(plan);
            has_ended = true;
        });
        if (!has_ended) confirmed_.add_to(campaign.findings);
        if (result_.error_at_start ||
            (result_.failure && campaign.tried.empty() && campaign.findings.empty()))
            return;
        if (result_.failure || result_.has_internal_error) campaign.is_finished = false;
        add_observations(context_.runner().alone(), result_, stored_);
        stored_->evidence = context_.runner().alone().evidence();
        summary_ = summarize(*stored_, plan, campaign);
        if (const std::optional<Record>& record = context_.runner().alone().first_stacks())
            keep_sources(*record, campaign);
        if (!options_.setup.is_application() && !result_.is_interrupted && !result_.failure &&
            !result_.has_internal_error)
            find_sources(campaign);
        result_.campaign = std::move(campaign);
    }

    void run_campaign(const CampaignPlan& plan) try {
        try_every_fault([this](const TrialPlan& trial) { return run_trial(trial); }, plan,
                        [this](const Record& first) { inspect(first); }, campaign_);
        // The next operation gets the same processes.
        if (is_of_operation()) context_.runner().rest();
        revise(campaign_);
        if (!is_of_operation()) context_.runner().stop();
        if (!campaign_.is_finished && !plan.has_time()) summary_.stopped = "--seconds ran out";
    } catch (const OutOfTime&) {
        confirmed_.add_to(campaign_.findings);
        summary_.stopped = "--seconds ran out";
        if (!campaign_.is_planned && !context_.last_wait().empty())
            summary_.stopped += " while waiting for " + context_.last_wait();
    }

    void on_confirmed(const Finding& finding) {
        if (confirmed_.add(finding))
            if (const auto error = internal_error_in([this] { save_checkpoint(); }))
                listener_.on_notice("warning", "the findings so far are not saved: " + *error);
        listener_.on_confirmed(finding, seconds());
    }

    /// Works on copies, because the campaign and its jobs go on.
    void save_checkpoint() {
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

    void keep_sources(const Record& record, CampaignResult& campaign) {
        stored_->sources.push_back(sources_of(record, std::filesystem::current_path()));
        add_sources(stored_->sources.back(), campaign);
    }

    /// The result is complete by now, so nothing that the hooks do to a worker can change it.
    void find_sources(CampaignResult& campaign) {
        std::set<bool> needs_single;
        for (const Finding& finding : campaign.findings)
            for (const Step& step : finding.shown_steps) needs_single.insert(step.is_inferred);
        // With --seconds, a short time more is worth the lines.
        context_.set_grace(timing::long_grace);
        try {
            for (const bool is_single : needs_single) {
                const Record record = context_.runner().run({.processes = Processes::fresh,
                                                             .is_single = is_single,
                                                             .is_probe = true,
                                                             .logs_stacks = true});
                keep_sources(record, campaign);
            }
            context_.runner().stop();
        } catch (const NotTestable& error) {
            summary_.notes.push_back(
                fmt::format("there are no source lines, because with the hooks that find them, {}",
                            error.what()));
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
    CampaignPlan lasting_plan() {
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
                .may_retry_without_key = faults_.may_retry_without_key};
    }

    CampaignPlan plan_without_listener() const {
        return plan_again(*stored_, options_.known,
                          options_.accepted && !std::filesystem::exists(*options_.accepted));
    }

    std::optional<std::chrono::seconds> estimate(const CampaignResult& campaign) {
        const ProcessRunner& runner = context_.runner().alone();
        if (!runner.evidence()) return {};
        std::vector<PlannedFault> ignored;
        return estimate_time(plan_without_listener().shard.select(campaign.whole_plan, ignored),
                             campaign.baseline,
                             {.start = runner.start_time(),
                              .services = static_cast<std::size_t>(std::ranges::count(
                                  topology_.services, false, &Service::is_request)),
                              .jobs = context_.runner().jobs(),
                              .keeps_processes = !options_.is_exhaustive &&
                                                 !runner.evidence()->facts.needs_fresh_processes});
    }

    CampaignPlan campaign_plan() {
        stored_->plan = lasting_plan();
        CampaignPlan plan = plan_without_listener();
        // A trial is of little use without the time to confirm what it finds.
        plan.has_time = [this] {
            return !context_.is_past_deadline(
                std::min(timing::long_grace - 2 * confirmation_time_, Milliseconds()));
        };
        plan.on_planned = [this] { listener_.on_planned(campaign_, estimate(campaign_)); };
        plan.on_queued = [this](const auto& trials) { context_.runner().queue(trials); };
        plan.limits_long_outages = [this] {
            const bool is_wanted = std::ranges::count(options_.only, Fault::long_outage) > 0 ||
                                   std::ranges::count(options_.with, Fault::long_outage) > 0;
            return stored_->limits_long_outages =
                       !context_.runner().alone().has_worker_clock() && !is_wanted;
        };
        plan.on_trial = [this](std::size_t done, std::size_t of) {
            account_time(summary_);
            listener_.on_trial(done, of);
        };
        plan.on_confirmed = [this](const Finding& finding) { on_confirmed(finding); };
        plan.is_hasty = [this] { return stored_->is_hasty = context_.runner().alone().is_hasty(); };
        return plan;
    }

    bool has_outdated_verdict() const {
        const Verdicts verdicts(*stored_->evidence, stored_->setup);
        return std::ranges::any_of(violations_, [&](const auto& each) {
            const Verdict verdict = verdicts.of(each.first);
            const auto* const record = std::get_if<Record>(&verdict);
            return !record || judge(*record, stored_->plan.expected) != each.second;
        });
    }

    /// A late control may excuse what an early trial was blamed for. The result must not depend on
    /// which came first, so the campaign then goes through the stored trials once more.
    void revise(CampaignResult& campaign) {
        stored_->evidence = context_.runner().alone().evidence();
        // Each round may confirm other trials, and one that does not recur needs more controls.
        constexpr int most_rounds = 4;
        for (int i = 0; i < most_rounds && stored_->evidence && has_outdated_verdict(); ++i)
            revise_once(campaign);
    }

    void revise_once(CampaignResult& campaign) {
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
            violations_[record.application.value().trial] = judge(record, plan.expected);
            return record;
        };
        CampaignResult revised;
        try_every_fault(
            run, plan, [](const Record&) {}, revised);
        revised.is_finished &= was_finished || !context_.is_past_deadline();
        campaign = std::move(revised);
    }

    Record run_trial(const TrialPlan& plan) {
        const bool confirms = plan.confirms && options_.setup.is_application();
        context_.set_grace(confirms ? timing::long_grace : timing::deadline_grace);
        Record record = context_.runner().run(plan);
        if (confirms)
            confirmation_time_ =
                std::max(confirmation_time_, std::chrono::ceil<Milliseconds>(record.took));
        if (record.ending == Record::Ending::undecided && result_.undecided_logs.empty())
            result_.undecided_logs = record.logs;
        if (record.application) {
            stored_->campaign.push_back(record.application->trial);
            violations_[record.application->trial] = judge(record, stored_->plan.expected);
        }
        return record;
    }

    void inspect(const Record& first) {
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
    void account_time(Summary& summary) const {
        double& latest = !campaign_.random.tried.empty()   ? summary.on_random
                         : !campaign_.pairs.tried.empty()  ? summary.on_pairs
                         : !campaign_.starts.tried.empty() ? summary.on_starts
                                                           : summary.on_singles;
        latest = 0;
        latest = seconds() - summary.on_singles - summary.on_starts - summary.on_pairs -
                 summary.on_random;
    }

    void add_observations(const ProcessRunner& runner, Result& result,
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

    const Options& options_;
    RunContext& context_;
    Save save_;
    const Topology& topology_ = context_.topology();
    Listener& listener_ = context_.listener();
    Moment began_ = std::chrono::steady_clock::now();
    FaultChoice faults_ = choose_faults(options_, topology_);
    Result result_ = {.setup = options_.setup};
    Summary& summary_ = result_.summary;
    std::shared_ptr<StoredRun> stored_ =
        std::make_shared<StoredRun>(StoredRun{.setup = options_.setup,
                                              .command = options_.command,
                                              .accept_file = options_.accepted,
                                              .ignore_file = options_.ignore_file,
                                              .fault_generation = options_.fault_generation,
                                              .shard = options_.shard,
                                              .faults_left_out = faults_.left_out});
    /// Whether the first trial, or the survey of the flows, has ended.
    bool has_begun_ = false;
    CampaignResult campaign_;
    ConfirmedFindings confirmed_{campaign_, options_.known};
    /// The last result that was saved.
    std::optional<Result> checkpoint_;
    /// As the campaign has seen them.
    std::map<TrialId, std::vector<Breach>> violations_;
    /// The longest that a confirmation in an application has taken.
    Milliseconds confirmation_time_{0};
};

Result run_once(const Options& options, const Topology& topology, Listener& listener) {
    return repeated_after_error_at_start(listener, [&] {
        RunContext context(options, topology, listener);
        const auto save = [&](const Result& so_far) { listener.on_checkpoint(so_far); };
        return Run(options, context, save).finish();
    });
}

Result run_on_any_broker(const Options& options, const Topology& topology, Listener& listener) {
    Options again = options;
    try {
        return run_once(options, topology, listener);
    } catch (const PublishesThroughService&) {
        again.setup.requests = {std::exchange(again.setup.publish, std::nullopt).value()};
        again.setup.is_isolated = options.setup.is_isolated.value_or(false);
        again.setup.messages = 1;
        Result result = run_once(again, topology_of(again), listener);
        result.summary.notes.emplace_back(
            "the --publish command goes through the worker, so it is taken for --request");
        return result;
    } catch (const HasOnlySchedule&) {
        again.setup.is_scheduled = true;
        return run_once(again, topology_of(again), listener);
    } catch (const WrongGuess& guess) {
        again.setup.broker = guess.server;
    }
    // The workers must start again, because their variables and placeholders depend on the broker.
    for (char& letter : *again.setup.broker)
        letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    return run_once(again, topology_of(again), listener);
}

bool has_seen_no_effect(const Result& result) {
    return result.failure &&
           std::string_view(result.failure->what()).starts_with("no effect was seen");
}

}  // namespace

Case case_of(const Finding& finding, const Result& result) {
    const TrialPlan& plan = finding.plan;
    Setup setup = result.setup;
    // With fewer messages, a replay might choose another place.
    const std::string place = place_of(finding.breach, finding.record);
    for (const EffectPlace& each : result.effect_places)
        if (!setup.effects_in && (result.effect_places.size() == 1 || text(each) == place))
            setup.effects_in = each.name;
    if (plan.messages > 0) setup.messages = plan.messages - (setup.poison ? 1 : 0);
    if (has_single_message(plan)) setup.messages = 1;
    if (plan.workers > 0) {
        setup.workers = plan.workers;
        std::erase_if(setup.replicas, [](const std::string& each) {
            return !each.ends_with("=0") && !each.ends_with("=1");
        });
    }
    return {setup, plan.fault, plan.then, plan.clock, finding.breach};
}

Result run(const Options& options, const Topology& topology, Listener& listener) {
    Result result = run_on_any_broker(options, topology, listener);
    if (options.setup.key || options.replayed || !has_seen_no_effect(result)) return result;
    // The first word with {n} may belong to an envelope, like the MessageId that SNS adds.
    constexpr std::size_t most_keys = 4;
    const std::vector<std::string> words = MessageTemplate(options.setup.message).numbered_words();
    for (std::size_t i = 1; i < std::min(words.size(), most_keys); ++i) {
        Options again = options;
        again.setup.key = words[i];
        Result other = run_on_any_broker(again, topology, listener);
        if (has_seen_no_effect(other)) continue;
        other.summary.notes.push_back(
            fmt::format("no effect shows '{}', so the key of a message is '{}': pass it as --key "
                        "to save the first attempt",
                        words.front(), words[i]));
        return other;
    }
    return result;
}

}  // namespace redeliver::tester
