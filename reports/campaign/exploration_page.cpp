// The page of an exploration: what broke first, then what was tried.

#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/exploration.h"
#include "reports/campaign/exploration_parts.h"
#include "reports/campaign/overview.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

using Outcome = Judgement::Outcome;
using explore::Expected;
using explore::ExploredPromise;

std::string_view said_of(Expected expected) {
    switch (expected) {
    case Expected::holds: return "the story expects it to hold";
    case Expected::breaks: return "the story expects it to break";
    case Expected::nothing: return "the story does not check it";
    }
    return "?";
}

Finding finding_of(const Explored& explored, const ReplayableBreach& breach) {
    const auto& promises = explored.result.promises;
    const ExploredPromise& promise =
        *std::ranges::find(promises, breach.promise, &ExploredPromise::name);
    Finding finding;
    finding.objections.push_back(
        {.sentence = fmt::format("{} broke in {} of {}, first in the {}: {}", breach.promise,
                                 grouped(promise.violated), counted(explored.result.tried, "trial"),
                                 ordinal(promise.first->attempt), said_of(promise.expected)),
         .promise = std::string(scenarios::sentence_of(explored.story, breach.promise))});
    for (const std::string& command : breach.commands)
        finding.commands.push_back(
            {&command == &breach.commands.back() ? "by settings" : "same trial", command});
    finding.commands.push_back({"explain", breach.explain});
    if (breach.explanation) add_explanation(*breach.explanation, finding);
    finding.page = breach.page;
    return finding;
}

/// Describes a broken promise. Returns nothing if the story does not list it.
std::optional<Outcome> outcome_of(Expected expected) {
    if (expected == Expected::breaks) return Outcome::as_expected;
    if (expected == Expected::holds) return Outcome::wrong;
    return {};
}

std::string findings_section(const Explored& explored,
                             const std::vector<ReplayableBreach>& breaches) {
    if (breaches.empty()) return {};
    std::string html = "<section id=\"findings\">\n<h2>Promises that broke</h2>\n";
    for (const ReplayableBreach& breach : breaches) {
        const Expected expected = explore::expected_of(explored.story, breach.promise);
        html += findings_html(breach.promise, outcome_of(expected), {finding_of(explored, breach)},
                              &breach == &breaches.front() ? Folded::no : Folded::yes);
    }
    return html + "</section>\n";
}

std::string scope_section(const Explored& explored) {
    std::string html = "<section id=\"tried\">\n<h2>What was tried</h2>\n<dl class=\"to_copy\">\n";
    for (const Fact& fact : facts_of(explored))
        html += fmt::format("<dt>{}</dt><dd>{}</dd>\n", fact.label, markup_text(fact.text));
    return html + "</dl>\n</section>\n";
}

std::string tables_section(const explore::Exploration& result) {
    std::string html = "<section id=\"promises\">\n<h2>Promises</h2>\n<div class=\"wide_table\">" +
                       promises_table(result).html() + "</div>\n</section>\n";
    const std::vector<TitledTable> tables = tables_of(result);
    if (tables.empty()) return html;
    html += "<section id=\"faults\">\n<h2>Faults</h2>\n";
    for (const TitledTable& table : tables)
        html += fmt::format(
            "<details class=\"tallies\" open>\n<summary>{} <span class=\"soft\">{}"
            "</span></summary>\n<div class=\"wide_table\">{}</div></details>\n",
            table.title, table.note, table.rows.html());
    return html + "</section>\n";
}

std::string_view did(Outcome outcome) {
    switch (outcome) {
    case Outcome::as_expected: return "gave its expected result";
    case Outcome::wrong: return "did not give its expected result";
    case Outcome::inconclusive: return "was not fully tested";
    }
    return "?";
}

}  // namespace

std::string exploration_page(const Explored& explored,
                             const std::vector<ReplayableBreach>& breaches,
                             std::string_view command) {
    const explore::Exploration& result = explored.result;
    const ExplorationJudgement judgement = explored.judgement;
    const Headline headline{
        .outcome = judgement.outcome,
        .sentence = fmt::format("{} {}", explored.story.name, did(judgement.outcome)),
        .about = explored.story.story,
        .facts = {{"strategy", std::string(explored.strategy)},
                  {"trials", grouped(result.tried)},
                  {"behaviours", (result.behaviour_weight > 1 ? "about " : "") +
                                     grouped(result.distinct_behaviours())},
                  {"seconds", fmt::format("{:.1f}", result.seconds)},
                  {"fingerprint", fingerprint_text(result.fingerprint)}},
        .command = std::string(command)};
    std::vector<Part> parts = {{"tried", "what was tried"}, {"promises", "promises"}};
    if (!breaches.empty()) parts.insert(parts.begin(), {"findings", "what broke"});
    if (!tables_of(result).empty()) parts.push_back({"faults", "faults"});
    std::string html = headline_html(headline, parts);
    html += "<ul class=\"also\">\n";
    for (const std::string& sentence : judgement.sentences)
        html += fmt::format("<li>{}</li>\n", markup_text(sentence));
    for (const std::string& note : judgement.notes)
        html += fmt::format("<li>Note: {}</li>\n", markup_text(note));
    html += "</ul>\n";
    return overview_page(headline.sentence, html + findings_section(explored, breaches) +
                                                scope_section(explored) + tables_section(result));
}

}  // namespace redeliver::reports
