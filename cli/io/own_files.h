#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

/// Writes and removes files in an output folder, which may also hold the files of the user and of
/// other tools. Those use names such as `junit.xml` too, so the content decides whose a file is.
namespace redeliver::cli {

/// Whether this or an earlier release of redeliver wrote `file`. False for a symlink.
bool is_own_file(const std::filesystem::path& file);

/// Whether `file` is a `report.json` that redeliver wrote.
bool is_own_report(const std::filesystem::path& file);

/// Whether `file` is one of redeliver's own, and contains `text`.
bool is_own_file_with(const std::filesystem::path& file, std::string_view text);

/// Whether writing to `file` would destroy something that redeliver did not write. False for an
/// empty file, such as one from `mktemp`.
bool is_foreign_file(const std::filesystem::path& file);

/// Throws UsageError if `file` is foreign. Call this before long work whose result goes there.
void refuse_foreign_file(const std::filesystem::path& file);

/// Like write_file(), but throws OutputError if `file` is foreign. is_own_file() must recognise
/// `text`, or the next run cannot replace it.
void write_output(const std::filesystem::path& file, std::string_view text);

/// Removes `file` if redeliver wrote it. Returns false if such a file is still there.
bool remove_output(const std::filesystem::path& file);

// Attachments are the workers' logs and the copies of an application's files. They can hold
// anything, so their folder has a hidden file with their checksums.

inline constexpr std::string_view changed_files_folder = "changed-files";

/// Writes `files`, whose names are relative to `folder`, and returns their paths by name. Replaces
/// nothing: if another file has the name `a.log`, the attachment becomes `a.2.log`.
std::map<std::string, std::filesystem::path> write_attachments(
    const std::filesystem::path& folder, const std::map<std::string, std::string>& files);

/// Copies a regular file, and returns the path of the copy. Returns nullopt after any error.
std::optional<std::filesystem::path> copy_attachment(const std::filesystem::path& source,
                                                     const std::filesystem::path& folder,
                                                     const std::filesystem::path& name);

/// Removes the attachments in `folder`, except those that somebody has edited.
void remove_attachments(const std::filesystem::path& folder);

}  // namespace redeliver::cli
