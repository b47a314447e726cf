// Describes the result of `sweep --want`: which values to use, or why none meet the conditions.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "reports/campaign/sweep.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

using explore::Candidate;
using explore::Measurement;
using explore::Reading;
using explore::Wish;

std::string joined_settings(const Swept& swept, std::size_t combination) {
    return fmt::format("{}", fmt::join(swept.grid.settings(combination), " "));
}

std::string set_options(const std::vector<std::string>& settings) {
    std::string text;
    for (const std::string& setting : settings) text += " --set " + shell_word(setting);
    return text;
}

std::string wished_for(const Swept& swept) {
    std::string text;
    for (const Wish& wish : swept.wishes) text += (text.empty() ? "" : ", ") + wish.written;
    return text;
}

std::string costs_of(const Measurement& measured) {
    std::string text;
    for (const explore::MeasureInfo& info : explore::measures()) {
        const Reading reading = reading_of(measured, info.measure);
        if (is_occasional(info.measure) && reading.amount == 0) continue;
        if (reading.is != Reading::Is::unseen && reading.is != Reading::Is::cut)
            text += fmt::format("{}{} {}", text.empty() ? "" : ", ", info.name,
                                reading_text(reading, info.unit));
    }
    return text;
}

std::string found_text(const Reading& reading, const explore::MeasureInfo& info) {
    if (reading.is == Reading::Is::unseen && info.measure == explore::Measure::drain)
        return "it was not measured, because no message was published";
    if (reading.is == Reading::Is::unseen)
        return "it was not measured, because no worker crashed with an unanswered message";
    if (reading.is == Reading::Is::cut)
        return "its trials were cut short, because the backlog grew faster than the workers could "
               "process it";
    return "it is " + reading_text(reading, info.unit);
}

/// Says which promise or conditions a measurement fails: `wait_p99<2m is missed: it is 3m20s`.
std::string missed(const Swept& swept, const Measurement& measured) {
    std::string text;
    if (const auto promise = measured.first_broken(to_hold(swept.grid.story())))
        text =
            fmt::format("{} breaks in {} of {}", *promise,
                        grouped(measured.violations.at(*promise)), counted(measured.seeds, "seed"));
    for (const Wish& wish : swept.wishes) {
        if (wish.is_met_by(measured)) continue;
        const explore::MeasureInfo& info = info_of(wish.measure);
        const Reading reading = reading_of(measured, wish.measure);
        text += fmt::format("{}{} is missed: {}", text.empty() ? "" : "; ", wish.written,
                            found_text(reading, info));
    }
    return text;
}

std::string checks_of(const Candidate& candidate) {
    std::string text =
        fmt::format("confirmed with {}", counted(candidate.other_seeds, "other seed"));
    if (candidate.neighbours > 0)
        text +=
            fmt::format(", with {} 10 % lower or higher", counted(candidate.neighbours, "value"));
    if (candidate.singles.tried > 0 && candidate.singles.passes())
        text += fmt::format(", and under each of {} on a few messages",
                            counted(candidate.singles.tried, "single fault"));
    return text;
}

/// At most this many kinds of fault are listed by name. The rest are only counted.
constexpr std::size_t few_kinds = 4;

std::string kinds_text(const std::vector<scenarios::FaultVariant>& kinds) {
    std::string text;
    for (const scenarios::FaultVariant each : kinds | std::views::take(few_kinds))
        text += fmt::format("{}{}", text.empty() ? "" : ", ", scenarios::info_of(each).name);
    if (kinds.size() > few_kinds) text += " and " + counted(kinds.size() - few_kinds, "more kind");
    return text;
}

constexpr std::string_view kSingleFaultAdvice =
    "change the design, or use --without to exclude faults that your system need not survive";

std::string violations_text(const explore::SingleFaults& singles) {
    return fmt::format("{}; {} of {} violate {}",
                       singles.broken_promise ? *singles.broken_promise + " breaks"
                                              : singles.missed_condition + " is missed",
                       grouped(singles.broke), counted(singles.tried, "single fault"),
                       singles.broken_promise ? "a promise or a condition" : "a condition");
}

std::string single_faults_text(const explore::SingleFaults& singles) {
    if (singles.broke == 0)
        return singles.broken_promise.value() +
               " breaks without a fault, when two messages overlap";
    return fmt::format("{} ({}); {}", violations_text(singles), kinds_text(singles.by),
                       kSingleFaultAdvice);
}

std::string reason_of(const Swept& swept, const Candidate& candidate) {
    using Fails = Candidate::Fails;
    switch (candidate.fails) {
    case Fails::nowhere: break;
    case Fails::as_measured: return missed(swept, candidate.measurement);
    case Fails::with_other_seeds:
        return "with other seeds, " + missed(swept, candidate.measurement);
    case Fails::beside_it:
        return fmt::format("it has no safety margin: with {}, {}", candidate.neighbour,
                           missed(swept, candidate.measurement));
    case Fails::under_single_fault: return single_faults_text(candidate.singles);
    case Fails::not_checked: return "it was interrupted before it was checked";
    }
    return {};
}

void add_command(std::vector<ChoiceLine>& lines, const Swept& swept, const Candidate& candidate) {
    std::vector<std::string> settings = swept.grid.settings(candidate.combination);
    if (candidate.fails != Candidate::Fails::under_single_fault) {
        lines.push_back(
            {"", fmt::format("{} run {}{}", swept.program, swept.story, set_options(settings)),
             true});
        return;
    }
    settings.insert(settings.end(), candidate.singles.settings.begin(),
                    candidate.singles.settings.end());
    // If a fault only violates a --want condition, suggest `replay`. `explore` checks promises
    // only, so it would pass.
    if (const explore::SingleFaults& singles = candidate.singles; !singles.broken_promise) {
        lines.push_back({"",
                         fmt::format("{} replay {} --seed {}{}{}", swept.program, swept.story,
                                     singles.replay_seed, set_options(settings),
                                     set_options(singles.replay_settings)),
                         true});
        return;
    }
    std::string command =
        fmt::format("{} explore {}{}", swept.program, swept.story, set_options(settings));
    if (candidate.singles.by.size() <= few_kinds)
        for (const scenarios::FaultVariant each : candidate.singles.by)
            command += fmt::format(" --only {}", scenarios::info_of(each).name);
    lines.push_back({"", std::move(command), true});
}

}  // namespace

std::vector<ChoiceLine> choice_lines(const Swept& swept) {
    std::vector<ChoiceLine> lines;
    if (!swept.choice) return lines;
    const explore::Recommendation& choice = *swept.choice;
    lines.push_back({"wanted", fmt::format("{}: {} of {} in the table", wished_for(swept),
                                           grouped(choice.promising),
                                           counted(swept.table.size(), "combination"))});
    for (const Candidate& candidate : choice.fit) {
        lines.push_back({lines.size() == 1 ? "take" : "or",
                         fmt::format("{}: {}; {}", joined_settings(swept, candidate.combination),
                                     costs_of(candidate.measurement), checks_of(candidate))});
        add_command(lines, swept, candidate);
    }
    if (!choice.fit.empty())
        lines.push_back({"note",
                         "promises were not checked under single faults in which a server loses "
                         "data; 'explore' checks those too"});
    if (!choice.nearest) return lines;
    if (const Candidate& best = *choice.nearest; choice.is_nearest_best) {
        lines.push_back({"take", fmt::format("{}: {}; {}", joined_settings(swept, best.combination),
                                             costs_of(best.measurement), checks_of(best))});
        lines.push_back(
            {"but", fmt::format("it does not survive {}, and no value that was checked survives "
                                "more kinds of fault: {}; {}",
                                kinds_text(best.singles.by), violations_text(best.singles),
                                kSingleFaultAdvice)});
        add_command(lines, swept, best);
        return lines;
    }
    lines.push_back({"none", fmt::format("The nearest is {}: {}",
                                         joined_settings(swept, choice.nearest->combination),
                                         reason_of(swept, *choice.nearest))});
    add_command(lines, swept, *choice.nearest);
    return lines;
}

}  // namespace redeliver::reports
