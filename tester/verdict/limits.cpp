#include "tester/verdict/limits.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

using LastingEnd = LastingFault::End;

std::string fault_text(const LastingFault& fault) {
    static const std::map<std::string, std::string> names = {{"HTTP", "the HTTP stub"},
                                                             {"SMTP", "the mail server"}};
    if (!fault.call.empty()) return "a slow " + fault.call;
    return "an outage of " + (names.contains(fault.server) ? names.at(fault.server) : fault.server);
}

/// The step with which the last attempt at a message has written something other than its
/// acknowledgement or a log. Null if there is none.
const Step* last_write(const Record& record, std::uint32_t message) {
    const std::size_t first = record.fault_positions.empty() ? 0 : record.fault_positions.front();
    for (std::size_t i = record.steps.size(); i > first; --i) {
        const Step& step = record.steps[i - 1];
        const StepTraits& traits = record.traits.at(step);
        if (step.message != message) continue;
        if (traits.is_fetch) break;
        if (traits.leaves_trace && !traits.settles && !step.command.starts_with("DEL") &&
            traits.access != model::Access::commits && !is_named_like_bookkeeping(step.command))
            return &step;
    }
    return nullptr;
}

std::string damage_to_message(const Record& record, const Breach& breach) {
    const auto place = record.last_seen_in.find(breach.message);
    const std::string where = place == record.last_seen_in.end() ? "" : masked(place->second);
    if (breach.promise == Promise::none_twice) return "the message is processed again";
    if (breach.promise == Promise::none_stuck)
        return where.empty() ? "the message stays unfinished"
                             : fmt::format("the message stays in '{}'", where);
    if (breach.promise != Promise::none_lost) return {};
    if (record.is_of_producer) return "the message never reaches the broker";
    if (!where.empty()) return fmt::format("the message ends up in '{}'", where);
    const Step* const write = last_write(record, breach.message);
    return write != nullptr ? "the message is given up, with " + write->command
                            : "the message is lost";
}

/// Empty if all work was done.
std::string damage_in(const Record& record, const Effects& expected) {
    if (!record.deaf.empty())
        return fmt::format("{} takes no new work", record.deaf.front().service.empty()
                                                       ? "the worker"
                                                       : record.deaf.front().service);
    if (record.application) return record.lasting.value().damage;
    for (const Breach& breach : every_violation(record, expected))
        if (std::string text = damage_to_message(record, breach); !text.empty()) return text;
    return {};
}

/// Empty unless the fault has ended with a reaction of the program.
std::string reaction_text(const LastingFault& fault) {
    const std::string who = fault.service.empty() ? "the worker" : fault.service;
    if (fault.end == LastingEnd::exit) return who + " exits";
    if (fault.end == LastingEnd::call_given_up) return who + " gives up the call";
    if (fault.end != LastingEnd::call_repeated) return {};
    if (fault.repeated_by == fault.worker)
        return who + " sends the call again while it still waits";
    return fault.service.empty() ? "a second worker starts the same message"
                                 : fmt::format("a second replica of {} sends the same call", who);
}

/// Whole minutes would lose up to a third of a short limit.
std::string limit_text(std::chrono::milliseconds time) {
    if (time < std::chrono::minutes{2} || time >= std::chrono::minutes{10}) return time_text(time);
    return fmt::format("{} s", std::chrono::round<std::chrono::seconds>(time).count());
}

std::string span_text(const LastingFault::Time& time) {
    constexpr int tolerance = 5;
    if (time.measured - time.at_least <= time.measured / tolerance)
        return "up to " + limit_text(time.measured);
    return fmt::format("between {} and {}", limit_text(time.at_least), limit_text(time.measured));
}

double in_seconds(std::chrono::milliseconds time) {
    return std::chrono::duration<double>(time).count();
}

}  // namespace

bool is_gone(const Record& record, std::uint32_t message) {
    if (record.application) return record.lasting.value().is_work_gone;
    // The work of a producer may still be wherever it came from.
    return !record.is_of_producer && !record.last_seen_in.contains(message) &&
           last_write(record, message) == nullptr;
}

std::optional<Limit> limit_of(const Record& record, const Effects& expected) {
    if (!record.lasting) return {};
    const LastingFault& fault = *record.lasting;
    Limit limit = {.fault = fault_text(fault)};
    if (record.ending == Record::Ending::undecided) {
        limit.text = "not measured: " + record.why;
        return limit;
    }
    const std::string damage = damage_in(record, expected);
    const std::string reaction = reaction_text(fault);
    const std::string length = time_text(fault.length.measured);
    limit.is_reached = !reaction.empty() || !damage.empty();
    // A service may give up its job at once, and exit much later for another reason.
    if (record.application && fault.end == LastingEnd::exit && !damage.empty() &&
        fault.length.measured >= std::chrono::seconds{1}) {
        limit.text = fmt::format("an unknown time, perhaps not at all: after {}, {}, and {}",
                                 length, reaction, damage);
    } else if (const auto time = reaction.empty() ? fault.last_attempt : fault.length;
               limit.is_reached && time) {
        limit.seconds = in_seconds(time->measured);
        const bool fails_at_once = fault.call.empty() && time->measured < std::chrono::seconds{1};
        limit.text =
            fmt::format("{} {}{}{}", fails_at_once ? "not at all:" : span_text(*time) + "; then",
                        reaction, reaction.empty() || damage.empty() ? "" : ", and ", damage);
        // One trial meets a timer, such as that of a claim, at only one point of its period.
        if (fault.end == LastingEnd::call_repeated)
            limit.text += " (up to one period sooner, if a periodic check causes it)";
    } else if (limit.is_reached) {
        limit.text =
            fmt::format("an unknown time, perhaps not at all: after {}, {}", length, damage);
    } else {
        limit.seconds = in_seconds(fault.length.measured);
        limit.text = length + ", the longest that was tried";
        if (fault.end == LastingEnd::no_pause) limit.text += ", because the retries never pause";
        if (fault.end == LastingEnd::lock) limit.text += ", because a query waited for a lock";
    }
    return limit;
}

std::vector<Limit> lowest_limits(const std::vector<Limit>& limits) {
    const auto rank = [](const Limit& each) {
        return std::tuple(!each.is_reached, !each.seconds, each.seconds);
    };
    std::vector<Limit> lowest;
    for (const Limit& limit : limits) {
        const auto same = std::ranges::find(lowest, limit.fault, &Limit::fault);
        if (same == lowest.end())
            lowest.push_back(limit);
        else if (rank(limit) < rank(*same))
            *same = limit;
    }
    return lowest;
}

}  // namespace redeliver::tester
