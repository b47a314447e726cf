#include <fmt/format.h>

#include "reports/campaign/exploration.h"
#include "reports/campaign/exploration_parts.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

constexpr std::size_t label_width = 11;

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
            text += "\n" + explanation_lines(*breach.explanation, look, 2) + "\n";
    }
    return text.empty() ? text : text + "\n";
}

std::string judgement_text(const ExplorationJudgement& judgement, const Look& look) {
    std::string_view label = "as expected";
    Tone tone = Tone::good;
    if (judgement.outcome == ExplorationJudgement::Outcome::wrong) label = "FAIL", tone = Tone::bad;
    if (judgement.outcome == ExplorationJudgement::Outcome::inconclusive)
        label = "UNPROVEN", tone = Tone::uncertain;
    std::string text = painted(tone, label, look);
    if (judgement.sentences.empty()) return text + "\n";
    text += ":\n";
    for (const std::string& sentence : judgement.sentences)
        text += paragraph("  ", "  ", 2, sentence, look);
    return text;
}

}  // namespace

std::string exploration_text(const Explored& explored,
                             const std::vector<ReplayableBreach>& breaches, const Look& look) {
    const scenarios::Exploration& result = explored.result;
    std::string text = fact_text(
        {"story", fmt::format("{}: {}", explored.story.name, explored.story.story)}, look);
    for (const Fact& fact : facts_of(explored)) text += fact_text(fact, look);
    text += "\n";
    for (const TitledTable& table : tables_of(result)) text += table.text(look);
    text += promises_table(result).render(look) + "\n";
    text += breaches_text(breaches, look);
    text += fmt::format("{} of {} in {:.1f} s, fingerprint {}\n", counted(result.tried, "attempt"),
                        explored.strategy, result.seconds, fingerprint_text(result.fingerprint));
    return text + judgement_text(explored.judgement, look);
}

}  // namespace redeliver::reports
