// Writes a trace as JSON Lines: one header line, then one line per step.

#include <type_traits>

#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trace/trace_fields.h"
#include "scenarios/json/member_writer.h"

namespace redeliver::reports {

namespace {

class TraceWriter : public scenarios::json::MemberWriter<TraceWriter, trace_format::Of> {
public:
    TraceWriter() = default;

    void write_line(const auto& item) {
        write(item);
        out_ += '\n';
    }
    void write_text(std::string_view text) { out_ += Json(text).text(); }
    void fingerprint(std::string_view key, std::uint64_t number) {
        always(key, fingerprint_text(number));
    }

    /// The first word of an enumeration is left out too, to keep lines short.
    template <class Type>
    static bool is_empty(const Type& item) {
        if constexpr (std::is_enum_v<Type>)
            return item == Type{};
        else
            return MemberWriter::is_empty(item);
    }
};

}  // namespace

std::string write_trace(const Trace& trace) {
    trace_format::Head<const Trace> head{.trace = trace, .version = trace_version};
    if (trace.steps.size() < trace.step_count)
        head.window = std::vector{trace.steps.front().number, trace.steps.back().number};
    TraceWriter out;
    out.write_line(head);
    for (const TraceStep& step : trace.steps) out.write_line(step);
    return out.text();
}

}  // namespace redeliver::reports
