#include "reports/trial/explanation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "reports/steps/describe.h"
#include "reports/steps/faults.h"
#include "reports/steps/schedule.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "reports/trial/fix_text.h"
#include "reports/trial/outcomes.h"
#include "reports/trial/sentences.h"
#include "scenarios/json/printable.h"
#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

using explore::Explanation;
using explore::FaultNeed;
using explore::Minimality;
using explore::Variation;
using properties::Holds;
using scenarios::Scenario;

constexpr std::size_t label_width = 12;

std::string labelled(std::string_view label, Tone tone, const std::string& text, const Look& look) {
    return paragraph(painted(tone, label, look), label, label_width, text, look);
}

/// A command keeps to its line whatever its length: whoever copies it must get all of it.
std::string command_line(const ExplainedCase& explained, const std::string& options) {
    if (!explained.file) return {};
    return std::string(label_width, ' ') +
           scenarios::printable(replay_command(explained) + options) + "\n";
}

std::string without_option(std::size_t fault) {
    return fmt::format(" --without-fault {}", fault + 1);
}

constexpr const char* without_schedule_option = " --without-schedule";

std::string with_option(const Variation& variation) { return " " + set_options(variation); }

std::string chance_options(const explore::LastChance& chance) {
    sim::ensure(chance.after != sim::no_step, "there was a chance to show");
    return fmt::format(" --branch-after {} --branch-seed {}", chance.after, chance.seed);
}

// ------------------------------------------------------------------ how small

/// `5 -> 1 fault`, or `1 fault` where there were no more.
std::string from_to(std::size_t before, std::size_t after, std::string_view noun) {
    const std::string now = counted(after, noun);
    return before == after ? now : fmt::format("{} -> {}", before, now);
}

/// What there is of each, before and after.
struct Size {
    std::string_view noun;
    std::size_t before;
    std::size_t after;
};

std::vector<Size> sizes_of(const ExplainedCase& explained) {
    const scenarios::Case& before = explained.original;
    const scenarios::Case& after = explained.shrunk.best;
    std::vector<Size> sizes = {
        {"fault", before.plan.faults.size(), after.plan.faults.size()},
        {"message", before.plan.messages.size(), after.plan.messages.size()}};
    const auto had = actor_groups(before.scenario, before.plan);
    const auto has = actor_groups(after.scenario, after.plan);
    const std::vector<std::string> nodes = node_names(before.scenario);
    for (std::size_t i = had.size(); i-- > 0;)
        if (std::ranges::count(nodes, scenarios::numbered(had[i].name, 1)) > 0)
            sizes.push_back({had[i].noun, had[i].count, has[i].count});
    return sizes;
}

std::string sizes(const ExplainedCase& explained, const Look& look) {
    std::vector<std::string> texts;
    for (const Size& each : sizes_of(explained))
        texts.push_back(from_to(each.before, each.after, each.noun));
    return with_arrows(fmt::format("{}", fmt::join(texts, ", ")), look.charset);
}

/// What was tried besides single moves, because these left more than two faults or messages.
std::string choices_text(const ExplainedCase& explained) {
    const std::uint64_t choices = explained.shrunk.choices;
    if (choices == 0) return "";
    return fmt::format("; keeping only two messages{} does not help either ({} choices tried)",
                       explained.original.plan.faults.empty() ? "" : " and two faults",
                       grouped(choices));
}

std::string minimality_text(const ExplainedCase& explained) {
    const explore::Shrunk& shrunk = explained.shrunk;
    const std::string trials = counted(shrunk.trials, "trial");
    if (shrunk.minimality == Minimality::budget_ended)
        return fmt::format("the budget ran out after {}; there may be a smaller case", trials);
    if (shrunk.last_pass == 0) return fmt::format("after {}, nothing is left to remove", trials);
    return fmt::format(
        "after {}, no single change ({} tried) makes it smaller and keeps it broken{}", trials,
        grouped(shrunk.last_pass), choices_text(explained));
}

// ------------------------------------------------------------------ faults

std::string without_text(Holds without) {
    switch (without) {
    case Holds::holds: return "without it the promise holds";
    case Holds::vacuous: return "without it the promise is not tested";
    case Holds::inconclusive: return "without it the trial never becomes idle";
    case Holds::violated: return "without it the promise breaks in another way";
    }
    return "";
}

std::string fault_lines(const ExplainedCase& explained, std::size_t fault, const FaultNeed& need,
                        const Look& look) {
    const bool needed = need.need == FaultNeed::Need::needed;
    const std::string text = fmt::format(
        "fault {}: {}; {}", fault + 1, fault_text(explained.shrunk.best.plan.faults[fault]),
        needed ? without_text(need.without) : "it breaks without it as well");
    return labelled(needed ? "needed" : "not needed", needed ? Tone::bad : Tone::faint, text,
                    look) +
           command_line(explained, without_option(fault));
}

std::string schedule_lines(const ExplainedCase& explained, const FaultNeed& need,
                           const Look& look) {
    const bool needed = need.need == FaultNeed::Need::needed;
    const std::string text =
        fmt::format("the schedule: {}; {}", schedule_text(explained.shrunk.best.plan.schedule),
                    needed ? without_text(need.without) : "it breaks without it as well");
    return labelled(needed ? "needed" : "not needed", needed ? Tone::bad : Tone::faint, text,
                    look) +
           command_line(explained, without_schedule_option);
}

// ------------------------------------------------------------------ variations

std::string value_text(const Variation& variation) {
    std::string text = "(now " + variation.was;
    if (variation.still_breaks && *variation.still_breaks != variation.was)
        text += fmt::format(", still breaks with {}", *variation.still_breaks);
    text += ')';
    if (variation.origin == Variation::Origin::repair) text += ": the repair that the story names";
    if (variation.faults == Variation::Faults::miss) text += "; one of the faults then never fires";
    return text + limits_text(variation);
}

std::string fix_lines(const ExplainedCase& explained, const Variation& fix, const Look& look) {
    const std::string label(fix_label(fix));
    const Tone tone = fix.passes() ? Tone::good : Tone::uncertain;
    const std::string options = set_options(fix);
    std::string text;
    if (!fix.says.empty())
        text = labelled(label, tone, fix_summary(fix), look);
    else if (options.ends_with('\''))
        text = painted(tone, padded(label, label_width), look) + scenarios::printable(options) +
               "\n" + labelled("", Tone::plain, value_text(fix), look);
    else
        text = labelled(label, tone, options + " " + value_text(fix), look);
    text += edits_text(fix, label_width, look);
    const std::string proof = proof_text(fix.proof) + "; " + price_text(fix.price);
    text += labelled("", Tone::plain, with_arrows(proof, look.charset), look);
    if (fix.says.empty() || !fix.check) text += command_line(explained, with_option(fix));
    return text + check_text(fix, 0, look);
}

std::string variation_lines(const ExplainedCase& explained, const Look& look) {
    const Explanation& explanation = explained.explanation;
    if (explanation.hints == explore::Hints::hidden) return {};
    std::string text;
    for (const Variation& each : explanation.suggestions())
        text += fix_lines(explained, each, look);
    if (!explanation.passing.empty())
        return text + labelled("", Tone::faint, tried_text(explanation), look);
    return no_fix_line(explanation, 0, look) + text + rejected_lines(explanation, 0, look);
}

// ------------------------------------------------------------------ the last chance

std::string chance_text(const ExplainedCase& explained) {
    const explore::LastChance& chance = explained.explanation.last_chance;
    const scenarios::Recording& recording = *explained.result.recording;
    const sim::Step& step = *find_step(recording, chance.after);
    const bool is_halved = chance.search == explore::LastChance::Search::halving;
    return fmt::format(
        "step {}, {}: {} From there on, without further faults, {} of {} continuations {} the "
        "promise; "
        "after it, none does{}",
        step.number, moment(step.at), sentence_of(recording, step), chance.keeping, chance.futures,
        chance.keeping == 1 ? "keeps" : "keep", is_halved ? " (found by bisection)" : "");
}

std::string no_chance_text(const explore::LastChance& chance) {
    if (chance.back_to == 0) return "the budget ran out before any continuation was tried";
    const std::string in_all = fmt::format("in each of {} continuations", chance.futures);
    if (chance.back_to == 1)
        return fmt::format("none: it breaks {} after every step, from the first on", in_all);
    return fmt::format(
        "none found: it breaks {} after every step back to {}, where the budget ran out", in_all,
        chance.back_to);
}

std::string chance_lines(const ExplainedCase& explained, const Look& look) {
    const explore::LastChance& chance = explained.explanation.last_chance;
    if (chance.after == sim::no_step)
        return labelled("last chance", Tone::plain, no_chance_text(chance), look);
    return labelled("last chance", Tone::plain, chance_text(explained), look) +
           command_line(explained, chance_options(chance));
}

std::string how_to_keep(const ExplainedCase& explained, const Look& look) {
    if (explained.file) return "";
    Look narrower = look;
    narrower.width = std::min(look.width, readable_width);
    return "\n" +
           labelled(
               "to see it", Tone::plain,
               "pass --out FILE to save the shrunk case and get a replay command for each result",
               narrower);
}

std::string need_lines(const ExplainedCase& explained, const Look& look) {
    const explore::Shrunk& shrunk = explained.shrunk;
    std::string text;
    for (std::size_t fault = 0; fault < explained.explanation.faults.size(); ++fault)
        text += fault_lines(explained, fault, explained.explanation.faults[fault], look);
    if (explained.explanation.schedule)
        text += schedule_lines(explained, *explained.explanation.schedule, look);
    if (shrunk.best.plan.faults.empty() && shrunk.best.plan.schedule.is_none())
        text += labelled("needed", Tone::plain, "no fault: the system breaks its promise by itself",
                         look) +
                command_line(explained, "");
    return text;
}

std::string lines_at_margin(const ExplainedCase& explained, Verbosity verbosity, const Look& look) {
    std::string text = labelled("shrunk", Tone::plain,
                                sizes(explained, look) + "; " + minimality_text(explained), look);
    text += command_line(explained, "") + "\n";
    text +=
        sentence_lines(sentences(trial_of(explained), explained.broken(), explained.explanation),
                       "", label_width, look);
    text += '\n';
    text += need_lines(explained, look);
    text += variation_lines(explained, look);
    if (verbosity == Verbosity::verbose) text += chance_lines(explained, look);
    if (explained.page) text += "\nopen        " + scenarios::printable(*explained.page) + "\n";
    return text;
}

}  // namespace

std::string shrunk_from(const ExplainedCase& explained, const Look& look) {
    std::vector<std::string> texts;
    for (const Size& each : sizes_of(explained) | std::views::take(2))
        if (each.after < each.before) texts.push_back(from_to(each.before, each.after, each.noun));
    return with_arrows(fmt::format("{}", fmt::join(texts, ", ")), look.charset);
}

std::string smallness(const ExplainedCase& explained) {
    return sizes(explained, {.charset = Charset::ascii}) + "; " + minimality_text(explained);
}

Trial trial_of(const ExplainedCase& explained) {
    const scenarios::Case& best = explained.shrunk.best;
    return {best.scenario, best.plan, best.seed, explained.result};
}

std::string replay_command(const ExplainedCase& explained) {
    sim::ensure(explained.file.has_value(), "a command names the file of the shrunk case");
    return system_of(explained.original.scenario).program() + " replay " +
           shell_word(*explained.file);
}

std::string replay_without(const ExplainedCase& explained, std::size_t fault) {
    return replay_command(explained) + without_option(fault);
}

std::string replay_without_schedule(const ExplainedCase& explained) {
    return replay_command(explained) + without_schedule_option;
}

std::string replay_with(const ExplainedCase& explained, const Variation& variation) {
    return replay_command(explained) + with_option(variation);
}

std::string replay_chance(const ExplainedCase& explained) {
    return replay_command(explained) + chance_options(explained.explanation.last_chance);
}

std::string explanation_lines(const ExplainedCase& explained, Verbosity verbosity, const Look& look,
                              std::size_t margin) {
    Look narrower = look;
    narrower.width = std::min(look.width, readable_width) - std::min(look.width, margin);
    const std::string lines = lines_at_margin(explained, verbosity, narrower);
    std::string text;
    for (std::size_t begin = 0, end = 0; begin < lines.size(); begin = end + 1) {
        end = std::min(lines.find('\n', begin), lines.size());
        text.append(begin == end ? 0 : margin, ' ').append(lines, begin, end - begin).append("\n");
    }
    return text;
}

std::string reason_and_fix(const ExplainedCase& explained, const Look& look) {
    const Explanation& explanation = explained.explanation;
    std::string text = sentence_lines(
        sentences(trial_of(explained), explained.broken(), explanation), "why ", label_width, look);
    text += need_lines(explained, look);
    if (explanation.hints == explore::Hints::hidden) return text;
    text += '\n';
    if (explanation.passing.empty()) text += no_fix_line(explanation, 0, look);
    const std::vector<Variation> all = explanation.suggestions();
    const auto harmless =
        std::ranges::find_if(all, [](const Variation& each) { return each.harm.empty(); });
    if (harmless != all.end())
        text += fix_lines(explained, *harmless, look);
    else if (!all.empty())  // A harmful change gets no command to paste.
        text += labelled("helps", Tone::uncertain, fix_summary(all.front()), look);
    return text + rejected_lines(explanation, 0, look);
}

std::string explanation_text(const ExplainedCase& explained, Verbosity verbosity,
                             const Look& look) {
    const explore::Shrunk& shrunk = explained.shrunk;
    return painted(Tone::strong, scenarios::printable(shrunk.best.scenario.name), look) +
           fmt::format(", seed {}: {} breaks\n", shrunk.best.seed, shrunk.breakage.promise) +
           explanation_lines(explained, verbosity, look, 0) + how_to_keep(explained, look);
}

}  // namespace redeliver::reports
