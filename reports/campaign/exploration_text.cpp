#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/exploration.h"
#include "reports/campaign/exploration_parts.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

namespace redeliver::reports {

namespace {

constexpr std::size_t label_width = 12;

Look readable(Look look) {
    look.width = std::min(look.width, readable_width);
    return look;
}

std::string fact_text(const Fact& fact, const Look& look) {
    return paragraph(painted(Tone::strong, fact.label, look), fact.label, label_width, fact.text,
                     look);
}

std::string breaches_text(const std::vector<ReplayableBreach>& breaches, const Look& look) {
    std::string text;
    for (const ReplayableBreach& breach : breaches) {
        text += painted(Tone::strong, breach.promise, look) + "\n";
        // Command lines are not wrapped: they are to be copied.
        for (const std::string& command : breach.commands) text += "  " + command + "\n";
        text += "  " + breach.explain + "\n";
        if (breach.explanation)
            text +=
                "\n" + explanation_lines(*breach.explanation, Verbosity::verbose, look, 2) + "\n";
    }
    return text.empty() ? text : text + "\n";
}

/// Returns a sentence saying that the story's own promises held, if they did and an implicit
/// promise broke. The system adds implicit promises to those that the story expects to hold.
std::optional<std::string> own_promises_sentence(const Explored& explored) {
    std::vector<std::string_view> own;
    bool has_implied_broken = false;
    for (const explore::ExploredPromise& promise : explored.result.promises) {
        if (promise.expected != explore::Expected::holds) continue;
        if (outline_of(explored.story).implies(promise.name))
            has_implied_broken |= promise.violated > 0 && promise.name != "nobody_throws";
        else if (promise.violated > 0 || promise.tested == 0)
            return {};
        else
            own.push_back(promise.name);
    }
    if (!has_implied_broken || own.empty() || explored.result.scope.is_baseline_broken) return {};
    return fmt::format(
        "your own promises held ({}), but a dead letter excuses its message from them, so "
        "redeliver also checks that it is deserved:",
        scenarios::json::joined(own, ", "));
}

std::string unreached_advice(const Explored& explored, const Look& look) {
    const ExplorationJudgement& judgement = explored.judgement;
    if (judgement.unreached.empty()) return {};
    std::vector<std::string_view> paths(explored.story.expect.unreached.begin(),
                                        explored.story.expect.unreached.end());
    paths.insert(paths.end(), judgement.unreached.begin(), judgement.unreached.end());
    const std::string advice = fmt::format(
        "What never ran has not passed. {}. To leave it untested, add this to the story:",
        judgement.needs_two_faults
            ? "A branch inside a branch can need two faults, so try --faults 2"
        : explored.result.scope.faults == 1
            ? "Reach it with another workload, more processes or --faults 2"
            : "Reach it with another workload or more processes");
    return fact_text({"next", advice}, look) +
           fmt::format(R"({:{}}"expect": {{"unreached": ["{}"]}})", "", label_width,
                       scenarios::printable(scenarios::json::joined(paths, R"(", ")"))) +
           "\n";
}

std::string verdict_text(const Explored& explored, const Look& look) {
    const ExplorationJudgement& judgement = explored.judgement;
    std::string text = outcome_word(judgement, look) + (judgement.sentences.empty() ? "\n" : ":\n");
    if (const auto own = own_promises_sentence(explored))
        text += paragraph("  ", "  ", 2, *own, look);
    for (const std::string& sentence : judgement.sentences)
        text += paragraph("  ", "  ", 2, sentence, look);
    return text + "\n" + unreached_advice(explored, look);
}

std::string notes_text(const Explored& explored, const Look& look) {
    std::string text;
    for (const std::string& note : explored.judgement.notes)
        text += fact_text({"note", note}, look);
    return text;
}

/// Names the promises that broke although the story does not require them. A summary leaves out
/// those that a correct system breaks too.
std::string unrequired_text(const Explored& explored, Verbosity verbosity, const Look& look) {
    std::vector<std::string_view> names;
    for (const explore::ExploredPromise& promise : explored.result.promises)
        if (promise.expected == explore::Expected::nothing && promise.violated > 0 &&
            (verbosity == Verbosity::verbose || !explore::is_a_cost(explored.story, promise.name)))
            names.push_back(promise.name);
    if (names.empty()) return {};
    return fact_text(
        {"also broke", scenarios::json::joined(names, ", ") + ", which the story does not require"},
        look);
}

std::string totals_text(const Explored& explored) {
    const explore::Exploration& result = explored.result;
    return fmt::format("{} ({}) in {:.1f} s, fingerprint {}", counted(result.tried, "trial"),
                       explored.strategy, result.seconds, fingerprint_text(result.fingerprint));
}

/// Formats a labelled command. It is not wrapped, so that it can be copied.
std::string command_text(std::string_view label, const std::string& command, const Look& look) {
    return painted(Tone::strong, fmt::format("{:{}}", label, label_width), look) + command + "\n";
}

}  // namespace

std::string exploration_verdict(const Explored& explored, const Look& look) {
    return verdict_text(explored, readable(look));
}

std::string exploration_summary(const Explored& explored,
                                const std::vector<ReplayableBreach>& breaches, const Look& look) {
    const Look narrower = readable(look);
    std::string text;
    if (!breaches.empty() && explore::expected_of(explored.story, breaches.front().promise) !=
                                 explore::Expected::nothing) {
        const ReplayableBreach& breach = breaches.front();
        if (breach.explanation != nullptr)
            text += reason_and_fix(*breach.explanation, narrower) + "\n";
        const bool is_shrunk = breach.explanation != nullptr && breach.explanation->file;
        text += command_text(
            "replay", is_shrunk ? replay_command(*breach.explanation) : breach.commands.front(),
            look);
        if (breach.explanation != nullptr && breach.explanation->page)
            text += command_text("its page", scenarios::printable(*breach.explanation->page), look);
    }
    if (const std::string held = held_promises(explored); !held.empty())
        text += fact_text({"held", held}, narrower);
    text += unrequired_text(explored, Verbosity::normal, narrower) + notes_text(explored, narrower);
    for (const Fact& fact : facts_of(explored))
        if (!fact.is_detail) text += fact_text(fact, narrower);
    return text + fact_text({"ran", totals_text(explored) + "; --verbose shows more"}, narrower) +
           outcome_word(explored.judgement, look) + "\n";
}

std::string exploration_text(const Explored& explored,
                             const std::vector<ReplayableBreach>& breaches, const Look& look) {
    const explore::Exploration& result = explored.result;
    std::string text = breaches_text(breaches, look);
    text += fact_text({"story", fmt::format("{}: {}", explored.story.name, explored.story.story)},
                      look);
    for (const Fact& fact : facts_of(explored)) text += fact_text(fact, look);
    text += unrequired_text(explored, Verbosity::verbose, look) + notes_text(explored, look) + "\n";
    for (const TitledTable& table : tables_of(result)) text += table.text(look);
    return text + promises_table(result).render(look) + "\n" + totals_text(explored) + "\n" +
           outcome_word(explored.judgement, look) + "\n";
}

}  // namespace redeliver::reports
