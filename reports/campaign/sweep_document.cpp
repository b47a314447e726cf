#include "reports/campaign/load_text.h"
#include "reports/campaign/sweep.h"
#include "reports/text/json_text.h"

namespace redeliver::reports {

namespace {

using explore::Candidate;
using explore::MeasureInfo;
using explore::Reading;

/// Adds one measure to a JSON row. `null` means "never", an endless wait. The key is omitted if no
/// trial measured the value, or if the trials were cut short.
void add_reading(Json& object, const explore::Measurement& measured, const MeasureInfo& info) {
    const Reading reading = reading_of(measured, info.measure);
    if (reading.is == Reading::Is::unseen || reading.is == Reading::Is::cut) return;
    const bool is_time = info.unit == MeasureInfo::Unit::time;
    object.add(std::string(info.name) + (is_time ? "_us" : ""),
               reading.is == Reading::Is::never ? Json() : Json(reading.amount));
}

Json values_json(const explore::Grid& grid, std::size_t combination) {
    Json values = Json::object();
    const std::vector<std::size_t> positions = grid.positions(combination);
    for (std::size_t axis = 0; axis < positions.size(); ++axis)
        values.add(grid.axes()[axis].path, grid.axes()[axis].values[positions[axis]]);
    return values;
}

Json lag_json(const explore::Measurement& measured, const properties::LagCurve& curve) {
    Json lag = {{"bucket_us", curve.bucket_width().count()},
                {"peaks", json_list(curve.peaks(), [](std::uint64_t peak) { return peak; })}};
    if (measured.cut_short == 0) lag.add("at_end", curve.last());
    return lag;
}

Json row_json(const Swept& swept, std::size_t at) {
    const explore::Measurement& measured = swept.table[at];
    Json row = {{"values", values_json(swept.grid, at)},
                {"seeds", measured.seeds},
                {"cut_short", measured.cut_short},
                {"messages", measured.outcomes.messages},
                {"interrupted", measured.strain.interrupted}};
    for (const MeasureInfo& info : explore::measures()) add_reading(row, measured, info);
    row.add("lag", lag_json(measured, measured.strain.lag));
    if (swept.shows_partitions) {
        Json partitions = Json::object();
        for (const auto& [name, curve] : measured.strain.partition_lags)
            partitions.add(name, lag_json(measured, curve));
        row.add("partition_lags", partitions);
    }
    if (swept.per_message.empty()) return row;
    Json totals = Json::object();
    for (const std::string& total : swept.per_message)
        totals.add(total, total_per_message(measured, total));
    row.add("per_message", totals);
    return row;
}

Json not_tried_json(const Swept& swept) {
    Json rows = Json::list();
    for (const auto& [combination, overload] : swept.overloads)
        if (!overload.is_tried)
            rows.add({{"values", values_json(swept.grid, combination)},
                      {"why", load_text(overload.load)}});
    return rows;
}

Json choice_json(const Swept& swept) {
    if (!swept.choice) return Json();
    const auto kind_name = [](scenarios::FaultVariant kind) {
        return Json(scenarios::info_of(kind).name);
    };
    const auto candidate = [&](const Candidate& each) {
        return Json{{"values", values_json(swept.grid, each.combination)},
                    {"single_faults",
                     {{"tried", each.singles.tried},
                      {"broke", each.singles.broke},
                      {"kinds", json_list(each.singles.by, kind_name)}}}};
    };
    Json lines = Json::list();
    for (const ChoiceLine& line : choice_lines(swept)) lines.add(line.text);
    return {{"conditions",
             json_list(swept.wishes, [](const explore::Wish& wish) { return wish.written; })},
            {"met_in_table", swept.choice->promising},
            {"fit", json_list(swept.choice->fit, candidate)},
            {"nearest", swept.choice->nearest ? candidate(*swept.choice->nearest) : Json()},
            {"nearest_is_recommended", swept.choice->is_nearest_best},
            {"says", lines}};
}

}  // namespace

std::string sweep_document(const Swept& swept) {
    Json rows = Json::list();
    for (std::size_t at = 0; at < swept.table.size(); ++at)
        if (swept.table[at].seeds > 0) rows.add(row_json(swept, at));
    return json_text({{"story", swept.grid.story().name},
                      {"first_seed", swept.seeds.first},
                      {"seeds", swept.seeds.count},
                      {"rows", rows},
                      {"not_tried", not_tried_json(swept)},
                      {"without_effect", without_effect(swept)},
                      {"wanted", choice_json(swept)}});
}

}  // namespace redeliver::reports
