#include "reports/campaign/overview.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "reports/page/page_files.h"
#include "reports/steps/describe.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"
#include "scenarios/build_info.h"
#include "scenarios/story/embedded.h"

namespace redeliver::reports {

namespace {

using Outcome = Judgement::Outcome;

std::string seed_html(const Finding& finding) {
    return finding.seed ? fmt::format(" <span class=\"soft\">seed {}</span>", *finding.seed) : "";
}

/// The address of the page without the step at which it opens.
std::string page_at(const std::string& page, sim::StepNumber step) {
    return fmt::format("{}#step={}", page.substr(0, page.find('#')), step);
}

std::string why_html(const Finding& finding) {
    const std::vector<Sentence>& why = finding.objections.front().why;
    if (why.empty()) return {};
    std::string html = "<ol class=\"chain\">\n";
    for (const Sentence& sentence : why) {
        const std::string step = fmt::format("step {}", sentence.step);
        html += fmt::format(
            "<li><span class=\"time\">{}</span> {} <span>{}</span></li>\n", moment(sentence.at),
            finding.page.empty()
                ? fmt::format("<span class=\"soft\">{}</span>", step)
                : fmt::format("<a href=\"{}\">{}</a>",
                              markup_text(page_at(finding.page, sentence.step)), step),
            markup_text(with_arrows(sentence.text, Charset::utf8)));
    }
    return html + "</ol>\n";
}

std::string remedies_html(const Finding& finding) {
    if (finding.remedies.empty()) return {};
    std::string html = "<p class=\"remedy\">With one of these the promise holds:";
    for (const std::string& remedy : finding.remedies)
        html += fmt::format(" <code>{}</code>", markup_text(remedy));
    return html + "</p>\n";
}

/// Ways to the first of what was found, and how much more there is.
std::string found_html(const std::vector<std::string>& names) {
    constexpr std::size_t most = 12;
    if (names.empty()) return {};
    std::string html = "<p class=\"found_names\">";
    for (std::size_t i = 0; i < std::min(most, names.size()); ++i)
        html += fmt::format("<a href=\"#found-{0}\">{0}</a> ", markup_text(names[i]));
    if (names.size() > most) html += fmt::format("and {} more", names.size() - most);
    return html + "</p>\n";
}

std::string commands_html(const std::vector<Command>& commands) {
    std::string html = "<dl class=\"to_copy\">\n";
    for (const Command& command : commands)
        html += fmt::format("<dt>{}</dt><dd>{}</dd>\n", markup_text(command.shows),
                            command_html(command.line));
    return html + "</dl>\n";
}

/// All but the first sentence, which stands above it.
std::string finding_html(const Finding& finding) {
    std::string html;
    for (const Objection& objection : std::span(finding.objections).subspan(1))
        html += fmt::format("<p>{}</p>\n", markup_text(objection.sentence));
    if (const std::string& promise = finding.objections.front().promise; !promise.empty())
        html += fmt::format("<p class=\"soft\">{}</p>\n", markup_text(promise));
    if (!finding.extent.empty())
        html += fmt::format("<p>In this trial, {}.</p>\n", markup_text(finding.extent));
    html += why_html(finding);
    if (!finding.page.empty())
        html += fmt::format(
            "<p class=\"way\"><a class=\"button\" href=\"{}\">Open the trial where it breaks</a>"
            " <span class=\"soft\">{}</span></p>\n",
            markup_text(finding.page), markup_text(with_arrows(finding.shrunk, Charset::utf8)));
    return html + remedies_html(finding) + commands_html(finding.commands);
}

}  // namespace

std::string overview_page(std::string_view title, std::string_view html) {
    const auto own = scenarios::embedded_overview();
    std::string page(page_file(own, "overview.html"));
    fill(page, "<!-- title -->", markup_text(title));
    fill(page, "<!-- style -->",
         fmt::format("<style>\n{}{}</style>", page_file(scenarios::embedded_page(), "report.css"),
                     page_file(own, "overview.css")));
    fill(page, "<!-- script -->",
         fmt::format("<script>\n{}{}</script>", page_file(own, "overview.js"),
                     page_file(scenarios::embedded_page(), "fit_tables.js")));
    fill(page, "<!-- body -->", html);
    return page;
}

std::string badge_html(std::optional<Outcome> outcome) {
    if (!outcome) return "<span class=\"badge\">not checked</span>";
    std::string_view word = "as expected";
    if (*outcome == Outcome::wrong) word = "FAIL";
    if (*outcome == Outcome::inconclusive) word = "UNPROVEN";
    return fmt::format("<span class=\"badge {}\">{}</span>", outcome_class(*outcome), word);
}

std::string_view outcome_class(Outcome outcome) {
    switch (outcome) {
    case Outcome::as_expected: return "as_expected";
    case Outcome::wrong: return "wrong";
    case Outcome::inconclusive: return "inconclusive";
    }
    return "?";
}

std::string command_html(std::string_view command) {
    return fmt::format("<span class=\"command\"><code>{}</code></span>", markup_text(command));
}

std::string headline_html(const Headline& headline, const std::vector<Part>& parts) {
    std::string html = "<header class=\"top\"><span class=\"brand\">redeliver</span><nav>";
    for (const Part& part : parts)
        html += fmt::format("<a href=\"#{}\">{}</a>", part.id, markup_text(part.name));
    html += fmt::format(
        "</nav></header>\n<section class=\"verdict\">\n<div "
        "class=\"headline\">{}<h1>{}</h1></div>\n"
        "{}<p class=\"promise\">{}</p>\n<p class=\"facts\">",
        badge_html(headline.outcome), markup_text(headline.sentence), found_html(headline.found),
        markup_text(headline.about));
    for (const auto& [word, value] : headline.facts)
        html += fmt::format("<span><i>{}</i> {}</span> ", markup_text(word), markup_text(value));
    return html + fmt::format(
                      "<span><i>build</i> {}</span></p>\n<p class=\"commands\">{}</p>\n"
                      "</section>\n",
                      markup_text(scenarios::build_text()),
                      headline.command.empty() ? "" : command_html(headline.command));
}

std::string findings_html(std::string_view name, std::optional<Outcome> outcome,
                          const std::vector<Finding>& findings, Folded folded) {
    const std::string safe = markup_text(name);
    std::string html = fmt::format("<details class=\"found {}\" id=\"found-{}\"{}>\n",
                                   outcome ? outcome_class(*outcome) : "", safe,
                                   folded == Folded::yes ? "" : " open");
    for (const Finding& finding : findings) {
        const std::string sentence = markup_text(finding.objections.front().sentence);
        if (&finding == &findings.front())
            html +=
                fmt::format("<summary>{} <b>{}</b>{}<span class=\"sentence\">{}</span></summary>\n",
                            badge_html(outcome), safe, seed_html(finding), sentence);
        else
            html += fmt::format("<p class=\"next\">{}{}</p>\n", sentence, seed_html(finding));
        html += finding_html(finding);
    }
    return html + "</details>\n";
}

}  // namespace redeliver::reports
