#include "reports/steps/step_sentences.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "model/actor_steps.h"
#include "model/step_info.h"
#include "model/subjects.h"
#include "reports/steps/handler_lines.h"
#include "reports/steps/step_causes.h"
#include "sim/happenings.h"
#include "sim/words.h"

namespace redeliver::reports {

namespace {

using model::HandlerLine;
using model::Meaning;
using model::Recording;
using sim::Step;

constexpr sim::Duration long_wait = std::chrono::seconds{1};

std::string length_text(sim::Duration time) {
    return sim::length(std::chrono::floor<std::chrono::milliseconds>(time));
}

/// A handler line in quotes, with its options: `'call card' (key: fresh)`.
std::string quoted(const HandlerLine& line) {
    return fmt::format("'{}'{}", line.words, line.options.empty() ? "" : " (" + line.options + ")");
}

/// The statement of this transaction that wrote the row which this step commits, or null.
const HandlerLine* statement_behind(const Recording& recording, const Step& row,
                                    const Step& commit) {
    const auto own = recording.remarks.find(row.number);
    if (own == recording.remarks.end()) return nullptr;
    for (const Step* step = recording.find(commit.previous); step != nullptr;
         step = recording.find(step->previous))
        if (const auto remark = recording.remarks.find(step->number);
            remark != recording.remarks.end() && step->actor == commit.actor &&
            remark->second.access == Recording::Remark::Access::uncommitted_write &&
            remark->second.table == own->second.table)
            return line_of(recording, *request_of(recording, executed_at(recording, *step)));
    return nullptr;
}

/// Names the message that the step's process is handling, if the step's own values do not.
std::string handling_text(const Recording& recording, const Step& step) {
    const sim::Subject owner = recording.owner_of(step);
    return owner == step.subject ? "" : " while it handles " + recording.text(owner);
}

/// A clause that says that the client of this step had stopped waiting for it, if that is so.
std::string late_text(const Recording& recording, const Step& step) {
    const Step* const request = request_behind(recording, step);
    if (request == nullptr) return {};
    const auto& sent = *request->as<sim::Sent>();
    for (sim::StepNumber number = request->number; number < step.number; ++number) {
        const Step& each = *recording.find(number);
        if (const auto* const lost = each.as<sim::Lost>();
            lost != nullptr && lost->reason == sim::LossReason::deadline &&
            each.subject == request->subject && lost->operation == sent.operation &&
            lost->occurrence == sent.occurrence)
            return fmt::format("; {} sent this request {} earlier, and it has timed out",
                               recording.text(request->actor), length_text(step.at - request->at));
    }
    return {};
}

/// If a server executes this step for a client, names the request: `billing-1 runs 'call card'`.
std::optional<std::string> requester_text(const Recording& recording, const Step& step) {
    const Step* const request = request_behind(recording, step);
    if (request == nullptr || info_of(recording, step).meaning == Meaning::delivered) return {};
    // A row change always names its writer, because its own sentence names only the database.
    const auto remark = recording.remarks.find(step.number);
    const bool is_row = remark != recording.remarks.end() && remark->second.request != sim::no_step;
    if (!is_row && !model::is_run(request->subject)) return {};
    const std::string_view sender = recording.text(request->actor);
    const std::string& operation = recording.operations[request->as<sim::Sent>()->operation];
    if (recording.handler_lines.empty())
        return step.actor == request->actor
                   ? std::nullopt
                   : std::optional(fmt::format("{} sends {}{}", sender, operation,
                                               handling_text(recording, step)));
    if (operation == "COMMIT")
        if (const HandlerLine* const statement = statement_behind(recording, step, *request))
            return fmt::format("{} commits its {}", sender, quoted(*statement));
    // A client library may send a request after its handler has moved on to another line.
    const HandlerLine* const line = line_of(recording, *request);
    if (line == nullptr || line->request != operation) return {};
    const bool is_for_another = request->subject != step.subject;
    return fmt::format("{} runs {}{}", sender, quoted(*line),
                       is_for_another ? " for " + recording.text(request->subject) : "");
}

/// A clause that says how long a message waited in its queue behind others. Empty unless this is
/// its first delivery and the wait was long.
std::string wait_text(const Recording& recording, const Step& delivery) {
    const Step* publish = recording.find(delivery.previous);
    while (publish != nullptr && info_of(recording, *publish).meaning != Meaning::published) {
        if (info_of(recording, *publish).meaning == Meaning::delivered) return {};
        publish = recording.find(publish->previous);
    }
    if (publish == nullptr || delivery.at - publish->at < long_wait) return {};
    std::set<sim::Subject> others;
    for (sim::StepNumber number = publish->number; number < delivery.number; ++number)
        if (const Step& step = *recording.find(number);
            step.actor == delivery.actor && info_of(recording, step).meaning == Meaning::settled)
            others.insert(step.subject);
    others.erase(delivery.subject);
    if (others.empty()) return {};
    return fmt::format("; it has waited {}, in which {} finished {}",
                       length_text(delivery.at - publish->at), recording.text(delivery.actor),
                       sim::counted(others.size(), "other message"));
}

std::string work_sentence(const Recording& recording, const Step& start, std::string text) {
    // Omit the execution number in a pipeline. It counts per message, so execution 2 may be another
    // handler's first.
    if (!recording.handler_lines.empty())
        text = fmt::format("{} starts its work on {}", recording.text(start.actor),
                           recording.text(start.subject));
    const Step* const end = end_of_work(recording, start);
    return end == nullptr ? text : text + ", which takes " + length_text(end->at - start.at);
}

/// Says that a message was never published or never delivered, if that is so. For systems without
/// handlers, where only the broker's steps show how far a message got.
std::optional<std::string> undelivered_sentence(const Recording& recording, sim::Subject message) {
    if (!model::is_run(message)) return {};
    bool is_published = false;
    bool has_readers = false;
    for (const Step& step : recording.steps) {
        const Meaning meaning = info_of(recording, step).meaning;
        const bool is_own = recording.message_of(step.subject) == recording.message_of(message);
        if (is_own && (meaning == Meaning::delivered || step.as<model::WorkStarted>() != nullptr))
            return {};
        is_published |= is_own && meaning == Meaning::published;
        has_readers |= meaning == Meaning::delivered;
    }
    if (is_published) return "no consumer ever gets " + recording.text(message);
    // If nothing is ever delivered, the system may not use its broker at all.
    if (!has_readers && recording.first(model::Role::gateway) == sim::NodeId::none) return {};
    return recording.text(message) + " is never published";
}

}  // namespace

const Step* end_of_work(const Recording& recording, const Step& start) {
    const auto* const started = start.as<model::WorkStarted>();
    if (started == nullptr) return nullptr;
    for (const Step& step : recording.steps | std::views::drop(start.number)) {
        if (step.actor != start.actor) continue;
        if (step.incarnation != start.incarnation) break;
        const auto* const finished = step.as<model::WorkFinished>();
        if (finished != nullptr && step.subject == start.subject &&
            finished->execution == started->execution)
            return &step;
    }
    return nullptr;
}

std::string step_sentence(const Recording& recording, const Step& step) {
    const Meaning meaning = info_of(recording, step).meaning;
    std::string text = model::StepContext{recording, step}.sentence();
    const std::string actor = fmt::format("{} ", recording.text(step.actor));
    if (const auto requester = requester_text(recording, step))
        return *requester +
               (requester->starts_with(actor) && text.starts_with(actor)
                    ? ", and " + text.substr(actor.size())
                    : ": " + text) +
               late_text(recording, step);
    if (const std::string handling = handling_text(recording, step); !handling.empty())
        text = text.starts_with(actor) ? fmt::format("{},{}, {}", recording.text(step.actor),
                                                     handling, text.substr(actor.size()))
                                       : text + ',' + handling;
    if (meaning == Meaning::delivered) return text + wait_text(recording, step);
    if (step.as<model::WorkStarted>() != nullptr) return work_sentence(recording, step, text);
    if (!recording.handler_lines.empty() && recording.role(step.actor) == model::Role::user &&
        text.starts_with(actor))
        return "the user " + text.substr(actor.size());

    // Two threads of a process can hold the same message, so find the line from the request.
    const Step* const request = request_of(recording, executed_at(recording, step));
    const HandlerLine* const line = line_of(recording, request == nullptr ? step : *request);
    if (line == nullptr) return text;
    // Each broker has its own verb for an ack, such as delete or commit, so add the story's word.
    if (line->words == "ack" && meaning == Meaning::settled)
        return fmt::format("{} ('ack' in {})", text, line->handler);
    if (const std::size_t at = text.find(' ' + line->request + ' ');
        !line->request.empty() && line->words != "work" && at != std::string::npos)
        text.replace(at + 1, line->request.size(), "'" + line->words + "'");
    const std::string runs = fmt::format("{}runs '{}'", actor, line->words);
    if (text.starts_with(runs)) return actor + "runs " + quoted(*line) + text.substr(runs.size());
    if (request != nullptr && text.starts_with(actor) && step.as<sim::Arrived>() == nullptr)
        return fmt::format("{}runs {}, and {}", actor, quoted(*line), text.substr(actor.size()));
    return text;
}

std::map<sim::StepNumber, std::string> buffered_publishes(const Recording& recording,
                                                          sim::Subject message,
                                                          sim::StepNumber horizon) {
    std::map<sim::StepNumber, std::string> all;
    const auto found = recording.positions.find(message);
    if (found == recording.positions.end()) return all;
    const auto has_step_between = [&](sim::StepNumber first, sim::StepNumber end) {
        for (sim::StepNumber number = first; number < end; ++number)
            if (recording.find(number)->subject == message) return true;
        return false;
    };
    std::map<sim::NodeId, const Recording::Position*> last;
    for (const Recording::Position& position : found->second) {
        const Recording::Position* const before = std::exchange(last[position.node], &position);
        const bool is_instant = before != nullptr && !before->is_finished &&
                                (position.is_finished || position.line > before->line) &&
                                !has_step_between(before->next_step, position.next_step);
        if (is_instant && before->line->words.starts_with("publish ") &&
            position.next_step <= horizon)
            all[position.next_step] = fmt::format(
                "{} runs {} for {}, and goes on before anything is sent",
                recording.text(position.node), quoted(*before->line), recording.text(message));
    }
    return all;
}

std::optional<std::string> unreached_steps_sentence(const Recording& recording,
                                                    std::string_view promise,
                                                    sim::Subject message) {
    if (recording.handler_lines.empty()) return undelivered_sentence(recording, message);
    const auto found = recording.positions.find(message);
    if (found == recording.positions.end()) return {};
    const std::vector<Recording::Position>& positions = found->second;
    std::vector<std::string> clauses;
    for (const HandlerLine& line : recording.handler_lines) {
        if (std::ranges::count(line.needed_by, promise) == 0) continue;
        if (std::ranges::count(positions, &line, &Recording::Position::line) > 0) return {};
        const bool has_message = std::ranges::any_of(positions, [&](const auto& position) {
            return position.line->handler == line.handler;
        });
        std::string clause = has_message
                                 ? fmt::format("{} never gets to {} for {}", line.handler,
                                               quoted(line), recording.text(message))
                                 : fmt::format("{} never starts on {}, so it does not run {}",
                                               line.handler, recording.text(message), quoted(line));
        if (std::ranges::count(clauses, clause) == 0) clauses.push_back(std::move(clause));
    }
    if (clauses.empty()) return {};
    return fmt::to_string(fmt::join(clauses, "; "));
}

}  // namespace redeliver::reports
