#include "scenarios/own/row_step.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>

namespace redeliver::own {

namespace database = model::database;

namespace {

/// A field is encoded as one tag byte, followed by a varint (seven bits per byte).
enum class FieldTag : std::uint8_t { null, number, negative, instant, text, numbered_text };

constexpr unsigned varint_bits = 7;
constexpr std::uint8_t varint_goes_on = 1U << varint_bits;

/// Formats a timestamp as PostgreSQL does: `2026-01-01 00:00:02.057000+00`.
std::string instant_text(std::int64_t microseconds) {
    const std::chrono::sys_time<std::chrono::microseconds> time{
        std::chrono::microseconds{microseconds}};
    const auto day = std::chrono::floor<std::chrono::days>(time);
    const std::chrono::year_month_day date{day};
    const std::chrono::hh_mm_ss clock{time - day};
    return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}.{:06}+00",
                       static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                       static_cast<unsigned>(date.day()), clock.hours().count(),
                       clock.minutes().count(), clock.seconds().count(),
                       clock.subseconds().count());
}

class FieldWriter {
public:
    explicit FieldWriter(std::span<std::uint8_t> room) : room_(room) {}

    void add(FieldTag tag, std::uint64_t number) {
        add(static_cast<std::uint8_t>(tag));
        for (; number >= varint_goes_on; number >>= varint_bits)
            add(static_cast<std::uint8_t>(number | varint_goes_on));
        add(static_cast<std::uint8_t>(number));
    }
    bool fits() const { return size_ <= room_.size(); }

private:
    void add(std::uint8_t byte) {
        if (size_ < room_.size()) room_[size_] = byte;
        ++size_;
    }

    std::span<std::uint8_t> room_;
    std::size_t size_ = 0;
};

/// Takes the first field off `bytes`. Steps come from files too, so the bytes may be anything.
std::string take_field(std::span<const std::uint8_t>& bytes, const model::StepContext& context) {
    const auto take = [&] -> std::uint8_t {
        if (bytes.empty()) return 0;
        return std::exchange(bytes, bytes.subspan(1)).front();
    };
    const auto tag = static_cast<FieldTag>(take());
    std::uint64_t number = 0;
    for (unsigned shift = 0; shift < 64; shift += varint_bits) {
        const std::uint8_t byte = take();
        number |= std::uint64_t{byte & (varint_goes_on - 1U)} << shift;
        if (byte < varint_goes_on) break;
    }
    switch (tag) {
    case FieldTag::number: return std::to_string(number);
    case FieldTag::negative: return std::to_string(static_cast<std::int64_t>(~number));
    case FieldTag::instant: return instant_text(static_cast<std::int64_t>(number));
    case FieldTag::text: return context.text(static_cast<sim::Name>(number));
    case FieldTag::numbered_text:
        return context.text(static_cast<sim::Name>(number)) +
               std::to_string(sim::number_of(context.step.subject));
    case FieldTag::null: break;
    }
    return "null";
}

void row_line(const model::StepContext& context, model::Line& line) {
    const auto& row = context.payload<RowChanged>();
    line.what = context.text(row.what);
    std::span<const std::uint8_t> bytes = row.fields;
    std::string_view columns = context.recording.text(row.columns);
    for (std::size_t end = 0; (end = columns.find('=')) != std::string_view::npos;
         columns.remove_prefix(end + 1)) {
        const std::string_view column = columns.substr(0, end);
        const std::string field = fmt::format("{}={}", column, take_field(bytes, context));
        if (std::ranges::none_of(context.recording.hidden_fields, [&](const std::string& hidden) {
                return hidden == column || hidden == field;
            }))
            line.detail += (line.detail.empty() ? "" : " ") + field;
    }
}

std::string row_step_sentence(const model::StepContext& context) {
    model::Line line = context.line();
    // The explanation then names the message that the writer was handling.
    if (context.recording.owner_of(context.step) != context.step.subject) line.about.clear();
    return row_sentence(line);
}

constexpr auto steps_of_rows = std::to_array<model::StepInfo>({{.kind = RowChanged::kind,
                                                                .name = "RowChanged",
                                                                .line = row_line,
                                                                .sentence = row_step_sentence,
                                                                .mark = model::Mark::stored,
                                                                .weight = 85}});

}  // namespace

std::string row_sentence(const model::Line& line) {
    // Strip the event type from a title such as `row in payments (Charged)`.
    const std::string title = line.what.substr(0, line.what.find(" ("));
    const std::string about = line.about.empty() ? "" : " for " + line.about;
    constexpr auto row_verbs = std::to_array<std::pair<std::string_view, std::string_view>>(
        {{"changed ", "updates a"},
         {"deleted ", "deletes a"},
         {"lost ", "loses a"},
         {"older ", "goes back to an older"},
         {"", "commits a"}});
    const auto [adjective, verb] = *std::ranges::find_if(
        row_verbs, [&](const auto& each) { return title.starts_with(each.first); });
    return fmt::format("{} {} {}{}{}", line.who, verb, title.substr(adjective.size()), about,
                       line.detail.empty() ? "" : " (" + line.detail + ")");
}

bool pack_row(RowChanged& step, database::RowView row, std::span<const ColumnTraits> traits,
              sim::Subject about, sim::World& world) {
    const fmt::format_int digits(sim::number_of(about));
    const std::string_view ending(digits.data(), digits.size());
    FieldWriter writer(step.fields);
    for (std::size_t column = 0; column < row.size() && writer.fits(); ++column) {
        const database::Value& value = row[column];
        if (value.is_null()) {
            writer.add(FieldTag::null, 0);
        } else if (value.is_text()) {
            std::string_view text = value.text();
            const bool is_numbered = text.ends_with(ending);
            if (is_numbered) text.remove_suffix(ending.size());
            writer.add(is_numbered ? FieldTag::numbered_text : FieldTag::text,
                       static_cast<std::uint64_t>(world.intern(text)));
        } else if (const auto bits = static_cast<std::uint64_t>(value.integer());
                   traits[column].type == SqlType::time) {
            writer.add(FieldTag::instant, bits);
        } else if (value.integer() < 0) {
            writer.add(FieldTag::negative, ~bits);
        } else {
            writer.add(FieldTag::number, bits);
        }
    }
    return writer.fits();
}

std::string column_text(const database::Value& value, const ColumnTraits& traits) {
    if (value.is_null()) return "null";
    if (value.is_text()) return std::string(value.text());
    return traits.type == SqlType::time ? instant_text(value.integer())
                                        : std::to_string(value.integer());
}

std::span<const model::StepInfo> row_steps() { return steps_of_rows; }

}  // namespace redeliver::own
