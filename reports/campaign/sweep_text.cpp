#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "reports/campaign/load_text.h"
#include "reports/campaign/sweep.h"
#include "reports/campaign/sweep_lag.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

using explore::Axis;
using explore::Measure;
using explore::MeasureInfo;
using explore::Measurement;
using explore::Reading;

constexpr std::size_t note_indent = 11;

std::string last_key(const std::string& path) { return path.substr(path.rfind('.') + 1); }

bool is_spared(const std::map<std::size_t, explore::Overload>& overloads, std::size_t combination) {
    const auto found = overloads.find(combination);
    return found != overloads.end() && !found->second.is_tried;
}

bool is_partial(const Swept& swept) {
    for (std::size_t at = 0; at < swept.table.size(); ++at)
        if (!is_spared(swept.overloads, at) && swept.table[at].seeds != swept.seeds.count)
            return true;
    return false;
}

/// Chooses the measures that the table shows. The lag plot has the drain times, so the table leaves
/// them out if the plot shows every combination.
std::vector<MeasureInfo> columns_of(const Swept& swept, const LagPlot& plot) {
    const auto is_wanted = [&](Measure measure) {
        return std::ranges::count(swept.wishes, measure, &explore::Wish::measure) > 0;
    };
    const auto is_shown = [&](Measure measure) {
        if (measure == Measure::drain)
            return plot.is_worth_showing() ? !plot.shows_all() : is_wanted(measure);
        return !is_occasional(measure) || is_wanted(measure) ||
               std::ranges::any_of(swept.table, [&](const Measurement& each) {
                   return reading_of(each, measure).amount > 0;
               });
    };
    std::vector<MeasureInfo> shown;
    for (const MeasureInfo& info : explore::measures())
        if (is_shown(info.measure)) shown.push_back(info);
    return shown;
}

/// Formats a total per message: `0.25`, `12.5`, `1,204`.
std::string per_message_text(const Measurement& measured, const std::string& total) {
    const std::optional<double> value = total_per_message(measured, total);
    if (!value) return measured.cut_short > 0 ? "?" : "-";
    if (*value < 100) return fmt::format("{:.3g}", *value);
    return grouped(static_cast<std::uint64_t>(std::llround(*value)));
}

std::vector<std::string> notes_of(const Swept& swept) {
    std::vector<std::string> notes;
    for (const std::string& path : without_effect(swept))
        notes.push_back(
            fmt::format("{} has no effect here: all its values gave the same trials", path));
    std::uint64_t cut_short = 0;
    std::uint64_t interrupted = 0;
    for (const Measurement& each : swept.table) {
        cut_short += each.cut_short;
        interrupted += each.strain.interrupted;
    }
    if (cut_short > 0)
        notes.push_back(
            fmt::format("{} cut short, because the backlog grew faster than the workers could "
                        "process it; ? marks a value that could not be measured",
                        counted(cut_short, "trial was", "trials were")));
    if (swept.shows_partitions && std::ranges::all_of(swept.table, [](const Measurement& each) {
            return each.strain.partition_lags.empty();
        }))
        notes.emplace_back("--partitions shows nothing, because no message went through Kafka");
    if (interrupted == 0)
        notes.push_back(
            "no worker crashed with an unanswered message, so recovery was not measured; to add "
            "crashes, write \"faults\": {\"random\": {\"crash_worker\": [1, 2]}}");
    return notes;
}

/// Returns a warning if the sweep varies idle_threshold, but the republisher duplicates slow work
/// anyway and so hides the threshold's effect.
std::optional<std::string> hidden_threshold(const explore::Grid& grid) {
    const bool is_asked = std::ranges::any_of(
        grid.axes(), [](const Axis& axis) { return last_key(axis.path) == "idle_threshold"; });
    return is_asked ? republisher_text(grid.story_with(grid.settings(0))) : std::nullopt;
}

}  // namespace

std::vector<std::string> short_names(const std::vector<Axis>& axes) {
    std::vector<std::string> names;
    for (const Axis& axis : axes) {
        const std::string name = last_key(axis.path);
        const bool is_told_apart = std::ranges::count_if(axes, [&](const Axis& other) {
                                       return last_key(other.path) == name;
                                   }) == 1;
        names.push_back(is_told_apart && !axis.is_one_key ? name : axis.path);
    }
    return names;
}

std::vector<std::string> without_effect(const Swept& swept) {
    std::vector<std::string> paths;
    const std::vector<Axis>& axes = swept.grid.axes();
    std::size_t stride = swept.table.size();
    for (const Axis& axis : axes) {
        const std::size_t block = stride;
        stride /= axis.values.size();
        bool has_effect = false;
        bool is_compared = false;
        for (std::size_t at = 0; at < swept.table.size() && !has_effect; ++at) {
            const std::size_t usual = at / block * block + at % stride;
            if (at == usual || is_spared(swept.overloads, at) || is_spared(swept.overloads, usual))
                continue;
            is_compared = true;
            const Measurement& first = swept.table[usual];
            has_effect = first.fingerprint != swept.table[at].fingerprint || first.seeds == 0;
        }
        if (is_compared && !has_effect) paths.push_back(axis.path);
    }
    return paths;
}

std::string reading_text(const Reading& reading, MeasureInfo::Unit unit) {
    if (reading.is == Reading::Is::never) return "never";
    if (reading.is == Reading::Is::unseen) return "-";
    if (reading.is == Reading::Is::cut) return "?";
    if (unit == MeasureInfo::Unit::time) return length(sim::Duration{reading.amount});
    return grouped(static_cast<std::uint64_t>(reading.amount));
}

Tone reading_tone(const Reading& reading, Measure measure) {
    if (reading.is == Reading::Is::never || reading.is == Reading::Is::cut) return Tone::bad;
    const bool is_harm = measure == Measure::lost || measure == Measure::answered_twice;
    return is_harm && reading.amount > 0 ? Tone::bad : Tone::plain;
}

std::string overload_text(const explore::Grid& grid, std::size_t combination,
                          const explore::Overload& overload) {
    std::vector<std::string> settings = grid.settings(combination);
    std::erase_if(settings, [&](const std::string& each) {
        return !explore::bears_on_load(grid.story(),
                                       std::string_view{each}.substr(0, each.find('=')));
    });
    return fmt::format("{}{}{}{}; {}", fmt::join(settings, " "), settings.empty() ? "" : ": ",
                       overload.is_tried ? "" : "not tried, because ", load_text(overload.load),
                       load_advice(overload.load));
}

std::string sweep_plan(const explore::Grid& grid, const explore::Seeds& seeds,
                       const std::map<std::size_t, explore::Overload>& overloads,
                       const Look& look) {
    const std::string_view times = look.charset == Charset::utf8 ? "×" : "x";
    std::size_t tried = grid.size();
    std::vector<std::string> announced;
    for (const auto& [combination, overload] : overloads) {
        if (!overload.is_tried) --tried;
        std::string text = overload_text(grid, combination, overload);
        if (std::ranges::count(announced, text) == 0) announced.push_back(std::move(text));
    }
    const std::string combinations =
        tried == grid.size()
            ? counted(tried, "combination")
            : fmt::format("{} of {}", grouped(tried), counted(grid.size(), "combination"));
    const explore::SweptMessages messages = messages_of(grid);
    const std::string varied =
        messages.least == messages.most ? "" : fmt::format("{} to ", grouped(messages.least));
    std::string plan =
        fmt::format("{}: {} {} {} = {} of {}{}\n", grid.story().name, combinations, times,
                    counted(seeds.count, "seed"), counted(tried * seeds.count, "trial"), varied,
                    counted(messages.most, "message"));
    for (const std::string& each : announced) plan += paragraph("", "", 0, each, look);
    if (const auto hint = tried > 0 ? hidden_threshold(grid) : std::nullopt)
        plan += paragraph("", "", 0, *hint, look);
    return plan;
}

std::string sweep_text(const Swept& swept, const Look& look) {
    const std::size_t varied = swept.grid.axes().size();
    const bool shows_seeds = is_partial(swept);
    const LagPlot plot = lag_plot(swept);
    const std::vector<MeasureInfo> shown = columns_of(swept, plot);
    std::vector<Column> columns(varied + shows_seeds + shown.size() + swept.per_message.size(),
                                Column{.align = Align::right});
    columns.front().gap = 0;
    Columns table(std::move(columns));
    std::vector<Cell> heading;
    for (std::string& name : short_names(swept.grid.axes()))
        heading.push_back({std::move(name), Tone::faint});
    if (shows_seeds) heading.push_back({"seeds", Tone::faint});
    for (const MeasureInfo& info : shown)
        heading.push_back({std::string(info.heading), Tone::faint});
    for (const std::string& total : swept.per_message)
        heading.push_back({total + "/msg", Tone::faint});
    table.add(std::move(heading));
    for (std::size_t at = 0; at < swept.table.size(); ++at) {
        if (swept.table[at].seeds == 0) continue;
        const std::vector<std::size_t> positions = swept.grid.positions(at);
        std::vector<Cell> row;
        row.reserve(varied + 1 + shown.size());
        for (std::size_t axis = 0; axis < varied; ++axis)
            row.push_back({swept.grid.axes()[axis].values[positions[axis]], Tone::strong});
        if (shows_seeds) row.push_back({grouped(swept.table[at].seeds)});
        for (const MeasureInfo& info : shown) {
            const Reading reading = reading_of(swept.table[at], info.measure);
            row.push_back({reading_text(reading, info.unit), reading_tone(reading, info.measure)});
        }
        for (const std::string& total : swept.per_message)
            row.push_back({per_message_text(swept.table[at], total)});
        table.add(std::move(row));
    }
    const bool has_rows =
        std::ranges::any_of(swept.table, [](const Measurement& each) { return each.seeds > 0; });
    std::string text = has_rows ? table.render(look) : "";
    if (plot.is_worth_showing()) text += "\n" + lag_text(swept, plot, look);
    if (swept.shows_partitions) text += partition_lag_text(swept, plot, look);
    std::string remarks;
    for (const std::string& note : has_rows ? notes_of(swept) : std::vector<std::string>{})
        remarks += paragraph("note", "note", note_indent, note, look);
    for (const ChoiceLine& line : choice_lines(swept)) {
        if (line.is_command) {  // Not wrapped, so that it can be copied.
            remarks += std::string(note_indent, ' ') + line.text + "\n";
        } else {
            remarks += paragraph(painted(Tone::strong, line.label, look), line.label, note_indent,
                                 line.text, look);
        }
    }
    const bool needs_gap = plot.is_worth_showing() && !remarks.empty();
    return text + (needs_gap ? "\n" : "") + remarks;
}

}  // namespace redeliver::reports
