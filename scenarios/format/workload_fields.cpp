#include <fmt/format.h>

#include <algorithm>

#include "scenarios/format/scenario_fields.h"

namespace redeliver::scenarios::json {

namespace {

/// The reports count the failures of a message in 8 bits.
constexpr NumberRange failures = {0, 255};
constexpr NumberRange messages = {0, max_messages};

void message_fields(Fields& in, Message& message, const System& system) {
    in.number("number", message.number, {1, max_messages});
    in.number("user", message.user, {1, system.users.count});
    in.number("session", message.session, {1, max_messages});
    sim::Duration at = message.at.time_since_epoch();
    in.duration("at", at);
    message.at = sim::at(at);
    in.word("content", message.content);
    in.number("failures", message.failures, failures);
    in.number("submissions", message.submissions, {1, max_handlings / system.users.attempts});
    if (in.has("work_time",
               message.work_time ? Fields::Presence::present : Fields::Presence::absent) ==
        Fields::Presence::present) {
        Duration work_time = message.work_time.value_or(Duration::zero());
        in.duration("work_time", work_time);
        message.work_time = work_time;
    }
    in.require({"number"});
}

void reject_repeated_numbers(Fields& in, const std::vector<Message>& listed) {
    std::vector<std::uint32_t> numbers;
    for (const Message& message : listed) numbers.push_back(message.number);
    std::ranges::sort(numbers);
    const auto twice = std::ranges::adjacent_find(numbers);
    if (twice != numbers.end())
        in.reject("messages",
                  fmt::format("found number {} twice; messages are told apart by it", *twice));
}

void reject_too_many(Fields& in, const Workload& workload, const System& system) {
    const std::uint64_t total = message_count(workload);
    if (total > max_runs)
        in.reject("runs", fmt::format("found {} messages in all, allowed are {}", total, max_runs));
    // Those that are listed have the contents that they say.
    const std::uint64_t made_up = total - workload.messages.size();
    const std::uint64_t special =
        std::uint64_t{workload.poison} + workload.killers + workload.flaky;
    if (special > made_up)
        in.reject("runs", fmt::format("found {}, but poison, killers and flaky ask for {}", made_up,
                                      special));
    if (workload.duplicates > made_up)
        in.reject("duplicates", fmt::format("found {}, but there are only {} runs",
                                            workload.duplicates, made_up));
    if (workload.duplicates > 0 && system.users.attempts * 2 > max_handlings)
        in.reject("duplicates",
                  fmt::format("found {}, but two submissions of up to {} attempts are more than "
                              "the {} ids that a message has",
                              workload.duplicates, system.users.attempts, max_handlings));
}

/// False where there are none: then messages may be listed.
bool arrival_fields(Fields& in, Workload& workload) {
    const auto are_given =
        workload.arrivals.are_given() ? Fields::Presence::present : Fields::Presence::absent;
    if (in.has("arrivals", are_given) == Fields::Presence::absent) return false;
    in.object("arrivals", [&](Fields& inner) { arrivals_fields(inner, workload.arrivals); });
    if (!workload.arrivals.are_given()) return false;
    if (in.has("messages", Fields::Presence::absent) == Fields::Presence::present)
        in.reject("messages",
                  "found a list beside \"arrivals\", which say what messages there are");
    if (in.has("runs", Fields::Presence::absent) == Fields::Presence::absent) workload.runs = 0;
    if (workload.runs > 0)
        in.reject("runs", fmt::format("found {} beside \"arrivals\", which say how many messages "
                                      "there are; write 0 or nothing",
                                      workload.runs));
    return true;
}

}  // namespace

void messages_fields(Fields& in, std::vector<Message>& listed, const System& system) {
    in.objects("messages", listed, max_listed_messages,
               [&](Fields& inner, Message& message) { message_fields(inner, message, system); });
    reject_repeated_numbers(in, listed);
}

void workload_fields(Fields& in, Workload& workload, const System& system) {
    in.number("runs", workload.runs, {0, max_runs});
    in.number("sessions", workload.sessions, {1, max_messages});
    // It is written only if it is set, so that earlier builds can read all other stories.
    if (in.has("hot_session_percent", workload.hot_session_percent > 0
                                          ? Fields::Presence::present
                                          : Fields::Presence::absent) == Fields::Presence::present)
        in.number("hot_session_percent", workload.hot_session_percent, {0, 100});
    in.duration("span", workload.span);
    in.number("poison", workload.poison, messages);
    in.number("killers", workload.killers, messages);
    in.number("flaky", workload.flaky, messages);
    in.number("failures", workload.failures, failures);
    in.number("duplicates", workload.duplicates, messages);
    if (!arrival_fields(in, workload)) messages_fields(in, workload.messages, system);
    reject_too_many(in, workload, system);
}

}  // namespace redeliver::scenarios::json
