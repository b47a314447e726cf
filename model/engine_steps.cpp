// How reports show the steps that the engine itself records: faults, requests and replies.

#include <fmt/format.h>

#include "model/actor_steps.h"
#include "model/request_name.h"
#include "model/step_info.h"
#include "model/subjects.h"
#include "sim/happenings.h"
#include "sim/words.h"

namespace redeliver::model {

namespace {

using namespace sim;

/// Whether the request that a crash interrupted had already reached `Stage`, such as `Replied`.
template <class Stage>
bool had_reached(const StepContext& context, const Step& cut_step) {
    const Cut& cut = *cut_step.as<Cut>();
    for (const Step* step = context.recording.find(cut_step.previous); step != nullptr;
         step = context.recording.find(step->previous)) {
        const auto* const stage = step->as<Stage>();
        if (stage != nullptr && stage->operation == cut.operation &&
            stage->occurrence == cut.occurrence)
            return true;
    }
    return false;
}

std::string cut_text(const StepContext& context, const Step& cut_step) {
    const Cut& cut = *cut_step.as<Cut>();
    const std::string request = request_name(context.operation(cut.operation));
    if (cut.phase == CutAt::unsent) return fmt::format("before its {} was sent", request);
    if (cut.phase == CutAt::working) return fmt::format("in the middle of its {}", request);
    if (had_reached<Arrived>(context, cut_step)) return fmt::format("just after its {}", request);
    return had_reached<Replied>(context, cut_step)
               ? fmt::format("after its {} was executed, before the response", request)
               : fmt::format("just after its {} was sent", request);
}

/// Returns the message whose processing crashed the process, or none if the cause was different.
Subject crashing_message(const StepContext& context) {
    const Step* const cause = context.recording.find(context.step.cause);
    const bool is_work = cause != nullptr && (cause->as<WorkStarted>() != nullptr ||
                                              cause->as<WorkFinished>() != nullptr);
    return is_work ? cause->subject : Subject::none;
}

/// Returns the `Cut` step that records which request or work on a message this crash interrupted,
/// or null if there is none. If the step that caused the crash is about a message, only a `Cut` for
/// that message counts. The `Cut` steps directly follow their crash in the recording.
const Step* cut_by_crash(const StepContext& context) {
    const Step* const cause = context.recording.find(context.step.cause);
    const bool is_at_message = cause != nullptr && is_run(cause->subject);
    const auto& steps = context.recording.steps;
    for (std::size_t next = context.step.number; next < steps.size(); ++next) {
        const Step& cut = steps[next];
        if (cut.as<Cut>() == nullptr || cut.cause != context.step.number) break;
        if (is_at_message ? cut.subject == cause->subject : is_run(cut.subject)) return &cut;
    }
    return nullptr;
}

void fault_fired_line(const StepContext& context, Line& line) {
    line.what = "fault";
    line.detail =
        fmt::format("fault {} of the plan fires", context.payload<FaultFired>().fault + 1);
}

void crashed_line(const StepContext& context, Line& line) {
    const bool is_machine = context.payload<Crashed>().of == CrashOf::machine;
    line.what = is_machine ? "machine lost" : "crash";
    if (const Step* const cut = cut_by_crash(context)) {
        line.about = context.text(cut->subject);
        line.detail = cut_text(context, *cut);
    } else {
        line.detail = is_machine ? "with what it had not flushed" : "its process dies";
    }
    const Subject killer = crashing_message(context);
    line.detail += killer == Subject::none ? context.by_fault()
                                           : ", killed by the work on " + context.text(killer);
}

void cut_line(const StepContext& context, Line& line) {
    line.what = "cut off";
    line.detail = cut_text(context, context.step);
}

void restarted_line(const StepContext& context, Line& line) {
    line.what = "restart";
    line.detail =
        fmt::format("without memory, for the {} time", sim::ordinal(context.step.incarnation));
}

void paused_line(const StepContext& context, Line& line) {
    line.what = "pause";
    line.detail = fmt::format("for {}{}", sim::length(Duration{context.payload<Paused>().lasts}),
                              context.by_fault());
}

void resumed_line(const StepContext&, Line& line) {
    line.what = "resumes";
    line.detail = "as if no time had passed";
}

void sent_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Sent>();
    line.what = context.operation(what.operation);
    line.detail =
        fmt::format("sent to {}, its {}", context.text(what.server), sim::ordinal(what.occurrence));
}

void replied_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Replied>();
    line.what = context.operation(what.operation);
    line.detail = fmt::format("answers {}", context.text(what.client));
}

void arrived_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Arrived>();
    line.what = context.operation(what.operation);
    line.detail = fmt::format("is answered by {}", context.text(what.server));
}

void lost_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Lost>();
    line.what = context.operation(what.operation);
    line.detail = fmt::format(
        "{} {}: it cannot know whether it was applied",
        what.reason == LossReason::deadline ? "no answer in time from" : "connection reset by",
        context.text(what.server));
}

void refused_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Refused>();
    line.what = context.operation(what.operation);
    line.detail = fmt::format("cannot reach {}: nothing was sent", context.text(what.server));
}

void dropped_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Dropped>();
    line.what = context.operation(what.operation);
    line.detail = fmt::format("{} {} is lost on the wire{}",
                              what.what == Swallowed::request ? "the request to" : "the answer to",
                              context.text(what.receiver), context.by_fault());
}

void connection_reset_line(const StepContext& context, Line& line) {
    line.what = "reset";
    line.detail =
        fmt::format("connection to {}{}", context.text(context.payload<ConnectionReset>().server),
                    context.by_fault());
}

void partitioned_line(const StepContext& context, Line& line) {
    line.what = "partition";
    line.detail = fmt::format("nothing it sends reaches {}{}",
                              context.text(context.payload<Partitioned>().to), context.by_fault());
}

void partition_healed_line(const StepContext& context, Line& line) {
    line.what = "partition ends";
    line.detail =
        fmt::format("it reaches {} again", context.text(context.payload<PartitionHealed>().to));
}

void clock_stepped_line(const StepContext& context, Line& line) {
    line.what = "clock jumps";
    line.detail = fmt::format("by {}{}", sim::length(Duration{context.payload<ClockStepped>().by}),
                              context.by_fault());
}

void failed_over_line(const StepContext& context, Line& line) {
    line.what = "failover";
    line.detail =
        fmt::format("to a replica without the last {}{}",
                    sim::length(Duration{context.payload<FailedOver>().lag}), context.by_fault());
}

void slowed_line(const StepContext& context, Line& line) {
    const std::uint32_t percent = context.payload<Slowed>().percent;
    if (percent == 100) {
        line.what = "slow no more";
        line.mark = Mark::resume;
        return;
    }
    line.what = "slow";
    line.detail = fmt::format("its work takes {}% of its time{}", percent, context.by_fault());
}

void healed_line(const StepContext& context, Line& line) {
    line.what = "faults end";
    line.detail = "what was broken is repaired";
    const std::uint32_t lapsed = context.payload<Healed>().lapsed;
    if (lapsed > 0) line.detail += fmt::format("; {} lapsed", sim::counted(lapsed, "fault"));
}

std::string_view ending_text(Ending ending) {
    switch (ending) {
    case Ending::settled: return "settled: nothing is left to do";
    case Ending::quiet: return "quiet: nothing makes progress any more";
    case Ending::drained: return "drained: no event is left";
    case Ending::out_of_steps: return "out of steps, so inconclusive";
    case Ending::out_of_time: return "out of time, so inconclusive";
    }
    return "?";
}

void concluded_line(const StepContext& context, Line& line) {
    line.what = "end";
    line.detail = ending_text(static_cast<Ending>(context.payload<Concluded>().ending));
}

void answered_nobody_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<AnsweredNobody>();
    line.what = context.operation(what.operation);
    line.detail = fmt::format("answers {}, which is gone", context.text(what.client));
}

void stalled_line(const StepContext& context, Line& line) {
    line.what = context.operation(context.payload<Stalled>().operation);
    line.detail = "is held up";
}

void disturbed_line(const StepContext& context, Line& line) {
    const auto& what = context.payload<Disturbed>();
    line.what = "disturbed";
    const std::string amount = sim::length(Duration{what.amount});
    const std::string words = context.text(Name{what.detail});
    using What = Disturbed::What;
    switch (what.what) {
    case What::half_open:
        line.what = "half-open";
        line.detail = fmt::format("loses its connection, and {} does not notice{}",
                                  context.text(NodeId{static_cast<std::uint16_t>(what.detail)}),
                                  context.by_fault());
        return;
    case What::delayed:
        line.what = "latency";
        line.detail = fmt::format("all its traffic takes {} longer{}", amount, context.by_fault());
        return;
    case What::clock_drift:
        line.what = "clock drifts";
        line.detail = fmt::format("it gains {} a second{}", amount, context.by_fault());
        return;
    case What::ordered:
        line.what = "told";
        line.detail =
            fmt::format("\"{}\"{}{}", words, what.amount > 0 ? fmt::format(" for {}", amount) : "",
                        context.by_fault());
        return;
    case What::delay_over: line.what = "latency as before"; break;
    case What::drift_over: line.what = "clock runs true"; break;
    case What::order_over:
        line.what = "over";
        line.detail = fmt::format("\"{}\"", words);
        break;
    }
    line.mark = Mark::resume;
}

template <typename Message>
std::string request_text(const StepContext& context) {
    const auto operation = static_cast<std::size_t>(context.payload<Message>().operation);
    return request_name(context.recording.operations[operation]) +
           (is_run(context.step.subject) ? " for " + context.subject() : "");
}

std::string fault_fired_sentence(const StepContext& context) {
    return fmt::format("fault {} of the plan fires", context.payload<sim::FaultFired>().fault + 1);
}

std::string crashed_sentence(const StepContext& context) {
    if (const Subject killer = crashing_message(context); killer != Subject::none)
        return fmt::format("the work on {} crashes {}", context.text(killer), context.who());
    const bool is_machine = context.payload<Crashed>().of == CrashOf::machine;
    const std::string crash = is_machine ? fmt::format("the machine of {} fails", context.who())
                                         : context.who() + " crashes";
    const Line line = context.line();
    if (line.about.empty()) return crash + context.by_fault();
    return fmt::format("{} while it handles {}, {}", crash, line.about, line.detail);
}

std::string paused_sentence(const StepContext& context) {
    return fmt::format("{} freezes {}", context.who(), context.line().detail);
}

std::string sent_sentence(const StepContext& context) {
    return fmt::format("{} sends {} to {}", context.who(), request_text<sim::Sent>(context),
                       context.text(context.payload<sim::Sent>().server));
}

std::string replied_sentence(const StepContext& context) {
    return fmt::format("{} has done {} and answers {}", context.who(),
                       request_text<sim::Replied>(context),
                       context.text(context.payload<sim::Replied>().client));
}

std::string arrived_sentence(const StepContext& context) {
    return fmt::format("{} has the answer to its {}", context.who(),
                       request_text<sim::Arrived>(context));
}

std::string lost_sentence(const StepContext& context) {
    const auto& what = context.payload<Lost>();
    return fmt::format(
        "{} gets no reply from {} to its {}, because {}", context.who(), context.text(what.server),
        request_text<Lost>(context),
        what.reason == LossReason::deadline ? "its timeout ends" : "the connection is reset");
}

std::string refused_sentence(const StepContext& context) {
    return fmt::format("{} cannot reach {} for its {}: nothing was sent", context.who(),
                       context.text(context.payload<sim::Refused>().server),
                       request_text<sim::Refused>(context));
}

bool is_by_earlier_fault(const StepContext& context) {
    for (const Step* step = &context.step; step != nullptr && step->at == context.step.at;
         step = context.recording.find(step->number - 1))
        if (step->as<FaultFired>() != nullptr) return false;
    return context.by_fault().empty();
}

std::string dropped_sentence(const StepContext& context) {
    const auto& what = context.payload<Dropped>();
    const std::string request = request_text<Dropped>(context);
    const std::string cause = is_by_earlier_fault(context)
                                  ? ", because an earlier fault still blocks that connection"
                                  : context.by_fault();
    if (what.what == Swallowed::request)
        return fmt::format("{} sends {}, but the network loses it on the way to {}{}",
                           context.who(), request, context.text(what.receiver), cause);
    return fmt::format("the network loses the reply to {} on its way to {}{}", request,
                       context.text(what.receiver), cause);
}

std::string connection_reset_sentence(const StepContext& context) {
    return fmt::format("{} loses its {}", context.who(), context.line().detail);
}

std::string partitioned_sentence(const StepContext& context) {
    return fmt::format("the network starts to drop all that {} sends to {}{}", context.who(),
                       context.text(context.payload<Partitioned>().to), context.by_fault());
}

std::string clock_stepped_sentence(const StepContext& context) {
    return fmt::format("the clock of {} jumps {}", context.who(), context.line().detail);
}

std::string failed_over_sentence(const StepContext& context) {
    return fmt::format("{} fails over to a replica without the last {} of writes{}", context.who(),
                       sim::length(Duration{context.payload<FailedOver>().lag}),
                       context.by_fault());
}

std::string slowed_sentence(const StepContext& context) {
    const Line line = context.line();
    if (line.detail.empty()) return line.who + " works at its normal speed again";
    return fmt::format("{} becomes slow: {}", line.who, line.detail);
}

std::string disturbed_sentence(const StepContext& context) {
    using What = sim::Disturbed::What;
    const Line line = context.line();
    switch (context.payload<sim::Disturbed>().what) {
    case What::half_open: return fmt::format("{} {}", line.who, line.detail);
    case What::delayed: return fmt::format("the network of {} is slow: {}", line.who, line.detail);
    case What::clock_drift: return fmt::format("the clock of {} drifts: {}", line.who, line.detail);
    case What::ordered: return fmt::format("{} gets the admin command {}", line.who, line.detail);
    case What::delay_over: return fmt::format("the network of {} is fast again", line.who);
    case What::drift_over: return fmt::format("the clock of {} stops drifting", line.who);
    case What::order_over:
        return fmt::format("the admin command {} ends on {}", line.detail, line.who);
    }
    return line.who + " is disturbed";
}

constexpr auto steps_of_engine = std::to_array<StepInfo>({
    {.kind = FaultFired::kind,
     .name = "FaultFired",
     .line = fault_fired_line,
     .sentence = fault_fired_sentence,
     .interest = Interest::none,
     .weight = 0},
    {.kind = Crashed::kind,
     .name = "Crashed",
     .line = crashed_line,
     .sentence = crashed_sentence,
     .mark = Mark::crash,
     .weight = 100},
    {.kind = Cut::kind,
     .name = "Cut",
     .line = cut_line,
     .mark = Mark::crash,
     .interest = Interest::of_messages,
     .weight = 0},
    {.kind = Restarted::kind,
     .name = "Restarted",
     .line = restarted_line,
     .mark = Mark::restart,
     .weight = 10},
    {.kind = Paused::kind,
     .name = "Paused",
     .line = paused_line,
     .sentence = paused_sentence,
     .mark = Mark::pause,
     .weight = 100},
    {.kind = Resumed::kind,
     .name = "Resumed",
     .line = resumed_line,
     .mark = Mark::resume,
     .weight = 10},
    {.kind = Sent::kind,
     .name = "Sent",
     .line = sent_line,
     .sentence = sent_sentence,
     .interest = Interest::none,
     .weight = 0},
    {.kind = Replied::kind,
     .name = "Replied",
     .line = replied_line,
     .sentence = replied_sentence,
     .interest = Interest::none,
     .weight = 0},
    {.kind = Arrived::kind,
     .name = "Arrived",
     .line = arrived_line,
     .sentence = arrived_sentence,
     .interest = Interest::none,
     .weight = 0},
    {.kind = Lost::kind,
     .name = "Lost",
     .line = lost_line,
     .sentence = lost_sentence,
     .mark = Mark::lost,
     .interest = Interest::of_messages,
     .weight = 60},
    {.kind = Refused::kind,
     .name = "Refused",
     .line = refused_line,
     .sentence = refused_sentence,
     .mark = Mark::lost,
     .interest = Interest::of_messages,
     .weight = 60},
    {.kind = Dropped::kind,
     .name = "Dropped",
     .line = dropped_line,
     .sentence = dropped_sentence,
     .mark = Mark::lost,
     .weight = 100},
    {.kind = ConnectionReset::kind,
     .name = "ConnectionReset",
     .line = connection_reset_line,
     .sentence = connection_reset_sentence,
     .mark = Mark::partition,
     .weight = 100},
    {.kind = Partitioned::kind,
     .name = "Partitioned",
     .line = partitioned_line,
     .sentence = partitioned_sentence,
     .mark = Mark::partition,
     .weight = 100},
    {.kind = PartitionHealed::kind,
     .name = "PartitionHealed",
     .line = partition_healed_line,
     .mark = Mark::heal,
     .weight = 10},
    {.kind = ClockStepped::kind,
     .name = "ClockStepped",
     .line = clock_stepped_line,
     .sentence = clock_stepped_sentence,
     .mark = Mark::partition,
     .weight = 100},
    {.kind = FailedOver::kind,
     .name = "FailedOver",
     .line = failed_over_line,
     .sentence = failed_over_sentence,
     .mark = Mark::partition,
     .weight = 100},
    {.kind = Slowed::kind,
     .name = "Slowed",
     .line = slowed_line,
     .sentence = slowed_sentence,
     .mark = Mark::partition,
     .weight = 100},
    {.kind = Healed::kind, .name = "Healed", .line = healed_line, .mark = Mark::heal, .weight = 5},
    {.kind = Concluded::kind, .name = "Concluded", .line = concluded_line, .weight = 1},
    {.kind = AnsweredNobody::kind,
     .name = "AnsweredNobody",
     .line = answered_nobody_line,
     .mark = Mark::lost,
     .interest = Interest::of_messages,
     .weight = 40},
    {.kind = Stalled::kind,
     .name = "Stalled",
     .line = stalled_line,
     .mark = Mark::pause,
     .interest = Interest::of_messages,
     .weight = 40},
    {.kind = Disturbed::kind,
     .name = "Disturbed",
     .line = disturbed_line,
     .sentence = disturbed_sentence,
     .mark = Mark::partition,
     .weight = 100},
});

}  // namespace

std::span<const StepInfo> engine_steps() { return steps_of_engine; }

}  // namespace redeliver::model
