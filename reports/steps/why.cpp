#include "reports/steps/why.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <ranges>
#include <tuple>

#include "model/actor_steps.h"
#include "model/subjects.h"
#include "reports/steps/describe.h"
#include "reports/steps/involved_messages.h"
#include "reports/steps/script_reads.h"
#include "reports/steps/step_causes.h"
#include "reports/steps/step_sentences.h"
#include "reports/steps/writes_read.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using model::Meaning;
using scenarios::Recording;
using sim::Step;
using sim::StepNumber;
using Access = Recording::Remark::Access;

// Thresholds of StepInfo::weight. A step with no other reason to be in the explanation needs
// `lightest_of_message`, or `lightest_of_no_message` if it is about no message. Reads rank as
// `weight_of_read`.
constexpr std::uint32_t lightest_of_message = 50;
constexpr std::uint32_t lightest_of_no_message = 78;
constexpr std::uint32_t weight_of_read = 85;

constexpr sim::Duration time_to_notice = std::chrono::milliseconds{10};
constexpr sim::Duration long_work = std::chrono::seconds{1};

class ChainBuilder {
public:
    ChainBuilder(const Recording& recording, const scenarios::PromiseVerdict& broken,
                 const Clues& clues)
        : recording_(recording),
          promise_(broken.name),
          verdict_(broken.verdict),
          clues_(clues),
          is_owed_(verdict_.breach == properties::Breach::owed),
          horizon_(is_owed_ ? recording.steps.back().number : verdict_.step),
          ancestry_(ancestry(recording, verdict_)),
          messages_(involved_messages(recording, verdict_, horizon_, clues.messages)) {
        if (const auto found = recording.counted.find(broken.name);
            found != recording.counted.end())
            counted_ = found->second;
        add_writes_read();
        for (const Step& step : recording.steps)
            if (is_involved(step) && executed_at(recording, step).number <= horizon_)
                steps_of_messages_.push_back(&step);
    }

    std::vector<ChainLink> build() {
        add_steps_of_messages();
        if (is_owed_)
            add_last_attempt();
        else
            keep_apart(verdict_.step);
        add_faults();
        add_decisions();
        add_steps_of_no_message();
        add_other_losses();
        add_reads_of_script();
        add_dependencies();
        drop_echoes();
        add_windows();
        unfold_needed_attempts();
        std::vector<ChainLink> chain = fold_repeats(recording_, chosen_, kept_apart_);
        shorten(chain);
        return chain;
    }

private:
    const Recording::Remark& remark_on(const Step& step) const {
        static const Recording::Remark none;
        const auto found = recording_.remarks.find(step.number);
        return found == recording_.remarks.end() ? none : found->second;
    }

    bool is_about(const std::set<sim::Subject>& messages, const Step& step) const {
        const auto is_among = [&](sim::Subject subject) {
            return messages.contains(recording_.message_of(subject));
        };
        return is_among(step.subject) || is_among(recording_.owner_of(step)) ||
               std::ranges::any_of(remark_on(step).found, is_among);
    }
    bool is_involved(const Step& step) const { return is_about(messages_.all, step); }
    bool is_main(const Step& step) const { return is_about(messages_.main, step); }

    void require(StepNumber number) {
        if (recording_.find(number) == nullptr) return;
        chosen_.insert(number);
        required_.insert(number);
    }
    void keep_apart(StepNumber number) {
        require(number);
        kept_apart_.insert(number);
    }

    bool is_counted(const Step& step) const {
        if (recording_.acceptances.contains(step.number)) return is_owed_;
        return counted_.steps.contains(step.number) || sim::contains(counted_.kinds, step.kind);
    }

    /// Whether a broker has lost the message, or never got it.
    bool is_lost_by_broker(sim::Subject message) const {
        bool is_published = false;
        for (const Step* const step : steps_of_messages_) {
            if (step->subject != message) continue;
            const model::StepInfo& info = info_of(recording_, *step);
            if (info.meaning == Meaning::dropped) return true;
            is_published |= info.meaning == Meaning::published;
        }
        return !is_published;
    }

    /// Whether a step is worth a line, although the broken promise does not count it as an effect.
    bool is_notable(const Step& step) const {
        const Recording::Remark& remark = remark_on(step);
        const model::StepInfo& info = info_of(recording_, step);
        if (remark.access == Access::uncommitted_write || info.decision != nullptr) return false;
        if (!remark.sentence.empty() || !remark.finding.empty() || !remark.text.empty())
            return true;
        if (recording_.acceptances.contains(step.number)) return remark.access != Access::none;
        if (const auto* const arrival = step.as<model::MessageArrived>())
            return arrival->content == static_cast<std::uint32_t>(model::Content::poison);
        if (const auto* const work = step.as<model::WorkFinished>())
            return work->result == model::WorkResult::failed && !is_cause_of_crash(step);
        if (step.as<model::WorkStarted>() != nullptr) return false;
        // A broker's confirmation adds nothing to the publish, unless the broker lost the message.
        if (info.meaning == Meaning::accepted && info.node == nullptr)
            return info.weight >= lightest_of_message && is_lost_by_broker(step.subject);
        return info.weight >= lightest_of_message && is_shown(recording_, step);
    }

    bool is_cause_of_crash(const Step& step) const {
        const Step* const next = recording_.find(step.number + 1);
        return next != nullptr && next->as<sim::Crashed>() != nullptr && next->cause == step.number;
    }

    /// Whether the step only shows that a server has seen the connection of a crashed process
    /// close.
    bool follows_crash(const Step& step) const {
        for (const Step* earlier = &step;
             earlier != nullptr && step.at - earlier->at < time_to_notice;
             earlier = recording_.find(earlier->number - 1))
            if (earlier->as<sim::Crashed>() != nullptr && earlier->actor == step.actor) return true;
        return false;
    }

    /// A promise that is written as code counts no steps. So it starts from the writes to what it
    /// has read, and involves their messages and their causes.
    void add_writes_read() {
        const std::vector<StepNumber> writes =
            writes_read(recording_, counted_, verdict_.subject, horizon_, clues_.messages);
        for (const StepNumber number : writes | std::views::reverse) {
            keep_apart(number);
            ancestry_.merge(ancestry(recording_, {.step = number}));
            messages_.add(recording_, recording_.owner_of(*recording_.find(number)));
        }
    }

    void add_reads_of_script() {
        if (is_owed_)
            for (const StepNumber number : std::set(chosen_))
                if (is_main(*recording_.find(number))) require(overwrite_of(recording_, number));
        chosen_.merge(reads_before(recording_, required_));
        if (is_owed_)
            for (const StepNumber number : last_polls(recording_)) require(number);
    }

    /// The node that has taken the step, or has sent the request that a server executes in it.
    sim::NodeId performer_of(const Step& step) const {
        const Step* const request = request_behind(recording_, step);
        return (request == nullptr ? step : *request).actor;
    }

    /// Gives a line of its own to each step of the attempts that led to the last two counted
    /// effects. Earlier attempts may look the same, but these are the ones that the violation
    /// needs. The same goes for the write that each of their writes replaces.
    void unfold_needed_attempts() {
        std::vector<StepNumber> effects;
        for (const StepNumber number : chosen_ | std::views::reverse)
            if (effects.size() < 2 && counted_.steps.contains(number) &&
                is_main(*recording_.find(number)))
                effects.push_back(number);
        std::set<StepNumber> needed;
        for (const StepNumber effect : effects) {
            const Step& last = *recording_.find(effect);
            const sim::NodeId performer = performer_of(last);
            for (const StepNumber number : chosen_ | std::views::reverse) {
                const Step& step = *recording_.find(number);
                if (number > effect || performer_of(step) != performer ||
                    !is_about({recording_.message_of(recording_.owner_of(last))}, step))
                    continue;
                needed.insert(number);
                if (info_of(recording_, step).meaning == Meaning::delivered ||
                    !remark_on(step).found.empty() ||
                    recording_.role(performer) != model::Role::actor ||
                    needed.size() >= preferred_chain_length / 2)
                    break;
            }
        }
        for (const StepNumber number : needed) {
            kept_apart_.insert(number);
            const std::string& place = remark_on(*recording_.find(number)).place;
            for (const StepNumber earlier : chosen_ | std::views::reverse)
                if (earlier < number && !place.empty() &&
                    remark_on(*recording_.find(earlier)).place == place) {
                    kept_apart_.insert(earlier);
                    break;
                }
        }
    }

    void add_steps_of_messages() {
        for (const Step* const step : steps_of_messages_)
            if (is_counted(*step) && is_main(*step))
                require(step->number);
            else if (counted_.steps.contains(step->number) || is_notable(*step))
                chosen_.insert(step->number);
    }

    /// A missing effect has no step of its own, so show the last attempt at it: of the message's
    /// steps already in the explanation, protect the last delivery and all later ones from
    /// `shorten`. Also adds the polls that should have found the message.
    void add_last_attempt() {
        for (const Step* const step : steps_of_messages_ | std::views::reverse) {
            if (!is_main(*step) || !chosen_.contains(step->number)) continue;
            require(step->number);
            if (info_of(recording_, *step).meaning == Meaning::delivered ||
                !remark_on(*step).found.empty())
                break;
        }
        const auto is_needed = [&](const model::HandlerLine& line) {
            return std::ranges::count(line.needed_by, promise_) > 0;
        };
        if (recording_.handler_lines.empty() ||
            std::ranges::any_of(recording_.handler_lines, is_needed))
            for (const StepNumber poll : polls_that_miss(recording_, verdict_.subject))
                require(poll);
    }

    void add_faults() {
        for (const std::uint32_t fault : clues_.faults.value_or(std::vector<std::uint32_t>()))
            keep_apart(first_effect(recording_, fault));
        for (const auto& [number, held] : held_at_crashes(recording_))
            if (number <= horizon_ && std::ranges::any_of(held, [&](sim::Subject message) {
                    return messages_.all.contains(message);
                }))
                require(number);
        const StepNumber start =
            steps_of_messages_.empty() ? sim::no_step : steps_of_messages_.front()->number;
        for (const Step& step : recording_.steps | std::views::take(horizon_)) {
            if (step.as<sim::FaultFired>() != nullptr) {
                const StepNumber effect = first_effect(recording_, step);
                // An admin command has a lasting effect, but no causal edge leads back to it.
                const auto* const disturbed = recording_.find(effect)->as<sim::Disturbed>();
                const bool is_command =
                    disturbed != nullptr && disturbed->what == sim::Disturbed::What::ordered;
                const bool may_be_needed =
                    !clues_.faults &&
                    (is_command || ancestry_.contains(effect) || ancestry_.contains(step.number));
                if (is_involved(step) || (may_be_needed && step.number > start))
                    require(effect);
                else if (may_be_needed)
                    chosen_.insert(effect);
            } else if (step.as<sim::Crashed>() != nullptr) {
                const Step* const cause = recording_.find(step.cause);
                if (cause != nullptr && is_involved(*cause)) require(step.number);
            }
        }
    }

    void add_decisions() {
        const auto decision_at = [&](const Step& step) {
            return info_of(recording_, step).decision({recording_, step});
        };
        for (const Step* const step : decisions_behind(recording_, ancestry_))
            if (decision_at(*step).setting == clues_.setting) keep_apart(step->number);
        if (clues_.faults) return;
        for (const Step* const step : suspect_decisions(recording_, ancestry_))
            if (!decision_at(*step).is_default) chosen_.insert(step->number);
    }

    /// Adds rebalances, elections and the like that happened while the messages were in flight.
    void add_steps_of_no_message() {
        if (chosen_.empty() || steps_of_messages_.empty()) return;
        std::set<sim::NodeId> actors;
        for (const Step* const step : steps_of_messages_) actors.insert(step->actor);
        const StepNumber last = *chosen_.rbegin();
        for (StepNumber number = steps_of_messages_.front()->number; number < last; ++number) {
            const Step& step = *recording_.find(number);
            if (model::is_run(step.subject) || follows_crash(step)) continue;
            const model::StepInfo& info = info_of(recording_, step);
            const bool is_notable = info.weight >= lightest_of_no_message &&
                                    info.weight < weight_of_fault && info.mark != Mark::forgot &&
                                    is_shown(recording_, step);
            if (is_notable &&
                (actors.contains(step.actor) || recording_.part(step.actor) != nullptr))
                chosen_.insert(number);
        }
    }

    /// If no data of the involved messages was lost, adds what else a needed fault made a server
    /// lose, such as a consumer group.
    void add_other_losses() {
        const auto is_loss = [&](const Step* step) {
            return info_of(recording_, *step).mark == Mark::forgot ||
                   remark_on(*step).access == Access::removal;
        };
        if (std::ranges::any_of(steps_of_messages_, is_loss)) return;
        for (const StepNumber fault : kept_apart_)
            for (const Step& step : recording_.steps | std::views::drop(fault)) {
                if (step.at != recording_.find(fault)->at) break;
                if (!model::is_run(step.subject) && is_loss(&step)) chosen_.insert(step.number);
            }
    }

    /// For the main messages' steps that are already in the explanation, adds the write behind each
    /// read, and the outage behind each refused request.
    void add_dependencies() {
        for (const StepNumber number : std::set(chosen_)) {
            const Step& step = *recording_.find(number);
            if (!is_main(step)) continue;
            require(remark_on(step).depends_on);
            if (const StepNumber obstacle = obstacle_to(recording_, step); obstacle != sim::no_step)
                chosen_.insert(obstacle);
        }
    }

    /// Removes redundant steps. One request can appear as a step in the server, as the reply, and
    /// as the client's reaction. The last of these is enough.
    void drop_echoes() {
        for (const StepNumber number : std::set(chosen_)) {
            const Step& step = *recording_.find(number);
            const Step execution = executed_at(recording_, step);
            const Step* const request = request_of(recording_, execution);
            if (request == nullptr) continue;
            const Step* const in_server = recording_.find(execution.cause);
            const bool is_echo =
                in_server != nullptr && request_behind(recording_, *in_server) == request &&
                remark_on(*in_server).access == Access::none && !is_counted(*in_server) &&
                !kept_apart_.contains(in_server->number);
            if (is_echo) chosen_.erase(in_server->number);
            if (step.as<sim::Arrived>() == nullptr) chosen_.erase(step.cause);
        }
    }

    /// The step that ends the transaction of an uncommitted write, or `horizon_ + 1` if none does.
    StepNumber end_of_transaction(const Step& write) const {
        for (const Step* const step : steps_of_messages_)
            if (const Recording::Remark& remark = remark_on(*step);
                step->number > write.number && step->subject == write.subject &&
                (remark.access == Access::committed_write || remark.access == Access::removal))
                return step->number;
        return horizon_ + 1;
    }

    /// Whether `other` belongs to a different message than `step`, and only writes that message's
    /// own row or records its acceptance.
    bool is_unrelated(const Step& step, const Step& other) const {
        const Recording::Remark& remark = remark_on(other);
        const bool is_own_row = remark.access == Access::committed_write &&
                                remark.depends_on == sim::no_step && !is_counted(other);
        return other.subject != step.subject &&
               (is_own_row || recording_.acceptances.contains(other.number));
    }

    /// Adds uncommitted writes and starts of work if a related step of the explanation happens
    /// before they end.
    /// Also adds the start of work that takes long.
    void add_windows() {
        std::vector<StepNumber> starts;
        const auto is_eventful = [&](StepNumber start, StepNumber end) {
            for (auto next = chosen_.upper_bound(start); next != chosen_.end() && *next < end;
                 ++next)
                if (!is_unrelated(*recording_.find(start), *recording_.find(*next))) return true;
            return false;
        };
        for (const Step* const step : steps_of_messages_) {
            if (remark_on(*step).access == Access::uncommitted_write &&
                is_eventful(step->number, end_of_transaction(*step)))
                starts.push_back(step->number);
            if (const Step* const end = end_of_work(recording_, *step);
                end != nullptr &&
                (end->at - step->at >= long_work || is_eventful(step->number, end->number)))
                starts.push_back(step->number);
        }
        chosen_.insert(starts.begin(), starts.end());
    }

    void shorten(std::vector<ChainLink>& chain) const {
        const auto importance = [&](const ChainLink& link) {
            const Step& step = *recording_.find(link.step);
            const auto is_required = [&](StepNumber each) { return required_.contains(each); };
            const Recording::Remark& remark = remark_on(step);
            const bool is_read = !remark.sentence.empty() || !remark.finding.empty();
            // Rank a publish high, because it causes all that follows. Rank an acknowledgement low,
            // because it only ends one attempt.
            const Meaning meaning = info_of(recording_, step).meaning;
            const std::uint32_t weight = is_read || meaning == Meaning::published ? weight_of_read
                                         : meaning == Meaning::settled
                                             ? lightest_of_message
                                             : weight_of(recording_, step);
            return std::tuple(
                is_required(link.step) || std::ranges::any_of(link.repeats, is_required),
                weight >= weight_of_read, is_main(step), weight, link.step);
        };
        while (chain.size() > preferred_chain_length) {
            const auto least = std::ranges::min_element(chain, {}, importance);
            if (std::get<0>(importance(*least))) return;
            chain.erase(least);
        }
    }

    const Recording& recording_;
    std::string_view promise_;
    const properties::Verdict& verdict_;
    const Clues& clues_;
    bool is_owed_;
    /// The last step that can have caused the violation.
    StepNumber horizon_;
    std::set<StepNumber> ancestry_;
    InvolvedMessages messages_;
    Recording::Counted counted_;
    std::vector<const Step*> steps_of_messages_;

    std::set<StepNumber> chosen_;
    /// The steps of `chosen_` that stay when the explanation is shortened.
    std::set<StepNumber> required_;
    /// The steps of `required_` that get a line of their own, even if they repeat another step.
    std::set<StepNumber> kept_apart_;
};

}  // namespace

std::vector<ChainLink> why(const Recording& recording, const scenarios::PromiseVerdict& broken,
                           const Clues& clues) {
    if (broken.verdict.holds != properties::Holds::violated ||
        recording.find(broken.verdict.step) == nullptr)
        return {};
    return ChainBuilder(recording, broken, clues).build();
}

}  // namespace redeliver::reports
