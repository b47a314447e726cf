#include "reports/trace/effects.h"

#include <cctype>

namespace redeliver::reports {
namespace {

/// Keeps only letters and digits, in lower case, so that `MailSent` matches `mail_sent`.
std::string letters_of(std::string_view name) {
    std::string letters;
    for (const char each : name)
        if (const auto byte = static_cast<unsigned char>(each); std::isalnum(byte) != 0)
            letters += static_cast<char>(std::tolower(byte));
    return letters;
}

std::string first_promised(const Trace& trace, std::initializer_list<std::string_view> ends) {
    for (const TracePromise& promise : trace.promises)
        for (const std::string_view end : ends)
            if (promise.name.ends_with(end))
                return letters_of(promise.name.substr(0, promise.name.size() - end.size()));
    return {};
}

/// The event that a promise counts, as in `charged_at_most_once`. If no promise counts one, the
/// first event that any other promise is about.
std::string counted_event(const Trace& trace) {
    std::string counted =
        first_promised(trace, {"_at_most_once", "_exactly_once", "_at_least_once", "_none_lost"});
    if (!counted.empty()) return counted;
    return first_promised(
        trace, {"_in_order", "_in_time", "_between", "_recovers", "_newest_wins", "_never_negative",
                "_counter_is_right", "_ends_as", "_only_if", "_never_with", "_only_after"});
}

}  // namespace

void derive_effects(Trace& trace) {
    const std::string event = counted_event(trace);
    for (TraceStep& step : trace.steps) {
        // Extract the event's name. `what` looks like `Charged`, `row in payments`, `row in
        // payments (Charged)`, or `call to card`.
        std::string_view what = step.what;
        if (constexpr std::string_view row = "row in "; what.starts_with(row))
            what.remove_prefix(what.ends_with(')') ? what.rfind('(') + 1 : row.size());
        else if (constexpr std::string_view call = "call to "; what.starts_with(call))
            what.remove_prefix(call.size());
        // A keyed row exists from the start, so its updates are the effects.
        else if (constexpr std::string_view update = "changed row in ";
                 what.starts_with(update) && step.how.starts_with("key="))
            what.remove_prefix(update.size());
        const bool is_counted = !event.empty() && letters_of(what) == event;
        if (step.kind == "ReplyStored" || step.kind == "TookEffect" ||
            ((step.kind == "Stored" || step.kind == "RowChanged") && is_counted))
            step.meaning = "effect";
    }
}

}  // namespace redeliver::reports
