// Writes a trace as JSON Lines: one header line, then one line per step.

#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "reports/trace/trace_fields.h"

namespace redeliver::reports {

namespace {

template <Scalar T>
Json json_of(const T& value) {
    return value;
}

template <class T>
Json json_of(const std::map<std::string, T>& values) {
    Json json = Json::object();
    for (const auto& [name, value] : values) json.add(name, value);
    return json;
}

template <class T>
requires std::is_enum_v<T> Json json_of(const T& value) {
    return Words<T>::all[static_cast<std::size_t>(value)];
}

template <class T>
Json json_of(const std::vector<T>& values);
template <class T>
Json json_of(const std::optional<T>& value);
template <Record T>
Json json_of(const T& value);

/// Writes the fields of a record. Omits empty and default values, to keep lines short.
class Writer {
public:
    template <class T>
    void always(const char* key, const T& value) {
        json.add(key, json_of(value));
    }
    template <class T>
    void operator()(const char* key, const T& value) {
        if constexpr (requires { value.empty(); }) {
            if (value.empty()) return;
        } else if constexpr (requires { value.has_value(); }) {
            if (!value) return;
        } else {
            if (value == T{}) return;
        }
        always(key, value);
    }
    void fingerprint(const char* key, std::uint64_t value) {
        json.add(key, fingerprint_text(value));
    }

    Json json = Json::object();
};

template <class T>
Json json_of(const std::vector<T>& values) {
    Json json = Json::list();
    for (const T& value : values) json.add(json_of(value));
    return json;
}

template <class T>
Json json_of(const std::optional<T>& value) {
    return json_of(*value);
}

template <Record T>
Json json_of(const T& value) {
    Writer writer;
    fields(writer, value);
    return writer.json;
}

std::string head_of(const Trace& trace) {
    Writer writer;
    writer.always("trace", trace_version);
    writer.always("step_count", trace.step_count);
    if (trace.steps.size() < trace.step_count)
        writer.always("window", std::vector{trace.steps.front().number, trace.steps.back().number});
    fields(writer, trace);
    return writer.json.text();
}

}  // namespace

std::string write_trace(const Trace& trace) {
    std::string text = head_of(trace) + "\n";
    for (const TraceStep& step : trace.steps) text += json_of(step).text() + "\n";
    return text;
}

}  // namespace redeliver::reports
