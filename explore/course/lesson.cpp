#include "explore/course/lesson.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <fmt/format.h>

#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"

namespace redeliver::explore {
namespace {

using scenarios::json::Reader;
using scenarios::json::Value;

/// Each combination of a lesson's switches needs a trial for each crash point, and all of them go
/// into one page.
constexpr std::size_t most_combinations = 24;
constexpr std::size_t most_slider_values = 24;
/// The newest format version of lesson files, and of course.json. Each version only added members,
/// so no file needs a migration.
constexpr std::uint32_t newest_version = 4;
constexpr std::uint32_t most_minutes = 120;
constexpr std::array<std::string_view, 3> processes_with_code = {"worker", "gateway", "relay"};

/// An object in a lesson file.
class Section {
public:
    Section(const std::string& file, const Value& value, std::string pointer = {})
        : in(file, value, pointer), file_(file), pointer_(std::move(pointer)) {}

    std::string text(std::string_view key) {
        in.require({key});
        return in.text(key).value_or("");
    }

    std::vector<std::string> texts(std::string_view key, std::size_t least, std::size_t most) {
        std::vector<std::string> list = in.text_list(key);
        if (list.size() < least || list.size() > most)
            in.reject(
                key, fmt::format("found {} texts, allowed are {} to {}", list.size(), least, most));
        return list;
    }

    void object(std::string_view key, const std::function<void(Section&)>& read) {
        if (const Value* const value = in.take(key))
            visit(*value, fmt::format("{}/{}", pointer_, key), read);
    }

    void each_object(std::string_view key, const std::function<void(Section&)>& read) {
        const Value* const list = in.take(key);
        if (list == nullptr) return;
        if (list->kind != Value::Kind::list)
            in.reject(key, fmt::format("found {}, allowed is a list", describe(*list)));
        for (std::size_t i = 0; i < list->children.size(); ++i)
            visit(list->children[i], fmt::format("{}/{}/{}", pointer_, key, i), read);
    }

    Reader in;

private:
    void visit(const Value& value, std::string pointer,
               const std::function<void(Section&)>& read) const {
        Section inner(file_, value, std::move(pointer));
        read(inner);
        inner.in.finish();
    }

    const std::string& file_;
    std::string pointer_;
};

void read_predict(Section& section, Lesson::Predict& predict) {
    constexpr std::size_t most_answers = 6;
    predict.setup = section.text("setup");
    predict.question = section.text("question");
    predict.answers = section.texts("answers", 2, most_answers);
    section.in.number("correct", predict.correct, {1, predict.answers.size()});
    section.in.require({"correct"});
    predict.explanation = section.text("explanation");
}

void read_watch(Section& section, Lesson& lesson) {
    if (!lesson.goal) lesson.watch_text = section.text("text");
    section.in.text_list("tables");
    lesson.hidden_nodes = section.in.text_list("hide");
    lesson.shown_code = section.in.text_list("code");
    for (const std::string& name : lesson.shown_code)
        if (std::ranges::count(processes_with_code, name) == 0)
            section.in.reject(
                "code", fmt::format("found '{}', allowed are 'worker', 'gateway', 'relay'", name));
}

void read_goal(Section& section, Lesson& lesson) {
    const Lesson::Goal& goal =
        lesson.goal.emplace(Lesson::Goal{section.in.text("breaks"), section.in.text("survives")});
    section.text("hint");
    if (goal.breaks.has_value() == goal.survives.has_value())
        section.in.reject("", fmt::format("found {}, allowed is either 'breaks' or 'survives'",
                                          goal.breaks ? "both" : "neither"));
    if (goal.breaks && std::ranges::count(lesson.promises, *goal.breaks) == 0)
        section.in.reject("breaks",
                          fmt::format("found '{}', allowed is one of 'promises'", *goal.breaks));
}

/// Validates `opening`, the animation before a lesson's question. Nothing is stored, because the
/// web page reads it from the lesson's JSON.
void check_opening(Section& section) {
    constexpr std::size_t most_stops = 5;
    section.text("text");
    section.texts("stops", 2, most_stops);
}

void read_switch(Section& section, Lesson::Switch& result) {
    result.label = section.text("label");
    section.each_object("options", [&](Section& option) {
        result.options.push_back({option.text("label"), option.in.text_list("set")});
        if (result.options.size() == 1 && !result.options.front().settings.empty())
            option.in.reject("set", "the first option is the watched trial, so it sets nothing");
    });
    if (result.options.size() < 2)
        section.in.reject("options", "found fewer than 2 options, allowed are 2 or more");
}

void read_break(Section& section, Lesson& lesson) {
    lesson.break_text = section.text("text");
    lesson.crash = section.in.text("crash");
    std::size_t combinations = 1;
    section.each_object("switches", [&](Section& each) {
        read_switch(each, lesson.switches.emplace_back());
        combinations *= lesson.switches.back().options.size();
        if (combinations > most_combinations)
            section.in.reject("switches", fmt::format("found more than {} combinations of "
                                                      "options, which is the limit",
                                                      most_combinations));
    });
    section.object("slider", [&](Section& slider) {
        lesson.slider = {slider.text("label"), slider.text("setting"),
                         slider.texts("values", 2, most_slider_values)};
    });
}

void read_prove(Section& section, Lesson& lesson) {
    Lesson::Prove& prove = lesson.prove;
    prove.text = section.text("text");
    prove.story = section.in.text("story").value_or(lesson.story);
    prove.settings = section.in.text_list("set");
    prove.holds = section.in.text_list("holds");
    if (prove.holds.empty()) prove.holds = lesson.promises;
    prove.reaches = section.in.text_list("reaches");
    for (const std::string& name : section.in.text_list("only")) {
        const auto variant = scenarios::find_variant(name);
        if (!variant)
            section.in.reject("only", fmt::format("found '{}', allowed are the kinds of fault that "
                                                  "'redeliver explore --help' lists",
                                                  name));
        prove.only.push_back(variant.value());
    }
}

/// Validates the members that only the web pages use. They are read from the lesson's JSON.
void check_page_members(Section& top) {
    std::uint32_t minutes = 0;
    top.in.number("route_minutes", minutes, {1, most_minutes});
    for (const std::string_view key : {"draws_lag", "lists_promises"}) {
        bool is_on = false;
        top.in.boolean(key, is_on);
    }
}

void read_wording(Section& section, Lesson& lesson) {
    const std::string promise = section.text("promise");
    // Skip this check if a lesson lacks `prove`. That error is reported later, and is more useful.
    if ((lesson.goal || lesson.document.find("prove") != nullptr) &&
        std::ranges::count(lesson.promises, promise) == 0 &&
        std::ranges::count(lesson.prove.holds, promise) == 0)
        section.in.reject(
            "promise", fmt::format("found '{}', allowed is one of 'promises' or 'holds'", promise));
    lesson.wording.push_back({.promise = promise,
                              .label = section.text("label"),
                              .harm = section.in.text("harm").value_or(""),
                              .when = section.in.text("when").value_or("")});
    section.in.text("table");
}

}  // namespace

Lesson read_lesson(std::string_view text, const std::string& file) {
    constexpr std::size_t most_promises = 20;
    Lesson lesson;
    lesson.file = file;
    lesson.document = scenarios::json::parse(text, file);
    Section top(file, lesson.document);
    if (lesson.document.find("lesson") == nullptr && lesson.document.find("watch") == nullptr)
        top.in.reject("", "key 'lesson' is missing, so this is no lesson file");
    std::uint32_t version = 0;
    top.in.number("lesson", version, {1, newest_version});
    top.in.name("name", lesson.name);
    if (lesson.name == "index") top.in.reject("name", "'index' is taken by the list of lessons");
    lesson.title = top.text("title");
    lesson.story = top.text("story");
    lesson.settings = top.in.text_list("set");
    lesson.promises = top.texts("promises", 1, most_promises);
    lesson.breaks = top.in.text("breaks");
    if (lesson.breaks && std::ranges::count(lesson.promises, *lesson.breaks) == 0)
        top.in.reject("breaks",
                      fmt::format("found '{}', allowed is one of 'promises'", *lesson.breaks));
    top.in.boolean("counts_as_twice", lesson.is_break_a_duplicate);
    const bool is_challenge = lesson.document.find("goal") != nullptr;
    if (is_challenge) {
        top.object("goal", [&](Section& section) { read_goal(section, lesson); });
    } else {
        lesson.chapter = top.text("chapter");
        top.object("predict", [&](Section& section) { read_predict(section, lesson.predict); });
        top.object("prove", [&](Section& section) { read_prove(section, lesson); });
    }
    top.object("watch", [&](Section& section) { read_watch(section, lesson); });
    top.object("break", [&](Section& section) { read_break(section, lesson); });
    if (lesson.shown_code.empty()) {
        const bool has_code =
            std::ranges::count(processes_with_code, lesson.crash.value_or("")) > 0;
        lesson.shown_code = {has_code ? lesson.crash.value() : "worker"};
    }
    lesson.takeaway = top.text("takeaway");
    check_page_members(top);
    top.each_object("wording", [&](Section& section) { read_wording(section, lesson); });
    if (!is_challenge) top.object("opening", check_opening);
    top.in.require({"name", "watch", "break"});
    if (!is_challenge) top.in.require({"predict", "prove"});
    top.in.finish();
    return lesson;
}

bool Lesson::hides(std::string_view node) const {
    return std::ranges::any_of(hidden_nodes, [node](const std::string& hidden) {
        return node == hidden || node.starts_with(hidden + "-");
    });
}

std::string CourseWords::word(const std::string& key) const {
    const auto found = words.find(key);
    return found == words.end() ? key : found->second;
}

CourseWords read_course_words(std::string_view text, const std::string& file,
                              CourseWords defaults) {
    const Value document = scenarios::json::parse(text, file);
    Section top(file, document);
    std::uint32_t version = 0;
    top.in.number("course", version, {1, newest_version});
    CourseWords course = std::move(defaults);
    course.title = top.in.text("title").value_or(course.title);
    course.intro = top.in.text("intro").value_or(course.intro);
    course.language = top.in.text("language").value_or(course.language);
    top.object("words", [&](Section& section) {
        if (course.words.empty())
            for (const Value& word : document.find("words")->children) course.words[word.key];
        for (auto& [key, word] : course.words) word = section.in.text(key).value_or(word);
    });
    course.exercises.clear();
    top.each_object("exercises", [&](Section& section) {
        course.exercises.push_back({.name = section.text("name")});
        section.in.require({"route_minutes"});
        section.in.number("route_minutes", course.exercises.back().minutes, {1, most_minutes});
    });
    top.in.finish();
    return course;
}

}  // namespace redeliver::explore
