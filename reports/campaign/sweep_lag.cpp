#include "reports/campaign/sweep_lag.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <tuple>
#include <utility>

#include "reports/campaign/sweep_svg.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

using namespace std::chrono_literals;

/// The shortest round tick interval that covers `span` in at most eight ticks.
sim::Duration round_tick(sim::Duration span) {
    constexpr auto ticks = std::to_array<sim::Duration>(
        {1ms, 2ms, 5ms,  10ms, 20ms, 50ms,  100ms, 200ms, 500ms, 1s, 2s, 5s, 10s,
         15s, 30s, 1min, 2min, 5min, 10min, 15min, 30min, 1h,    2h, 3h, 6h, 12h});
    constexpr int most_ticks = 8;
    for (const sim::Duration tick : ticks)
        if (tick * most_ticks >= span) return tick;
    return std::chrono::ceil<std::chrono::days>(span / most_ticks + 1us);
}

/// The highest lag in one of `count` equal slices of the time axis.
std::uint64_t lag_in_slice(const properties::LagCurve& curve, const LagPlot& plot,
                           std::int64_t slice, std::int64_t count) {
    return curve.peak_between(plot.end * slice / count, plot.end * (slice + 1) / count);
}

/// Picks the curves to plot if there are too many. Ranks them by area, and keeps the smallest, the
/// largest and evenly spaced ones in between.
std::vector<std::size_t> sample_of_curves(const Swept& swept, const LagPlot& plot) {
    constexpr std::int64_t slices = properties::LagCurve::most_buckets;
    std::vector<std::pair<std::uint64_t, std::size_t>> ranked;
    for (const std::size_t at : plot.combinations) {
        std::uint64_t area = 0;
        for (std::int64_t slice = 0; slice < slices; ++slice)
            area += lag_in_slice(swept.table[at].strain.lag, plot, slice, slices);
        ranked.emplace_back(area, at);
    }
    std::ranges::sort(ranked);
    std::vector<std::size_t> sample(svg::colours.size());
    for (std::size_t line = 0; line < sample.size(); ++line)
        sample[line] = ranked[line * (ranked.size() - 1) / (sample.size() - 1)].second;
    std::ranges::sort(sample);
    return sample;
}

void fit_scale(const Swept& swept, LagPlot& plot) {
    sim::Duration longest = 1ms;
    plot.peak = 0;
    for (const std::size_t at : plot.combinations) {
        longest = std::max(longest, swept.table[at].strain.lag.length());
        plot.peak = std::max(plot.peak, swept.table[at].strain.backlog);
    }
    plot.tick = round_tick(longest);
    plot.end = plot.tick * ((longest + plot.tick - 1us) / plot.tick);
}

/// The characters of a sparkline, from the lowest nonzero lag to the highest.
std::array<std::string_view, 8> lag_levels(Charset charset) {
    if (charset == Charset::utf8) return {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
    return {"_", ".", ":", "-", "=", "+", "*", "#"};
}

std::string sparkline(const explore::Measurement& measured, const properties::LagCurve& curve,
                      const LagPlot& plot, std::int64_t width, Charset charset) {
    const auto levels = lag_levels(charset);
    std::string line;
    for (std::int64_t slice = 0; slice < width; ++slice) {
        const std::uint64_t lag = lag_in_slice(curve, plot, slice, width);
        if (measured.cut_short > 0 && plot.end * slice / width >= curve.length()) {
            line += '?';
        } else if (lag == 0) {
            line += ' ';
        } else {
            line += levels.at((lag * levels.size() - 1) / plot.peak);
        }
    }
    return line;
}

/// The columns left for the sparkline after the setting values, the peak and the drain time.
std::size_t sparkline_width(const Swept& swept, const LagPlot& plot, const Look& look) {
    constexpr std::size_t gap = 2;
    constexpr std::size_t of_drain_time = 7;
    std::size_t used =
        std::max<std::size_t>(grouped(plot.peak).size(), 4) + of_drain_time + 2 * gap;
    const std::vector<std::string> names = short_names(swept.grid.axes());
    for (std::size_t axis = 0; axis < names.size(); ++axis) {
        std::size_t widest = display_width(names[axis]);
        for (const std::string& value : swept.grid.axes()[axis].values)
            widest = std::max(widest, display_width(value));
        used += widest + gap;
    }
    return std::clamp<std::size_t>(look.width - std::min(used, look.width), 12, 48);
}

}  // namespace

LagPlot lag_plot(const Swept& swept) {
    LagPlot plot;
    for (std::size_t at = 0; at < swept.table.size(); ++at)
        if (swept.table[at].seeds > 0) plot.combinations.push_back(at);
    plot.measured = plot.combinations.size();
    fit_scale(swept, plot);
    if (plot.measured <= svg::colours.size()) return plot;
    plot.combinations = sample_of_curves(swept, plot);
    fit_scale(swept, plot);
    return plot;
}

std::string lag_source(const Swept& swept, const LagPlot& plot) {
    std::uint64_t seeds = 0;
    bool is_even = true;
    for (const std::size_t at : plot.combinations) {
        is_even = is_even && (seeds == 0 || swept.table[at].seeds == seeds);
        seeds = std::max(seeds, swept.table[at].seeds);
    }
    std::string text = fmt::format("{}{}{}", seeds > 1 ? "highest of " : "",
                                   is_even ? "" : "up to ", counted(seeds, "seed"));
    if (plot.shows_all()) return text;
    return fmt::format("{} of {}, {}", plot.combinations.size(),
                       counted(plot.measured, "combination"), text);
}

std::string lag_time_text(const LagPlot& plot, sim::Duration time) {
    if (plot.tick >= 1h) return grouped(static_cast<std::uint64_t>(time / 1h)) + "h";
    return plot.tick >= 1min ? fmt::format("{}m", time / 1min) : length(time);
}

std::string lag_text(const Swept& swept, const LagPlot& plot, const Look& look) {
    const std::vector<explore::Axis>& axes = swept.grid.axes();
    std::vector<Column> columns(axes.size() + 3, Column{.align = Align::right});
    columns.front().gap = 0;
    Columns table(std::move(columns));
    const std::size_t width = sparkline_width(swept, plot, look);
    std::vector<Cell> heading;
    for (std::string& name : short_names(axes)) heading.push_back({std::move(name), Tone::faint});
    const std::string start = lag_time_text(plot, 0s);
    heading.push_back(
        {start + right_aligned(lag_time_text(plot, plot.end), width - start.size()), Tone::faint});
    heading.insert(heading.end(), {{"peak", Tone::faint}, {"drain", Tone::faint}});
    table.add(std::move(heading));
    for (const std::size_t at : plot.combinations) {
        const explore::Measurement& measured = swept.table[at];
        const std::vector<std::size_t> positions = swept.grid.positions(at);
        std::vector<Cell> row;
        row.reserve(axes.size() + 3);
        for (std::size_t axis = 0; axis < axes.size(); ++axis)
            row.push_back({axes[axis].values[positions[axis]], Tone::strong});
        row.push_back({sparkline(measured, measured.strain.lag, plot,
                                 static_cast<std::int64_t>(width), look.charset)});
        row.push_back({grouped(measured.strain.backlog)});
        const explore::Reading drain = reading_of(measured, explore::Measure::drain);
        row.push_back({reading_text(drain, explore::MeasureInfo::Unit::time),
                       reading_tone(drain, explore::Measure::drain)});
        table.add(std::move(row));
    }
    const auto levels = lag_levels(look.charset);
    const std::string title =
        fmt::format("lag over time ({}); {} is 1 to {}", lag_source(swept, plot),
                    fmt::join(levels, ""), counted(plot.peak, "message"));
    return paragraph("", "", 0, title, look) + table.render(look);
}

std::string partition_lag_text(const Swept& swept, const LagPlot& plot, const Look& look) {
    const auto peak_of = [&](const properties::LagCurve& curve) {
        return curve.peak_between(0s, plot.end);
    };
    const std::size_t width = sparkline_width(swept, plot, look);
    const std::string start = lag_time_text(plot, 0s);
    std::string text;
    for (const std::size_t at : plot.combinations) {
        const explore::Measurement& measured = swept.table[at];
        const auto& lags = measured.strain.partition_lags;
        if (lags.empty()) continue;
        std::vector<std::string> names;
        LagPlot scale = plot;
        scale.peak = 1;
        for (const auto& [name, curve] : lags) {
            names.push_back(name);
            scale.peak = std::max(scale.peak, peak_of(curve));
        }
        // `orders-2` comes before `orders-10`.
        std::ranges::sort(names, {}, [](const std::string& name) {
            return std::tuple(name.substr(0, name.rfind('-')), name.size(), name);
        });
        Columns table({Column{.gap = 0}, Column{}, Column{.align = Align::right}});
        table.add({{"partition", Tone::faint},
                   {start + right_aligned(lag_time_text(plot, plot.end), width - start.size()),
                    Tone::faint},
                   {"peak", Tone::faint}});
        for (const std::string& name : names)
            table.add({{name, Tone::strong},
                       {sparkline(measured, lags.at(name), scale, static_cast<std::int64_t>(width),
                                  look.charset)},
                       {grouped(peak_of(lags.at(name)))}});
        const std::string title =
            fmt::format("lag of each partition with {}", fmt::join(swept.grid.settings(at), " "));
        text += "\n" + paragraph("", "", 0, title, look) + table.render(look);
    }
    return text;
}

}  // namespace redeliver::reports
