#include "tester/findings/aftermath.h"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>
#include <span>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/durations.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/shapes.h"
#include "tester/evidence/values/values.h"
#include "tester/findings/executed_steps.h"

namespace redeliver::tester {
namespace {

using ExecutedSteps = std::vector<ExecutedStep>;

bool is_delivery(const ExecutedStep& each) {
    return each.event->kind == Event::Kind::delivered || each.event->kind == Event::Kind::claimed;
}

/// Ids and amounts differ in every trial, so only these replies say that a step went differently.
bool is_empty_or_refused(const ExecutedStep& each) {
    constexpr std::array<std::string_view, 6> replies = {"",      "0",           "f",
                                                         "(nil)", "(integer) 0", "refused"};
    return std::ranges::contains(replies, each.event->reply);
}

std::string reply_text(const ExecutedStep& step, const ExecutedStep& usual) {
    constexpr std::size_t longest = 24;
    const auto text_of = [](std::string_view reply) -> std::string {
        constexpr std::string_view type = "(integer) ";
        if (reply.empty() || reply == "(nil)") return "nothing";
        return scenarios::printable(reply.substr(reply.starts_with(type) ? type.size() : 0),
                                    longest);
    };
    if (is_empty_or_refused(step) == is_empty_or_refused(usual)) return "changes nothing";
    return fmt::format("gets {} in place of {}", text_of(step.event->reply),
                       text_of(usual.event->reply));
}

class NextAttempt {
public:
    NextAttempt(const Violation& violation, std::uint32_t message)
        : violation_(violation), trial_(executed_steps(violation.trial, message)) {
        const bool is_in_baseline =
            violation.baseline.application ||
            (message != violation.baseline.poison && message <= violation.baseline.keys.size());
        usual_ = executed_steps(violation.baseline, is_in_baseline ? message : 1);
    }

    std::string text() {
        const PlannedFault planned = faults_of(violation_.plan).back();
        const auto is_it = [&](const ExecutedStep& each) {
            return each.event->fault == planned.injected() &&
                   each.step.command == planned.at.command;
        };
        const auto fault = std::ranges::find_if(trial_, is_it);
        if (fault == trial_.end()) return {};
        const FaultFamily family = family_of(planned);
        const bool is_race = can_give(family, Shape::race) && !is_stall(violation_.breach.promise);
        const auto release =
            std::ranges::find(violation_.trial.events, Event::Kind::resumed, &Event::kind);
        for (const ExecutedStep& each : std::ranges::subrange(fault, trial_.end())) {
            if (is_race && release != violation_.trial.events.end() && each.event > &*release)
                break;
            if (!each.is_fault() && each.step != fault->step &&
                each.step.service == planned.at.service)
                later_.push_back(each);
        }
        const std::string service = planned.at.service.empty() ? "any worker" : planned.at.service;
        if (is_race) return later_.empty() ? "" : "during the hold, " + steps_text(0);
        // A process reads its settings when it starts.
        const auto only_reads = [&](const ExecutedStep& each) {
            return is_read(each) && !traits_of(each).is_late &&
                   answered_differently(each) == nullptr;
        };
        const bool has_stopped = family == FaultFamily::stop;
        if (later_.empty())
            return fmt::format("no attempt follows: nothing more is sent for this work by {}",
                               service);
        if (has_stopped && !has_retry(violation_.trial) && std::ranges::all_of(later_, only_reads))
            return fmt::format("no attempt follows: apart from polls, {} only sends {}{}", service,
                               later_.front().step.command,
                               later_.size() > 1 ? " and other queries" : "");
        // To go on after an error as if nothing had happened is what a reader must see.
        const bool begins_again =
            has_stopped || later_.front().step.repeats(fault->step) || is_delivery(later_.front());
        const bool has_restarted =
            !has_stopped && std::any_of(fault->event, later_.front().event, [&](const Event& each) {
                return each.kind == Event::Kind::started && each.who == later_.front().event->who;
            });
        // Steps that come so late must not read like a prompt retry.
        const auto wait =
            std::chrono::floor<Milliseconds>(later_.front().event->at - fault->event->at);
        return (wait > timing::longest_stall ? fmt::format("{} later, ", time_text(wait))
                : has_restarted              ? "after a restart, "
                                             : "") +
               steps_text(begins_again ? first_unusual() : 0);
    }

private:
    const StepTraits& traits_of(const ExecutedStep& each) const {
        return violation_.trial.traits.at(each.step);
    }
    bool is_read(const ExecutedStep& each) const {
        return !is_delivery(each) && (traits_of(each).access == model::Access::reads ||
                                      each.step.command.starts_with("SELECT "));
    }

    /// Null if the baseline has no such step, or has one with the same kind of reply.
    const ExecutedStep* answered_differently(const ExecutedStep& step) const {
        const ExecutedStep* other = nullptr;
        for (const ExecutedStep& each : usual_) {
            if (each.step.name() != step.step.name()) continue;
            if (is_empty_or_refused(each) == is_empty_or_refused(step) &&
                (each.event->changed_nothing || !step.event->changed_nothing))
                return nullptr;
            other = &each;
        }
        return is_delivery(step) ? nullptr : other;
    }

    /// The index of the first later step that does not go as in the baseline, or else 0.
    std::size_t first_unusual() const {
        std::set<std::pair<std::string, std::string>> neighbours;
        std::string last;
        for (const ExecutedStep& each : usual_)
            if (each.step.service == later_.front().step.service) {
                neighbours.emplace(std::exchange(last, each.step.command), each.step.command);
                neighbours.emplace("", last);
            }
        last.clear();
        for (std::size_t i = 0; i < later_.size(); ++i) {
            const ExecutedStep& each = later_[i];
            if (!is_delivery(each) && (!neighbours.contains({last, each.step.command}) ||
                                       answered_differently(each) != nullptr))
                return i;
            last = is_delivery(each) ? "" : each.step.command;
        }
        return 0;
    }

    /// ` (gets 0 in place of 1, after SETNX lock:o-* by worker-1)`, or nothing.
    std::string reply_note(const ExecutedStep& step) const {
        const ExecutedStep* const usual = answered_differently(step);
        if (usual == nullptr) return {};
        std::string writer;
        for (const ExecutedStep& each : trial_)
            if (each.event < later_.front().event && !each.is_fault() && !step.target().empty() &&
                each.target() == step.target() && each.event->server == step.event->server &&
                !each.event->changed_nothing && !is_read(each))
                writer =
                    fmt::format(", after {}{} by {}", violation_.labels.of(*each.event),
                                each.step.command.contains(' ') ? "" : " " + masked(each.target()),
                                each.event->who);
        return fmt::format(" ({}{})", reply_text(step, *usual), writer);
    }

    /// A long list begins at `first`, and loses its plain reads and what a loop repeats.
    std::string steps_text(std::size_t first) const {
        constexpr std::size_t most_shown = 4;
        const bool is_long = later_.size() > most_shown;
        std::string who;
        std::string text;
        std::set<std::string> shown;
        bool has_note = false;
        for (std::size_t i = is_long ? first : 0; i < later_.size() && shown.size() < most_shown;
             ++i) {
            const ExecutedStep& each = later_[i];
            const std::string name = violation_.labels.of(*each.event);
            const std::string note = has_note ? "" : reply_note(each);
            if (is_long && ((is_read(each) && note.empty()) || shown.contains(name))) continue;
            shown.insert(name);
            has_note |= !note.empty();
            if (std::exchange(who, each.event->who) == each.event->who)
                text += ", ";
            else
                text += fmt::format("{}{}: ", text.empty() ? "" : "; ", who);
            text += name + note;
        }
        if (text.empty()) return fmt::format("{} queries, and nothing else", later_.size());
        return is_long ? fmt::format("{}, among {} steps", text, later_.size())
                       : text + ", and nothing more";
    }

    const Violation& violation_;
    ExecutedSteps trial_;
    ExecutedSteps usual_;
    ExecutedSteps later_;
};

/// How many different values of the header each call has.
std::map<std::string, std::set<std::string>> idempotency_keys(const Record& record,
                                                              std::uint32_t message) {
    constexpr std::string_view header = "idempotency-key: ";
    std::map<std::string, std::set<std::string>> keys;
    for (const Event& event : record.events)
        if (const std::size_t start = event.request.find(header);
            event.message == message && start != std::string::npos)
            keys[event.what].insert(
                event.request.substr(start, event.request.find('\'', start) - start));
    return keys;
}

std::string changed_key(const Violation& it) {
    if (it.breach.promise != Promise::none_twice || needs_other_key(it.plan) ||
        it.plan.has(Fault::backlog))
        return {};
    const auto usual = idempotency_keys(it.baseline, it.breach.message);
    for (const auto& [call, keys] : idempotency_keys(it.trial, it.breach.message))
        if (usual.contains(call) && keys.size() > usual.at(call).size())
            return fmt::format("{} is sent again with another idempotency key", call);
    return {};
}

std::string acknowledged_loss(const Violation& it) {
    if (it.breach.promise != Promise::none_lost || it.trial.application) return {};
    for (const Event& event : it.trial.events)
        if (event.kind == Event::Kind::acknowledged && event.message == it.breach.message)
            return fmt::format("{} {} this message, although its work is not done", event.what,
                               event.server == "Kafka" ? "moves the offset past" : "acknowledges");
    return {};
}

/// Polls that find nothing are no steps, so this says no more than that no work was taken.
std::string endless_wait(const Violation& it) {
    const std::vector<Event>& events = it.trial.events;
    const auto fault = std::ranges::find_if(events, [](const Event& each) {
        return each.fault == Fault::silent_connection || each.fault == Fault{"call never answered"};
    });
    if (fault == events.end() || !is_stall(it.breach.promise)) return {};
    if (const auto& deaf = it.trial.deaf; !deaf.empty() && deaf.front().lasted.count() > 0)
        return fmt::format(
            "{} waits for {} on a connection to {} that stays open: it has no timeout or keepalive "
            "time that is shorter",
            deaf.front().name, time_text(deaf.front().lasted),
            fault->server.empty() ? it.trial.broker : fault->server);
    // The server may still have executed the request at which the connection went silent.
    const auto next = std::find_if(fault, events.end(), [&](const Event& each) {
        const bool is_new_attempt = each.connection != 0 && each.connection != fault->connection;
        return (is_new_attempt || each.what == left_silence_event) &&
               (fault->who.empty() || each.who == fault->who);
    });
    const auto wait = std::chrono::floor<std::chrono::milliseconds>(
        (next == events.end() ? events.back().at : next->at) - fault->at);
    if (wait < timing::longest_stall) return {};
    return fmt::format(
        "{} waits for {} on a connection that stays open: no timeout leads to a new "
        "attempt in that time",
        fault->who.empty() ? "the worker" : fault->who, time_text(wait));
}

std::string new_group(const Violation& it) {
    return it.trial.has_new_group && it.breach.message > 0
               ? "a process starts in a consumer group that did not exist before"
               : "";
}

std::string temporary_queue(const Violation& it) {
    for (const auto& [step, traits] : it.baseline.traits)
        if (traits.is_from_temporary_queue && is_about_data(it.breach.promise))
            return fmt::format("{} is from an exclusive or auto-delete queue", step.name());
    return {};
}

std::string unconfirmed_publish(const Violation& it) {
    if (!it.plan.fault || it.breach.promise == Promise::none_twice) return {};
    const Step& step = it.plan.fault->at;
    return it.trial.traits.contains(step) && it.trial.traits.at(step).is_unconfirmed &&
                   is_about_data(it.breach.promise)
               ? fmt::format("{} is sent without publisher confirms", step.command)
               : "";
}

/// By place and column: how long after the end of the trial a time that it has stored is due.
std::map<std::pair<std::string, std::string>, double> pending_times(const Record& record) {
    std::map<std::pair<std::string, std::string>, double> times;
    const auto data = record.application ? record.application->writes : nullptr;
    if (!data) return times;
    const double end = seconds_since_1970(data->ended);
    for (const Write& write : data->writes)
        for (const auto& [column, cell] : write.after.value_or(Row()))
            if (const std::optional<double> time = time_in(cell, end); time && *time > end)
                times[{write.place, column}] = *time - end;
    return times;
}

/// No timer shows a retry that waits in a row, so the trial has not waited for it.
std::string retry_beyond_horizon(const Violation& it) {
    if (it.breach.promise == Promise::none_twice) return {};
    const auto usual = pending_times(it.baseline);
    for (const auto& [cell, left] : pending_times(it.trial))
        if (!usual.contains(cell))
            return fmt::format(
                "{}.{} is set to {} after the trial's end: if a retry waits for that time, raise "
                "--horizon beyond it",
                cell.first, cell.second,
                time_text(std::chrono::ceil<Milliseconds>(std::chrono::duration<double>(left))));
    return {};
}

}  // namespace

std::string next_attempt(const Violation& violation) {
    if (!violation.plan.fault) return {};
    const std::uint32_t message = violation.breach.message > 0
                                      ? violation.breach.message
                                      : faults_of(violation.plan).back().at.message;
    return message == 0 ? "" : NextAttempt(violation, message).text();
}

std::vector<std::string> observations_of(const Violation& violation) {
    std::vector<std::string> all;
    for (const auto observe : {changed_key, acknowledged_loss, endless_wait, new_group,
                               temporary_queue, unconfirmed_publish, retry_beyond_horizon})
        if (std::string text = observe(violation); !text.empty()) all.push_back(std::move(text));
    return all;
}

}  // namespace redeliver::tester
