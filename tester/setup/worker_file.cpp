#include "tester/setup/worker_file.h"

#include <algorithm>
#include <set>
#include <sstream>

#include <fmt/format.h>

#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"
#include "tester/setup/file_version.h"
#include "tester/setup/option_fields.h"

namespace redeliver::tester {
namespace {

using option_fields::encode;
using scenarios::json::Value;

constexpr std::uint32_t worker_file_version = 15;

Value migrated_worker_file(Value document) {
    // Version 11 began to test a sample of the steps. All other versions only added keys.
    constexpr std::uint32_t first_with_sample = 11;
    if (version_in(document, "worker_file").value_or(first_with_sample) < first_with_sample &&
        document.find("all_steps") == nullptr)
        put(document, "all_steps", encode(true).value());
    return document;
}

/// However long it is, so that it is easy to edit.
std::string on_one_line(const Value& value) {
    if (value.kind != Value::Kind::list) {
        std::string text = print(value);
        text.pop_back();
        return text;
    }
    std::string line;
    for (const Value& item : value.children) line += (line.empty() ? "" : ", ") + on_one_line(item);
    return fmt::format("[{}]", line);
}

/// The help speaks of the command line, so this says how the member differs.
std::string description_of(const OptionInfo& option) {
    if (option.flag.empty()) return std::string(option.help);
    return fmt::format("{}{}{}: {}{}", option.flag, option.placeholder.empty() ? "" : " ",
                       option.placeholder, option.help,
                       option.field.type == OptionField::Type::time ? "; here in seconds" : "");
}

std::string comment_of(const OptionInfo& option) {
    constexpr std::size_t width = 100;
    std::string text;
    std::string line = "  //";
    std::istringstream words(description_of(option));
    for (std::string word; words >> word; line += " " + word)
        if (line.size() + 1 + word.size() > width) text += std::exchange(line, "  //") + "\n";
    return text + line + "\n";
}

Value schema_of(const OptionField& field) {
    using Type = OptionField::Type;
    using Texts = std::vector<std::string>;
    Value schema = scenarios::json::object_value();
    Value items = scenarios::json::object_value();
    const auto add = [](Value& object, const char* key, const auto& value) {
        put(object, key, encode(value).value());
    };
    const auto add_types = [&](const Texts& types) {
        types.size() == 1 ? add(schema, "type", types.front()) : add(schema, "type", types);
    };
    switch (field.type) {
    case Type::flag: add_types({"boolean"}); break;
    case Type::number:
    case Type::time:
    case Type::count:
        add_types(field.type == Type::count ? Texts{"integer", "boolean"} : Texts{"integer"});
        add(schema, "minimum", field.least);
        if (field.most != UINT64_MAX) add(schema, "maximum", field.most);
        break;
    case Type::text:
    case Type::message:
        add_types({"string"});
        if (!field.words.empty())
            add(schema, "enum", Texts(field.words.begin(), field.words.end()));
        break;
    case Type::texts:
    case Type::one_or_more:
    case Type::accepted:
        add_types(field.type == Type::texts ? Texts{"array"} : Texts{"string", "array"});
        add(items, "type", std::string("string"));
        put(schema, "items", items);
        break;
    case Type::faults:
        Texts names;
        for (const std::string_view name : fault_names()) {
            std::string with_hyphens = names.emplace_back(name);
            std::ranges::replace(with_hyphens, ' ', '-');
            if (with_hyphens != name) names.push_back(with_hyphens);
        }
        add_types({"array"});
        add(items, "enum", names);
        put(schema, "items", items);
    }
    return schema;
}

}  // namespace

Options read_worker_file(std::string_view text, const std::string& file) {
    const Value document = migrated_worker_file(scenarios::json::parse(text, file));
    scenarios::json::Reader in(file, document);
    Options options;
    std::uint32_t version = worker_file_version;
    in.number("worker_file", version, {1, worker_file_version});
    if (!document.find("services") && !document.find("procfile")) in.require({"command"});
    read_options(in, OptionInfo::Scope::other, options);
    if (const Value* const command = in.take("command");
        command != nullptr && (options.command.empty() || options.command.front().empty()))
        in.reject("command", fmt::format("found {}, allowed is a program and its arguments",
                                         describe(*command)));
    for (const OptionInfo& option : option_table())
        for (const std::string_view flag : option.excludes)
            if (const std::string_view other = option_with(flag).key;
                document.find(option.key) && document.find(other))
                in.reject(
                    option.key,
                    fmt::format("found together with '{}', expected only one of them", other));
    in.finish();
    return options;
}

std::string worker_file_text(const Options& options) {
    std::string text = fmt::format(
        "// Options for `redeliver test`. Members that are commented out are examples.\n"
        "// `redeliver test --help` lists all.\n{{\n"
        "  // the version of this format\n  \"worker_file\": {},\n",
        worker_file_version);
    for (const OptionInfo& option : option_table()) {
        if (option.key.empty()) continue;
        const std::optional<Value> value = option.field.get(options);
        const std::optional<Value> usual = option.field.get({});
        const bool is_set = value && !(usual && print(*value) == print(*usual));
        // Every test of a worker needs these.
        const bool is_shown = is_set || (!options.setup.is_application() &&
                                         (option.key == "command" || option.key == "message"));
        static const std::set<std::string_view> for_workers = {"broker", "effects", "accept"};
        static const std::set<std::string_view> for_applications = {"request", "postgres", "ignore",
                                                                    "accept"};
        if (!is_shown &&
            !(options.setup.is_application() ? for_applications : for_workers).contains(option.key))
            continue;
        text += fmt::format("\n{}  {}\"{}\": {},\n", comment_of(option), is_shown ? "" : "// ",
                            option.key, is_set ? on_one_line(*value) : std::string(option.example));
    }
    return text + "}\n";
}

std::string worker_file_schema() {
    using scenarios::json::text_value;
    Value properties = scenarios::json::object_value();
    Value version = schema_of({.type = OptionField::Type::number, .most = worker_file_version});
    put(version, "description", text_value("the version of this format (default: the newest)"));
    put(properties, "worker_file", version);
    for (const OptionInfo& option : option_table()) {
        if (option.key.empty()) continue;
        Value member = schema_of(option.field);
        put(member, "description", text_value(description_of(option)));
        if (option.scope == OptionInfo::Scope::setup) put(member, "inCases", *encode(true));
        put(properties, std::string(option.key), member);
    }
    Value schema = scenarios::json::object_value();
    put(schema, "$schema", text_value("http://json-schema.org/draft-07/schema#"));
    put(schema, "title", text_value("A worker file of redeliver test"));
    put(schema, "type", text_value("object"));
    Value choices = scenarios::json::list_value();
    for (const char* const key : {"command", "services", "procfile"})
        put(choices.children.emplace_back(scenarios::json::object_value()), "required",
            scenarios::json::list_value({text_value(key)}));
    put(schema, "anyOf", choices);
    put(schema, "additionalProperties", {.kind = Value::Kind::boolean, .text = "false"});
    put(schema, "properties", properties);
    return print(schema);
}

}  // namespace redeliver::tester
