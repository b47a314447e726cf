#include "reports/tester/finding_lines.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/window_words.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "scenarios/json/printable.h"

namespace redeliver::reports {
namespace {

/// The parts of a finding, in the order in which they get room.
enum class Topic : std::uint8_t {
    title,
    need,
    replay,
    damage,
    doubt,
    next,
    source,
    other_label,
    output,
    seen,
    other_shape,
    rows,
    also,
    when,
    detail
};

class FindingLayout {
public:
    explicit FindingLayout(const Look& look)
        : look_(look),
          room_(std::max(std::min(look.width, readable_width), margin + narrowest) - margin) {}

    void add_text(Topic topic, std::string_view label, const std::string& text) {
        if (!text.empty())
            parts_.push_back(
                {topic, std::string(label), wrapped(scenarios::printable(text), room_), true});
    }

    /// Commands and rows are never wrapped, so that they can be copied.
    void add_lines(Topic topic, std::string_view label, const std::vector<std::string>& lines) {
        Part& part = parts_.emplace_back(topic, std::string(label));
        for (const std::string& line : lines)
            if (!line.empty()) part.lines.push_back(scenarios::printable(line));
    }

    std::string whole() {
        for (Part& part : parts_) part.shown = part.lines.size();
        return text();
    }

    /// Each part gets its first lines before any gets more.
    std::string fitted_to(std::size_t left) {
        constexpr std::size_t all = 99;
        constexpr auto rounds = std::to_array<std::pair<Topic, std::size_t>>(
            {{Topic::title, 3},       {Topic::need, 2},        {Topic::replay, 1},
             {Topic::damage, 1},      {Topic::next, 1},        {Topic::source, 2},
             {Topic::other_label, 1}, {Topic::doubt, 1},       {Topic::output, 1},
             {Topic::seen, 1},        {Topic::other_shape, 1}, {Topic::rows, 1},
             {Topic::damage, 2},      {Topic::next, 2},        {Topic::doubt, 2},
             {Topic::seen, 2},        {Topic::other_shape, 2}, {Topic::other_label, 2},
             {Topic::also, 1},        {Topic::output, all},    {Topic::when, all},
             {Topic::damage, all},    {Topic::next, all},      {Topic::doubt, all},
             {Topic::rows, all},      {Topic::also, all},      {Topic::detail, all}});
        for (const auto& [topic, lines] : rounds)
            for (Part& part : parts_) {
                const std::size_t wanted = std::min(lines, part.lines.size());
                if (part.topic != topic || wanted <= part.shown) continue;
                // Half of a minor sentence is not worth a line.
                if (lines == all && part.is_text && wanted - part.shown > left) continue;
                const std::size_t more = std::min(wanted - part.shown, left);
                part.shown += more;
                left -= more;
            }
        return text();
    }

private:
    static constexpr std::size_t margin = 11;
    static constexpr std::size_t narrowest = 20;

    struct Part {
        Topic topic;
        std::string label;
        std::vector<std::string> lines = {};
        bool is_text = false;
        std::size_t shown = 0;
    };

    std::string text() const {
        std::string text;
        for (const Part& part : parts_)
            for (std::size_t i = 0; i < part.shown; ++i) {
                const std::string label = i == 0 ? part.label : "";
                const bool is_cut =
                    part.is_text && i + 1 == part.shown && i + 1 < part.lines.size();
                text +=
                    (part.is_text && i == 0 ? painted(Tone::strong, label, look_) : label) +
                    std::string(margin - label.size(), ' ') +
                    (is_cut ? fitted(part.lines[i] + " " + part.lines[i + 1], room_, look_.charset)
                            : part.lines[i]) +
                    "\n";
            }
        return text;
    }

    Look look_;
    std::size_t room_;
    std::vector<Part> parts_;
};

/// `A (gap, error) in POST /orders: …`
std::string heading_of(const Bug& bug) {
    const FindingReport& told = *bug.first;
    const std::vector<std::string> shapes = shape_names(told.finding->windows);
    return fmt::format(
        "{}{}{}{}: {}", bug.mark,
        shapes.empty() || told.title.empty() ? "" : fmt::format(" ({})", fmt::join(shapes, ", ")),
        told.operation.empty() ? "" : " in ", told.operation, heading_text(told));
}

}  // namespace

std::string finding_lines(const Bug& bug, bool is_verbose, const Look& look) {
    constexpr std::size_t most_lines = 12;
    const FindingReport& told = *bug.first;
    const tester::Finding& finding = *told.finding;
    FindingLayout layout(look);
    layout.add_text(Topic::title, info_of(finding.breach.promise).breach, heading_of(bug));
    layout.add_lines(Topic::source, "", source_lines(told));
    if (!told.title.empty()) layout.add_text(Topic::damage, "damage", damage_text(told));
    layout.add_lines(Topic::rows, "rows", told.short_rows);
    if (!told.title.ends_with(told.when))
        layout.add_text(told.title.empty() ? Topic::damage : Topic::when, "when", told.when);
    layout.add_text(Topic::next, "next", told.next_attempt);
    for (const std::string& each : told.observations) layout.add_text(Topic::seen, "seen", each);
    layout.add_lines(Topic::output, "output", told.output.value_or({}));
    for (const std::string& each : told.questions) layout.add_text(Topic::doubt, "check", each);
    if (told.names_place)
        layout.add_text(Topic::detail, "check",
                        "If the data that is named above is no effect of the work, choose other "
                        "data with --effects-in.");
    layout.add_text(Topic::need, "need", told.advice);
    for (const auto& [title, requirement] : further_windows(told)) {
        layout.add_text(Topic::other_shape, "also", title);
        layout.add_text(Topic::detail, "need", requirement);
    }
    // The rows of the promises refer to each label, so it must stand somewhere.
    std::set labels = {finding.breach.promise};
    for (const FindingReport* const other : bug.others)
        layout.add_text(
            labels.insert(other->finding->breach.promise).second ? Topic::other_label : Topic::also,
            "also", other_damage_text(*other));
    layout.add_text(Topic::also, "also", also_text(told));
    const bool is_sure = finding.is_confirmed() && !finding.is_race();
    layout.add_text(is_sure ? Topic::detail : Topic::doubt, "repeats", repeats_text(finding));
    layout.add_lines(Topic::replay, "replay", {told.replay});
    layout.add_lines(Topic::detail, "page", {told.page});
    if (told.output || !finding.is_confirmed())
        layout.add_lines(Topic::detail, "logs", {fmt::format("{}", fmt::join(told.logs, " "))});
    layout.add_lines(Topic::detail, "files", {told.files});
    if (is_verbose) {
        layout.add_lines(Topic::detail, "steps", told.race_steps);
        layout.add_lines(Topic::detail, "endings", told.race_endings);
    }
    layout.add_lines(Topic::detail, "steps", is_verbose ? told.facts : std::vector<std::string>());
    return "\n" + (is_verbose ? layout.whole() : layout.fitted_to(most_lines));
}

}  // namespace redeliver::reports
