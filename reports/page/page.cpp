// The page of a trial: a template that is filled in.

#include <set>

#include "reports/exports/exports.h"
#include "reports/page/page_files.h"
#include "reports/page/page_static.h"
#include "reports/text/json_text.h"
#include "reports/text/markup.h"
#include "reports/trace/effects.h"
#include "scenarios/story/embedded.h"

namespace redeliver::reports {

namespace {

/// Script and style of the page, in the order in which they are to be read.
std::string joined(std::string_view suffix) {
    std::string text;
    for (const scenarios::EmbeddedFile& file : scenarios::embedded_page())
        if (file.name.ends_with(suffix)) text += file.text;
    return text;
}

/// Without the runs that no step is about: of a long trial there may be a hundred thousand.
Trace without_unseen_runs(Trace trace) {
    std::set<std::string_view> seen;
    for (const TraceStep& step : trace.steps)
        for (const std::string* const name : {&step.subject, &step.about}) seen.insert(*name);
    std::erase_if(trace.runs, [&](const TraceRun& run) { return !seen.contains(run.run); });
    return trace;
}

std::string data_element(std::string_view id, const std::string& json) {
    return "<script type=\"application/json\" id=\"" + std::string(id) + "\">" + script_text(json) +
           "</script>";
}

std::string closest_changes(const Trace& trace) {
    if (!trace.explanation || trace.explanation->closest.empty()) return {};
    return data_element("closest", Json(trace.explanation->closest).text());
}

}  // namespace

std::string html(const Trace& trace) {
    std::string page(page_file(scenarios::embedded_page(), "report.html"));
    fill(page, "<!-- style -->", "<style>\n" + joined(".css") + "</style>");
    fill(page, "<!-- static -->", page_static(trace));
    Trace shown = without_unseen_runs(trace);
    derive_drops(shown);
    derive_effects(shown);
    use_story_words(shown);
    fill(page, "<!-- trace -->", data_element("trace", json(shown)) + closest_changes(trace));
    fill(page, "<!-- script -->", "<script>\n" + joined(".js") + "</script>");
    return page;
}

}  // namespace redeliver::reports
