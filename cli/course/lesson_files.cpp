#include "cli/course/lesson_files.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "scenarios/json/parse.h"

namespace redeliver::cli {
namespace {

constexpr std::string_view course_file = "course";

explore::CourseWords words_in(const std::optional<std::filesystem::path>& folder) {
    const auto files = scenarios::embedded_lessons();
    const auto built_in = std::ranges::find(files, course_file, &scenarios::EmbeddedFile::name);
    explore::CourseWords words = explore::read_course_words(built_in->text, "course.json");
    std::error_code none;
    if (!folder || !std::filesystem::exists(*folder / "course.json", none)) return words;
    const std::string file = (*folder / "course.json").string();
    return explore::read_course_words(read_file(file), file, std::move(words));
}

std::vector<std::string> lesson_files_in(const std::string& folder) {
    std::vector<std::string> files;
    std::error_code failure;
    for (std::filesystem::directory_iterator each(folder, failure), end; !failure && each != end;
         each.increment(failure)) {
        const std::filesystem::path& path = each->path();
        if (path.extension() == ".json" && path.stem() != course_file &&
            !path.filename().string().starts_with('.'))
            files.push_back(path.string());
    }
    if (failure)
        throw UsageError(fmt::format("--lessons: cannot read {}: {}", folder, failure.message()));
    std::ranges::sort(files);
    return files;
}

void add(reports::Course& course, explore::Lesson lesson) {
    for (const auto* const group : {&course.lessons, &course.challenges}) {
        const auto same = std::ranges::find(*group, lesson.name, &explore::Lesson::name);
        if (same != group->end())
            throw UsageError(fmt::format("{}: found the name '{}', which {} has too", lesson.file,
                                         lesson.name, same->file));
    }
    (lesson.goal ? course.challenges : course.lessons).push_back(std::move(lesson));
}

}  // namespace

reports::Course read_course(const std::optional<std::string>& folder) {
    reports::Course course{words_in(folder), {}};
    if (!folder) {
        for (const scenarios::EmbeddedFile& file : scenarios::embedded_lessons())
            if (file.name != course_file)
                add(course, explore::read_lesson(file.text, fmt::format("{}.json", file.name)));
        return course;
    }
    for (const std::string& file : lesson_files_in(*folder)) {
        const std::string text = read_file(file);
        // Skip JSON files that are not lessons: teachers keep their story files in the same folder.
        const scenarios::json::Value document = scenarios::json::parse(text, file);
        if (document.find("lesson") == nullptr && document.find("predict") == nullptr) continue;
        add(course, explore::read_lesson(text, file));
    }
    if (course.lessons.empty() && course.challenges.empty())
        throw UsageError(fmt::format(
            "--lessons: {0} has no lesson file; 'redeliver course --copy-lessons {0}' writes some",
            *folder));
    return course;
}

reports::Course read_single_lesson(const std::string& file) {
    reports::Course course{words_in(std::filesystem::path(file).parent_path()), {}};
    add(course, explore::read_lesson(read_file(file), file));
    return course;
}

std::string story_argument(const explore::Lesson& lesson, const std::string& story) {
    if (!is_file(story)) return story;
    return (std::filesystem::path(lesson.file).parent_path() / story).string();
}

std::vector<std::string> copy_built_in_lessons(const std::string& folder) {
    const auto files = scenarios::embedded_lessons();
    std::vector<std::string> paths;
    for (const scenarios::EmbeddedFile& file : files) {
        paths.push_back((std::filesystem::path(folder) / file.name).string() + ".json");
        if (std::error_code none; std::filesystem::exists(paths.back(), none))
            throw UsageError(
                fmt::format("--copy-lessons: {} exists; choose an empty folder", paths.back()));
    }
    for (std::size_t i = 0; i < files.size(); ++i) write_file(paths[i], files[i].text);
    return paths;
}

}  // namespace redeliver::cli
