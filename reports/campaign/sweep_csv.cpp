#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/sweep.h"
#include "reports/text/csv_row.h"

namespace redeliver::reports {

namespace {

using explore::MeasureInfo;
using explore::Reading;

/// Formats a time as a plain number of seconds without trailing zeros, so that a spreadsheet can
/// calculate with it.
std::string seconds_text(std::int64_t microseconds) {
    std::string text = fmt::format("{}.{:06}", microseconds / 1'000'000, microseconds % 1'000'000);
    text.resize(text.find_last_not_of('0') + 1);
    if (text.back() == '.') text.pop_back();
    return text;
}

std::string plain_text(const Reading& reading, MeasureInfo::Unit unit) {
    if (reading.is == Reading::Is::never) return "never";
    if (reading.is != Reading::Is::known) return "";
    return unit == MeasureInfo::Unit::time ? seconds_text(reading.amount)
                                           : std::to_string(reading.amount);
}

}  // namespace

std::string sweep_csv(const Swept& swept) {
    std::vector<std::string> heading;
    for (const explore::Axis& axis : swept.grid.axes()) heading.push_back(axis.path);
    heading.insert(heading.end(), {"seeds", "messages"});
    for (const MeasureInfo& info : explore::measures())
        heading.push_back(std::string(info.name) +
                          (info.unit == MeasureInfo::Unit::time ? "_s" : ""));
    // Insert the per-message columns before the occasional measures, so that the columns of earlier
    // releases keep their positions.
    const auto occasional = std::ranges::count_if(
        explore::measures(), [](const MeasureInfo& info) { return is_occasional(info.measure); });
    for (const std::string& total : swept.per_message)
        heading.insert(heading.end() - occasional, total + "_per_message");
    std::string text = csv_row(heading);
    for (std::size_t at = 0; at < swept.table.size(); ++at) {
        const explore::Measurement& measured = swept.table[at];
        if (measured.seeds == 0) continue;
        const std::vector<std::size_t> positions = swept.grid.positions(at);
        std::vector<std::string> cells;
        cells.reserve(positions.size() + 2 + explore::measures().size());
        for (std::size_t axis = 0; axis < positions.size(); ++axis)
            cells.push_back(swept.grid.axes()[axis].values[positions[axis]]);
        cells.push_back(std::to_string(measured.seeds));
        cells.push_back(std::to_string(measured.outcomes.messages));
        for (const MeasureInfo& info : explore::measures())
            cells.push_back(plain_text(reading_of(measured, info.measure), info.unit));
        for (const std::string& total : swept.per_message) {
            const std::optional<double> value = total_per_message(measured, total);
            cells.insert(cells.end() - occasional, value ? fmt::format("{:.6f}", *value) : "");
        }
        text += csv_row(cells);
    }
    return text;
}

std::string lag_csv(const Swept& swept) {
    const std::vector<explore::Axis>& axes = swept.grid.axes();
    std::vector<std::string> cells(axes.size());
    std::ranges::transform(axes, cells.begin(), &explore::Axis::path);
    cells.insert(cells.end(), {"time_s", "lag"});
    std::string text = csv_row(cells);
    for (std::size_t at = 0; at < swept.table.size(); ++at) {
        const explore::Measurement& measured = swept.table[at];
        if (measured.seeds == 0) continue;
        const std::vector<std::size_t> positions = swept.grid.positions(at);
        for (std::size_t axis = 0; axis < axes.size(); ++axis)
            cells[axis] = axes[axis].values[positions[axis]];
        sim::Duration time{};
        const auto add_row = [&](std::uint64_t lag) {
            cells[axes.size()] = seconds_text(time.count());
            cells.back() = std::to_string(lag);
            text += csv_row(cells);
            time += measured.strain.lag.bucket_width();
        };
        for (const std::uint64_t peak : measured.strain.lag.peaks()) add_row(peak);
        if (measured.cut_short == 0) add_row(measured.strain.lag.last());
    }
    return text;
}

}  // namespace redeliver::reports
