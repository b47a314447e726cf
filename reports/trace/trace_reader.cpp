// Reads a trace from a JSON Lines file.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "reports/text/words.h"
#include "reports/trace/trace_fields.h"
#include "scenarios/json/as_saved.h"
#include "scenarios/json/json_line.h"
#include "scenarios/json/member_reader.h"

namespace redeliver::reports {

namespace {

/// The numbers of the first and the last step that the file contains.
using Window = std::array<std::uint32_t, 2>;

class TraceReader : public scenarios::json::MemberReader<TraceReader, trace_format::Of> {
public:
    using Value = scenarios::json::Value;
    static constexpr bool is_strict = true;

    explicit TraceReader(const std::string& file) : MemberReader(file) {}

    void fingerprint(std::string_view key, std::uint64_t& number) {
        std::string digits;
        always(key, digits);
        if (digits.size() != 16 ||
            digits.find_first_not_of("0123456789abcdef") != std::string::npos)
            at(value(), key).refuse_value("16 hexadecimal digits");
        number = std::stoull(digits, nullptr, 16);
    }

    /// Reads the first line, and returns the range of steps that the other lines must hold.
    Window read_head(const Value& line, trace_format::Head<Trace>& head) {
        if (line.kind != Value::Kind::object || line.find("trace") == nullptr)
            refuse("found no trace, allowed is a file that redeliver report wrote");
        // Another version may have other keys, so its number is checked first.
        enter(line);
        read_from(*line.find("trace"), head.version);
        if (head.version < oldest_trace_version || head.version > trace_version)
            at(line, "trace")
                .refuse(fmt::format("found version {}, allowed are {} to {}", head.version,
                                    oldest_trace_version, trace_version));
        read(head);
        leave();
        const std::uint32_t steps = head.trace.step_count;
        if (!head.window) return {1, steps};
        const std::vector<std::uint32_t>& ends = *head.window;
        if (ends.size() != 2 || ends[0] < 1 || ends[0] > ends[1] || ends[1] > steps) {
            enter(line);
            at(line, "window")
                .refuse_value(fmt::format("a first and a last step from 1 to {}", steps));
        }
        return {ends[0], ends[1]};
    }

    void read_step(const Value& line, std::uint32_t number, TraceStep& step) {
        read_from(line, step);
        if (step.number != number) {
            enter(line);
            at(line, "number")
                .refuse(fmt::format("found {}, allowed is {}: no step may be missing", step.number,
                                    number));
        }
        if (std::max(step.cause, step.previous) >= step.number)
            refuse("found a cause that comes later, allowed are steps before this one");
    }

private:
    /// Moves to a member, in order to refuse it.
    const ReadPosition& at(const Value& object, std::string_view key) {
        enter(*object.find(key));
        return *this;
    }
};

}  // namespace

Trace read_trace(std::string_view text, const std::string& file) {
    if (scenarios::json::is_utf16(text))
        throw scenarios::BadInput({file, 1}, *scenarios::json::unreadable_as_a_whole(text));
    TraceReader in(file);
    Trace trace;
    trace_format::Head<Trace> head{.trace = trace};
    Window window = {1, 0};
    std::uint32_t lines = 0;
    for (; !text.empty(); ++lines) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        const auto line = scenarios::json::parse_line(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
        in.next_line();
        if (!line) in.refuse("found no JSON, allowed is one JSON object in each line");
        if (lines == 0)
            window = in.read_head(*line, head);
        else
            in.read_step(*line, window[0] + lines - 1, trace.steps.emplace_back());
    }
    const std::uint32_t expected = window[1] + 1 - window[0];
    if (lines == 0 || trace.steps.size() != expected)
        in.refuse(fmt::format("found {}, allowed are {}: the file is cut off",
                              counted(trace.steps.size(), "step"), expected));
    migrate(trace, head.version);
    return trace;
}

}  // namespace redeliver::reports
