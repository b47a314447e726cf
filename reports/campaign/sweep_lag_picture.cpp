// Lag over time as SVG: one line for each combination, and below them a legend with their peaks and
// drain times.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "reports/campaign/sweep_lag.h"
#include "reports/campaign/sweep_svg.h"
#include "reports/text/markup.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

/// The step of the lag axis: the smallest of 1, 2, 5, 10, 20, … that reaches `peak` in five steps.
std::uint64_t round_lag_step(std::uint64_t peak) {
    for (std::uint64_t unit = 1;; unit *= 10)
        for (const std::uint64_t digit : {1U, 2U, 5U})
            if (5 * digit * unit >= peak) return digit * unit;
}

/// Truncates `text` to fit into `room` SVG units.
std::string fitted_to_picture(const std::string& text, double room) {
    std::size_t columns = std::min(display_width(text), static_cast<std::size_t>(room));
    while (columns > 1 && svg::width_of(fitted(text, columns, Charset::utf8)) > room) --columns;
    return fitted(text, columns, Charset::utf8);
}

class LagPicture {
public:
    LagPicture(const Swept& swept, const LagPlot& plot)
        : swept_(swept),
          plot_(plot),
          step_(round_lag_step(plot.peak)),
          highest_(std::max((plot.peak + step_ - 1) / step_ * step_, step_)),
          x_start_(margin + 8 + std::max(svg::width_of(grouped(highest_)), 40.0)) {}

    std::string draw() const {
        const std::string title =
            fitted(fmt::format("Lag over time: {}", swept_.grid.story().name), 48, Charset::utf8);
        std::string text = svg::begin_picture(title, legend_y(plot_.combinations.size()) + 20);
        text += lag_axis() + time_axis() + legend();
        for (std::size_t line = 0; line < plot_.combinations.size(); ++line) text += curve(line);
        return text + "</svg>\n";
    }

private:
    static constexpr double margin = 24;
    static constexpr double x_end = 760;
    static constexpr double y_highest = 86;
    static constexpr double y_zero = 340;

    double x_of(sim::Duration time) const {
        return x_start_ + (x_end - x_start_) * static_cast<double>(time.count()) /
                              static_cast<double>(plot_.end.count());
    }
    double y_of(std::uint64_t lag) const {
        return y_zero -
               (y_zero - y_highest) * static_cast<double>(lag) / static_cast<double>(highest_);
    }
    /// Row 0 is the heading.
    static double legend_y(std::size_t row) { return y_zero + 86 + 25 * static_cast<double>(row); }

    std::string lag_axis() const {
        std::string text = svg::svg_text({margin, 64}, "lag (messages)", "start");
        text += svg::svg_text({x_end, 64}, lag_source(swept_, plot_), "end", R"( fill="#666")");
        for (std::uint64_t lag = 0; lag <= highest_; lag += step_) {
            const double y = y_of(lag);
            text += svg::svg_line({x_start_, y}, {x_end, y}, lag == 0 ? "#222" : "#ddd");
            text += svg::svg_text({x_start_ - 8, y + 6}, grouped(lag), "end");
        }
        return text;
    }

    std::string time_axis() const {
        std::string text;
        for (sim::Duration time{}; time <= plot_.end; time += plot_.tick) {
            text += svg::svg_line({x_of(time), y_zero}, {x_of(time), y_zero + 7}, "#222");
            text += svg::svg_text({x_of(time), y_zero + 26}, lag_time_text(plot_, time));
        }
        return text + svg::svg_text({(x_start_ + x_end) / 2, y_zero + 52}, "simulated time");
    }

    /// The labels of the legend: its heading first, then the setting values of each curve.
    std::vector<std::string> labels() const {
        const std::vector<explore::Axis>& axes = swept_.grid.axes();
        std::vector<std::string> all = {fmt::format("{}", fmt::join(short_names(axes), ", "))};
        for (const std::size_t at : plot_.combinations) {
            const std::vector<std::size_t> positions = swept_.grid.positions(at);
            std::string& label = all.emplace_back();
            for (std::size_t axis = 0; axis < axes.size(); ++axis)
                label += (axis == 0 ? "" : ", ") + axes[axis].values[positions[axis]];
        }
        return all;
    }

    std::string legend() const {
        constexpr double x_label = margin + 40;
        constexpr double column = 120;
        std::vector<std::string> names = labels();
        double widest = 0;
        for (std::string& name : names) {
            name = fitted_to_picture(name, x_end - 2 * column - x_label);
            widest = std::max(widest, svg::width_of(name));
        }
        const auto row = [&](std::size_t number, std::string_view peak, std::string_view drain) {
            const std::string_view style = number == 0 ? R"( fill="#666")" : "";
            const double y = legend_y(number);
            return svg::svg_text({x_label, y}, names[number], "start", style) +
                   svg::svg_text({x_label + widest + column, y}, peak, "end", style) +
                   svg::svg_text({x_label + widest + 2 * column, y}, drain, "end", style);
        };
        std::string text = row(0, "peak", "drain time");
        for (std::size_t line = 0; line < plot_.combinations.size(); ++line) {
            const explore::Measurement& measured = swept_.table[plot_.combinations[line]];
            text += fmt::format(R"(<path d="M{} {}h30" stroke="{}" stroke-width="4"/>)"
                                "\n",
                                margin, legend_y(line + 1) - 6, svg::colours.at(line));
            text += row(line + 1, grouped(measured.strain.backlog),
                        reading_text(reading_of(measured, explore::Measure::drain),
                                     explore::MeasureInfo::Unit::time));
        }
        return text;
    }

    std::string curve(std::size_t line) const {
        const std::size_t at = plot_.combinations[line];
        const properties::LagCurve& lag = swept_.table[at].strain.lag;
        std::string path = fmt::format("M{:.1f} {:.1f}", x_start_, y_zero);
        const auto line_to = [&](sim::Duration time, std::uint64_t value) {
            path += fmt::format("L{:.1f} {:.1f}", x_of(time), y_of(value));
        };
        sim::Duration middle = lag.bucket_width() / 2;
        for (const std::uint64_t peak : lag.peaks()) {
            line_to(middle, peak);
            middle += lag.bucket_width();
        }
        // The lag after a trial was cut short is unknown.
        if (swept_.table[at].cut_short == 0) {
            line_to(lag.length(), lag.last());
            if (lag.last() > 0) line_to(plot_.end, lag.last());
        }
        return fmt::format(
            R"(<path class="lag" d="{}" fill="none" stroke="{}" stroke-width="2.5" )"
            R"(stroke-linejoin="round"><title>{}</title></path>)"
            "\n",
            path, svg::colours.at(line),
            markup_text(fmt::format("{}", fmt::join(swept_.grid.settings(at), " "))));
    }

    const Swept& swept_;
    const LagPlot& plot_;
    std::uint64_t step_;  ///< The lag between two lines of the grid.
    std::uint64_t highest_;
    double x_start_;
};

}  // namespace

std::string lag_picture(const Swept& swept, const LagPlot& plot) {
    return LagPicture(swept, plot).draw();
}

}  // namespace redeliver::reports
