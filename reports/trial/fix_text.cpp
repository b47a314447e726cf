#include "reports/trial/fix_text.h"

#include <fmt/format.h>

#include "reports/steps/faults.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "reports/trial/edit_lines.h"
#include "scenarios/json/printable.h"

namespace redeliver::reports {

namespace {

/// The longest outage that a change survives, in words. Rounded down, so as not to overstate it.
std::string outage_text(sim::Duration time) {
    const auto seconds = static_cast<std::uint64_t>(time / std::chrono::seconds{1});
    if (seconds == 0) return "less than a second";
    return "up to " +
           (seconds < 120 ? counted(seconds, "second") : counted(seconds / 60, "minute"));
}

constexpr std::size_t fix_label_width = 12;

std::string labelled_at(std::string_view label, Tone tone, std::size_t margin,
                        const std::string& text, const Look& look) {
    const std::string start(margin, ' ');
    return paragraph(start + painted(tone, label, look), start + std::string(label),
                     margin + fix_label_width, text, look);
}

}  // namespace

std::string_view fix_label(const explore::Variation& change) {
    if (change.passes()) return "passes";
    return change.proof.is_finished ? "helps" : "unproven";
}

std::string set_options(const explore::Variation& change) {
    std::string text;
    for (const std::string& setting : change.settings())
        text += (text.empty() ? "--set " : " --set ") + shell_word(setting);
    return text;
}

std::string limits_text(const explore::Variation& change) {
    const explore::Proof& proof = change.proof;
    std::string text;
    if (proof.longest_outage)
        text += "; survives outages of " + outage_text(*proof.longest_outage);
    else if (change.only_retries_longer)
        text += "; it covers only failures that end before the last try";
    if (proof.still_broken_by)
        text += "; no fix, because one fault still breaks the promise (" +
                fault_text(*proof.still_broken_by) + ")";
    if (proof.broken_with_workers)
        text += "; no fix, because the promise still breaks with " +
                counted(*proof.broken_with_workers, "worker");
    if (!change.harm.empty()) text += "; no fix, because it does harm: " + change.harm;
    if (!proof.newly_broken.empty()) text += "; but one fault then breaks " + proof.newly_broken;
    return text;
}

std::string fix_summary(const explore::Variation& change) {
    return (change.says.empty() ? fmt::format("{} (now {})", change.setting, change.was)
                                : change.says) +
           limits_text(change);
}

std::string proof_text(const explore::Proof& proof) {
    const std::string trials = counted(proof.trials, "trial");
    if (!proof.is_finished)
        return fmt::format(
            "the budget ran out after {} with a single fault (explain --seconds N allows more)",
            trials);
    std::string text = fmt::format("{} with a single fault at every step", trials);
    if (proof.beyond_deadline > 0)
        text += fmt::format(", of which {} are late because the fault itself outlasts the deadline",
                            grouped(proof.beyond_deadline));
    return text;
}

std::string edits_text(const explore::Variation& change, std::size_t indent, const Look& look) {
    std::string text;
    for (const explore::Variation::Edit& edit : change.edits)
        for (const EditLine& line : edit_lines(edit)) {
            const Tone tone = line.change == EditLine::Change::added     ? Tone::good
                              : line.change == EditLine::Change::removed ? Tone::bad
                                                                         : Tone::plain;
            text += std::string(indent, ' ') +
                    painted(tone, scenarios::printable(line.text), look) + "\n";
        }
    return text;
}

std::string check_text(const explore::Variation& change, std::size_t margin, const Look& look) {
    if (!change.check) return {};
    std::string text;
    const auto add = [&](std::string_view label, const std::string& sentence) {
        text += labelled_at(label, Tone::uncertain, margin, sentence, look);
    };
    for (const std::string& sentence : change.check->remains)
        add(text.empty() ? "remains" : "", sentence);
    // Do not wrap the command, so that the user can copy it.
    text += fmt::format("{:{}}{:{}}{}\n", "", margin, "check", fix_label_width,
                        scenarios::printable(change.check->command));
    if (const auto trials = change.check->stopped_after)
        add("", fmt::format("only {} of this check were run, so it may find more",
                            counted(*trials, "trial")));
    return text;
}

std::string rejection_text(const explore::Rejection& rejection) {
    return fmt::format("{}; but {}{}", rejection.change, rejection.reason,
                       rejection.fault ? " (" + fault_text(*rejection.fault) + ")" : "");
}

std::string tried_text(const explore::Explanation& explanation) {
    const bool has_ended = explanation.extent == explore::Explanation::Extent::budget_ended;
    if (explanation.variations == 0 && !has_ended)
        return "none of the repairs that redeliver knows fits this design";
    return counted(explanation.variations, "change") + " tried" +
           (explanation.passing.empty() ? ", and none is proven" : "") +
           (has_ended ? "; the budget ran out before all were tried" : "");
}

std::string no_fix_line(const explore::Explanation& explanation, std::size_t margin,
                        const Look& look) {
    return labelled_at("no fix", Tone::faint, margin, tried_text(explanation), look);
}

std::string rejected_lines(const explore::Explanation& explanation, std::size_t margin,
                           const Look& look) {
    std::string text;
    for (const explore::Rejection& each : explanation.rejected)
        text += labelled_at("rejected", Tone::faint, margin, rejection_text(each), look);
    return text;
}

}  // namespace redeliver::reports
