#include "reports/steps/handler_lines.h"

#include <algorithm>
#include <array>

#include "model/step_info.h"
#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using model::HandlerLine;
using Position = model::Recording::Position;

/// The message's last position (a handler line that it reached), at or before `step`, for which
/// `fits` returns true. Null if none.
template <class Fits>
const Position* last_position(const model::Recording& recording, sim::Subject message,
                              sim::StepNumber step, const Fits& fits) {
    const auto found = recording.positions.find(message);
    if (found == recording.positions.end()) return nullptr;
    const std::vector<Position>& all = found->second;
    const auto later = std::ranges::upper_bound(all, step, {}, &Position::next_step);
    const auto last = std::find_if(std::make_reverse_iterator(later), all.rend(), fits);
    return last == all.rend() ? nullptr : &*last;
}

const HandlerLine* first_line_of(const model::Recording& recording, sim::NodeId node) {
    if (node == sim::NodeId::none || recording.role(node) != model::Role::actor) return nullptr;
    const std::string_view name = recording.text(node);
    const auto found = std::ranges::find(recording.handler_lines, name.substr(0, name.rfind('-')),
                                         &HandlerLine::handler);
    return found == recording.handler_lines.end() ? nullptr : &*found;
}

/// The handler line that the step's actor is executing. If the actor has several threads, the one
/// that advanced last counts.
const HandlerLine* busy_line(const model::Recording& recording, const sim::Step& step) {
    const Position* latest = nullptr;
    for (const auto& [message, positions] : recording.positions) {
        const Position* const last =
            last_position(recording, message, step.number,
                          [&](const Position& each) { return each.node == step.actor; });
        if (last != nullptr && !last->is_finished &&
            (latest == nullptr || last->next_step > latest->next_step))
            latest = last;
    }
    // If the process has crashed since that position, it is no longer working on the message.
    for (sim::StepNumber number = step.number - 1; latest != nullptr && number >= latest->next_step;
         --number)
        if (const sim::Step& each = *recording.find(number);
            each.actor == step.actor && each.as<sim::Crashed>() != nullptr)
            latest = nullptr;
    return latest == nullptr ? first_line_of(recording, step.actor) : latest->line;
}

std::string_view side_of(const sim::Fault& fault, sim::Point point) {
    using enum sim::Point;
    const bool fails_the_step = std::holds_alternative<sim::Drop>(fault.what) ||
                                std::holds_alternative<sim::Fail>(fault.what);
    if (fails_the_step || point == middle || point == before_apply) return "during";
    return point == before_send || point == start ? "before" : "after";
}

std::string label_of(const sim::Fault& fault) {
    // In the order of sim::What.
    constexpr auto labels = std::to_array<std::string_view>(
        {"crash", "pause", "lost request", "connection reset", "slowdown", "partition",
         "clock jump", "failover", "half-open connection", "latency", "clock drift",
         "admin command", "error"});
    static_assert(labels.size() == std::variant_size_v<sim::What>);
    const auto* const when = std::get_if<sim::AtStep>(&fault.when);
    if (std::holds_alternative<sim::Drop>(fault.what) && when != nullptr &&
        when->point == sim::Point::after_apply)
        return "lost reply";
    if (const auto* const fail = std::get_if<sim::Fail>(&fault.what);
        fail != nullptr && fail->with == sim::Fail::With::no_answer)
        return "no answer";
    return std::string(labels[fault.what.index()]);
}

}  // namespace

const HandlerLine* line_of(const model::Recording& recording, const sim::Step& step) {
    if (recording.handler_lines.empty()) return nullptr;
    const HandlerLine* const first = first_line_of(recording, step.actor);
    if (first == nullptr) {
        // A server's step belongs to the handler line that sent the request.
        const sim::Step* const cause = recording.find(step.cause);
        const bool is_served = cause != nullptr && cause->subject == step.subject &&
                               recording.positions.contains(step.subject);
        return is_served ? line_of(recording, *cause) : nullptr;
    }
    if (info_of(recording, step).meaning == model::Meaning::delivered) return first;
    if (step.as<sim::Crashed>() != nullptr || step.as<sim::Paused>() != nullptr ||
        step.as<sim::Resumed>() != nullptr) {
        const sim::Step* const cause = recording.find(step.cause);
        const bool is_about_message = cause != nullptr && cause->actor == step.actor &&
                                      recording.positions.contains(cause->subject);
        return is_about_message ? line_of(recording, *cause) : busy_line(recording, step);
    }
    // A fire-and-forget acknowledgement takes effect after the handler has moved on, so use the
    // line that sent it.
    if (const sim::Step* const cause = recording.find(step.cause);
        cause != nullptr && cause->as<sim::Sent>() != nullptr && cause->actor == step.actor &&
        cause->subject == step.subject && info_of(recording, step).meaning != model::Meaning::none)
        return line_of(recording, *cause);
    const Position* const last =
        last_position(recording, step.subject, step.number,
                      [&](const Position& each) { return each.node == step.actor; });
    return last == nullptr ? nullptr : last->line;
}

std::optional<FaultPlace> place_of(const model::Recording& recording, const sim::Fault& fault,
                                   std::uint32_t position) {
    if (recording.handler_lines.empty()) return {};
    const auto fired = std::ranges::find_if(recording.steps, [&](const sim::Step& step) {
        const auto* const payload = step.as<sim::FaultFired>();
        return payload != nullptr && payload->fault == position;
    });
    if (fired == recording.steps.end()) return {};
    FaultPlace place{nullptr, "during", fired->number, label_of(fault)};
    const auto* const when = std::get_if<sim::AtStep>(&fault.when);
    const bool is_at_handler = first_line_of(recording, fired->actor) != nullptr;
    const Position* const at =
        last_position(recording, fired->subject, fired->number, [&](const Position& each) {
            const HandlerLine& line = *each.line;
            return when != nullptr && (!is_at_handler || each.node == fired->actor) &&
                   (when->operation == line.request ||
                    when->operation == scenarios::operation_of({line.handler, line.words}));
        });
    if (at == nullptr && !is_at_handler) return {};
    place.line = at == nullptr ? busy_line(recording, *fired) : at->line;
    if (at != nullptr) place.side = side_of(fault, when->point);
    if (!is_at_handler) place.label += " of " + std::string(recording.text(fired->actor));
    return place;
}

std::string in_story_words(std::string text, const HandlerLine* line) {
    if (line == nullptr || line->request.empty() || line->request == line->words) return text;
    const std::size_t at = (' ' + text + ' ').find(' ' + line->request + ' ');
    if (at != std::string::npos) text.replace(at, line->request.size(), "'" + line->words + "'");
    return text;
}

}  // namespace redeliver::reports
