#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester::compose {

using Path = std::filesystem::path;

/// The limit for each compose file, Dockerfile and env file.
inline constexpr std::size_t most_file_bytes = 1U << 20;

/// The compose file of a folder and then its override file, as Compose finds them. May be empty.
std::vector<std::string> default_files(const Path& folder = {});

/// The error for a YAML file where `redeliver test` expects another file. Nothing for other names.
std::optional<std::string> advice_if_compose(const std::string& file);
/// Says how to get from this compose file to a test.
std::string advice_for(const std::string& file);

/// UTF-8 without a byte order mark, and with LF for CRLF. Throws scenarios::BadInput.
std::string read_text(const Path& file);

bool is_file(const Path& path);
bool is_folder(const Path& path);
/// Sorted, and empty if the folder cannot be read.
std::vector<Path> entries_of(const Path& folder);
/// `api` for `./api/`, and `.` for the empty path.
Path normal(const Path& path);
/// Splits at each of the separators, and drops empty fields.
std::vector<std::string> fields_of(std::string_view text, std::string_view separators);

}  // namespace redeliver::tester::compose
