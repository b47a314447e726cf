#include "playground/requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <new>
#include <utility>

#include "explore/trial/judgement.h"
#include "explore/trial/knobs.h"
#include "playground/trials.h"
#include "scenarios/build_info.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/catalog/starter.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/reader.h"
#include "scenarios/format/script_files.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/format/story_text.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/printable.h"
#include "sim/fault_table.h"

namespace redeliver::playground {

namespace {

using reports::Json;
using scenarios::BadInput;
using scenarios::json::Reader;

constexpr std::string_view story_file = "story.json";

[[noreturn]] void refuse(std::string_view found, std::string_view wanted) {
    throw BadInput(
        {}, fmt::format("found '{}', which is no {}", scenarios::printable(found, 60), wanted));
}

Json catalogue() {
    Json systems = Json::list();
    for (const scenarios::SystemKind* const system : scenarios::listed_systems())
        systems.add(Json{{"name", system->name()}, {"stories", scenarios::story_names(*system)}});
    const scenarios::BuildInfo& build = scenarios::build_info();
    return {{"systems", systems}, {"build", fmt::format("{} ({})", build.version, build.commit)}};
}

/// `starter` is what `redeliver init pipeline` writes, with two messages, so that a proof is quick.
std::string included_story(const std::string& name) {
    if (name == "starter") {
        std::string starter = starter_story("mine", *scenarios::find_system("pipeline"));
        constexpr std::string_view messages = R"("runs": 12)";
        return starter.replace(starter.find(messages), messages.size(), R"("runs": 2)");
    }
    const auto text = scenarios::find_story_text(name);
    if (!text) refuse(name, "included story");
    return scenarios::text_to_edit(*text);
}

/// The text in the editor: a story, or a script with its `--set` arguments.
struct Source {
    std::string text;
    std::string file{story_file};
    std::vector<std::string> settings;

    bool is_script() const { return file != story_file; }
};

Source source_in(Reader& in) {
    Source source;
    source.text = in.text("text").value_or("");
    if (const auto file = in.text("file")) {
        // The name may come from a link, and it goes into commands.
        source.file = scenarios::json::story_name_of(*file) + ".js";
        source.settings = in.text_list("settings");
    }
    return source;
}

OpenStory open_story(const Source& source) {
    scenarios::Scenario story = scenarios::read_scenario(source.text, source.file);
    scenarios::apply_settings(story, source.settings);
    std::string file = source.is_script() ? source.file : story.name + ".json";
    return {std::move(story), std::move(file), source.settings};
}

Json error_json(const std::string& message) { return {{"message", message}}; }

Json error_json(const BadInput& error, const Source& source) {
    // The editor cannot point to an error outside its text, such as in a setting.
    const scenarios::Place& place = error.place();
    if (place.file != source.file)
        return error_json((place.file.empty() ? "" : text(place) + ": ") + error.message());
    return {{"message", error.message()},
            {"line", place.line},
            {"column", place.column},
            {"pointer", source.is_script() ? "" : place.pointer}};
}

Json settings_json(const scenarios::Scenario& story) {
    return reports::json_list(explore::knobs_of(story), [](const explore::Knob& knob) {
        return Json{{"path", knob.path},
                    {"value", knob.value},
                    {"words", std::vector<std::string>(knob.words.begin(), knob.words.end())}};
    });
}

/// Validates a story. The result has the parsed JSON even if the story is invalid, so that the page
/// can still show its steps. For a script, it has the defaults even if a setting is invalid.
Json check(const Source& source) {
    Json result = source.is_script()
                      ? Json{{"file", source.file}}
                      : Json{{"json", print(scenarios::json::parse(source.text, story_file))}};
    try {
        scenarios::Scenario story = scenarios::read_scenario(source.text, source.file);
        result.add("name", story.name);
        if (source.is_script()) {
            result.add("about", story.story);
            result.add("defaults", settings_json(story));
            result.add("warnings", outline_of(story).warnings);
            scenarios::apply_settings(story, source.settings);
            result.add("settings", settings_json(story));
        }
        Json promises = Json::list();
        for (const properties::PromiseInfo& each : system_of(story).promises())
            if (explore::expected_of(story, each.name) != explore::Expected::nothing)
                promises.add(each.promise);
        result.add("promises", promises);
        result.add("ignored", system_of(story).ignored_keys(story));
    } catch (const BadInput& error) {
        result.add("mistake", error_json(error, source));
    }
    return result;
}

TrialChoice trial_in(Reader& in) {
    TrialChoice choice{.settings = in.text_list("set")};
    const std::string seed = in.text("seed").value_or("1");
    const char* const end = seed.data() + seed.size();
    const auto [rest, error] = std::from_chars(seed.data(), end, choice.seed);
    if (error != std::errc{} || rest != end) refuse(seed, "seed; allowed is a whole number from 0");
    return choice;
}

std::vector<scenarios::FaultVariant> kinds_in(Reader& in) {
    std::vector<scenarios::FaultVariant> kinds;
    for (const std::string& name : in.text_list("only")) {
        const auto kind = scenarios::find_variant(name);
        if (!kind) refuse(name, "kind of fault");
        kinds.push_back(*kind);
    }
    return kinds;
}

Json dispatch(Reader& in, const Source& source, const Progress& progress) {
    const std::string verb = in.text("do").value_or("");
    if (verb == "list") return catalogue();
    if (verb == "open") return {{"text", included_story(in.text("name").value_or(""))}};
    if (verb == "check") return check(source);
    if (verb == "set")
        return {{"text", scenarios::text_with_settings(source.text, in.text_list("set"))}};
    const OpenStory story = open_story(source);
    if (verb == "run") return run_seeds(story, progress);
    if (verb == "prove") return prove(story, kinds_in(in), progress);
    if (verb == "crash")
        return crash_trial(story.story, in.text("line").value_or(""),
                           in.text("side") == "after" ? "after" : "before");
    if (verb == "replay") return replay(story, trial_in(in));
    if (verb != "explain") refuse(verb, "request");
    bool gives_hints = true;
    in.boolean("hints", gives_hints);
    return explain(story, trial_in(in), in.text("promise"), gives_hints, progress);
}

}  // namespace

std::string answer(std::string_view request, const Progress& progress) {
    Json error;
    Source source;
    try {
        const std::string file = "the request";
        const scenarios::json::Value root = scenarios::json::parse(request, file);
        Reader in(file, root);
        source = source_in(in);
        return dispatch(in, source, progress).text();
    } catch (const BadInput& bad) {
        error = error_json(bad, source);
    } catch (const sim::PlanError& bad) {
        error = error_json(fmt::format("fault {} of the plan: {}", bad.fault() + 1, bad.what()));
    } catch (const std::bad_alloc&) {
        error = error_json(
            "this story needs more memory than the page has; save it and use redeliver run");
    } catch (const std::exception& failure) {
        error = error_json(std::string("the simulator itself failed: ") + failure.what());
    }
    return Json{{"error", error}}.text();
}

}  // namespace redeliver::playground
