// The page of all stories of a run: what is not as expected first.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "reports/campaign/bug_bench.h"
#include "reports/campaign/overview.h"
#include "reports/campaign/story_notes.h"
#include "reports/campaign/suite.h"
#include "reports/campaign/suite_paths.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"
#include "reports/trial/outcomes.h"

namespace redeliver::reports {

namespace {

using Outcome = Judgement::Outcome;
using explore::Expected;
using explore::PromiseResult;
using explore::StoryResult;

Outcome outcome_of(const StoryResult& result) {
    if (result.as_expected()) return Outcome::as_expected;
    return result.is_wrong() ? Outcome::wrong : Outcome::inconclusive;
}

/// What is wrong, what was not shown, the others; each in the order in which they ran.
std::vector<const StoryReport*> by_weight(const Suite& suite) {
    std::vector<const StoryReport*> sorted;
    for (const Outcome outcome : {Outcome::wrong, Outcome::inconclusive, Outcome::as_expected})
        for (const StoryReport& story : suite.stories)
            if (outcome_of(story.result) == outcome) sorted.push_back(&story);
    return sorted;
}

// ------------------------------------------------------------------ the verdict

Headline headline_of(const Suite& suite, const std::vector<const StoryReport*>& stories) {
    const RunTotals& totals = suite.totals;
    Headline headline{
        .outcome = totals.as_expected() ? Outcome::as_expected
                   : totals.wrong > 0   ? Outcome::wrong
                                        : Outcome::inconclusive,
        .sentence = totals_sentence(totals),
        .about =
            "A story injects faults into a simulated system, with many seeds. It states which "
            "promises must hold and which must break.",
        .facts = {{"trials", grouped(totals.trials)},
                  {"seconds", fmt::format("{:.1f}", totals.seconds)},
                  {"trials a second", "-"},
                  {"rare paths",
                   fmt::format("{} of {}", reached_paths(suite), paths_of(suite).size())},
                  {"fingerprint", fingerprint_text(totals.fingerprint)}},
        .command = suite.command};
    for (const StoryReport* const story : stories)
        if (!story->findings.empty()) headline.found.push_back(story->result.name);
    if (totals.seconds > 0)
        headline.facts[2].second = grouped(
            static_cast<std::uint64_t>(static_cast<double>(totals.trials) / totals.seconds));
    return headline;
}

std::string findings_section(const std::vector<const StoryReport*>& stories) {
    std::string html;
    for (const StoryReport* const story : stories)
        if (!story->findings.empty())
            html += findings_html(story->result.name, outcome_of(story->result), story->findings,
                                  html.empty() ? Folded::no : Folded::yes);
    if (html.empty()) return {};
    return "<section id=\"findings\">\n<h2>Unexpected results</h2>\n" + html + "</section>\n";
}

// ------------------------------------------------------------------ a story

std::string number_cell(std::uint64_t number, std::string_view css = "") {
    if (number == 0) return "<td class=\"none\">·</td>";
    return fmt::format("<td{}>{}</td>", css, grouped(number));
}

/// A name as it is typed, and below it the sentence that says what it means.
std::string named_html(std::string_view name, std::string_view meaning) {
    return fmt::format("<code>{}</code> <span class=\"meaning\">{}</span>", markup_text(name),
                       markup_text(meaning));
}

std::string promise_row(const PromiseResult& promise, const scenarios::SystemKind& system) {
    const auto info =
        std::ranges::find(system.promises(), promise.name, &properties::PromiseInfo::name);
    const std::string name =
        named_html(promise.name, info == system.promises().end() ? "" : info->promise);
    const bool is_breach = promise.expected == Expected::holds && promise.violated > 0;
    const std::string_view said = promise.expected == Expected::holds    ? "holds"
                                  : promise.expected == Expected::breaks ? "breaks"
                                                                         : "";
    return fmt::format("<tr{}><td>{}</td><td>{}</td>{}{}{}{}{}</tr>\n",
                       said.empty() ? "" : " class=\"judged\"", name, said,
                       number_cell(promise.held),
                       number_cell(promise.violated, is_breach ? " class=\"bad\"" : ""),
                       number_cell(promise.vacuous), number_cell(promise.inconclusive),
                       number_cell(promise.excused));
}

/// What the story speaks of comes first.
std::string promises_html(const StoryReport& report) {
    std::string html =
        "<table class=\"rates\"><tr><th>promise</th><th>the story says</th><th>held</th>"
        "<th>broke</th><th>not tested</th><th>cut off</th><th>excused</th></tr>\n";
    for (const bool is_judged : {true, false})
        for (const PromiseResult& promise : report.result.promises)
            if ((promise.expected != Expected::nothing) == is_judged)
                html += promise_row(promise, system_of(report.story));
    return html + "</table>\n";
}

std::string paths_html(const StoryReport& report) {
    const std::vector<std::string>& wanted = report.story.expect.reaches;
    const auto known = system_of(report.story).rare_paths();
    std::string html;
    for (const scenarios::ReachedPath& path : report.result.reached) {
        const bool is_wanted = std::ranges::count(wanted, path.name) > 0;
        if (path.count == 0 && !is_wanted) continue;
        const auto info = std::ranges::find(known, path.name, &properties::RarePathInfo::name);
        html += fmt::format("<li{}><b>{}</b> {}</li>\n", is_wanted ? " class=\"wanted\"" : "",
                            grouped(path.count),
                            markup_text(info == known.end() ? path.name : info->meaning));
    }
    if (html.empty()) return {};
    return "<div class=\"reached\">Rare paths, with the number of seeds that reached each:<ul>\n" +
           html + "</ul></div>\n";
}

/// The system and its kinds of server, by which a reader searches for stories.
std::string system_html(const scenarios::Scenario& story) {
    const scenarios::SystemKind& system = system_of(story);
    std::set<std::string> servers;
    for (const scenarios::Member& member : system.members(story))
        if (member.role == scenarios::Role::broker || member.role == scenarios::Role::database)
            servers.insert(member.name.substr(0, member.name.find('-')));
    std::string text = fmt::format("System: {}", system.name());
    if (!servers.empty()) text += fmt::format(", on {}", fmt::join(servers, " and "));
    return fmt::format("<p class=\"soft\">{}.</p>\n", markup_text(text));
}

std::string sign_html(Outcome outcome) {
    switch (outcome) {
    case Outcome::as_expected: return "<i title=\"as expected\">✓</i>";
    case Outcome::wrong: return "<i>✗ FAIL</i>";
    case Outcome::inconclusive: return "<i>? UNPROVEN</i>";
    }
    return {};
}

std::string story_html(const StoryReport& report) {
    const StoryResult& result = report.result;
    const Outcome outcome = outcome_of(result);
    const StoryCells cells = cells_of(report.story, result);
    const std::string name = markup_text(result.name);
    std::string html = fmt::format(
        "<details class=\"tale {}\" id=\"story-{}\"><summary>{}<b>{}</b><span class=\"came\">{}"
        "</span><span class=\"n\">{}</span><span class=\"n\">{}</span><span class=\"n\">{}</span>"
        "<span class=\"n\">{}</span></summary>\n"
        "<div class=\"told\"><p>{}</p>\n",
        outcome_class(outcome), name, sign_html(outcome), name, markup_text(cells.outcome),
        cells.paths, cells.seeds, cells.behaviours, cells.rate, markup_text(report.story.story));
    html += system_html(report.story);
    if (!report.findings.empty())
        html += fmt::format("<p><a href=\"#found-{}\">What was found, and why</a></p>\n", name);
    html += fmt::format("<p>{}</p>\n",
                        markup_text("In all seeds: " + outcomes_text(result.outcomes) + "."));
    for (const std::string& note : notes_of(report.story, result, report.guards))
        html += fmt::format("<p>{}</p>\n", markup_text(note + "."));
    html += promises_html(report) + paths_html(report);
    for (const Command& replay : report.replays)
        html += fmt::format("<p class=\"replay\">See <code>{}</code> break: {}</p>\n",
                            markup_text(replay.shows), command_html(replay.line));
    return html + "<p class=\"commands\">" + command_html(report.command) +
           "</p></div></details>\n";
}

std::string stories_section(const std::vector<const StoryReport*>& stories) {
    std::string html =
        "<section id=\"stories\">\n<h2>Stories</h2>\n<div class=\"sieve\" hidden><input "
        "type=\"search\" id=\"words\" placeholder=\"a story, a system, a broker, a promise\" "
        "aria-label=\"Show "
        "stories with these words\"><select id=\"outcome\" aria-label=\"Show stories of this "
        "outcome\"><option value=\"\">all</option><option value=\"wrong\">FAIL</option><option "
        "value=\"inconclusive\">UNPROVEN</option><option value=\"as_expected\">as "
        "expected</option></select><span id=\"shown\" class=\"soft\" "
        "role=\"status\"></span></div>\n<div class=\"tales\">\n<div "
        "class=\"tops\"><span></span><span>story</span><span class=\"came\">outcome</span><span "
        "class=\"n\">paths</span><span class=\"n\">seeds</span><span "
        "class=\"n\">behaviours</span><span class=\"n\">trials/s</span></div>\n";
    for (const StoryReport* const story : stories) html += story_html(*story);
    return html + "</div>\n</section>\n";
}

// ------------------------------------------------------------------ planted bugs

std::string bugs_section(const Suite& suite) {
    std::string html = "<section id=\"bugs\">\n<h2>Planted bugs</h2>\n";
    if (suite.bugs != nullptr)
        return html + bug_bench_html(*suite.bugs, suite.bug_cases) + "</section>\n";
    return html +
           "<p>Planted bugs measure how good the search is. This run did not search for them. To "
           "add them to this page, run:</p>\n<p class=\"commands\">" +
           command_html(suite.command + " --bugs") + "</p>\n</section>\n";
}

}  // namespace

std::string suite_page(const Suite& suite) {
    const std::vector<const StoryReport*> stories = by_weight(suite);
    std::vector<Part> parts = {
        {"stories", "stories"}, {"paths", "rare paths"}, {"bugs", "planted bugs"}};
    const std::string findings = findings_section(stories);
    if (!findings.empty()) parts.insert(parts.begin(), {"findings", "findings"});
    const Headline headline = headline_of(suite, stories);
    return overview_page(headline.sentence, headline_html(headline, parts) + findings +
                                                stories_section(stories) + paths_section(suite) +
                                                bugs_section(suite));
}

}  // namespace redeliver::reports
