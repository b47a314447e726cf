#include "model/actor_steps.h"

#include <fmt/format.h>

#include <map>
#include <mutex>

#include "model/step_info.h"
#include "sim/words.h"

namespace redeliver::model {

namespace {

struct EventTypes {
    std::mutex mutex;
    std::map<std::string_view, EventType> by_name;
};

EventTypes& event_types() {
    static EventTypes all;
    return all;
}

void work_started_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<WorkStarted>();
    const std::string consumer = context.text(what.consumer);
    line.what = "work starts";
    line.detail = fmt::format("execution {}", what.execution);
    if (!consumer.empty() && consumer != line.who) line.detail += ", as " + consumer;
}

std::string work_started_sentence(const StepContext& context) {
    const std::uint32_t execution = context.payload<WorkStarted>().execution;
    return fmt::format(
        "{} starts the work on {}{}", context.who(), context.subject(),
        execution < 2 ? "" : fmt::format(" for the {} time", sim::ordinal(execution)));
}

void work_finished_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<WorkFinished>();
    line.what = "work ends";
    line.detail = fmt::format("execution {} {}", what.execution,
                              what.result == WorkResult::succeeded ? "succeeded" : "failed");
    if (what.result == WorkResult::failed) line.mark = Mark::lost;
}

std::string work_finished_sentence(const StepContext& context) {
    const bool succeeds = context.payload<WorkFinished>().result == WorkResult::succeeded;
    return fmt::format("the work of {} on {} {}", context.who(), context.subject(),
                       succeeds ? "succeeds" : "fails");
}

void noted_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Noted>();
    line.what = context.text(what.what);
    if (line.what.empty()) line.what = "event";
    line.detail = context.text(what.how);
}

/// Describes an event that is named after its C++ type: `relay records Shipped for o-1
/// (order=o-1)`.
std::string event_sentence(const StepContext& context) {
    const Line line = context.line();
    if (line.what.empty() || line.what.front() < 'A' || line.what.front() > 'Z' || line.who.empty())
        return plain_sentence(line);
    return fmt::format("{} records {}{}{}", line.who, line.what,
                       line.about.empty() ? "" : " for " + line.about,
                       line.detail.empty() ? "" : " (" + line.detail + ")");
}

void stored_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Stored>();
    const std::lock_guard lock(event_types().mutex);
    const auto found = event_types().by_name.find(context.recording.text(what.type));
    if (found == event_types().by_name.end()) return;
    line.what = found->second.name;
    line.detail = found->second.fields(what);
}

std::string stored_sentence(const StepContext& context) {
    std::string text;
    {
        const std::lock_guard lock(event_types().mutex);
        const auto found =
            event_types().by_name.find(context.recording.text(context.payload<Stored>().type));
        if (found != event_types().by_name.end()) text = found->second.sentence;
    }
    if (text.empty()) return event_sentence(context);
    for (const auto& [name, value] :
         {std::pair<std::string_view, std::string>{"{who}", context.who()},
          {"{message}", context.subject()}})
        if (const std::size_t at = text.find(name); at != std::string::npos)
            text.replace(at, name.size(), value);
    return text;
}

void chose_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Chose>();
    line.what = "setting";
    line.detail = fmt::format("{} = {}", context.text(what.setting), context.text(what.value));
}

std::string chose_sentence(const StepContext& context) {
    const Line line = context.line();
    return fmt::format("{} follows {}{}", line.who, line.detail,
                       line.about.empty() ? "" : " for " + line.about);
}

Decision chose_decision(const StepContext& context) {
    const auto& what = context.payload<Chose>();
    return {context.text(what.setting), what.is_default != 0};
}

void requested_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<MessageArrived>();
    constexpr std::array contents = {"", ", poison", ", kills its worker", ", flaky"};
    line.what = "arrives";
    line.detail = fmt::format("key {}{}", what.key,
                              what.content < contents.size() ? contents[what.content] : "");
}

std::string requested_sentence(const StepContext& context) {
    const auto& what = context.payload<MessageArrived>();
    constexpr std::array contents = {"", "; it is poison, so its work always fails",
                                     "; its work always crashes the process",
                                     "; its work fails at first"};
    return fmt::format("{} arrives, with key {}{}", context.subject(), what.key,
                       what.content < contents.size() ? contents[what.content] : "");
}

constexpr auto steps_of_actors = std::to_array<StepInfo>({
    {.kind = WorkStarted::kind,
     .name = "WorkStarted",
     .line = work_started_line,
     .sentence = work_started_sentence,
     .weight = 70},
    {.kind = WorkFinished::kind,
     .name = "WorkFinished",
     .line = work_finished_line,
     .sentence = work_finished_sentence,
     .weight = 58},
    {.kind = Noted::kind,
     .name = "Noted",
     .line = noted_line,
     .sentence = event_sentence,
     .weight = 85},
    {.kind = Stored::kind,
     .name = "Stored",
     .line = stored_line,
     .sentence = stored_sentence,
     .weight = 85},
    {.kind = Chose::kind,
     .name = "Chose",
     .line = chose_line,
     .sentence = chose_sentence,
     .interest = Interest::none,
     .weight = 90,
     .decision = chose_decision},
    {.kind = MessageArrived::kind,
     .name = "MessageArrived",
     .line = requested_line,
     .sentence = requested_sentence,
     .weight = 20,
     .meaning = Meaning::accepted},
});

}  // namespace

void add_event_type(std::string_view full_name, const EventType& type) {
    const std::lock_guard lock(event_types().mutex);
    event_types().by_name.emplace(full_name, type);
}

std::span<const StepInfo> actor_steps() { return steps_of_actors; }

}  // namespace redeliver::model
