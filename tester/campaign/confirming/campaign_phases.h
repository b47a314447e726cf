#pragma once

#include <exception>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "tester/campaign/confirming/findings.h"
#include "tester/plan/plans.h"
#include "tester/plan/trial_order.h"

namespace redeliver::tester {

/// `try_every_fault` in two phases, so that other campaigns can run between them. A finding needs
/// one trial and a pass needs all, so the search has the few trials that find most.
class Campaign {
public:
    Campaign(RunTrial run, CampaignPlan plan, CampaignResult& result)
        : run_(std::move(run)),
          plan_(std::move(plan)),
          result_(result),
          findings_(run_, plan_, result_) {}

    /// Runs the trials without faults and the search, and confirms each window that it has found,
    /// unless the plan postpones that.
    void search(const std::function<void(Record& first)>& inspect);
    /// Makes up for the confirmations that the search has postponed. `prove` begins with this too.
    void confirm_postponed();
    bool has_postponed() const { return has_postponed_; }
    /// Whether `prove` has any fault left to try.
    bool has_more() const { return result_.is_planned && !has_ended_ && !has_enough(); }
    /// One of these ends the campaign. The second runs no trial.
    void prove();
    void give_up();

private:
    /// Until the campaign ends, each group of trials has one finding for a promise.
    enum class Group : std::uint8_t { no_fault, singles, starts, combined };
    struct Slot {
        /// Its place in the result's findings.
        std::size_t index = 0;
        /// The first fault of each trial that was repeated.
        std::multiset<Fault> confirmations_tried = {};
    };

    /// Returns whether a confirmed violation ends the campaign.
    bool check_without_faults(const TrialPlan& trial, const Record& record);
    /// Returns false if the campaign ends without any fault.
    bool make_plan(const std::function<void(Record& first)>& inspect);
    void confirm_windows();
    void try_singles();
    void try_failing_messages();
    void try_branches();
    void conclude();
    void cover_same_kills(const Record& record);
    void cover_failure(const Record& record);
    void confirm_early(Group group, const TrialPlan& trial, const Record& record,
                       const std::set<Promise>& broken);
    void queue_repeats(const std::vector<WindowGroup>& groups);
    void try_retries(const std::vector<PlannedFault>& retries, std::size_t planned);
    void try_each(const std::vector<PlannedFault>& faults, std::vector<Tried>& tried,
                  std::size_t planned);
    void try_each(const std::vector<TrialPlan>& trials, std::vector<Tried>& tried,
                  std::size_t planned);
    void drop_irregular_faults();
    void try_pairs();
    void try_random();
    void confirm_all();
    /// Replaces the findings of the slots by one for each promise that each group breaks.
    void make_findings(const std::vector<WindowGroup>& groups);
    /// Runs a trial and records its outcome. Returns whether there are enough findings.
    bool try_out(const TrialPlan& trial, std::vector<Tried>& tried, std::size_t planned);
    void add_finding(Group group, const TrialPlan& trial, const Breach& breach,
                     const Record& record);
    void add_example(const TrialPlan& trial, const Breach& breach, const Record& record);
    void note_delays(const TrialPlan& trial, const Record& record);
    bool has_enough() const;
    bool has_time();
    /// The windows in an application are told apart even if the run ends early.
    void unless_stopped(const std::function<void()>& work);

    Tried outcome_of(const TrialPlan& trial, const Record& record) const;
    /// Removes the faults that could show nothing new.
    void narrow(Sequel& sequel) const;

    RunTrial run_;
    CampaignPlan plan_;
    CampaignResult& result_;
    Findings findings_;
    /// Faults that break a promise alone, with the names of their steps.
    std::set<std::pair<Fault, std::string>> guilty_;
    /// Only for an application.
    std::optional<EffectPlan> effects_;
    std::vector<PlannedFault> singles_;
    /// Those of `CampaignPlan::shows_failing_message`.
    std::vector<PlannedFault> failing_faults_;
    std::vector<PlannedFault> starts_;
    TrialOrder order_;
    /// Faults that run only if the trial of a later kill, or of their retry, does not cover them.
    std::vector<PlannedFault> deferred_;
    std::set<PlannedFault> at_irregular_steps_;
    std::vector<Sequel> sequels_;
    std::map<std::tuple<Group, Theme, Promise>, Slot> slots_;
    /// One trial of each sort, so that every window has a record to show.
    using Sort = std::tuple<Group, Fault, Fault, std::string, std::uint32_t, Promise, Damage>;
    std::map<Sort, Finding> samples_;
    bool is_searching_ = false;
    bool has_postponed_ = false;
    bool is_out_of_time_ = false;
    bool has_ended_ = false;
    /// No trial can run any more, for example because that exception is on its way out.
    bool is_stopped_ = false;
    std::exception_ptr stop_;
};

}  // namespace redeliver::tester
