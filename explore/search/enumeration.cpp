#include "explore/search/enumeration.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "explore/search/assumptions.h"
#include "explore/search/challenges.h"
#include "explore/search/error_paths.h"
#include "explore/search/overlaps.h"
#include "explore/trial/judgement.h"
#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

Scenario without_faults(Scenario scenario) {
    scenario.faults.random.clear();
    scenario.faults.pinned.clear();
    scenario.schedule = {};
    return scenario;
}

/// A first fault that deserves seconds.
struct First {
    Single single;
    std::uint64_t behaviour = 0;
};

/// The seconds to one first.
struct Followed {
    First first;
    TrialResult result;  // Of the first alone, with its steps.
    std::vector<Site> sites;
    std::vector<Single> seconds;
    std::size_t next = 0;
};

/// When an operation came to a point of it, seen from a first fault.
enum class Reach : std::uint8_t { before, after, never };

Reach compared(sim::StepNumber step, sim::StepNumber fired) {
    if (step == sim::no_step) return Reach::never;
    return step > fired ? Reach::after : Reach::before;
}

bool is_pause(FaultVariant variant) { return info_of(kind_of(variant)).written_as == "pause"; }

/// Of the operation of a site in the trial in which `first` struck at step `fired`. Where the
/// steps do not tell, it is after.
Reach reach_of(const Site& site, sim::Point point, const Single& first, sim::StepNumber fired) {
    switch (point) {
    case sim::Point::before_send:
    case sim::Point::start: return compared(site.begun, fired);
    case sim::Point::middle:
    case sim::Point::end:
        return site.ended == sim::no_step ? Reach::after : compared(site.ended, fired);
    case sim::Point::before_apply:
        if (site.dropped != sim::no_step) return Reach::never;
        return site.applied == sim::no_step ? Reach::after : compared(site.applied, fired);
    case sim::Point::after_apply: return compared(site.applied, fired);
    case sim::Point::after_reply:
        // An answer that reached a paused client is taken later.
        if (site.ended != sim::no_step && is_pause(first.variant)) return Reach::after;
        return compared(site.ended, fired);
    }
    return Reach::after;
}

/// A story whose promises under `breaks` need a fault is explored in any case, to show them.
bool fails_unexpectedly(const Scenario& story, const TrialResult& result) {
    bool has_failed = false;
    for (const PromiseVerdict& each : result.verdicts) {
        const bool is_violated = each.verdict.holds == properties::Holds::violated;
        const Expected expected = expected_of(story, each.name);
        if (expected == Expected::breaks && !is_violated) return false;
        has_failed |= expected == Expected::holds && is_violated;
    }
    return has_failed;
}

/// A repeated failure brings its message to a dead-letter handler long after the baseline has
/// ended. Faults must go on until then, or a second one would never fire there.
Scenario with_time_for_pairs(Scenario story, std::uint64_t seed,
                             const std::vector<FaultVariant>& variants) {
    if (outline_of(story).handler_steps.empty()) return story;
    const BaseTrial base(story, seed);
    std::vector<Site> sites = sites_of(base.recording());
    // Each step once is enough, for the message that is the last to run it.
    std::ranges::reverse(sites);
    std::set<std::string> seen;
    std::erase_if(sites, [&](const Site& site) {
        return !site.is_handler_step() ||
               !seen.insert(base.recording().executions[site.execution].operation).second;
    });
    TrialRunner runner;
    Duration until = faults_until(base.scenario());
    for (const Single& single : singles_at(sites, variants)) {
        const Plan plan{.messages = base.messages(),
                        .faults = {base.fault(sites[single.site], single)}};
        const TrialResult result = runner.run(base.scenario(), plan, seed, Level::everything);
        const Recording& recording = *result.recording;
        if (const sim::Step* const last = recording.find(recording.executions.back().next_step))
            until = std::max(until, last->at.time_since_epoch() + longest_variant(story));
    }
    story.faults.until = until;
    return story;
}

/// A baseline, and the single faults to try in it.
struct Load {
    Load(BaseTrial trial, const std::vector<FaultVariant>& variants)
        : base(std::move(trial)),
          sites(sites_of(base.recording())),
          singles(all_singles_at(sites, variants, base.scenario(), base.recording())) {}

    Attempt attempt(const Single& single) const {
        const Site& site = sites[single.site];
        return {.seed = base.seed(),
                .plan = {.messages = base.messages(),
                         .faults = faults_of(single, site, base.scenario(), base.recording())},
                .tried = Tried{site.address.operation, single.point,
                               single.user_gives_up ? find_variant("user_gives_up").value()
                                                    : single.variant},
                .base_behaviour = base.result().behaviour};
    }

    BaseTrial base;
    std::vector<Site> sites;
    std::vector<Single> singles;
};

class Enumeration final : public Strategy {
public:
    Enumeration(const Scenario& scenario, const EnumerationOptions& options)
        : options_(options),
          variants_(options.variants.empty() ? variants_of(scenario) : options.variants),
          paired_(options.paired.empty() ? variants_ : options.paired),
          own_({options.faults == 2 ? with_time_for_pairs(scenario, options.seed, paired_)
                                    : scenario,
                options.seed},
               variants_) {
        sim::ensure(options.faults == 1 || options.faults == 2, "one or two faults are enumerated");
        scope_ = {.end = Scope::End::ahead, .faults = options.faults, .kinds = variants_};
        scope_.strikes = Scope::Strikes::of_strategy;
        scope_.baseline_points = std::ranges::count(base_.result().covered, 1);
        scope_.is_baseline_broken =
            options.stops_at_broken_baseline && fails_unexpectedly(scenario, base_.result());
        add(own_);
        if (auto challenge =
                scope_.is_baseline_broken ? std::nullopt : find_challenge(scenario, base_)) {
            add(challenge_.emplace(
                BaseTrial(base_.scenario(), options.seed, std::move(challenge->messages)),
                variants_));
            scope_.challenge = std::move(challenge->says);
        }
        // A race that needs a fault is tried only if that kind of fault is.
        std::erase_if(overlaps_, [&](const Attempt& each) {
            if (each.plan.faults.empty()) return false;
            const std::string_view kind =
                std::holds_alternative<sim::Latency>(each.plan.faults.front().what) ? "latency"
                : outline_of(scenario).script != nullptr                            ? "long_pause"
                                                         : "pause_past_timer";
            return std::ranges::count(variants_, find_variant(kind)) == 0;
        });
        if (options.faults == 1 && !scope_.is_baseline_broken)
            overlaps_.append_range(error_paths_of(base_, variants_));
        if (!overlaps_.empty() || !outline_of(scenario).shared_operations.empty())
            scope_.overlaps = overlaps_.size();
        for (const Site& site : own_.sites) {
            if (site.is_handler_step()) continue;
            scope_.operations += site.stands_for;
            scope_.folded_polls += site.stands_for - 1;
        }
    }

    // The scenario of the second baseline heals no earlier than that of the first.
    const Scenario& scenario() const override {
        return (challenge_ ? *challenge_ : own_).base.scenario();
    }
    bool adapts() const override { return scope_.singles_tried < scope_.singles; }
    bool needs_results() const override { return options_.faults == 2 && adapts(); }
    Level level() const override { return Level::verdicts; }
    Scope scope() const override { return scope_; }

    std::optional<Attempt> next() override {
        if (scope_.is_baseline_broken) {
            if (std::exchange(has_given_baseline_, true)) return {};
            return Attempt{.seed = base_.seed(),
                           .plan = {.messages = base_.messages(), .faults = {}}};
        }
        // They come first, so that a race is shown without a fault that it does not need.
        if (next_overlap_ < overlaps_.size()) return std::move(overlaps_[next_overlap_++]);
        if (next_single_ < own_.singles.size()) return own_.attempt(own_.singles[next_single_++]);
        if (challenge_ && next_single_ < scope_.singles)
            return challenge_->attempt(challenge_->singles[next_single_++ - own_.singles.size()]);
        if (scope_.singles_tried < scope_.singles) return {};  // To be learnt from first.
        if (options_.faults == 2)
            if (auto pair = next_pair()) return pair;
        scope_.end = Scope::End::reached;
        return {};
    }

    void learn(const Attempt&, const TrialResult& result) override {
        if (scope_.is_baseline_broken) return;
        if (scope_.overlaps_tried < overlaps_.size()) {
            ++scope_.overlaps_tried;
            return;
        }
        if (scope_.singles_tried == scope_.singles) {
            ++scope_.pairs_tried;
            return;
        }
        const std::uint64_t index = scope_.singles_tried++;
        if (options_.faults == 2 && index < own_.singles.size() &&
            !own_.singles[index].user_gives_up &&
            std::ranges::contains(paired_, own_.singles[index].variant))
            consider(own_.singles[index], result);
    }

private:
    void add(const Load& load) {
        scope_.singles += load.singles.size();
        std::ranges::move(overlaps_of(load.base.scenario(), load.base.messages(),
                                      load.base.recording(), options_.seed),
                          std::back_inserter(overlaps_));
    }

    /// Whether a single fault is worth following with others.
    void consider(const Single& single, const TrialResult& result) {
        if (!result.inert_faults.empty()) {
            ++scope_.firsts_inert;
        } else if (result.behaviour == base_.result().behaviour && prunes()) {
            ++scope_.firsts_unchanged;
        } else {
            firsts_.push_back({single, result.behaviour});
            ++scope_.firsts_left;
        }
    }

    std::optional<Attempt> next_pair() {
        while (!followed_ || followed_->next == followed_->seconds.size()) {
            if (next_first_ == firsts_.size()) return {};
            follow(firsts_[next_first_++]);
        }
        const Single& second = followed_->seconds[followed_->next++];
        const Site& site = followed_->sites[second.site];
        Attempt pair = own_.attempt(followed_->first.single);
        pair.plan.faults.push_back(fault_at(site, second.point, second.variant, base_.scenario(),
                                            *followed_->result.recording));
        pair.tried = Tried{site.address.operation, second.point, second.variant};
        return pair;
    }

    bool prunes() const { return options_.pruning == EnumerationOptions::Pruning::on; }

    void follow(const First& first) {
        --scope_.firsts_left;
        ++scope_.firsts_followed;
        followed_.emplace();
        followed_->first = first;
        const Attempt alone = own_.attempt(first.single);
        followed_->result = runner_.run(scenario(), alone.plan, alone.seed, Level::everything);
        const Recording& recording = *followed_->result.recording;
        const sim::StepNumber fired = first_fault(recording);
        followed_->sites = prunes() ? sites_of(recording) : all_sites_of(recording);
        for (const Single& second : singles_at(followed_->sites, paired_)) {
            const Reach reach =
                reach_of(followed_->sites[second.site], second.point, first.single, fired);
            if (reach == Reach::before) continue;
            if (reach == Reach::never && prunes()) {
                ++scope_.pairs_inert;
            } else {
                followed_->seconds.push_back(second);
            }
        }
    }

    static sim::StepNumber first_fault(const Recording& recording) {
        const auto fired = std::ranges::find_if(recording.steps, [](const sim::Step& step) {
            return step.as<sim::FaultFired>() != nullptr;
        });
        sim::ensure(fired != recording.steps.end(), "a first fault that is followed has struck");
        return fired->number;
    }

    EnumerationOptions options_;
    std::vector<FaultVariant> variants_;
    std::vector<FaultVariant> paired_;
    Load own_;
    const BaseTrial& base_ = own_.base;
    std::optional<Load> challenge_;
    std::size_t next_single_ = 0;
    bool has_given_baseline_ = false;
    std::vector<Attempt> overlaps_;
    std::size_t next_overlap_ = 0;
    std::vector<First> firsts_;
    std::size_t next_first_ = 0;
    std::optional<Followed> followed_;
    TrialRunner runner_;
    Scope scope_;
};

}  // namespace

std::vector<Single> singles_at(const std::vector<Site>& sites,
                               const std::vector<FaultVariant>& variants) {
    std::vector<Single> singles;
    for (std::uint32_t index = 0; index < sites.size(); ++index)
        for (const sim::Point point : points_of(sites[index].what))
            for (const FaultVariant variant : variants)
                if (applies(variant, sites[index], point))
                    singles.push_back({index, point, variant});
    return singles;
}

std::vector<Single> all_singles_at(const std::vector<Site>& sites,
                                   const std::vector<FaultVariant>& variants,
                                   const Scenario& scenario, const Recording& recording) {
    std::vector<Single> singles = singles_at(sites, variants);
    std::ranges::move(cuts_at(sites, variants, scenario, recording), std::back_inserter(singles));
    std::ranges::move(give_ups_at(sites, variants), std::back_inserter(singles));
    return singles;
}

sim::FaultPlan faults_of(const Single& single, const Site& site, const Scenario& scenario,
                         const Recording& texts) {
    // `fault_at` builds a server's fault only for a point at the server.
    sim::FaultPlan faults = {fault_at(site, single.lag ? sim::Point::after_apply : single.point,
                                      single.variant, scenario, texts)};
    if (single.lag) {
        std::get<sim::AtStep>(faults.front().when).point = single.point;
        faults.front().what = sim::Failover{*single.lag};
    }
    if (single.user_gives_up) faults.push_back(giving_up_on(texts.text(site.address.subject)));
    return faults;
}

BaseTrial::BaseTrial(const Scenario& scenario, std::uint64_t seed)
    : BaseTrial(scenario, seed, draw_messages(scenario, seed)) {}

BaseTrial::BaseTrial(const Scenario& scenario, std::uint64_t seed, std::vector<Message> messages)
    : calm_(without_faults(scenario)), seed_(seed), messages_(std::move(messages)) {
    TrialRunner runner;
    const Plan plan{.messages = messages_, .faults = {}};
    // A trial that ends for want of progress has no end of its own: then its last progress counts.
    const TrialResult short_one = runner.run(calm_, plan, seed, Level::fingerprint);
    calm_.faults.until = std::max(
        faults_until(calm_), short_one.end.time_since_epoch() + longest_variant(scenario) + 1s);
    result_ = runner.run(calm_, plan, seed, Level::everything);
    std::erase_if(result_.recording->steps,
                  [&](const sim::Step& step) { return step.at > short_one.end; });
}

sim::Fault BaseTrial::fault(const Site& site, const Single& single) const {
    return fault_at(site, single.point, single.variant, calm_, recording());
}

std::unique_ptr<Strategy> enumerate(const Scenario& scenario, const EnumerationOptions& options) {
    return std::make_unique<Enumeration>(scenario, options);
}

}  // namespace redeliver::explore
