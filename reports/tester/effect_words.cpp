#include "reports/tester/effect_words.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/window_words.h"
#include "reports/text/markup.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "scenarios/json/printable.h"
#include "tester/findings/effect_rows.h"

namespace redeliver::reports {
namespace {

using tester::EffectRow;

constexpr std::string_view kill_heading = "after a kill just below";

struct OutcomeWords {
    std::string_view name;
    std::string_view text;
    Tone tone;
};
constexpr std::array<OutcomeWords, 7> outcome_words = {
    {{"not_tried", "not tried", Tone::faint},
     {"safe", "no damage", Tone::good},
     {"allowed", "allowed difference", Tone::uncertain},
     {"undecided", "undecided", Tone::uncertain},
     {"question", "see the question", Tone::uncertain},
     {"accepted", "accepted: ", Tone::uncertain},
     {"damaged", "", Tone::bad}}};

struct EffectLine {
    EffectRow row;
    /// Only the first row of a course has one: `relay`, `relay, after an error at send mail`.
    std::string heading;
    std::string name;
    std::string source;
    std::string outcome;
    /// The bugs whose first window it lies in.
    std::vector<const Bug*> bugs;

    const OutcomeWords& words() const { return outcome_words.at(std::to_underlying(row.outcome)); }
    std::string marks() const {
        return fmt::format("{}", fmt::join(bugs | std::views::transform(&Bug::mark), " "));
    }
};

std::string course_heading(const tester::Course& course, const tester::EffectTable& table) {
    std::string text = course.service;
    if (course.request > 0) text += fmt::format(", request {}", course.request + 1);
    if (!course.error) return text;
    const std::set<std::string>& steps = table.errors.at(course.key);
    return fmt::format("{}{}after an error at {}{}", text, text.empty() ? "" : ", ", *steps.begin(),
                       steps.size() > 1 ? fmt::format(" or {} more", steps.size() - 1) : "");
}

std::string short_source(const std::optional<tester::SourceLine>& line) {
    if (!line) return {};
    if (line->file.empty()) return "in " + line->library;
    return fmt::format("{}:{}", std::filesystem::path(line->file).filename().string(), line->line);
}

bool lies_in(const EffectRow& row, const FindingReport* told) {
    const tester::Course* const course = told->finding->course();
    // Where a process ends says nothing about its effects.
    if (course == nullptr || course->key != row.course->key || told->title.empty() ||
        is_about_process(told->finding->breach.promise))
        return false;
    const tester::Window& window = told->finding->windows.front();
    return std::ranges::any_of(row.positions, [&](std::uint32_t position) {
        return window.first <= position && position <= window.last;
    });
}

/// One list for each operation that has effects.
std::vector<std::vector<EffectLine>> effect_lines(const tester::CampaignResult& result,
                                                  const std::vector<Bug>& bugs) {
    const std::vector<tester::Tried> trials = every_trial(result);
    std::vector<std::vector<EffectLine>> tables;
    for (const tester::EffectTable& table : result.tables) {
        std::vector<EffectLine> lines;
        for (const EffectRow& row : effect_rows(table, trials)) {
            const bool is_first = lines.empty() || lines.back().row.course != row.course;
            EffectLine& line =
                lines.emplace_back(row, is_first ? course_heading(*row.course, table) : "",
                                   row.name, short_source(row.source));
            if (row.positions.size() > 1)
                line.name += fmt::format(", {} times", row.positions.size());
            line.outcome = std::string(line.words().text) + damage_list(row.damage);
            for (const Bug& bug : bugs)
                if (lies_in(row, bug.first) ||
                    std::ranges::any_of(bug.others, std::bind_front(lies_in, std::cref(row))))
                    line.bugs.push_back(&bug);
        }
        if (!lines.empty()) tables.push_back(std::move(lines));
    }
    return tables;
}

/// Long damage gets further lines, and is not printed again while it stays the same.
std::string outcome_text(const EffectLine& line, const EffectLine* above, std::size_t indent,
                         std::size_t room, const Look& look) {
    constexpr std::size_t most_lines = 3;
    const std::string outcome = scenarios::printable(line.outcome);
    std::vector<std::string> parts = wrapped(outcome, room);
    if (parts.size() > 1 && above != nullptr && above->outcome == line.outcome)
        parts = {"the same"};
    if (parts.size() > most_lines) {
        parts[most_lines - 1] =
            fitted(parts[most_lines - 1] + " " + parts[most_lines], room, look.charset);
        parts.resize(most_lines);
    }
    std::string text;
    for (const std::string& part : parts)
        text += std::string(text.empty() ? 0 : indent, ' ') +
                painted(line.words().tone, part, look) + "\n";
    return text;
}

std::string effect_table_text(const std::vector<EffectLine>& lines, bool is_verbose,
                              const Look& look) {
    constexpr std::size_t margin = 11;
    constexpr std::size_t widest_name = 34;
    constexpr std::size_t widest_source = 18;
    constexpr std::size_t narrowest_outcome = 24;
    constexpr std::size_t most_rows = 24;
    const auto width_of = [&](const auto& text_of, std::size_t widest) {
        std::size_t width = 0;
        for (const EffectLine& line : lines)
            width =
                std::max(width, display_width(scenarios::printable(std::invoke(text_of, line))));
        return width == 0 ? 0 : std::min(width, widest) + 2;
    };
    // A long name must not cost a source its line number.
    const auto source_cell = [&](const std::string& source, std::size_t width) {
        const std::size_t colon = std::min(source.rfind(':'), source.size());
        if (width == 0) return std::string();
        return padded(fitted(scenarios::printable(source.substr(0, colon)),
                             width - 2 - (source.size() - colon), look.charset) +
                          source.substr(colon),
                      width);
    };
    const auto cell = [&](const std::string& text, std::size_t width) {
        return width == 0
                   ? ""
                   : padded(fitted(scenarios::printable(text), width - 2, look.charset), width);
    };
    constexpr std::string_view mark_heading = "window  ";
    const std::size_t mark_width = width_of(&EffectLine::marks, widest_source);
    const std::size_t marks = mark_width == 0 ? 0 : std::max(mark_width, mark_heading.size());
    constexpr std::string_view name_heading = "in order  ";
    const std::size_t names =
        std::max(width_of(&EffectLine::name, widest_name), name_heading.size());
    const std::size_t sources = width_of(&EffectLine::source, widest_source);
    const std::size_t left = margin + names + sources + marks;
    const std::size_t room =
        std::max(std::min(look.width, readable_width), left + narrowest_outcome) - left;
    const std::string operation = scenarios::printable(lines.front().row.course->operation);
    std::string text = painted(Tone::strong, "effects", look) + "    ";
    if (!operation.empty()) text += "of " + operation + "\n" + std::string(margin, ' ');
    text += padded(name_heading, names + sources) +
            (marks == 0 ? "" : padded(mark_heading, marks)) + std::string(kill_heading) + "\n";
    std::size_t left_out = 0;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        const EffectLine& line = lines[i];
        if (!is_verbose && i >= most_rows && line.bugs.empty() && line.row.damage.empty() &&
            line.heading.empty()) {
            ++left_out;
            continue;
        }
        const bool fits_margin = display_width(line.heading) + 2 < margin;
        if (!fits_margin) text += "  " + scenarios::printable(line.heading) + "\n";
        text += padded(fits_margin ? "  " + scenarios::printable(line.heading) : "", margin) +
                cell(line.name, names) + source_cell(line.source, sources) +
                cell(line.marks(), marks) +
                outcome_text(line, i > 0 && line.heading.empty() ? &lines[i - 1] : nullptr, left,
                             room, look);
    }
    if (left_out > 0)
        text +=
            fmt::format("{:{}}and {} more, on the page and with --verbose\n", "", margin, left_out);
    return text;
}

std::string row_html(const EffectLine& line, const std::string& link) {
    std::string marks;
    for (const Bug* const bug : line.bugs)
        marks += fmt::format("<b class=\"window_mark\">{}</b> ", bug->mark);
    const Tone tone = line.words().tone;
    const std::string cells =
        fmt::format("<code>{}</code><span class=\"soft\">{}</span><span class=\"{}\">{}{}</span>",
                    markup_text(line.name), markup_text(line.source),
                    tone == Tone::bad     ? "bad"
                    : tone == Tone::good  ? "good"
                    : tone == Tone::faint ? "soft"
                                          : "uncertain",
                    marks, markup_text(line.outcome));
    const std::string_view in_window = line.bugs.empty() ? "" : " in_window";
    if (line.row.events.empty() && link.empty())
        return fmt::format("<div class=\"effect{}\"><div class=\"effect_row\">{}</div></div>\n",
                           in_window, cells);
    std::string events;
    for (const std::string& event : line.row.events) events += markup_text(event) + "\n";
    if (!events.empty())
        events = fmt::format("<pre class=\"lines\" tabindex=\"0\">{}</pre>\n", events);
    return fmt::format(
        "<details class=\"effect{}\"><summary class=\"effect_row\">{}</summary>\n{}{}</details>\n",
        in_window, cells, events, link);
}

Json line_json(const EffectLine& line) {
    const tester::Course& course = *line.row.course;
    Json json = {
        {"name", line.row.name},
        {"times", line.row.positions.size()},
        {"after_kill", line.words().name},
        {"damage",
         json_list(line.row.damage,
                   [](const tester::Harm& harm) {
                       return Json{{"what", info_of(harm.kind).breach}, {"place", harm.name()}};
                   })},
        {"windows", json_list(line.bugs, [](const Bug* bug) {
             return Json(bug->first->finding->window_id);
         })}};
    if (!course.operation.empty()) json.add("operation", course.operation);
    if (!course.service.empty()) json.add("service", course.service);
    if (course.error) json.add("after_error_at", course.error->at.command);
    if (const auto& source = line.row.source; source && !source->file.empty()) {
        json.add("file", source->file);
        json.add("line", source->line);
    }
    return json;
}

}  // namespace

std::string effects_text(const tester::CampaignResult& result, const std::vector<Bug>& bugs,
                         bool is_verbose, const Look& look) {
    std::string text;
    for (const std::vector<EffectLine>& lines : effect_lines(result, bugs))
        text += effect_table_text(lines, is_verbose, look);
    return text;
}

std::string effects_html(const tester::CampaignResult& result, const std::vector<Bug>& bugs,
                         const std::function<std::string(const tester::TrialPlan&)>& link_to) {
    std::string html;
    for (const std::vector<EffectLine>& lines : effect_lines(result, bugs)) {
        if (const std::string& operation = lines.front().row.course->operation; !operation.empty())
            html += fmt::format("<h3>{}</h3>\n", markup_text(operation));
        html += fmt::format(
            "<div class=\"effects\">\n<div class=\"effect_row soft\"><span>effect, in order</span>"
            "<span>source line</span><span>{}</span></div>\n",
            kill_heading);
        for (const EffectLine& line : lines) {
            if (!line.heading.empty())
                html += fmt::format("<p class=\"course\">{}</p>\n", markup_text(line.heading));
            html += row_html(line, line.row.plan.fault ? link_to(line.row.plan) : "");
        }
        html += "</div>\n";
    }
    if (html.empty()) return {};
    return "<h2>Effects</h2>\n" + html +
           "<p class=\"cut\">Click on a row to see its trial. A letter marks the window of that "
           "finding.</p>\n";
}

Json effects_json(const tester::CampaignResult& result, const std::vector<Bug>& bugs) {
    return json_list(effect_lines(result, bugs) | std::views::join | std::ranges::to<std::vector>(),
                     line_json);
}

}  // namespace redeliver::reports
