// Draws the trade-off of a setting as SVG: the share of messages processed twice against the time
// to recover from a crash.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "reports/campaign/sweep.h"
#include "reports/campaign/sweep_svg.h"
#include "reports/text/markup.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "scenarios/json/units.h"

namespace redeliver::reports {

namespace {

using explore::Axis;
using explore::Measure;
using explore::Measurement;
using explore::Reading;
using svg::colours;
using svg::letters;
using svg::picture_width;
using svg::Spot;
using svg::svg_line;
using svg::svg_text;
using svg::width_of;

constexpr double picture_height = 450;
constexpr double left = 84;
constexpr double right = 770;
constexpr double top = 104;
constexpr double bottom = 366;
constexpr std::size_t most_curves = 6;

/// The approximate bounding box of a text, used to keep labels from overlapping.
struct Box {
    double left, top, right, bottom;
    bool overlaps(const Box& other) const {
        return left < other.right && other.left < right && top < other.bottom && other.top < bottom;
    }
    bool has(Spot spot) const {
        return left < spot.x && spot.x < right && top < spot.y && spot.y < bottom;
    }
};

Box box_of(Spot middle, std::string_view text) {
    const double half = width_of(text) / 2;
    return {middle.x - half, middle.y - 0.9 * letters, middle.x + half, middle.y + 0.3 * letters};
}

/// Rounds up to the next of 1, 1.2, 1.6, 2, 4, 6, 8, 10, 12, …. A quarter of each is round too,
/// which suits an axis with four steps.
double round_up(double value) {
    const double unit = std::pow(10, std::floor(std::log10(value)));
    for (const double digit : {1.0, 1.2, 1.6, 2.0, 4.0, 6.0, 8.0})
        if (digit * unit >= value * 0.999) return digit * unit;
    return 10 * unit;
}

/// One line of the picture: combinations that differ in one setting only.
struct Curve {
    std::string value;  ///< The value of the second setting, shown in the legend.
    std::vector<std::size_t> combinations;
};

class Picture {
public:
    explicit Picture(const Swept& swept) : swept_(swept), names_(short_names(swept.grid.axes())) {
        choose_axes();
        make_curves();
        scale();
    }

    std::string draw() {
        std::string svg = svg::begin_picture(title(), picture_height);
        svg += source() + heights() + widths() + legend();
        for (std::size_t curve = 0; curve < curves_.size(); ++curve) svg += line_of(curve);
        for (std::size_t curve = 0; curve < curves_.size(); ++curve) svg += points_of(curve);
        if (shows_recovery_)  // Otherwise the x axis already shows each point's value.
            for (std::size_t curve = 0; curve < curves_.size(); ++curve) svg += labels_of(curve);
        return svg + "</svg>\n";
    }

private:
    /// Chooses the setting that varies along each curve (`along_`): the one with the most values,
    /// preferring durations. The first other varied setting (`across_`) gets one curve per value.
    void choose_axes() {
        const std::vector<Axis>& axes = swept_.grid.axes();
        const auto rank = [&](std::size_t axis) {
            const bool is_time =
                scenarios::json::parse_duration(axes[axis].values.front()).has_value();
            return std::pair(axes[axis].values.size() > 1 && is_time, axes[axis].values.size());
        };
        for (std::size_t axis = 1; axis < axes.size(); ++axis)
            if (rank(axis) > rank(along_)) along_ = axis;
        for (std::size_t axis = axes.size(); axis-- > 0;)
            if (axis != along_ && axes[axis].values.size() > 1) across_ = axis;
        // Hold the remaining settings at their values in the combination that loses or duplicates
        // the fewest messages.
        std::optional<std::uint64_t> least;
        for (std::size_t at = 0; at < swept_.table.size(); ++at) {
            const Measurement& each = swept_.table[at];
            const std::uint64_t harmed = each.outcomes.lost + each.outcomes.answered_twice;
            if (each.seeds == 0 || (least && harmed >= *least)) continue;
            least = harmed;
            held_ = swept_.grid.positions(at);
        }
    }

    /// Makes one curve for each value of `across_`. If the legend has no room for all, picks evenly
    /// spaced values, including the first and the last.
    void make_curves() {
        const std::vector<Axis>& axes = swept_.grid.axes();
        const std::size_t values = across_ ? axes[*across_].values.size() : 1;
        const std::size_t lines = std::min(values, most_curves);
        for (std::size_t line = 0; line < lines; ++line) {
            const std::size_t value = lines == values ? line : line * (values - 1) / (lines - 1);
            Curve curve;
            if (across_) curve.value = axes[*across_].values[value];
            for (std::size_t at = 0; at < swept_.table.size(); ++at)
                if (is_measured(at) && is_on(value, swept_.grid.positions(at)))
                    curve.combinations.push_back(at);
            curves_.push_back(std::move(curve));
        }
    }

    bool is_measured(std::size_t at) const {
        return swept_.table[at].seeds > 0 && swept_.table[at].cut_short == 0;
    }

    bool is_on(std::size_t value, const std::vector<std::size_t>& positions) const {
        for (std::size_t axis = 0; axis < positions.size(); ++axis) {
            if (axis == along_) continue;
            if (positions[axis] != (axis == across_ ? value : held_[axis])) return false;
        }
        return true;
    }

    /// The percentage of messages that were processed twice in combination `at`.
    double redone(std::size_t at) const {
        const properties::Outcomes& outcomes = swept_.table[at].outcomes;
        if (outcomes.messages == 0) return 0;
        return 100.0 *
               static_cast<double>(reading_of(swept_.table[at], Measure::worked_twice).amount) /
               static_cast<double>(outcomes.messages);
    }

    Reading recovery(std::size_t at) const {
        return reading_of(swept_.table[at], Measure::recovery);
    }

    void scale() {
        double most = 0;
        for (const Curve& curve : curves_)
            for (const std::size_t at : curve.combinations) {
                most = std::max(most, redone(at));
                const Reading reading = recovery(at);
                has_never_ |= reading.is == Reading::Is::never;
                if (reading.is != Reading::Is::known) continue;
                const double seconds = std::max(static_cast<double>(reading.amount) / 1e6, 1e-3);
                shortest_ = shortest_ == 0 ? seconds : std::min(shortest_, seconds);
                longest_ = std::max(longest_, seconds);
            }
        highest_ = most == 0 ? 1 : round_up(most * 1.05);
        shows_recovery_ = longest_ > 0;
        if (longest_ < 1.5 * shortest_) {
            shortest_ /= 2;
            longest_ *= 2;
        }
    }

    double across(double seconds) const {
        const double end = has_never_ ? right - 70 : right - 20;
        const double share = std::log(seconds / shortest_) / std::log(longest_ / shortest_);
        return left + 24 + share * (end - left - 24);
    }

    double along(std::size_t position) const {
        const auto values = static_cast<double>(swept_.grid.axes()[along_].values.size());
        return left + (static_cast<double>(position) + 0.5) * (right - left) / values;
    }

    Spot spot_of(std::size_t at) const {
        const double y = bottom - redone(at) / highest_ * (bottom - top);
        if (!shows_recovery_) return {along(swept_.grid.positions(at)[along_]), y};
        const Reading reading = recovery(at);
        if (reading.is != Reading::Is::known) return {right - 20, y};
        return {across(std::max(static_cast<double>(reading.amount) / 1e6, 1e-3)), y};
    }

    std::string title() const {
        constexpr std::size_t widest = 54;
        return fitted(fmt::format("Work done twice{}, by {}",
                                  shows_recovery_ ? " against recovery" : "", names_[along_]),
                      widest, Charset::utf8);
    }

    /// Draws a caption with the story, the fixed settings and the number of seeds, so that the
    /// picture makes sense on its own.
    std::string source() const {
        constexpr std::size_t widest = 48;
        std::string text = swept_.grid.story().name;
        const std::vector<Axis>& axes = swept_.grid.axes();
        for (std::size_t axis = 0; axis < axes.size(); ++axis)
            if (axis != along_ && axis != across_ && axes[axis].values.size() > 1)
                text += fmt::format(", {} {}", names_[axis], axes[axis].values[held_[axis]]);
        text += fmt::format(", {} each", counted(swept_.seeds.count, "seed"));
        return svg_text({right, 84}, fitted(text, widest, Charset::utf8), "end", R"( fill="#666")");
    }

    std::string heights() const {
        std::string svg;
        constexpr int steps = 4;
        for (int step = 0; step <= steps; ++step) {
            const double share = static_cast<double>(step) / steps;
            const double y = bottom - share * (bottom - top);
            svg += svg_line({left, y}, {right, y}, step == 0 ? "#222" : "#ddd");
            svg += svg_text({left - 8, y + 6}, fmt::format("{:.4g} %", share * highest_), "end");
        }
        return svg + svg_text({left - 60, 84}, "messages worked on twice", "start");
    }

    std::string widths() {
        std::string svg;
        const auto tick = [&](double x, const std::string& text) {
            const Box box = box_of({x, bottom + 26}, text);
            if (std::ranges::any_of(taken_, [&](const Box& each) { return each.overlaps(box); }))
                return;
            taken_.push_back(box);
            svg += svg_line({x, bottom}, {x, bottom + 7}, "#222");
            svg += svg_text({x, bottom + 26}, text);
        };
        const std::string below = shows_recovery_
                                      ? "from a crash until its messages are worked on again (99 %)"
                                      : names_[along_];
        if (!shows_recovery_) {
            const std::vector<std::string>& values = swept_.grid.axes()[along_].values;
            for (std::size_t at = 0; at < values.size(); ++at) tick(along(at), values[at]);
        } else {
            if (has_never_) tick(right - 20, "never");
            for (const double unit : {0.001, 0.01, 0.1, 1.0, 60.0, 3'600.0, 36'000.0, 360'000.0})
                for (const double count : {1.0, 10.0, 2.0, 5.0, 30.0, 20.0}) {
                    const double seconds = unit * count;
                    const bool is_plain = unit >= 1.0 || count < 10;
                    if (!is_plain || seconds < shortest_ * 0.99 || seconds > longest_ * 1.01)
                        continue;
                    tick(across(seconds), scenarios::json::duration_text(
                                              sim::Duration{std::llround(seconds * 1e6)}));
                }
        }
        return svg + svg_text({(left + right) / 2, bottom + 58}, below);
    }

    std::string legend() const {
        if (!across_) return {};
        constexpr double of_a_circle = 18;
        constexpr double gap = 14;
        const std::string& name = names_[*across_];
        std::string svg = svg_text({left - 60, 59}, name, "start");
        double x = left - 60 + width_of(name) + gap;
        const double each = (picture_width - x) / static_cast<double>(curves_.size());
        const auto widest = static_cast<std::size_t>((each - of_a_circle - gap) / width_of("0"));
        for (std::size_t curve = 0; curve < curves_.size(); ++curve) {
            const std::string value =
                fitted(curves_[curve].value, std::max<std::size_t>(widest, 3), Charset::utf8);
            svg += fmt::format(R"(<circle cx="{:.1f}" cy="53" r="6" fill="{}"/>)"
                               "\n",
                               x + 6, colours[curve]);
            svg += svg_text({x + of_a_circle, 59}, value, "start");
            x += of_a_circle + width_of(value) + gap;
        }
        return svg;
    }

    std::string line_of(std::size_t curve) {
        std::string path;
        std::optional<Spot> before;
        for (const std::size_t at : curves_[curve].combinations) {
            if (shows_recovery_ && recovery(at).is != Reading::Is::known) continue;
            const Spot spot = spot_of(at);
            path += fmt::format("{}{:.1f} {:.1f}", path.empty() ? "M" : "L", spot.x, spot.y);
            if (before) keep_line(*before, spot);
            before = spot;
        }
        return fmt::format(R"(<path d="{}" fill="none" stroke="{}" stroke-width="2.5"/>)"
                           "\n",
                           path, colours[curve]);
    }

    /// Records a line segment as closely spaced points, so that labels can avoid it.
    void keep_line(Spot from, Spot to) {
        const int steps = 1 + static_cast<int>(std::hypot(to.x - from.x, to.y - from.y) / 5);
        for (int step = 0; step <= steps; ++step) {
            const double share = static_cast<double>(step) / steps;
            lines_.push_back({from.x + share * (to.x - from.x), from.y + share * (to.y - from.y)});
        }
    }

    std::string points_of(std::size_t curve) {
        std::string svg;
        for (const std::size_t at : curves_[curve].combinations) {
            const Spot spot = spot_of(at);
            svg +=
                fmt::format(R"(<circle class="measured" cx="{:.1f}" cy="{:.1f}" r="6" fill="{}">)"
                            "<title>{}</title></circle>\n",
                            spot.x, spot.y, colours[curve], markup_text(point_text(at)));
            taken_.push_back({spot.x - 7, spot.y - 7, spot.x + 7, spot.y + 7});
        }
        return svg;
    }

    /// The tooltip of a point: `worker.batch=5: worked_twice 12, recovery 31s`.
    std::string point_text(std::size_t at) const {
        const auto text_of = [&](Measure measure) {
            const explore::MeasureInfo& info = explore::info_of(measure);
            return fmt::format("{} {}", info.name,
                               reading_text(reading_of(swept_.table[at], measure), info.unit));
        };
        return fmt::format("{}: {}, {}", fmt::join(swept_.grid.settings(at), " "),
                           text_of(Measure::worked_twice), text_of(Measure::recovery));
    }

    std::string labels_of(std::size_t curve) {
        std::string svg;
        const std::vector<std::size_t>& all = curves_[curve].combinations;
        for (std::size_t first = 0; first < all.size();) {
            std::size_t last = first;
            while (last + 1 < all.size() && is_near(spot_of(all[first]), spot_of(all[last + 1])))
                ++last;
            const std::string& value = value_of(all[first]);
            svg += label(spot_of(all[first]),
                         first == last ? value : value + "–" + value_of(all[last]), colours[curve]);
            first = last + 1;
        }
        return svg;
    }

    static bool is_near(Spot one, Spot other) {
        return std::abs(one.x - other.x) < 12 && std::abs(one.y - other.y) < 12;
    }

    /// The value that combination `at` has for the setting that varies along the curves.
    const std::string& value_of(std::size_t at) const {
        return swept_.grid.axes()[along_].values[swept_.grid.positions(at)[along_]];
    }

    /// Draws a label in a free place next to its point, off the curves if possible. Draws nothing
    /// if there is no free place.
    std::string label(Spot point, const std::string& text, std::string_view colour) {
        // Where curves meet, do not repeat a label that is already nearby.
        for (const auto& [other, said] : labels_)
            if (said == text && std::hypot(other.x - point.x, other.y - point.y) < 24) return {};
        labels_.emplace_back(point, text);
        auto place = place_beside(point, text, OnLines::no);
        if (!place) place = place_beside(point, text, OnLines::yes);
        if (!place) return {};
        taken_.push_back(box_of(*place, text));
        return svg_text(
            *place, text, "middle",
            fmt::format(R"( fill="{}" stroke="#fff" stroke-width="5" paint-order="stroke")",
                        colour));
    }

    enum class OnLines : std::uint8_t { no, yes };

    std::optional<Spot> place_beside(Spot point, const std::string& text, OnLines on_lines) const {
        const double aside = 10 + width_of(text) / 2;
        for (const Spot by :
             {Spot{0, -13}, Spot{aside, 6}, Spot{0, 26}, Spot{-aside, 6}, Spot{aside, -8},
              Spot{aside, 20}, Spot{-aside, -8}, Spot{-aside, 20}, Spot{0, -31}, Spot{0, 44}}) {
            const Spot at{point.x + by.x, point.y + by.y};
            const Box box = box_of(at, text);
            const bool is_outside = box.left < left || box.right > picture_width - 4 ||
                                    box.bottom > bottom - 2 || box.top < 90;
            const auto is_hidden = [&](const Box& each) { return each.overlaps(box); };
            const auto is_crossed = [&](Spot each) { return box.has(each); };
            if (is_outside || std::ranges::any_of(taken_, is_hidden)) continue;
            if (on_lines == OnLines::yes || std::ranges::none_of(lines_, is_crossed)) return at;
        }
        return {};
    }

    const Swept& swept_;
    std::vector<std::string> names_;
    std::size_t along_ = 0;
    std::optional<std::size_t> across_;
    std::vector<std::size_t> held_;
    std::vector<Curve> curves_;
    double highest_ = 1;
    double shortest_ = 0;  ///< The shortest recovery time, in seconds.
    double longest_ = 0;
    bool has_never_ = false;
    bool shows_recovery_ = false;
    std::vector<Box> taken_;
    std::vector<Spot> lines_;
    std::vector<std::pair<Spot, std::string>> labels_;
};

}  // namespace

std::string sweep_picture(const Swept& swept) { return Picture(swept).draw(); }

}  // namespace redeliver::reports
