#include "scenarios/format/table_files.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <string_view>
#include <vector>

#include "scenarios/json/limits.h"
#include "scenarios/json/pointer.h"
#include "scenarios/json/units.h"
#include "scenarios/tables/column.h"

namespace redeliver::scenarios::json {

namespace {

std::string text_of(const Value& object, std::string_view key) {
    const Value* const found = object.find(key);
    return found == nullptr ? std::string{} : found->text;
}

struct TableOf {
    std::string path;
    tables::Csv table;
    tables::Column column;
    TableOf(const Value& object, const FileReader& read, std::size_t most_rows)
        : path(text_of(object, "csv")),
          table(read(path), path, most_rows),
          column{.name = text_of(object, "column"), .unit = text_of(object, "unit")} {}
};

/// Returns the width of the histogram bucket for this duration. Buckets have three significant
/// digits, so there are at most a thousand for each power of ten.
sim::Duration step_of(sim::Duration length) {
    sim::Duration step{1};
    while (length / step >= 1'000) step *= 10;
    return step;
}

Value histogram_of(const std::vector<sim::Duration>& lengths) {
    std::map<sim::Duration, std::uint64_t> counts;
    for (const sim::Duration length : lengths) {
        const sim::Duration step = step_of(length);
        ++counts[length / step * step];
    }
    Value buckets = list_value();
    for (const auto& [from, count] : counts) {
        Value bucket = object_value();
        const auto add = [&](std::string_view key, Value value) {
            value.key = key;
            bucket.children.push_back(std::move(value));
        };
        add("from", text_value(duration_text(from)));
        add("to", text_value(duration_text(from + step_of(from) - sim::Duration{1})));
        add("count", number_value(count));
        buckets.children.push_back(std::move(bucket));
    }
    return buckets;
}

Value instants_of_table(const std::vector<sim::Duration>& instants) {
    std::string text;
    for (const sim::Duration instant : instants) {
        std::array<char, 24> digits{};
        char* const end =
            std::to_chars(digits.data(), digits.data() + digits.size(), instant.count()).ptr;
        if (!text.empty()) text += ' ';
        text.append(digits.data(), end);
    }
    return text_value(std::move(text));
}

/// Returns the value at `pointer` if it is an object that refers to a CSV file, or else nullptr.
// NOLINTNEXTLINE(misc-const-correctness): what is found in it is changed.
Value* table_at(Value& story, std::string_view pointer) {
    const Value* const found = resolve(story, pointer);
    if (found == nullptr || found->kind != Value::Kind::object) return nullptr;
    const Value* const path = found->find("csv");
    return path != nullptr && path->kind == Value::Kind::text ? const_cast<Value*>(found) : nullptr;
}

void replace(Value& object, std::string_view key, Value content) {
    content.key = key;
    content.line = object.line;
    std::erase_if(object.children, [](const Value& member) {
        return member.key == "csv" || member.key == "column" || member.key == "unit";
    });
    object.children.push_back(std::move(content));
}

/// Replaces each CSV reference under `value` with a histogram. Any duration setting of a system may
/// use measured data.
void take_in_durations(Value& value, const FileReader& read) {
    if (table_at(value, "") == nullptr) {
        for (Value& child : value.children) take_in_durations(child, read);
        return;
    }
    const TableOf table(value, read, tables::Csv::any_number);
    replace(value, "histogram", histogram_of(lengths_in(table.table, table.column, table.path)));
}

}  // namespace

void take_in_tables(Value& story, const FileReader& read) {
    for (Value& member : story.children)
        if (member.key == "system")
            for (Value& setting : member.children)
                // In a pipeline, `tables` and `promises` map names that users choose to texts.
                if (setting.key != "tables" && setting.key != "promises")
                    take_in_durations(setting, read);
    if (Value* const object = table_at(story, "/workload/arrivals")) {
        const TableOf table(*object, read, max_arrivals);
        replace(
            *object, "instants",
            instants_of_table(instants_in(table.table, table.column, table.path, max_arrivals)));
    }
}

}  // namespace redeliver::scenarios::json
