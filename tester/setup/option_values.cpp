// The values of options, from the command line and from files.

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "scenarios/format/reader.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/units.h"
#include "tester/evidence/messages/message_template.h"
#include "tester/setup/accept/accept_migration.h"
#include "tester/setup/hosts.h"
#include "tester/setup/option_fields.h"

namespace redeliver::tester {
namespace {

using option_fields::encode;
using scenarios::json::Value;

/// Throws std::invalid_argument, without the name of the option.
void add_faults(const std::vector<std::string>& names, std::vector<Fault>& faults) {
    for (const std::string& name : names) {
        const std::vector<Fault> named = faults_named(name);
        if (named.empty())
            throw std::invalid_argument(
                fmt::format("found '{}'{}", name, scenarios::json::advice(name, fault_names())));
        for (const Fault fault : named)
            if (std::ranges::count(faults, fault) == 0) faults.push_back(fault);
    }
}

std::uint64_t typed_seconds(const OptionInfo& option, const std::string& text) {
    const bool is_number = text.find_first_not_of("0123456789") == std::string::npos;
    const auto time = scenarios::json::parse_duration(is_number ? text + "s" : text);
    const std::chrono::seconds least{option.field.least};
    const std::chrono::seconds most{option.field.most};
    if (!time || *time < least || *time > most)
        throw std::invalid_argument(fmt::format(
            "{}: found '{}', expected a time from {} to {}, such as 90m or 24h", option.flag, text,
            scenarios::json::duration_text(least), scenarios::json::duration_text(most)));
    return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::seconds>(*time).count());
}

std::optional<Value> typed_value(const OptionInfo& option, const std::vector<std::string>& texts,
                                 const Options& options) {
    if (option.flag == "--host") return encode(merged_hosts(options.setup.hosts, texts));
    const OptionField& field = option.field;
    switch (field.type) {
    case OptionField::Type::flag: return encode(true);
    case OptionField::Type::number:
    case OptionField::Type::count:
        return encode(
            scenarios::json::option_number(option.flag, texts.back(), field.least, field.most));
    case OptionField::Type::time: return encode(typed_seconds(option, texts.back()));
    case OptionField::Type::text:
    case OptionField::Type::message:
    case OptionField::Type::accepted: return encode(texts.back());
    case OptionField::Type::texts:
    case OptionField::Type::one_or_more: return encode(texts);
    case OptionField::Type::faults: break;
    }
    // Kinds of fault add to those of a file.
    std::vector<Fault> faults;
    if (const auto before = field.get(options)) option_fields::decode(*before, faults);
    try {
        add_faults(texts, faults);
    } catch (const std::invalid_argument& error) {
        throw std::invalid_argument(fmt::format("{}: {}", option.flag, error.what()));
    }
    return encode(faults);
}

/// Nothing if the member leaves the option as it is.
std::optional<Value> file_value(scenarios::json::Reader& in, const OptionInfo& option,
                                const Value& member, Options& options) try {
    const OptionField& field = option.field;
    switch (field.type) {
    case OptionField::Type::flag: {
        bool flag = false;
        in.boolean(option.key, flag);
        return encode(flag);
    }
    case OptionField::Type::count:
        if (member.kind == Value::Kind::boolean)
            return member.text == "true" ? encode(1U) : std::nullopt;
        [[fallthrough]];
    case OptionField::Type::number:
    case OptionField::Type::time: {
        std::uint64_t number = 0;
        in.number(option.key, number, {field.least, field.most});
        return encode(number);
    }
    case OptionField::Type::message:
        // A message that names a file is checked when that file has been read.
        if (const std::string text = *in.text(option.key); !names_a_file(text))
            std::ignore = MessageTemplate(text);
        [[fallthrough]];
    case OptionField::Type::text: return encode(in.text(option.key));
    case OptionField::Type::one_or_more:
        if (member.kind != Value::Kind::list)
            return encode(std::vector{in.text(option.key).value()});
        [[fallthrough]];
    case OptionField::Type::texts: return encode(in.text_list(option.key));
    case OptionField::Type::faults: {
        std::vector<Fault> faults;
        add_faults(in.text_list(option.key), faults);
        return encode(faults);
    }
    case OptionField::Type::accepted: break;
    }
    if (member.kind == Value::Kind::text) return member;
    const std::vector<std::string> lines = migrated_accept_lines(in.text_list(option.key));
    scenarios::Place place = in.place(option.key);
    for (std::size_t i = 0; i < lines.size(); ++i) {
        place.line = member.children[i].line;
        options.known.read(lines[i], place);
    }
    return {};
} catch (const std::invalid_argument& error) {
    throw scenarios::BadInput(in.place(option.key), scenarios::printable(error.what()));
}

}  // namespace

void put(Value& object, std::string key, Value value) {
    value.key = std::move(key);
    object.children.push_back(std::move(value));
}

void apply_typed(const TypedOptions& typed, Options& options) {
    for (const OptionInfo& option : option_table())
        for (const std::string_view other : option.excludes) {
            if (typed.contains(option.flag)) option_with(other).field.set(options, nullptr);
            if (typed.contains(other)) option.field.set(options, nullptr);
        }
    // --only starts the choice of faults again, and --with brings back what a file leaves out.
    if (typed.contains("--only")) options.only = options.with = options.without = {};
    if (typed.contains("--with"))
        for (const std::string& name : typed.at("--with"))
            for (const Fault fault : faults_named(name)) std::erase(options.without, fault);
    for (const OptionInfo& option : option_table())
        if (const auto texts = typed.find(option.flag); texts != typed.end()) {
            const Value value = typed_value(option, texts->second, options).value();
            option.field.set(options, &value);
        }
}

void read_options(scenarios::json::Reader& in, OptionInfo::Scope last, Options& options) {
    for (const OptionInfo& option : option_table()) {
        const Value* const member =
            option.key.empty() || option.scope > last ? nullptr : in.take(option.key);
        if (!member) continue;
        if (const auto value = file_value(in, option, *member, options))
            option.field.set(options, &*value);
    }
}

void write_options(const Options& options, OptionInfo::Scope last, Value& object) {
    for (const OptionInfo& option : option_table())
        if (!option.key.empty() && option.scope <= last)
            if (auto value = option.field.get(options))
                put(object, std::string(option.key), std::move(*value));
}

}  // namespace redeliver::tester
