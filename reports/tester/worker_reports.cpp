#include "reports/tester/worker_reports.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/campaign/overview.h"
#include "reports/exports/github_text.h"
#include "reports/exports/junit_xml.h"
#include "reports/tester/application_words.h"
#include "reports/tester/effect_words.h"
#include "reports/tester/operation_words.h"
#include "reports/tester/promise_words.h"
#include "reports/tester/question_words.h"
#include "reports/tester/row_words.h"
#include "reports/tester/window_words.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"
#include "sim/ascii.h"

namespace redeliver::reports {
namespace {

using tester::TableCell;
using TrialOutcome = tester::Tried::Outcome;

/// One table of faults and steps.
struct FaultGrid {
    TableCell::Table table;
    std::string_view title;
    /// The names of the steps, in the order in which they were first tried.
    std::vector<std::string> steps = {};
    std::set<tester::Fault> faults = {};
    std::map<TableCell, std::multiset<TrialOutcome>> cells = {};
    /// How many planned trials of each cell were not run.
    std::map<TableCell, std::size_t> untried = {};
};

std::vector<FaultGrid> grids_of(const WorkerRun& run) {
    // With --flow there is no overall grid: each HTTP request under test has one on its own page.
    if (!run.words.operations.empty()) return {};
    const tester::CampaignResult& result = run.result;
    std::vector<FaultGrid> grids;
    const auto add = [&](TableCell::Table table, std::string_view title, const auto& trials) {
        if (trials.empty()) return;
        FaultGrid& grid = grids.emplace_back(FaultGrid{table, title});
        for (const tester::Tried& tried : trials) {
            const TableCell cell = tester::cell_of(plan_of(tried));
            if (std::ranges::count(grid.steps, cell.step) == 0) grid.steps.push_back(cell.step);
            grid.faults.insert(cell.fault);
            grid.cells[cell].insert(tried.outcome);
        }
    };
    add(TableCell::Table::singles, "Single faults", result.tried);
    for (const tester::PlannedFault& fault : result.untried) {
        const TableCell cell = tester::cell_of({.fault = fault});
        if (grids.empty() || cell.table != TableCell::Table::singles) continue;
        FaultGrid& grid = grids.front();
        if (std::ranges::count(grid.steps, cell.step) == 0) grid.steps.push_back(cell.step);
        grid.faults.insert(cell.fault);
        ++grid.untried[cell];
    }
    add(TableCell::Table::starts, "Faults at start-up", result.starts.tried);
    add(TableCell::Table::pairs, "Pairs of faults", result.pairs.tried);
    return grids;
}

std::string step_heading(TableCell::Table table, const std::string& step) {
    return fmt::format("{}{}", table == TableCell::Table::pairs ? "then " : "", step);
}

/// The worst outcome in a cell.
struct CellVerdict {
    TrialOutcome outcome;
    std::string text;
};

CellVerdict verdict_of_cell(const std::multiset<TrialOutcome>& outcomes) {
    for (const auto& [outcome, word] :
         {std::pair(TrialOutcome::broken, "break"), std::pair(TrialOutcome::undecided, "undecided"),
          std::pair(TrialOutcome::not_reached, "missed"),
          std::pair(TrialOutcome::question, "in question"),
          std::pair(TrialOutcome::known, "accepted")})
        if (outcomes.contains(outcome))
            return {outcome,
                    fmt::format("{} of {} {}", outcomes.count(outcome), outcomes.size(), word)};
    return {TrialOutcome::as_promised, fmt::format("{} passed", outcomes.size())};
}

std::vector<const FindingReport*> examples_in(const WorkerRun& run, const TableCell& cell) {
    std::vector<const FindingReport*> examples;
    for (const FindingReport& each : run.examples)
        if (tester::cell_of(each.finding->plan) == cell) examples.push_back(&each);
    return examples;
}

std::string_view violation_word(const FindingReport& told) {
    return info_of(told.finding->breach.promise).breach;
}

bool has_failed(const WorkerRun& run) {
    return std::ranges::any_of(run.result.findings, &tester::Finding::is_confirmed);
}

/// `failed: TWICE, LOST`, `passed: …` or `inconclusive: …`
std::string run_headline(const WorkerRun& run) {
    if (!has_failed(run)) return result_text(run.result, run.words);
    std::vector<std::string_view> words;
    for (const FindingReport& told : run.findings)
        if (told.finding->is_confirmed() && std::ranges::count(words, violation_word(told)) == 0)
            words.push_back(violation_word(told));
    return fmt::format("{}failed: {}{}{}", shard_prefix(run.words), fmt::join(words, ", "),
                       run.words.stopped.empty() ? "" : "; incomplete: ", run.words.stopped);
}

/// What the trial has shown after its fault, and what the code must ensure, each with its label.
std::vector<std::pair<std::string, std::string>> aftermath_of(const FindingReport& told) {
    std::vector<std::pair<std::string, std::string>> lines;
    if (!told.next_attempt.empty()) lines.emplace_back("Next", told.next_attempt + ".");
    for (const std::string& each : told.observations) lines.emplace_back("Seen", each + ".");
    if (!told.advice.empty()) lines.emplace_back("Need", told.advice);
    for (const auto& [title, requirement] : further_windows(told)) {
        lines.emplace_back("Also", title + ".");
        if (!requirement.empty()) lines.emplace_back("Need", requirement);
    }
    return lines;
}

/// A finding's heading, made of its violation and its window: `TWICE: the mail can be repeated …`
std::string titled_word(const FindingReport& told) {
    return fmt::format("{}{}{}", violation_word(told), told.title.empty() ? "" : ": ", told.title);
}

// ------------------------------------------------------------------ the index page

/// The link to a finding's page, relative to the index page. redeliver's own file names need no URL
/// escaping.
std::string page_link(const WorkerRun& run, const FindingReport& told) {
    namespace fs = std::filesystem;
    const fs::path folder = (fs::path(run.folder) / "").lexically_normal();
    return markup_text(fs::path(told.page).lexically_normal().lexically_relative(folder).string());
}

std::string lines_html(const std::vector<std::string>& lines) {
    std::string html;
    for (const std::string& line : lines) html += markup_text(line) + "\n";
    return lines.empty() ? "" : fmt::format("<pre class=\"lines\" tabindex=\"0\">{}</pre>\n", html);
}

std::string trial_link_html(const WorkerRun& run, const FindingReport& told) {
    if (told.page.empty()) return {};
    return fmt::format(
        "<p class=\"way\"><a class=\"button\" href=\"{}\">Open the trial</a></p>\n<p>{}</p>\n",
        page_link(run, told), command_html(told.replay));
}

std::string also_html(const std::string& text, const std::string& body) {
    const std::string line = fmt::format("<b>Also</b> {}.", markup_text(text));
    return body.empty() ? fmt::format("<p>{}</p>\n", line)
                        : fmt::format("<details><summary>{}</summary>\n{}</details>\n", line, body);
}

std::string trial_html(const FindingReport& told) {
    std::string html = fmt::format("<p><b>When</b> {}.</p>\n", markup_text(told.when));
    for (const std::vector<std::string>& lines :
         {source_lines(told), told.output.value_or({}), told.rows, told.race_steps,
          told.race_endings, told.facts, told.questions})
        html += lines_html(lines);
    for (const auto& [label, text] : aftermath_of(told))
        html += fmt::format("<p><b>{}</b> {}</p>\n", label, markup_text(text));
    return html;
}

std::string finding_card(const WorkerRun& run, const Bug& bug) {
    const FindingReport& told = *bug.first;
    const bool is_confirmed = told.finding->is_confirmed();
    std::string html = fmt::format(
        "<div class=\"found {0}\"><span class=\"badge {0}\">{1}</span> "
        "<b class=\"window_mark\">{2}</b> <span class=\"soft\">{3}</span>"
        "<span class=\"sentence\">{4}</span>\n",
        is_confirmed ? "wrong" : "inconclusive", violation_word(told), bug.mark,
        fmt::join(shape_names(told.finding->windows), ", "), markup_text(heading_text(told)));
    if (!told.operation.empty())
        html +=
            fmt::format("<p><b>Operation</b> <code>{}</code></p>\n", markup_text(told.operation));
    if (!told.title.empty())
        html += fmt::format("<p><b>Damage</b> {}.</p>\n", markup_text(damage_text(told)));
    html += trial_html(told);
    if (const std::string also = also_text(told); !also.empty())
        html += also_html(also, lines_html(other_fault_lines(told)));
    for (const FindingReport* const other : bug.others)
        html += also_html(other_damage_text(*other),
                          fmt::format("<p>{}.</p>\n", markup_text(heading_text(*other))) +
                              trial_html(*other) + lines_html(other_fault_lines(*other)) +
                              trial_link_html(run, *other));
    html += fmt::format("<p class=\"soft\">Repeats: {}.</p>\n", repeats_text(*told.finding));
    return html + trial_link_html(run, told) + "</div>\n";
}

std::string questions_html(const CampaignWords& words) {
    std::string html = "<h2>Questions</h2>\n";
    for (const tester::Question& question : words.questions)
        html += fmt::format(
            "<div class=\"found inconclusive\"><span class=\"badge inconclusive\">QUESTION</span>"
            "<span class=\"sentence\">{}</span>\n<p>{}</p>\n{}</div>\n",
            markup_text(question_text(question)), markup_text(risk_text(question)),
            lines_html(answer_lines(question)));
    return html + fmt::format("<p class=\"cut\">{}</p>\n", markup_text(how_to_answer()));
}

std::string limits_html(const std::vector<tester::Limit>& limits) {
    std::string html =
        "<h2>What it survives</h2>\n<div class=\"wide_table\" tabindex=\"0\"><table "
        "class=\"plain\">\n<thead><tr><th>fault</th><th>for how long</th></tr></thead>\n<tbody>\n";
    for (const tester::Limit& limit : limits)
        html += fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td></tr>\n",
                            markup_text(limit.fault), markup_text(limit.text));
    return html +
           "</tbody></table></div>\n<p class=\"cut\">Every program gives up at some point, so a "
           "limit alone is no finding.</p>\n";
}

std::string promises_html(const std::vector<tester::PromiseRow>& rows) {
    std::string html =
        "<h2>Promises</h2>\n<div class=\"wide_table\" tabindex=\"0\"><table "
        "class=\"plain\">\n<thead><tr><th>promise</th><th>result</th><th>where or "
        "why</th></tr></thead>\n<tbody>\n";
    for (const tester::PromiseRow& row : rows) {
        const auto [subject, state, details] = promise_words(row);
        html += fmt::format("<tr><th scope=\"row\">{}</th><td>{}</td><td>{}</td></tr>\n", subject,
                            state, markup_text(details));
    }
    return html + "</tbody></table></div>\n";
}

std::string endings_html(const CampaignWords& words) {
    std::string html = fmt::format(
        "<h2>The baseline</h2>\n<p>Without faults: {}. Check these changes, because they count as "
        "right.</p>\n{}",
        markup_text(words.facts.baseline), lines_html(words.facts.changes));
    if (!words.endings.empty())
        html += "<h2>Other endings, as differences from the baseline</h2>\n";
    for (const tester::EndingGroup& group : words.endings) {
        std::vector<std::string> rows;
        for (const tester::RowDifference& row : group.ending.rows)
            if (row.how != tester::RowDifference::How::same) rows.push_back(row_line(row));
        html += fmt::format("<div class=\"found{}\"><p>In {}{}, the request {}.</p>\n{}</div>\n",
                            group.is_accepted ? "" : " wrong", counted(group.trials, "trial"),
                            group.is_accepted ? ", accepted" : "",
                            group.ending.has_failed ? "fails" : "succeeds", lines_html(rows));
    }
    return html;
}

std::string grid_cell_html(const WorkerRun& run, const FaultGrid& grid, const TableCell& cell) {
    const auto found = grid.cells.find(cell);
    const bool is_cut = grid.untried.contains(cell);
    if (found == grid.cells.end())
        return is_cut ? "<td class=\"uncertain\">not reached</td>" : "<td></td>";
    CellVerdict verdict = verdict_of_cell(found->second);
    if (is_cut) verdict.text += fmt::format(", {} not reached", grid.untried.at(cell));
    if (is_cut && verdict.outcome == TrialOutcome::as_promised)
        verdict.outcome = TrialOutcome::not_reached;
    std::string links;
    for (const FindingReport* const told : examples_in(run, cell))
        links += fmt::format(" <a href=\"{}\" title=\"{}\">{}</a>", page_link(run, *told),
                             markup_text(told->sentence), violation_word(*told));
    return fmt::format("<td class=\"{}\">{}{}</td>",
                       verdict.outcome == TrialOutcome::broken        ? "bad"
                       : verdict.outcome == TrialOutcome::as_promised ? "good"
                                                                      : "uncertain",
                       verdict.text, links);
}

/// Formats a table of faults and steps as HTML. Steps are rows, because their names are long and a
/// library has dozens of them.
std::string grid_html(const WorkerRun& run, const FaultGrid& grid) {
    std::string html = fmt::format(
        "<h2>{}</h2>\n<div class=\"wide_table\" tabindex=\"0\"><table class=\"plain grid\">\n"
        "<thead><tr><th>step</th>",
        grid.title);
    for (const tester::Fault fault : grid.faults) html += fmt::format("<th>{}</th>", fault.name);
    html += "</tr></thead>\n<tbody>\n";
    for (const std::string& step : grid.steps) {
        html += fmt::format("<tr><th scope=\"row\">{}</th>",
                            markup_text(step_heading(grid.table, step)));
        for (const tester::Fault fault : grid.faults)
            html += grid_cell_html(run, grid, {grid.table, fault, step});
        html += "</tr>\n";
    }
    return html + "</tbody></table></div>\n";
}

std::string items_html(const std::vector<std::string>& texts) {
    std::string html = "<ul class=\"also\">\n";
    for (const std::string& text : texts) html += fmt::format("<li>{}</li>\n", markup_text(text));
    return html + "</ul>\n";
}

/// Makes `file` relative to the root of its git repository, if it is in one. GitHub annotations
/// need such a path, and `redeliver test` may run in a subfolder.
std::string path_in_repository(const std::string& file) {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::path path = fs::absolute(file, error);
    for (fs::path folder = path.parent_path(); !file.empty() && folder.has_relative_path();
         folder = folder.parent_path())
        if (fs::exists(folder / ".git", error)) return path.lexically_relative(folder);
    return file;
}

// ------------------------------------------------------------------ JUnit

JunitCase case_of_finding(const FindingReport& told) {
    using Outcome = JunitCase::Outcome;
    JunitCase test = {.name = file_name(*told.finding, told.key),
                      .outcome = told.finding->is_confirmed() ? Outcome::failure : Outcome::error,
                      .type = std::string(violation_word(told)),
                      .message = fmt::format("{} {}", violation_word(told), finding_text(told))};
    if (!told.operation.empty()) test.name.insert(0, told.operation + ": ");
    for (const std::string& line : source_lines(told)) test.body.emplace_back("source", line);
    if (!told.replay.empty())
        test.body.insert(test.body.end(), {{"replay", told.replay}, {"page", told.page}});
    if (!told.title.empty()) test.body.emplace_back("window", told.title);
    for (const auto& [label, text] : aftermath_of(told))
        test.body.emplace_back(sim::lower_case(label), text);
    return test;
}

JunitCase case_of_operation(const OperationLine& line) {
    using Outcome = JunitCase::Outcome;
    static const std::map<std::string, Outcome> outcomes = {{"failed", Outcome::failure},
                                                            {"inconclusive", Outcome::error},
                                                            {"skipped", Outcome::skipped}};
    if (!outcomes.contains(line.outcome)) return {.name = line.name};
    return {.name = line.name,
            .outcome = outcomes.at(line.outcome),
            .type = line.outcome,
            .message = line.text};
}

JunitCase case_of_question(const tester::Question& question) {
    JunitCase test = {.name = "question about " + question.table,
                      .outcome = JunitCase::Outcome::error,
                      .type = "question",
                      .message = question_text(question),
                      .body = {{"risk", risk_text(question)}}};
    for (const std::string& line : answer_lines(question)) test.body.emplace_back("answer", line);
    return test;
}

JunitCase case_of_cell(const WorkerRun& run, const TableCell& cell, const CellVerdict& verdict) {
    using Outcome = JunitCase::Outcome;
    JunitCase test = {
        .name = fmt::format("{}: {}", cell.fault.name, step_heading(cell.table, cell.step))};
    if (verdict.outcome == TrialOutcome::as_promised) return test;
    const bool is_failure = verdict.outcome == TrialOutcome::broken && has_failed(run);
    test.outcome = verdict.outcome == TrialOutcome::known ? Outcome::skipped
                   : is_failure                           ? Outcome::failure
                                                          : Outcome::error;
    test.type = is_failure ? "violation" : "inconclusive";
    test.message = verdict.text;
    for (const FindingReport* const told : examples_in(run, cell))
        test.body.insert(test.body.end(), {{std::string(violation_word(*told)), told->sentence},
                                           {"replay", told->replay},
                                           {"page", told->page}});
    return test;
}

}  // namespace

std::string worker_index(const WorkerRun& run) {
    using Outcome = Judgement::Outcome;
    std::vector<Part> parts;
    std::string html;
    const auto add = [&](const std::string& id, const std::string& name, const std::string& body) {
        parts.push_back({id, name});
        html += fmt::format("<section id=\"{}\">\n{}</section>\n", id, body);
    };
    if (!run.words.operations.empty())
        add("operations", "operations", operations_html(run.words.operations));
    const std::vector<Bug> bugs = bugs_of(run.findings);
    const auto link_to = [&](const tester::TrialPlan& plan) {
        const auto example = std::ranges::find_if(run.examples, [&](const FindingReport& each) {
            return faults_of(each.finding->plan) == faults_of(plan);
        });
        return example == run.examples.end() ? "" : trial_link_html(run, *example);
    };
    if (const std::string effects = effects_html(run.result, bugs, link_to); !effects.empty())
        add("effects", "effects", effects);
    std::string cards;
    for (const Bug& bug : bugs) cards += finding_card(run, bug);
    if (!cards.empty()) add("findings", "findings", "<h2>Findings</h2>\n" + cards);
    if (!run.words.questions.empty()) add("questions", "questions", questions_html(run.words));
    std::vector<std::string> specific;
    for (const tester::Gap& gap : run.words.gaps)
        if (gap.is_specific()) specific.push_back(gap.text);
    if (!run.words.promises.empty())
        add("promises", "promises",
            promises_html(run.words.promises) +
                (specific.empty() ? "" : "<h3>Not checked</h3>\n" + items_html(specific)));
    if (const std::vector<tester::Limit> limits = limits_in(run.result); !limits.empty())
        add("survives", "what it survives", limits_html(limits));
    if (!run.words.facts.changes.empty())
        add("endings", "baseline and endings", endings_html(run.words));
    std::string grids;
    for (const FaultGrid& grid : grids_of(run)) grids += grid_html(run, grid);
    if (!run.examples.empty())
        grids += fmt::format(
            "<p class=\"cut\">Each link opens the first trial of its cell with that violation.{}"
            "</p>\n",
            run.examples.size() < tester::most_examples
                ? ""
                : fmt::format(" Only the first {} have a page.", tester::most_examples));
    if (!grids.empty()) add("faults", "faults", grids);
    if (const std::vector<std::string> lines = excuse_lines(run.result); !lines.empty())
        add("excused", "excused",
            "<h2>Differences that a rule has excused</h2>\n" + items_html(lines));
    std::vector<std::string> gaps;
    std::vector<std::string> notes = run.words.notes;
    for (std::string& note : premise_notes(run.words)) notes.push_back(std::move(note));
    for (std::string& note : finding_notes(run.findings)) notes.push_back(std::move(note));
    for (const tester::Gap& gap : run.words.gaps)
        if (!gap.is_specific() || run.words.promises.empty())
            (gap.kind == tester::Gap::Kind::option ? notes : gaps).push_back(gap.text);
    if (!gaps.empty()) add("not_tested", "not tested", "<h2>Not tested</h2>\n" + items_html(gaps));
    if (!notes.empty()) add("notes", "notes", "<h2>Notes</h2>\n" + items_html(notes));
    Headline headline = {.outcome = has_failed(run)    ? Outcome::wrong
                                    : run.words.passes ? Outcome::as_expected
                                                       : Outcome::inconclusive,
                         .sentence = run_headline(run),
                         .about = run.worker,
                         .facts = {{"trials with faults", grouped(every_trial(run.result).size())}},
                         .command = run.command};
    if (!run.words.effects_from.empty())
        headline.facts.emplace_back("effects in", run.words.effects_from);
    if (const auto& delay = run.words.facts.delay)
        headline.facts.emplace_back("delay", delay->text);
    return overview_page("redeliver test", headline_html(headline, parts) + html);
}

std::string worker_junit(const WorkerRun& run) {
    const std::vector<std::pair<std::string, std::string>> properties = {{"worker", run.worker}};
    JunitSuite whole = {"redeliver test", properties, {}};
    if (run.words.shard) whole.name += ", shard " + run.words.shard->text();
    for (const FindingReport& told : run.findings) whole.cases.push_back(case_of_finding(told));
    for (const tester::Question& question : run.words.questions)
        whole.cases.push_back(case_of_question(question));
    if (run.words.passes)
        whole.cases.push_back({.name = "result"});
    else if (const std::string why = result_text(run.result, run.words); !why.empty())
        whole.cases.push_back({.name = "result",
                               .outcome = JunitCase::Outcome::error,
                               .type = "inconclusive",
                               .message = why});
    std::vector<JunitSuite> suites = {whole};
    if (!run.words.operations.empty()) suites.push_back({"Operations", properties, {}});
    for (const OperationLine& line : run.words.operations)
        suites.back().cases.push_back(case_of_operation(line));
    for (const FaultGrid& grid : grids_of(run)) {
        suites.push_back({std::string(grid.title), properties, {}});
        for (const auto& [cell, outcomes] : grid.cells)
            suites.back().cases.push_back(case_of_cell(run, cell, verdict_of_cell(outcomes)));
    }
    return junit_xml(suites);
}

std::string worker_summary(const WorkerRun& run) {
    std::string text = fmt::format("## {}\n", markdown_text(run_headline(run)));
    for (const OperationLine& line : run.words.operations)
        text += fmt::format("- {}\n", markdown_text(line.name + ": " + line.text));
    for (const auto& [first, others, mark] : bugs_of(run.findings)) {
        const FindingReport& told = *first;
        text += fmt::format("\n### {}\n\n{}\n\n", markdown_text(titled_word(told)),
                            markdown_text(finding_text(told)));
        for (const FindingReport* const other : others)
            text += fmt::format("Also {}\n\n", markdown_text(other_damage_text(*other)));
        if (const auto lines = source_lines(told); !lines.empty())
            text += markdown_code(lines) + "\n";
        if (!told.replay.empty()) text += markdown_code({told.replay});
        for (const auto& [label, line] : aftermath_of(told))
            text += fmt::format("\n**{}** {}\n", label, markdown_text(line));
    }
    for (const tester::Question& question : run.words.questions)
        text +=
            fmt::format("\n### Question\n\n{}\n\n{}\n\n{}", markdown_text(question_text(question)),
                        markdown_text(risk_text(question)), markdown_code(answer_lines(question)));
    for (const std::string& note : premise_notes(run.words))
        text += fmt::format("\n{}\n", markdown_text(note));
    const std::vector<tester::Limit> limits = limits_in(run.result);
    if (!limits.empty()) text += "\n### What it survives\n\n";
    for (const tester::Limit& limit : limits)
        text += fmt::format("- {}\n", markdown_text(limit.fault + ": " + limit.text));
    if (!run.words.promises.empty()) text += "\n### Promises\n\n";
    for (const tester::PromiseRow& row : run.words.promises) {
        const auto [subject, state, details] = promise_words(row);
        text += fmt::format("- **{}**: {}{}{}\n", subject, state, details.empty() ? "" : ": ",
                            markdown_text(details));
    }
    for (const bool is_specific : {true, false}) {
        std::string list;
        for (const tester::Gap& gap : run.words.gaps)
            if (gap.is_specific() == is_specific)
                list += fmt::format("- {}\n", markdown_text(gap.text));
        if (!list.empty())
            text += fmt::format("\n### Not {}\n\n{}", is_specific ? "checked" : "tested", list);
    }
    return text + "\n### Run it again\n\n" + markdown_code({run.command});
}

std::string worker_annotations(const WorkerRun& run) {
    std::string text;
    for (const FindingReport& told : run.findings) {
        std::vector<std::string> lines = source_lines(told);
        lines.insert(lines.begin(), finding_text(told));
        if (!told.title.empty()) lines.insert(lines.begin(), told.title);
        lines.push_back(told.replay);
        for (const auto& [label, line] : aftermath_of(told))
            lines.push_back(fmt::format("{}: {}", label, line));
        const auto own = std::ranges::find_if(
            told.source, [](const StepSource& each) { return !each.origin.file.empty(); });
        const tester::SourceLine place =
            own == told.source.end() ? tester::SourceLine() : own->origin;
        text += workflow_command(told.finding->is_confirmed() ? "error" : "warning",
                                 fmt::format("redeliver test: {}", violation_word(told)), lines,
                                 path_in_repository(place.file), place.line);
    }
    if (const std::string result = result_text(run.result, run.words); !result.empty())
        text +=
            workflow_command(run.words.passes ? "notice" : "warning", "redeliver test", {result});
    return text;
}

}  // namespace redeliver::reports
