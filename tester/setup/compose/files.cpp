#include "tester/setup/compose/files.h"

#include <algorithm>
#include <fstream>

#include <fmt/format.h>

#include "scenarios/json/as_saved.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/printable.h"
#include "tester/setup/compose/text.h"

namespace redeliver::tester::compose {

std::vector<std::string> default_files(const Path& folder) {
    std::vector<std::string> files;
    for (const char* const infix : {"", ".override"}) {
        const std::size_t before = files.size();
        for (const char* const stem : {"compose", "docker-compose"})
            for (const char* const ending : {"yaml", "yml"}) {
                const Path file = folder / fmt::format("{}{}.{}", stem, infix, ending);
                if (files.size() == before && is_file(file)) files.push_back(file);
            }
        if (files.empty()) break;
    }
    return files;
}

std::optional<std::string> advice_if_compose(const std::string& file) {
    if (!file.ends_with(".yaml") && !file.ends_with(".yml")) return {};
    return advice_for(file);
}

std::string advice_for(const std::string& file) {
    // Without --compose, the override file is read too.
    const std::vector<std::string> found = default_files();
    const bool is_default = !found.empty() && normal(file) == found.front() && !is_file("Procfile");
    return scenarios::printable(
        fmt::format("redeliver runs no containers, so first draft a worker file from {} with: "
                    "redeliver init worker{}",
                    file, is_default ? "" : " --compose " + Text(file).word()));
}

std::string read_text(const Path& file) {
    std::ifstream in;
    if (is_file(file)) in.open(file, std::ios::binary);
    if (!in.is_open()) throw scenarios::BadInput({file}, "found no file that can be read");
    std::string text(most_file_bytes + 1, '\0');
    text.resize(static_cast<std::size_t>(in.read(text.data(), std::ssize(text)).gcount()));
    if (text.size() > most_file_bytes)
        throw scenarios::BadInput({file}, "found a larger file than the 1 MiB that is allowed");
    if (scenarios::json::is_utf16(text))
        throw scenarios::BadInput({file, 1}, "found UTF-16, expected a file saved as UTF-8");
    if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
    if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
    std::erase(text, '\r');
    const std::size_t valid = std::min(scenarios::valid_utf8(text), text.find('\0'));
    if (valid == text.size()) return text;
    const auto line =
        static_cast<std::uint32_t>(1 + std::ranges::count(text.substr(0, valid), '\n'));
    throw scenarios::BadInput({file, line},
                              fmt::format("found the byte {}, expected text saved as UTF-8",
                                          scenarios::printable(text.substr(valid, 1))));
}

bool is_file(const Path& path) {
    std::error_code error;
    return std::filesystem::is_regular_file(path, error);
}

bool is_folder(const Path& path) {
    std::error_code error;
    return std::filesystem::is_directory(path, error);
}

std::vector<Path> entries_of(const Path& folder) {
    std::vector<Path> entries;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(normal(folder), error))
        entries.push_back(normal(entry.path()));
    std::ranges::sort(entries);
    return entries;
}

Path normal(const Path& path) {
    const Path plain = path.lexically_normal();
    if (plain.empty()) return ".";
    return plain.has_filename() ? plain : plain.parent_path();
}

std::vector<std::string> fields_of(std::string_view text, std::string_view separators) {
    std::vector<std::string> fields;
    for (std::size_t start = 0; start < text.size();) {
        const std::size_t end = std::min(text.find_first_of(separators, start), text.size());
        if (end > start) fields.emplace_back(text.substr(start, end - start));
        start = end + 1;
    }
    return fields;
}

}  // namespace redeliver::tester::compose
