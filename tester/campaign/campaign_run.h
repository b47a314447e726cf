#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "tester/campaign/confirming/campaign_phases.h"
#include "tester/campaign/confirming/confirmed_findings.h"
#include "tester/campaign/result/stored_run.h"
#include "tester/campaign/run_context.h"
#include "tester/setup/fault_choice.h"

namespace redeliver::tester {

/// One campaign with real processes, and its result: that of a whole run, or of one operation of
/// its flows. No member throws for a trial that cannot go on, because the result says so.
class CampaignRun {
public:
    using Save = std::function<void(const Result& so_far)>;
    /// The operations whose turn has yet to come.
    using Later = std::vector<std::string>;

    CampaignRun(Options options, RunContext& context, Save save, Later later = {})
        : options_(std::move(options)),
          context_(context),
          save_(std::move(save)),
          later_(std::move(later)) {}
    CampaignRun(const CampaignRun&) = delete;
    CampaignRun& operator=(const CampaignRun&) = delete;

    /// The phases of `Campaign`. All but the first may be left out.
    void search();
    void confirm_postponed();
    void prove();
    /// Whether `prove` has faults to try.
    bool has_more() const { return !is_stopped_ && phases_ && phases_->has_more(); }
    bool has_finding() const { return !confirmed_.all().empty(); }
    Result finish() &&;

private:
    double seconds() const;
    bool is_of_operation() const { return !options_.setup.operation.requests.empty(); }
    void run_phase(const std::function<void()>& work);
    void make_result();
    void on_planned(const std::vector<PlannedFault>& singles, const TrialOrder& order);
    void on_trial(std::size_t done, std::size_t of);
    void on_confirmed(const Finding& finding);
    void save_checkpoint();
    void keep_sources(const Record& record, const std::optional<PlannedFault>& error,
                      CampaignResult& campaign);
    void find_sources(CampaignResult& campaign);
    CampaignPlan lasting_plan();
    CampaignPlan plan_without_listener() const;
    bool postpones_confirmations() const;
    CampaignPlan campaign_plan();
    void finish_shared_waits();
    bool has_outdated_verdict() const;
    void revise(CampaignResult& campaign);
    void revise_once(CampaignResult& campaign);
    Record run_trial(const TrialPlan& plan);
    void inspect(const Record& first);
    void account_time(Summary& summary) const;
    void add_observations(const ProcessRunner& runner, Result& result,
                          const std::shared_ptr<StoredRun>& stored) const;

    Options options_;
    RunContext& context_;
    Save save_;
    Later later_;
    const Topology& topology_ = context_.topology();
    Listener& listener_ = context_.listener();
    /// The time of its earlier phases, and when the present one began.
    Elapsed spent_{};
    std::optional<Moment> began_;
    FaultChoice faults_ = choose_faults(options_, topology_);
    Result result_ = {.setup = options_.setup};
    Summary& summary_ = result_.summary;
    std::shared_ptr<StoredRun> stored_ =
        std::make_shared<StoredRun>(StoredRun{.setup = options_.setup,
                                              .command = options_.command,
                                              .accept_file = options_.accepted,
                                              .ignore_file = options_.ignore_file,
                                              .shard = options_.shard,
                                              .faults_left_out = faults_.left_out});
    /// Whether the first trial has ended.
    bool has_begun_ = is_of_operation();
    /// An exception has ended a phase.
    bool is_stopped_ = false;
    bool is_proved_ = false;
    CampaignResult campaign_;
    std::optional<Campaign> phases_;
    /// The cost of each single fault, as far as no other trial is likely to cover it.
    std::map<PlannedFault, Seconds> costs_;
    ConfirmedFindings confirmed_{campaign_};
    /// The last result that was saved.
    std::optional<Result> checkpoint_;
    /// As the campaign has seen them.
    std::map<TrialId, std::vector<Breach>> violations_;
    /// What the estimate expects of one confirmation.
    Seconds confirmation_time_{};
};

}  // namespace redeliver::tester
