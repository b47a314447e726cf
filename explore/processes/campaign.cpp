#include "explore/processes/campaign.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "explore/processes/findings.h"
#include "explore/processes/plans.h"
#include "sim/choices.h"

namespace redeliver::processes {
namespace {

using Outcome = Tried::Outcome;

constexpr std::size_t most_faults = 3;

std::vector<Step> sorted_steps(const Record& record) {
    std::vector<Step> steps = record.steps;
    std::ranges::sort(steps);
    return steps;
}

class Campaign {
public:
    Campaign(const RunTrial& run, const CampaignPlan& plan, CampaignResult& result)
        : run_(run), plan_(plan), result_(result), findings_(run, plan) {}

    void try_everything(const std::function<void(const Record& calm)>& look);

private:
    // One after the other; each puts its first finding into the result, for whoever ends it before
    // the others are there.
    void try_singles();
    void try_starts();
    void try_pairs();
    void try_random();
    /// Runs it and writes down what came of it. Returns whether that is enough.
    bool try_out(const TrialPlan& trial, std::vector<Tried>& tried, std::size_t planned);
    bool has_enough() const {
        return plan_.enough_findings > 0 && broken_.size() >= plan_.enough_findings;
    }

    Tried outcome_of(const TrialPlan& trial, const Record& record) const;
    /// Takes what could show nothing new from what can be tried.
    void narrow(Sequel& sequel) const;

    const RunTrial& run_;
    const CampaignPlan& plan_;
    CampaignResult& result_;
    Findings findings_;
    /// What breaks something alone.
    std::set<std::pair<Fault, std::string>> guilty_;
    /// Where more can strike.
    std::vector<Sequel> sequels_;
    std::set<Promise> broken_;
    std::uint32_t looks_ = 0;
    bool is_found_ = false;
};

void Campaign::try_everything(const std::function<void(const Record& calm)>& look) {
    result_.calm = run_({.processes = Processes::fresh});
    look(result_.calm);
    result_.findings = findings_.of({}, result_.calm);
    if (!result_.findings.empty()) return;
    const Record second = run_({});
    result_.is_repeatable = sorted_steps(second) == sorted_steps(result_.calm);
    std::vector<Finding> findings;
    if (plan_.is_hasty()) {
        const TrialPlan hasty = {.clock = Clock::runs};
        findings = findings_.of(hasty, run_(hasty));
        result_.findings = findings;
        for (const Finding& each : findings)
            if (each.hits > 0) broken_.insert(each.breach.promise);
        if (has_enough()) return;
    }
    try_singles();
    const auto goes_on = [&] { return !is_found_ || !has_enough(); };
    if (goes_on() && plan_.has_starts) try_starts();
    if (goes_on() && plan_.has_pairs) try_pairs();
    if (goes_on() && plan_.random > 0) try_random();
    std::vector<Tried> combined = result_.pairs.tried;
    combined.insert(combined.end(), result_.random.tried.begin(), result_.random.tried.end());
    for (const auto* const tried : {&result_.tried, &result_.starts.tried, &combined})
        for (const PromiseInfo& promise : every_promise())
            if (auto finding = findings_.among(*tried, promise.promise))
                findings.push_back(std::move(*finding));
    result_.findings = std::move(findings);
}

void Campaign::try_singles() {
    const std::vector<PlannedFault> all = plan_singles(result_.calm, plan_.faults, plan_.expected);
    result_.planned = all.size();
    for (const PlannedFault& fault : all)
        if (!plan_.has_time() || try_out({.fault = fault}, result_.tried, all.size())) return;
}

void Campaign::try_starts() {
    const std::vector<PlannedFault> all = plan_starts(result_.calm, plan_.faults);
    result_.starts.planned = all.size();
    for (const PlannedFault& fault : all)
        if (!plan_.has_time() || try_out({.fault = fault}, result_.starts.tried, all.size()))
            return;
}

/// Every kind of pair comes once before anything else, as it is with single ones.
void Campaign::try_pairs() {
    std::vector<TrialPlan> all;
    std::vector<TrialPlan> others;
    std::set<std::tuple<Fault, std::string, Fault, std::string>> begun;
    for (Sequel& sequel : sequels_) {
        narrow(sequel);
        result_.pairs.left_out += sequel.left_out;
        for (const PlannedFault& next : sequel.next) {
            const PlannedFault& first = *sequel.plan.fault;
            const bool is_new =
                begun.emplace(first.fault, first.at.command, next.fault, next.at.command).second;
            (is_new ? all : others).push_back({.fault = first, .then = {next}});
        }
    }
    all.insert(all.end(), others.begin(), others.end());
    result_.pairs.planned = all.size();
    for (const TrialPlan& pair : all)
        if (!plan_.has_time() || try_out(pair, result_.pairs.tried, all.size())) return;
}

/// Each adds a fault to a trial that has been seen, so that its step is known to come.
void Campaign::try_random() {
    for (Sequel& sequel : sequels_) narrow(sequel);
    result_.random.planned = plan_.random;
    std::set<std::vector<PlannedFault>> begun;
    for (const Tried& pair : result_.pairs.tried) begun.insert(faults_of(plan_of(pair)));
    const sim::Choices choices(plan_.seed);
    // Where few trials are left to be drawn, most draws come again.
    const std::uint32_t enough_draws = 20 * plan_.random;
    for (std::uint32_t draw = 0; draw < enough_draws && !sequels_.empty(); ++draw) {
        if (result_.random.tried.size() == plan_.random || !plan_.has_time()) return;
        const auto drawn = [&](sim::Label label, std::size_t size) {
            return sim::below(size, choices.bits(label, sim::SubjectKey{0}, draw));
        };
        const Sequel& sequel = sequels_[drawn(sim::Label("trial"), sequels_.size())];
        if (sequel.next.empty()) continue;
        TrialPlan trial = sequel.plan;
        trial.then.push_back(sequel.next[drawn(sim::Label("fault"), sequel.next.size())]);
        if (!begun.insert(faults_of(trial)).second) continue;
        if (try_out(trial, result_.random.tried, plan_.random)) return;
    }
    result_.random.planned = result_.random.tried.size();
}

bool Campaign::try_out(const TrialPlan& trial, std::vector<Tried>& tried, std::size_t planned) {
    const Record record = run_(trial);
    tried.push_back(outcome_of(trial, record));
    plan_.tell(tried.size(), planned);
    const Outcome outcome = tried.back().outcome;
    const bool can_go_on = outcome == Outcome::as_promised || outcome == Outcome::known;
    const std::size_t faults = trial.then.size() + 1;
    const std::size_t most = plan_.random > 0 ? most_faults : plan_.has_pairs ? 2 : 1;
    const bool is_start = strikes_at_start(trial);
    if (can_go_on && !is_start && faults < most) {
        sequels_.push_back(sequel_of(trial, record, result_.calm, plan_.faults));
        narrow(sequels_.back());
    }
    if (outcome != Outcome::broken) return false;
    if (faults == 1 && !is_start) guilty_.emplace(trial.fault->fault, trial.fault->at.command);
    for (const Breach& breach : tried.back().breaches)
        if (!plan_.known.has(breach.promise, trial)) broken_.insert(breach.promise);
    if (is_found_) return has_enough();
    if (looks_ == Findings::most_culprits) return false;
    ++looks_;
    Finding finding = findings_.first_look(tried.back());
    is_found_ = finding.hits > 0;
    if (is_found_) result_.findings.push_back(std::move(finding));
    return is_found_ && has_enough();
}

Tried Campaign::outcome_of(const TrialPlan& trial, const Record& record) const {
    Tried tried{.fault = *trial.fault, .then = trial.then};
    if (record.ending == Record::Ending::undecided) {
        tried.outcome = Outcome::undecided;
        tried.why = record.why;
    } else if (!record.was_struck) {
        tried.outcome = Outcome::not_reached;
    } else {
        tried.breaches = judge(record, plan_.expected);
        const auto is_known = [&](const Breach& breach) {
            return plan_.known.has(breach.promise, trial);
        };
        if (!tried.breaches.empty())
            tried.outcome =
                std::ranges::all_of(tried.breaches, is_known) ? Outcome::known : Outcome::broken;
    }
    return tried;
}

void Campaign::narrow(Sequel& sequel) const {
    const auto is_guilty = [&](const PlannedFault& fault) {
        return guilty_.contains({fault.fault, fault.at.command});
    };
    const std::size_t before = sequel.next.size();
    if (std::ranges::any_of(faults_of(sequel.plan), is_guilty))
        sequel.next.clear();
    else
        std::erase_if(sequel.next, is_guilty);
    sequel.left_out += before - sequel.next.size();
}

}  // namespace

void try_every_fault(const RunTrial& run, const CampaignPlan& plan,
                     const std::function<void(const Record& calm)>& look, CampaignResult& result) {
    Campaign(run, plan, result).try_everything(look);
}

}  // namespace redeliver::processes
