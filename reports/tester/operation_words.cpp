#include "reports/tester/operation_words.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/application_words.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"

namespace redeliver::reports {

OperationLine operation_line(const tester::FoundOperation& found, const tester::Result& result) {
    using State = tester::FoundOperation::State;
    const std::string& name = found.operation.label;
    if (found.state == State::left_out) return {name, "skipped", "left out"};
    if (found.state == State::in_other_shard) return {name, "skipped", "in another shard"};
    if (found.state == State::refused) return {name, "skipped", "not tested: " + found.why};
    if (!result.campaign) {
        const std::string why = found.why + result.summary.stopped;
        return {name, "inconclusive",
                "not tested: " + (why.empty() ? "the run stopped first" : why)};
    }
    const tester::CampaignResult& campaign = *result.campaign;
    OperationLine line = {.name = name,
                          .trials = every_trial(campaign).size(),
                          .baseline = record_facts(campaign).baseline};
    std::set<std::string_view> violations;
    for (const tester::Finding& each : campaign.findings)
        if (each.is_confirmed()) violations.insert(info_of(each.breach.promise).breach);
    if (!violations.empty()) {
        line.outcome = "failed";
        line.text = fmt::format("failed: {}", fmt::join(violations, ", "));
    } else if (result.summary.passes) {
        line.outcome = line.trials == 0 ? "skipped" : "passed";
        line.text = line.trials == 0 ? "no chosen fault fits it"
                                     : "passed " + counted(line.trials, "trial");
    } else {
        CampaignWords words{result.summary};
        for (tester::Gap& gap : words.gaps) gap.limits_result = false;
        line.outcome = "inconclusive";
        line.text = result_text(campaign, words);
    }
    return line;
}

std::string operations_text(const std::vector<OperationLine>& lines, const Look& look) {
    std::size_t width = 0;
    for (const OperationLine& line : lines) width = std::max(width, line.name.size());
    std::string text;
    for (const OperationLine& line : lines)
        text +=
            fmt::format("{} {:{}}   {}\n",
                        text.empty() ? painted(Tone::strong, "operations", look) : "          ",
                        scenarios::printable(line.name), width, scenarios::printable(line.text));
    return text;
}

std::string operations_html(const std::vector<OperationLine>& lines) {
    std::string html =
        "<h2>Operations</h2>\n<div class=\"wide_table\" tabindex=\"0\"><table class=\"plain grid "
        "operations\">\n"
        "<thead><tr><th>operation</th><th>result</th><th>without "
        "faults</th></tr></thead>\n<tbody>\n";
    for (const OperationLine& line : lines) {
        const std::string folder = std::filesystem::path(line.page).parent_path().filename();
        const std::string name = markup_text(line.name);
        html += fmt::format(
            "<tr><th scope=\"row\">{}</th><td class=\"{}\">{}</td><td>{}</td></tr>\n",
            folder.empty() ? name : fmt::format("<a href=\"{}/report.html\">{}</a>", folder, name),
            line.outcome == "failed"   ? "bad"
            : line.outcome == "passed" ? "good"
                                       : "uncertain",
            markup_text(line.text), markup_text(line.baseline));
    }
    return html + "</tbody></table></div>\n";
}

}  // namespace redeliver::reports
