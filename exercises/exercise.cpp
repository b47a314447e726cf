#include "exercises/exercise.h"

#include <algorithm>
#include <array>

#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"
#include "sim/ensure.h"

namespace redeliver::exercises {

using scenarios::json::Reader;
using scenarios::json::Value;

namespace {

Part read_part(const std::string& file, const Value& object) {
    Reader reader(file, object);
    reader.require({"text", "checks"});
    Part part{.name = reader.text("name").value_or(""), .text = reader.text("text").value_or("")};
    reader.number("points", part.points, {.least = 1, .most = 100});
    if (const Value* const checks = reader.take("checks")) part.checks = checks->children;
    reader.finish();
    sim::ensure(!part.checks.empty(), "every part of an exercise has a check");
    return part;
}

Exercise read_exercise(const scenarios::EmbeddedFile& embedded) {
    const std::string file = std::string(embedded.name) + ".json";
    const Value root = scenarios::json::parse(embedded.text, file);
    Reader reader(file, root);
    reader.require({"exercise", "title", "task", "grading", "parts"});
    std::uint64_t version = 1;
    reader.number("exercise", version, {.least = 1, .most = 1});
    Exercise exercise{.name = std::string(embedded.name),
                      .title = reader.text("title").value_or(""),
                      .task = reader.text_list("task"),
                      .may_change = reader.text_list("may_change")};
    if (const Value* const story = reader.take("story")) {
        exercise.story = scenarios::json::object_value();
        exercise.story->children.push_back(
            {.kind = Value::Kind::text, .key = "name", .text = exercise.name});
        merge(*exercise.story, *story);
    }
    if (const Value* const files = reader.take("script"))
        exercise.script = {code_file(files->find("starter")->text),
                           code_file(files->find("grader")->text)};
    if (const Value* const grading = reader.take("grading")) exercise.grading = *grading;
    if (const Value* const keeps = reader.take("keeps")) exercise.keeps = read_part(file, *keeps);
    if (const Value* const parts = reader.take("parts"))
        for (const Value& part : parts->children) exercise.parts.push_back(read_part(file, part));
    reader.finish();
    return exercise;
}

}  // namespace

std::uint64_t Exercise::points() const {
    std::uint64_t sum = 0;
    for (const Part& part : parts) sum += part.points;
    return sum;
}

std::span<const Language> languages() {
    static constexpr std::array all = {
        // A virtual environment is often part of a checkout, so this asks for its base.
        Language{.name = "python",
                 .ending = ".py",
                 .interpreter = "python3",
                 .prints_own_path = "-ISc 'import sys; print(sys._base_executable)'"},
        Language{.name = "node",
                 .ending = ".mjs",
                 .interpreter = "node",
                 .prints_own_path = "-p process.execPath"}};
    return all;
}

const std::vector<Exercise>& all_exercises() {
    static const std::vector<Exercise> all = [] {
        std::vector<Exercise> exercises;
        for (const scenarios::EmbeddedFile& file : scenarios::embedded_exercises())
            if (!file.name.contains('.')) exercises.push_back(read_exercise(file));
        return exercises;
    }();
    return all;
}

const Exercise* find_exercise(std::string_view name) {
    const auto found = std::ranges::find(all_exercises(), name, &Exercise::name);
    return found == all_exercises().end() ? nullptr : &*found;
}

std::string_view code_file(std::string_view name) {
    const auto files = scenarios::embedded_exercises();
    const auto found = std::ranges::find(files, name, &scenarios::EmbeddedFile::name);
    sim::ensure(found != files.end(), "every language has its client and its starters");
    return found->text;
}

void merge(Value& object, const Value& changes) {
    for (const Value& change : changes.children) {
        const auto old = std::ranges::find(object.children, change.key, &Value::key);
        if (old == object.children.end())
            object.children.push_back(change);
        else if (old->kind == Value::Kind::object && change.kind == Value::Kind::object)
            merge(*old, change);
        else
            *old = change;
    }
}

const Value* setting_in(const Value& story, std::string_view path) {
    const Value* const system = story.find("system");
    if (system == nullptr) return nullptr;
    // Kafka's settings have dots in their names. The others are nested.
    if (const Value* const flat = system->find(path)) return flat;
    const Value* found = system;
    while (found != nullptr && !path.empty()) {
        const std::size_t dot = std::min(path.find('.'), path.size());
        found = found->find(path.substr(0, dot));
        path.remove_prefix(std::min(dot + 1, path.size()));
    }
    return found;
}

}  // namespace redeliver::exercises
