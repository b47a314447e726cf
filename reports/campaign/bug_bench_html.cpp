#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/bug_bench.h"
#include "reports/campaign/bug_bench_cells.h"
#include "reports/campaign/overview.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

using explore::BugBench;
using explore::BugResult;
using explore::Hunting;

std::string case_html(const BugResult& result, std::string_view cases) {
    const explore::SmallCase* const small = smallest_case(result);
    if (small == nullptr) return "-";
    return fmt::format("<a href=\"{}{}{}/case.json\">{}, {}</a>", markup_text(cases),
                       cases.empty() ? "" : "/", markup_text(result.bug->name),
                       counted(small->faults, "fault"), counted(small->messages, "message"));
}

std::string row_html(const BugResult& result, std::string_view cases) {
    std::string html =
        fmt::format("<tr{}><td>{}</td><td class=\"mistake\">{} <code>{}</code>",
                    result.is_found() ? "" : " class=\"missed\"", result.is_found() ? "✓" : "✗ no",
                    markup_text(result.bug->mistake), markup_text(result.bug->name));
    for (const std::string& complaint : result.complaints)
        html += fmt::format("<br><span class=\"bad\">{}</span>", markup_text(complaint));
    html += fmt::format("</td><td>{}</td><td>{}</td>", needs_text(result.bug->needs),
                        markup_text(result.bug->breaks));
    for (const Hunting& hunting : result.huntings)
        html += fmt::format("<td class=\"right\">{}</td>", trials_text(hunting));
    return html + "<td>" + case_html(result, cases) + "</td></tr>\n";
}

std::string heading_html(const BugResult& first) {
    std::string html = "<tr><th>found</th><th>mistake</th><th>needs</th><th>breaks</th>";
    for (const Hunting& hunting : first.huntings)
        html += fmt::format("<th class=\"right\">{}</th>", hunting.hunter->name);
    return html + "<th>smallest case</th></tr>\n";
}

std::uint64_t found_in(const BugBench& bench) {
    return static_cast<std::uint64_t>(std::ranges::count_if(bench.bugs, &BugResult::is_found));
}

}  // namespace

std::string bug_bench_html(const BugBench& bench, std::string_view cases) {
    std::string html = fmt::format(
        "<p>{} of {} found. Each bug is one wrong value in a small system, and has occurred in "
        "real systems. The column of a strategy shows how many trials it needed to find the bug, "
        "or - if it did not find it.</p>\n",
        found_in(bench), counted(bench.bugs.size(), "bug"));
    for (const std::string& complaint : bench.complaints)
        html += fmt::format("<p class=\"bad\">{}</p>\n", markup_text(complaint));
    if (bench.bugs.empty()) return html;
    html +=
        "<div class=\"wide_table\"><table class=\"plain bugs\">" + heading_html(bench.bugs.front());
    for (const bool is_found : {false, true})
        for (const BugResult& result : bench.bugs)
            if (result.is_found() == is_found) html += row_html(result, cases);
    return html + "</table></div>\n";
}

std::string bug_bench_page(const BugBench& bench, std::string_view command) {
    const bool is_right = bench.is_as_it_should_be();
    const std::string sentence =
        fmt::format("{} of {} found", found_in(bench), counted(bench.bugs.size(), "planted bug"));
    const Headline headline{
        .outcome = is_right ? Judgement::Outcome::as_expected : Judgement::Outcome::wrong,
        .sentence = sentence,
        .about = "How quickly does each strategy find bugs that were planted on purpose?",
        .facts = {},
        .command = std::string(command)};
    return overview_page(sentence, headline_html(headline, {}) + "<section id=\"bugs\">\n" +
                                       bug_bench_html(bench, "") + "</section>\n");
}

}  // namespace redeliver::reports
