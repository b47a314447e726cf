#include "reports/campaign/exploration_suite.h"

#include <fmt/format.h>

#include "reports/campaign/exploration_parts.h"
#include "reports/campaign/overview.h"
#include "reports/campaign/story_lines.h"
#include "reports/text/json_text.h"
#include "reports/text/markup.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "reports/trial/document_words.h"

namespace redeliver::reports {

namespace {

using explore::Conclusion;

RunTotals totals_of(std::span<const ExploredStory> suite) {
    RunTotals totals;
    for (const ExploredStory& story : suite) {
        ++totals.stories;
        totals.trials += story.explored.result.tried;
        totals.fingerprint += story.explored.result.fingerprint;
        totals.seconds += story.explored.result.seconds;
        if (story.explored.judgement.outcome == Conclusion::wrong) ++totals.wrong;
        if (story.explored.judgement.outcome == Conclusion::inconclusive) ++totals.unproven;
    }
    return totals;
}

/// Returns the lines that justify the outcome: the verdict, the promises that held, what was tried,
/// and the notes.
std::vector<std::string> grounds_of(const Explored& explored) {
    std::vector<std::string> grounds = explored.judgement.sentences;
    if (const std::string held = held_promises(explored); !held.empty())
        grounds.push_back("held: " + held);
    for (const Fact& fact : facts_of(explored))
        if (!fact.is_detail) grounds.push_back(fact.label + ": " + fact.text);
    for (const std::string& note : explored.judgement.notes) grounds.push_back("note: " + note);
    return grounds;
}

std::string story_html(const ExploredStory& story) {
    const Conclusion outcome = story.explored.judgement.outcome;
    std::string html = fmt::format(
        "<div class=\"found {0}\" id=\"found-{1}\">\n<p>{2} <b><a "
        "href=\"{1}/report.html\">{1}</a></b></p>\n<ul class=\"also\">\n",
        outcome_class(outcome), markup_text(story.name), badge_html(outcome));
    for (const std::string& ground : grounds_of(story.explored))
        html += fmt::format("<li>{}</li>\n", markup_text(ground));
    return html + "</ul>\n</div>\n";
}

}  // namespace

Conclusion worst_outcome(std::span<const ExploredStory> suite) {
    const RunTotals totals = totals_of(suite);
    if (totals.wrong > 0) return Conclusion::wrong;
    return totals.unproven > 0 ? Conclusion::inconclusive : Conclusion::as_expected;
}

std::string suite_row(std::string_view name, std::size_t name_width, const Explored& explored,
                      const Look& look) {
    std::string text =
        fmt::format("{:{}}  {}\n", name, name_width, outcome_word(explored.judgement, look));
    // Print no details here for a failed or inconclusive story. It gets a block of its own below
    // the rows.
    if (explored.judgement.outcome != Conclusion::as_expected) return text;
    constexpr std::size_t indent = 6;
    const std::string margin(indent, ' ');
    for (const std::string& ground : grounds_of(explored))
        text += paragraph(margin, margin, indent, ground, look);
    return text;
}

std::string explorations_total(std::span<const ExploredStory> suite, const Look& look) {
    return summary_line(totals_of(suite), look);
}

std::string explorations_document(std::span<const ExploredStory> suite) {
    Json stories = Json::list();
    for (const ExploredStory& story : suite)
        stories.add(Json::document(exploration_document(story.explored, story.breaches)));
    return json_text({{"outcome", document_word(worst_outcome(suite))}, {"stories", stories}});
}

std::string explorations_page(std::span<const ExploredStory> suite, std::string_view command) {
    const RunTotals totals = totals_of(suite);
    const Headline headline{
        .outcome = worst_outcome(suite),
        .sentence = totals_sentence(totals),
        .about =
            "Each story was explored by itself. Open one for its failing trials and its fixes.",
        .facts = {{"trials", grouped(totals.trials)},
                  {"seconds", fmt::format("{:.1f}", totals.seconds)},
                  {"fingerprint", fingerprint_text(totals.fingerprint)}},
        .command = std::string(command)};
    std::string html = headline_html(headline, {{"stories", "stories"}});
    html += "<section id=\"stories\">\n<h2>Stories</h2>\n";
    for (const Conclusion outcome :
         {Conclusion::wrong, Conclusion::inconclusive, Conclusion::as_expected})
        for (const ExploredStory& story : suite)
            if (story.explored.judgement.outcome == outcome) html += story_html(story);
    return overview_page(headline.sentence, html + "</section>\n");
}

}  // namespace redeliver::reports
