#include "explore/trial/knobs.h"

#include <algorithm>
#include <charconv>

#include "scenarios/catalog/catalog.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/units.h"
#include "sim/ensure.h"

namespace redeliver::explore {

namespace {

constexpr std::string_view system_prefix = "/system/";

bool is_of_the_world(std::string_view path) {
    return path == "worker.work_time" || path == "network.latency";
}

std::optional<Knob> knob_of(std::string path, const json::Value& value,
                            const std::vector<WordSetting>& words) {
    using Kind = json::Value::Kind;
    if (is_of_the_world(path)) return {};
    if (value.kind == Kind::number) return Knob{Knob::Kind::number, std::move(path), value.text};
    if (value.kind != Kind::text) return {};
    if (json::parse_duration(value.text))
        return Knob{Knob::Kind::duration, std::move(path), value.text};
    const auto known = std::ranges::find(words, path, &WordSetting::path);
    if (known == words.end()) return {};
    return Knob{Knob::Kind::word, std::move(path), value.text, known->words};
}

/// The knobs (settings that a search may vary) of a redeliver::System or a pipeline. Both declare
/// all their settings and defaults.
std::vector<Knob> declared_knobs(const Scenario& scenario) {
    std::vector<Knob> knobs;
    for (const Setting& setting : scenario.kind->settings(scenario)) {
        const auto set = scenario.settings.find(setting.path);
        const std::string& value = set == scenario.settings.end() ? setting.usual : set->second;
        if (!setting.words.empty())
            knobs.push_back({Knob::Kind::word,
                             setting.path,
                             value,
                             {setting.words.begin(), setting.words.end()}});
        else if (json::parse_duration(value))
            knobs.push_back({Knob::Kind::duration, setting.path, value});
        else if (!value.empty() && value.find_first_not_of("0123456789") == std::string::npos)
            knobs.push_back({Knob::Kind::number, setting.path, value});
    }
    return knobs;
}

}  // namespace

std::string Knob::set_to(std::string_view other) const { return path + "=" + std::string(other); }

std::int64_t Knob::amount() const {
    if (kind == Kind::duration) return json::parse_duration(value)->count();
    std::int64_t number = 0;
    std::from_chars(value.data(), value.data() + value.size(), number);
    return number;
}

std::string Knob::text_of(std::int64_t amount) const {
    sim::ensure(kind != Kind::word, "only numbers and durations are amounts");
    return kind == Kind::duration ? json::duration_text(Duration{amount}) : std::to_string(amount);
}

std::vector<Knob> knobs_of(const Scenario& scenario) {
    if (scenario.kind != nullptr) return declared_knobs(scenario);
    Scenario copy = scenario;
    json::Writer writer;
    json::system_fields(writer, copy);
    const json::Value system = writer.take();
    const std::vector<WordSetting> words = system_of(scenario).word_settings(scenario);
    std::vector<Knob> knobs;
    const auto add = [&](std::string path, const json::Value& value) {
        if (auto knob = knob_of(std::move(path), value, words)) knobs.push_back(*std::move(knob));
    };
    for (const json::Value& part : system.children) {
        if (part.children.empty()) add(part.key, part);
        for (const json::Value& value : part.children) add(part.key + "." + value.key, value);
    }
    return knobs;
}

Scenario as_usual(const Scenario& scenario) {
    Scenario usual;
    usual.kind = scenario.kind;
    return usual;
}

std::optional<std::string> value_in(const Scenario& scenario, std::string_view path) {
    if (scenario.kind != nullptr) {
        const auto set = scenario.settings.find(std::string(path));
        if (set != scenario.settings.end()) return set->second;
        const Setting* const setting = find_setting(scenario, path);
        return setting == nullptr ? std::nullopt : std::optional(setting->usual);
    }
    const std::vector<Knob> knobs = knobs_of(scenario);
    const auto found = std::ranges::find(knobs, path, &Knob::path);
    if (found == knobs.end()) return {};
    return found->value;
}

std::vector<std::string> safeguards_off(const Scenario& scenario) {
    std::vector<std::string> off;
    for (const Knob& knob : knobs_of(scenario)) {
        const Setting* const setting = find_setting(scenario, knob.path);
        if (setting == nullptr || setting->role != Setting::Role::choice) continue;
        // If a system lists every value of a setting in `mistakes` (values never to suggest), it
        // only wants to keep that setting, such as the broker, out of suggested fixes.
        const bool is_mistake = std::ranges::count(setting->mistakes, knob.value) > 0 &&
                                setting->mistakes.size() != knob.words.size();
        if (is_mistake || setting->without == knob.value) off.push_back(knob.set_to(knob.value));
    }
    return off;
}

std::optional<std::string> path_of(std::string_view pointer) {
    if (!pointer.starts_with(system_prefix)) return {};
    std::string path{pointer.substr(system_prefix.size())};
    std::ranges::replace(path, '/', '.');
    return path;
}

std::optional<std::string> repairing_setting(const Scenario& scenario) {
    const auto& named = scenario.repaired_by;
    const auto twin = named ? find_repair(*named) : std::nullopt;
    const auto path = named ? path_of(named->differs) : std::nullopt;
    if (!twin || !path) return {};
    const auto value = value_in(*twin, *path);
    if (!value) return {};
    return *path + "=" + *value;
}

}  // namespace redeliver::explore
