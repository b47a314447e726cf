#include "scenarios/catalog/settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/pointer.h"
#include "scenarios/story/embedded.h"
#include "scenarios/story/scenario.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace {

using json::Value;

std::string text_at(const Value& schema, std::string_view key) {
    const Value* const found = schema.find(key);
    return found == nullptr ? std::string{} : found->text;
}

std::vector<std::string> words_at(const Value& schema, std::string_view key) {
    std::vector<std::string> words;
    if (const Value* const found = schema.find(key))
        for (const Value& word : found->children) words.push_back(word.text);
    return words;
}

/// Builds the list of settings from the JSON schema of a story.
class SchemaReader {
public:
    SchemaReader() : schema_(schema()), usual_(usual()) {}

    std::vector<Setting> read() {
        read_members(schema_, "", "");
        return std::move(settings_);
    }

private:
    static Value schema() {
        const auto files = embedded_schemas();
        const auto found =
            std::ranges::find(files, std::string_view{"scenario.schema"}, &EmbeddedFile::name);
        sim::ensure(found != files.end(), "the schema of a story is part of the program");
        return json::parse(found->text, "scenario.schema.json");
    }
    static Value usual() {
        Scenario plain;
        json::Writer writer;
        json::scenario_fields(writer, plain);
        return writer.take();
    }

    /// Follows the schema's `$ref`, which may be wrapped in an `allOf`. Returns the schema itself
    /// if it has no reference.
    const Value* referred(const Value* schema) const {
        const Value* reference = schema->find("$ref");
        if (const Value* const parts = schema->find("allOf"))
            reference = parts->children.front().find("$ref");
        if (reference == nullptr) return schema;
        const Value* const found =
            json::resolve(schema_, std::string_view{reference->text}.substr(1));
        sim::ensure(found != nullptr, "a schema refers to what it defines");
        return found;
    }

    void read_members(const Value& schema, const std::string& path, const std::string& pointer) {
        for (const Value& member : schema.find("properties")->children) {
            const std::string inner = pointer + json::pointer_token(member.key);
            const std::string name = path + member.key;
            if (name == "name" || name == "story" || name == "repaired_by" || name == "kind")
                continue;
            const Value& whole = *referred(&member);
            if (whole.find("properties") == nullptr) {
                settings_.push_back(setting(member, name, inner));
            } else {
                // Paths omit the prefix `system.`, as `--set` does.
                read_members(whole, name == "system" ? "" : name + ".", inner);
            }
        }
    }

    Setting setting(const Value& schema, const std::string& path,
                    const std::string& pointer) const {
        Setting setting{.path = path,
                        .usual = usual_text(pointer),
                        .allowed = allowed(schema),
                        .meaning = text_at(schema, "description"),
                        .mistakes = words_at(schema, "mistakes"),
                        .without = {}};
        if (const Value* const without = schema.find("without")) setting.without = without->text;
        return setting;
    }

    std::string usual_text(const std::string& pointer) const {
        const Value* const found = json::resolve(usual_, pointer);
        if (found == nullptr) return "none";
        if (found->kind == Value::Kind::list && found->children.empty()) return "[]";
        if (found->children.empty()) return found->text;
        std::string text = json::print(*found);
        std::erase(text, '\n');
        return text.substr(text.find_first_not_of(' '));
    }

    std::string allowed(const Value& schema) const {
        if (const auto words = words_at(schema, "enum"); !words.empty())
            return fmt::format("{}", fmt::join(words, ", "));
        const Value& whole = *referred(&schema);
        if (&whole == schema_.find("definitions")->find("duration")) return "a duration";
        if (&whole == schema_.find("definitions")->find("distribution"))
            return "a duration, or how it varies";
        const std::string type = text_at(whole, "type");
        if (&whole == schema_.find("definitions")->find("intensity"))
            return "how many: [least, most]";
        if (type == "integer") {
            const std::string least = text_at(whole, "minimum");
            const std::string most = text_at(whole, "maximum");
            return most.empty() ? least + " or more" : fmt::format("{} to {}", least, most);
        }
        return type == "array" ? "a list" : "a text";
    }

    Value schema_;
    Value usual_;
    std::vector<Setting> settings_;
};

}  // namespace

const std::vector<Setting>& settings() {
    static const std::vector<Setting> all = SchemaReader().read();
    return all;
}

std::string meaning_of(const Setting& setting) {
    const bool needs_stop = !setting.meaning.empty() && !setting.meaning.ends_with('.');
    return setting.meaning + (needs_stop ? "." : "");
}

const Setting* find_setting(const Scenario& scenario, std::string_view path) {
    const std::vector<Setting>& all = system_of(scenario).settings(scenario);
    const auto found = std::ranges::find(all, path, &Setting::path);
    return found == all.end() ? nullptr : &*found;
}

}  // namespace redeliver::scenarios
