#include "reports/steps/why.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <string_view>
#include <tuple>

#include "model/actor_steps.h"
#include "model/subjects.h"
#include "reports/steps/describe.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using scenarios::Recording;
using sim::Step;
using sim::StepNumber;

std::optional<model::Decision> decision_at(const Recording& recording, const Step& step) {
    const auto decision = info_of(recording, step).decision;
    if (decision == nullptr) return {};
    return decision({recording, step});
}

/// What last befell the server that a request could not reach, or the way to it. No edge leads
/// there.
StepNumber obstacle_to(const Recording& recording, const Step& step) {
    const auto* const refused = step.as<sim::Refused>();
    if (refused == nullptr) return sim::no_step;
    for (StepNumber number = step.number - 1; number != sim::no_step; --number) {
        const Step& before = *find_step(recording, number);
        const auto* const partition = before.as<sim::Partitioned>();
        if (partition != nullptr && before.actor == step.actor && partition->to == refused->server)
            return number;
        const bool befell_server = before.as<sim::Crashed>() != nullptr ||
                                   before.as<sim::FailedOver>() != nullptr ||
                                   before.as<sim::Disturbed>() != nullptr;
        if (befell_server && before.actor == refused->server) return number;
    }
    return sim::no_step;
}

/// Every step that the breach goes back to.
std::set<StepNumber> ancestry(const Recording& recording, const properties::Verdict& verdict) {
    std::set<StepNumber> met;
    std::vector<StepNumber> next = {verdict.step};
    const Step* const breach = find_step(recording, verdict.step);
    if (breach == nullptr) return met;
    const sim::Subject message = recording.message_of(
        verdict.subject == sim::Subject::none ? breach->subject : verdict.subject);
    while (!next.empty()) {
        const Step* const step = find_step(recording, next.back());
        next.pop_back();
        if (step == nullptr || !met.insert(step->number).second) continue;
        next.push_back(step->cause);
        next.push_back(obstacle_to(recording, *step));
        if (model::is_run(step->subject) && recording.message_of(step->subject) == message)
            next.push_back(step->previous);
    }
    return met;
}

/// What a fault did at first that a reader wants to see: the crash, the loss of a message after it
/// was sent.
const Step* effect_of(const Recording& recording, const Step& fired) {
    std::set<StepNumber> caused = {fired.number};
    for (std::size_t next = fired.number; next < recording.steps.size(); ++next) {
        const Step& step = recording.steps[next];
        if (!caused.contains(step.cause)) continue;
        if (is_shown(recording, step)) return &step;
        caused.insert(step.number);
    }
    return nullptr;
}

/// Collects the steps to tell, the indispensable ones first.
class Telling {
public:
    Telling(const Recording& recording, const properties::Verdict& verdict)
        : recording_(recording), verdict_(verdict), ancestry_(ancestry(recording, verdict)) {}

    std::vector<StepNumber> steps() {
        if (ancestry_.empty()) return {};
        tell_breach();
        tell_faults();
        tell_decisions();
        tell_most_telling();
        return {told_.begin(), told_.end()};
    }

private:
    // What never happened has no step: the end of the trial is where it is missed.
    void tell_breach() {
        const Step& last = recording_.steps.back();
        const bool is_owed = verdict_.breach == properties::Breach::owed;
        if (is_owed && last.as<sim::Concluded>() != nullptr) told_.insert(last.number);
        if (!is_owed || is_shown(recording_, *find_step(recording_, verdict_.step)))
            told_.insert(verdict_.step);
    }

    // The latest two: an earlier fault explains the breach only through them.
    void tell_faults() {
        std::size_t left = 2;
        for (auto number = ancestry_.rbegin(); number != ancestry_.rend() && left > 0; ++number) {
            const Step& step = *find_step(recording_, *number);
            const Step* effect = nullptr;
            if (step.as<sim::FaultFired>() != nullptr) effect = effect_of(recording_, step);
            if (step.as<sim::Crashed>() != nullptr) effect = &step;
            if (effect == nullptr || !told_.insert(effect->number).second) continue;
            --left;
        }
    }

    /// The latest decision of each policy that the breach goes back to, the latest first.
    std::vector<const Step*> decisions() const {
        std::vector<const Step*> latest;
        std::set<std::string> settings;
        for (auto number = ancestry_.rbegin(); number != ancestry_.rend(); ++number) {
            const Step* const step = find_step(recording_, *number);
            const auto decision = decision_at(recording_, *step);
            if (decision && settings.insert(decision->setting).second) latest.push_back(step);
        }
        return latest;
    }

    // Two that depart from the reference design; where none does, one that any design has to take,
    // about a run rather than about a poll.
    void tell_decisions() {
        const std::vector<const Step*> taken = decisions();
        std::vector<const Step*> suspects;
        std::ranges::copy_if(taken, std::back_inserter(suspects), [this](const Step* step) {
            return !decision_at(recording_, *step)->is_default;
        });
        for (const Step* const suspect : suspects | std::views::take(2))
            told_.insert(suspect->number);
        if (!suspects.empty() || taken.empty()) return;
        const auto about_run =
            std::ranges::find_if_not(taken, [](const Step* s) { return is_poll(*s); });
        told_.insert((about_run == taken.end() ? taken.front() : *about_run)->number);
    }

    void tell_most_telling() {
        std::vector<StepNumber> candidates;
        for (const StepNumber number : ancestry_) {
            const Step& step = *find_step(recording_, number);
            const bool is_candidate = weight_of(recording_, step) > 0 && is_shown(recording_, step);
            if (is_candidate && !told_.contains(number)) candidates.push_back(number);
        }
        std::ranges::sort(candidates, [this](StepNumber one, StepNumber other) {
            const auto weight = weight_of(recording_, *find_step(recording_, one));
            const auto other_weight = weight_of(recording_, *find_step(recording_, other));
            return weight != other_weight ? weight > other_weight : one > other;
        });
        for (const StepNumber number : candidates) {
            if (told_.size() >= most_reasons) return;
            told_.insert(number);
        }
    }

    const Recording& recording_;
    const properties::Verdict& verdict_;
    std::set<StepNumber> ancestry_;
    std::set<StepNumber> told_;
};

/// Messages that the evidence names: `was answered after run-5, which came later`.
std::set<sim::Subject> messages_named_in(const Recording& recording, std::string_view evidence) {
    std::set<sim::Subject> named;
    for (std::size_t at = 0; at < evidence.size();) {
        const std::size_t end = std::min(evidence.find_first_of(" ,;:.'()", at), evidence.size());
        if (const auto message =
                sim::parse_subject(recording.series, evidence.substr(at, end - at)))
            named.insert(*message);
        at = end + 1;
    }
    return named;
}

/// Collects the steps to tell when it is known what it takes to break the promise.
class Account {
public:
    Account(const Recording& recording, const properties::Verdict& verdict, const Clues& clues)
        : recording_(recording),
          verdict_(verdict),
          clues_(clues),
          ancestry_(ancestry(recording, verdict)),
          others_(messages_named_in(recording, verdict.evidence)) {}

    std::vector<StepNumber> steps() {
        if (ancestry_.empty()) return {};
        const Step& breach = *find_step(recording_, verdict_.step);
        if (verdict_.breach != properties::Breach::owed || is_shown(recording_, breach))
            tell(verdict_.step);
        for (const std::uint32_t fault : clues_.faults) tell(first_effect(recording_, fault));
        tell_shared_rows();
        tell_first_trouble();
        tell_other_runs();
        tell_decision();
        tell_ack_before_crash();
        tell_own_crash();
        for (const StepNumber number : by_weight()) tell(number);
        return {told_.begin(), told_.end()};
    }

private:
    void tell(StepNumber number) {
        if (number != sim::no_step && told_.size() + 1 < most_reasons) told_.insert(number);
    }

    template <class Wanted>
    StepNumber last_of(sim::Subject message, Wanted is_wanted) const {
        for (StepNumber number = verdict_.step; number != sim::no_step; --number) {
            const Step& step = *find_step(recording_, number);
            if (step.subject == message && is_wanted(info_of(recording_, step))) return number;
        }
        return sim::no_step;
    }

    /// What the messages of a race last read from their shared row, and wrote to it.
    void tell_shared_rows() {
        constexpr int read_and_write = 2;
        std::map<sim::Subject, int> told;
        for (const auto& [number, remark] : recording_.remarks | std::views::reverse) {
            const Step* const step = find_step(recording_, number);
            if (remark.is_shared && number <= verdict_.step && !is_about_another_message(*step) &&
                ++told[step->subject] <= read_and_write)
                tell(number);
        }
    }

    /// The last two different steps that found something in their way, found nothing, or took an
    /// effect back.
    void tell_decisive_steps() {
        constexpr std::size_t most = 2;
        std::set<std::string> told;
        for (const auto& [number, remark] : recording_.remarks | std::views::reverse) {
            const Step* const step = find_step(recording_, number);
            if (!remark.is_decisive || number > verdict_.step || is_about_another_message(*step))
                continue;
            if (told.size() == most) return;
            if (!told.insert(describe(recording_, *step).what + remark.finding).second) continue;
            tell(number);
            tell(remark.blocked_by);
        }
    }

    // Which came first, and which had its effect first.
    void tell_other_runs() {
        const auto is_effect = [](const model::StepInfo& info) {
            return info.mark == Mark::stored || info.kind == model::Noted::kind ||
                   info.kind == model::Stored::kind;
        };
        const auto is_accepted = [](const model::StepInfo& info) {
            return info.meaning == model::Meaning::accepted;
        };
        for (const sim::Subject other : others_) tell(last_of(other, is_effect));
        for (const sim::Subject other : others_) tell(last_of(other, is_accepted));
        if (!others_.empty()) tell(last_of(verdict_.subject, is_accepted));
    }

    /// The first failure, the decisive steps, and the first redelivery. Later steps weigh more, and
    /// would crowd them out.
    void tell_first_trouble() {
        StepNumber failure = sim::no_step;
        StepNumber redelivery = sim::no_step;
        std::set<std::string_view> groups;
        for (const StepNumber number : ancestry_) {
            const Step& step = *find_step(recording_, number);
            if (!model::is_run(step.subject) || is_about_another_message(step)) continue;
            const auto remark = recording_.remarks.find(number);
            const auto* const work = step.as<model::WorkFinished>();
            const bool is_trouble =
                (remark != recording_.remarks.end() && remark->second.is_trouble) ||
                (work != nullptr && work->result == model::WorkResult::failed);
            if (is_trouble && failure == sim::no_step) failure = number;
            if (info_of(recording_, step).meaning != model::Meaning::delivered ||
                others_.contains(step.subject))
                continue;
            const std::string_view consumer = recording_.text(step.actor);
            if (!groups.insert(consumer.substr(0, consumer.rfind('-'))).second &&
                redelivery == sim::no_step)
                redelivery = number;
        }
        tell(failure);
        tell_decisive_steps();
        tell(redelivery);
    }

    void tell_decision() {
        if (clues_.setting.empty()) return;
        for (const StepNumber number : ancestry_ | std::views::reverse) {
            const auto decision = decision_at(recording_, *find_step(recording_, number));
            if (decision && decision->setting == clues_.setting) return tell(number);
        }
    }

    /// The last crash at a message that lacks an effect, and the acknowledgement without which the
    /// broker would have made up for it.
    void tell_ack_before_crash() {
        if (recording_.handler_lines.empty() || verdict_.breach != properties::Breach::owed) return;
        std::map<sim::NodeId, StepNumber> acks;
        const Step* crash = nullptr;
        for (const Step& step : recording_.steps) {
            if (step.subject == verdict_.subject &&
                info_of(recording_, step).meaning == model::Meaning::settled)
                acks[step.actor] = step.number;
            const Step* const cause = find_step(recording_, step.cause);
            if (step.as<sim::Crashed>() != nullptr && cause != nullptr &&
                cause->subject == verdict_.subject)
                crash = &step;
        }
        if (crash == nullptr) return;
        tell(crash->number);
        tell(acks[crash->actor]);
    }

    // Some messages kill whoever works on them; the latest death explains the earlier ones.
    void tell_own_crash() {
        for (const StepNumber number : ancestry_ | std::views::reverse) {
            const Step& step = *find_step(recording_, number);
            const Step* const cause = find_step(recording_, step.cause);
            const bool is_own = cause == nullptr || cause->as<sim::FaultFired>() == nullptr;
            if (step.as<sim::Crashed>() != nullptr && is_own) return tell(number);
        }
    }

    bool is_about_another_message(const Step& step) const {
        const Step& breach = *find_step(recording_, verdict_.step);
        const sim::Subject own =
            verdict_.subject == sim::Subject::none ? breach.subject : verdict_.subject;
        return model::is_run(step.subject) &&
               recording_.message_of(step.subject) != recording_.message_of(own) &&
               !others_.contains(step.subject);
    }

    /// What says most first: about the message itself, then by kind, then the latest.
    std::vector<StepNumber> by_weight() const {
        std::vector<StepNumber> candidates;
        std::ranges::copy_if(ancestry_, std::back_inserter(candidates), [this](StepNumber number) {
            const Step& step = *find_step(recording_, number);
            const bool says_nothing =
                decision_at(recording_, step) || step.as<sim::Concluded>() != nullptr ||
                (info_of(recording_, step).mark == Mark::forgot && is_poll(step));
            return weight_of(recording_, step) > 0 && is_shown(recording_, step) && !says_nothing;
        });
        const auto rank = [this](StepNumber number) {
            const Step& step = *find_step(recording_, number);
            return std::tuple(!is_about_another_message(step), weight_of(recording_, step), number);
        };
        std::ranges::sort(candidates, std::ranges::greater{}, rank);
        return candidates;
    }

    const Recording& recording_;
    const properties::Verdict& verdict_;
    const Clues& clues_;
    std::set<StepNumber> ancestry_;
    std::set<sim::Subject> others_;
    std::set<StepNumber> told_;
};

}  // namespace

std::vector<StepNumber> why(const Recording& recording, const properties::Verdict& verdict) {
    if (verdict.holds != properties::Holds::violated || recording.steps.empty()) return {};
    return Telling(recording, verdict).steps();
}

std::vector<StepNumber> why(const Recording& recording, const properties::Verdict& verdict,
                            const Clues& clues) {
    if (verdict.holds != properties::Holds::violated || recording.steps.empty()) return {};
    return Account(recording, verdict, clues).steps();
}

StepNumber first_effect(const Recording& recording, std::uint32_t fault) {
    for (const Step& step : recording.steps) {
        const auto* const fired = step.as<sim::FaultFired>();
        if (fired == nullptr || fired->fault != fault) continue;
        const Step* const effect = effect_of(recording, step);
        return effect == nullptr ? step.number : effect->number;
    }
    return sim::no_step;
}

StepNumber root_of(const Recording& recording, const properties::Verdict& verdict) {
    StepNumber root = sim::no_step;
    for (const StepNumber number : ancestry(recording, verdict)) {
        const Step& step = *find_step(recording, number);
        const Step* const cause = find_step(recording, step.cause);
        const bool is_own_crash = step.as<sim::Crashed>() != nullptr &&
                                  (cause == nullptr || cause->as<sim::FaultFired>() == nullptr);
        if (step.as<sim::FaultFired>() != nullptr || decision_at(recording, step) || is_own_crash)
            root = number;
    }
    return root;
}

}  // namespace redeliver::reports
