#include "cli/search/repaired_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "cli/io/errors.h"
#include "cli/io/files.h"

namespace redeliver::cli {

namespace {

using Path = std::filesystem::path;

/// Cleanup tries every number up to this one, which is far more than one command saves. It does not
/// stop at a missing number, because the user may have deleted that file.
constexpr int highest_number_to_remove = 99;

Path numbered(Path wanted, int number) {
    if (number == 1) return wanted;
    return wanted.replace_filename(fmt::format("{}-{}.json", wanted.stem().string(), number));
}

Path copy_of(Path story) {
    return story.replace_filename(fmt::format(".{}.saved", story.filename().string()));
}

bool is_plain_file(const Path& path) { return is_regular_file(symlink_status(path)); }

bool has_text(const Path& path, const std::string& text) {
    return is_regular_file(path) && file_size(path) == text.size() &&
           read_file(path.string()) == text;
}

/// Runs `work` and swallows file errors, so that a fix is still printed if its file cannot be read
/// or written.
template <class Work>
void ignoring_file_errors(const Work& work) try {
    work();
} catch (const std::filesystem::filesystem_error&) {
    return;
} catch (const UsageError&) {
    return;
} catch (const OutputError&) {
    return;
}

}  // namespace

std::optional<std::string> save_repaired_story(const Path& wanted, const std::string& text) {
    std::optional<std::string> saved;
    ignoring_file_errors([&] {
        Path path = wanted;
        for (int number = 2; exists(symlink_status(path)); path = numbered(wanted, number++))
            if (has_text(path, text)) {
                saved = path.string();
                return;
            }
        write_file(absolute(path), text);
        saved = path.string();
        write_file(absolute(copy_of(path)), text);
    });
    return saved;
}

void remove_earlier_repaired_stories(const Path& wanted, const std::string& input) {
    ignoring_file_errors([&] {
        std::vector<Path> earlier;
        for (int number = 1; number <= highest_number_to_remove; ++number)
            if (const Path path = numbered(wanted, number); is_plain_file(copy_of(path)))
                earlier.push_back(path);
        std::error_code missing;
        if (std::ranges::any_of(earlier,
                                [&](const Path& each) { return equivalent(each, input, missing); }))
            return;
        for (const Path& path : earlier) {
            if (is_plain_file(path) && has_text(path, read_file(copy_of(path).string())))
                remove(path);
            remove(copy_of(path));
        }
    });
}

}  // namespace redeliver::cli
