// The page of a trial: a template that is filled in.

#include <set>

#include "reports/exports/exports.h"
#include "reports/page/page_files.h"
#include "reports/page/page_static.h"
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

}  // namespace

std::string html(const Trace& trace) {
    std::string page(page_file(scenarios::embedded_page(), "report.html"));
    fill(page, "<!-- style -->", "<style>\n" + joined(".css") + "</style>");
    fill(page, "<!-- static -->", page_static(trace));
    Trace shown = without_unseen_runs(trace);
    derive_drops(shown);
    derive_effects(shown);
    use_story_words(shown);
    fill(
        page, "<!-- trace -->",
        "<script type=\"application/json\" id=\"trace\">" + script_text(json(shown)) + "</script>");
    fill(page, "<!-- script -->", "<script>\n" + joined(".js") + "</script>");
    return page;
}

}  // namespace redeliver::reports
