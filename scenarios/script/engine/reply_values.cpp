#include "scenarios/script/engine/reply_values.h"

#include <charconv>

#include "sim/overloaded.h"

namespace redeliver::script {

namespace {

JSValue string_value(JSContext* context, std::string_view text) {
    return JS_NewStringLen(context, text.data(), text.size());
}

JSValue json_value(JSContext* context, const std::string& text) {
    return JS_ParseJSON(context, text.c_str(), text.size(), "JSON");
}

/// Takes one value off the RESP2 bytes, and converts it as ioredis does.
JSValue take_resp(JSContext* context, std::string_view& bytes,
                  const std::function<JSValue(const Failure&)>& error_of) {
    const char kind = bytes.front();
    const std::string_view line = bytes.substr(1, bytes.find('\r') - 1);
    bytes.remove_prefix(line.size() + 3);
    if (kind == '+') return string_value(context, line);
    if (kind == '-') return error_of({.message = std::string(line)});
    std::int64_t number = 0;
    std::from_chars(line.data(), line.data() + line.size(), number);
    if (kind == ':') return JS_NewInt64(context, number);
    if (number < 0) return JS_NULL;
    const auto size = static_cast<std::uint32_t>(number);
    if (kind == '$')
        return string_value(context, std::exchange(bytes, bytes.substr(size + 2)).substr(0, size));
    const JSValue array = JS_NewArray(context);
    for (std::uint32_t each = 0; each < size; ++each)
        JS_SetPropertyUint32(context, array, each, take_resp(context, bytes, error_of));
    return array;
}

/// Converts a field as node-postgres does.
JSValue field_value(JSContext* context, const SqlValue& field, own::SqlType type,
                    bool has_bigints_as_numbers) {
    using enum own::SqlType;
    if (field.is_null()) return JS_NULL;
    if (type == json) return json_value(context, std::string(field.text()));
    if (field.is_text()) return string_value(context, field.text());
    if (type == boolean) return JS_NewBool(context, field.integer() == 0 ? 0 : 1);
    if (type == time)
        return JS_NewDate(
            context,
            static_cast<double>(
                std::chrono::floor<std::chrono::milliseconds>(Duration{field.integer()}).count()));
    if (type == bigint && !has_bigints_as_numbers)
        return string_value(context, std::to_string(field.integer()));
    return JS_NewInt64(context, field.integer());
}

JSValue sql_value(JSContext* context, const PropertyNames& names, const SqlResult& result) {
    const SqlAnswer& answer = result.answer;
    const JSValue rows = JS_NewArray(context);
    for (std::uint32_t row = 0; row < answer.rows.size(); ++row) {
        const JSValue object = JS_NewObject(context);
        JS_SetPropertyUint32(context, rows, row, object);
        for (std::size_t column = 0; column < answer.columns.size(); ++column) {
            const JSValue field =
                field_value(context, answer.rows[row][column], result.form->types[column],
                            result.has_bigints_as_numbers);
            if (JS_IsException(field)) return field;
            JS_DefinePropertyValueStr(context, object, answer.columns[column].c_str(), field,
                                      JS_PROP_C_W_E);
        }
    }
    const bool has_count =
        result.command != "BEGIN" && result.command != "COMMIT" && result.command != "ROLLBACK";
    const std::uint64_t count = result.command == "SELECT" ? answer.rows.size() : answer.affected;
    const JSValue object = JS_NewObject(context);
    JS_DefinePropertyValue(context, object, names.command, string_value(context, result.command),
                           JS_PROP_C_W_E);
    JS_DefinePropertyValue(
        context, object, names.row_count,
        has_count ? JS_NewInt64(context, static_cast<std::int64_t>(count)) : JS_NULL,
        JS_PROP_C_W_E);
    JS_DefinePropertyValue(context, object, names.rows, rows, JS_PROP_C_W_E);
    return object;
}

}  // namespace

PropertyNames::PropertyNames(JSContext* context)
    : command(JS_NewAtom(context, "command")),
      row_count(JS_NewAtom(context, "rowCount")),
      rows(JS_NewAtom(context, "rows")),
      length(JS_NewAtom(context, "length")) {}

JSValue reply_value(JSContext* context, const PropertyNames& names, const Reply& reply,
                    const std::function<JSValue(const Failure&)>& error_of) {
    return std::visit(
        sim::overloaded{[](std::monostate) { return JS_UNDEFINED; },
                        [&](double number) { return JS_NewFloat64(context, number); },
                        [&](const std::string& text) { return string_value(context, text); },
                        [&](const JsonText& json) { return json_value(context, json.text); },
                        [&](const RespBytes& resp) {
                            std::string_view bytes = resp.bytes;
                            return take_resp(context, bytes, error_of);
                        },
                        [&](const SqlResult& result) { return sql_value(context, names, result); },
                        [&](const Failure& failure) { return error_of(failure); }},
        reply);
}

}  // namespace redeliver::script
