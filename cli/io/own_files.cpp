#include "cli/io/own_files.h"

#include <fmt/format.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <memory>
#include <sstream>
#include <vector>

#include "cli/io/checksum.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/output_secrets.h"
#include "reports/campaign/unfinished.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

bool is_file_and_no_link(const fs::path& file) {
    std::error_code ignored;
    return is_regular_file(symlink_status(file, ignored));
}

/// Returns up to 64 MiB of a regular file, or the first bytes of a compressed one, unpacked.
/// Returns an empty string for anything else.
std::string content_of(const fs::path& file) {
    if (!is_file_and_no_link(file)) return {};
    if (file.extension() == ".gz") {
        const std::unique_ptr<::gzFile_s, int (*)(::gzFile)> packed(::gzopen(file.c_str(), "rbe"),
                                                                    ::gzclose);
        std::array<char, 64> head{};
        const int got = packed ? ::gzread(packed.get(), head.data(), head.size()) : 0;
        return {head.data(), static_cast<std::size_t>(std::max(got, 0))};
    }
    std::error_code error;
    const std::uintmax_t size = std::min<std::uintmax_t>(fs::file_size(file, error), 64U << 20U);
    std::string text(error ? 0 : size, '\0');
    std::ifstream in(file, std::ios::binary);
    text.resize(static_cast<std::size_t>(in.read(text.data(), std::ssize(text)).gcount()));
    return text;
}

bool has_any(std::string_view text, std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(parts, [&](std::string_view part) { return text.contains(part); });
}

bool is_own_page(std::string_view text) {
    const bool is_report =
        has_any(text, {R"(<main id="page" class="overview">)",
                       R"(<span class="brand">redeliver</span>)"}) &&
        text.contains("'unsafe-inline'; script-src 'unsafe-inline'; img-src data:\">\n");
    return text.starts_with("<!doctype html>\n") &&
           (is_report || has_any(text, {"Run <code>redeliver lesson</code> to take it in a",
                                        "<title>redeliver playground</title>"}));
}

/// Whether a JSON document starts with the key `first`, and has `other` at its top level.
bool has_keys(std::string_view text, std::string_view first, std::string_view other) {
    return text.starts_with(fmt::format("{{\n  \"{}\": ", first)) &&
           text.contains(fmt::format("\n  \"{}\": ", other));
}

bool is_own_report_document(std::string_view text) {
    return has_keys(text, "as_expected", "stories") ||
           has_keys(text, "as_expected", "counted_seeds") ||
           ((has_keys(text, "outcome", "stories") || has_keys(text, "story", "strategy")) &&
            text.contains("\"fingerprint\": "));
}

bool is_own_document(std::string_view text) {
    const bool is_case =
        has_keys(text, "scenario", "fingerprint") || text.starts_with("{\n  \"worker_case\": ");
    const bool is_of_shard = has_keys(text, "worker_shard", "build") ||
                             has_keys(text, "typed", "findings") ||
                             has_keys(text, "accepted", "survey");
    const bool is_export = text.starts_with(R"({"about":{"trace":)") ||
                           (text.starts_with(R"({"displayTimeUnit":"ms","otherData":{"story":)") &&
                            text.contains(R"("extent":)"));
    return is_case || is_of_shard || is_export || has_keys(text, "story", "without_effect") ||
           is_own_report_document(text);
}

bool is_own_junit(std::string_view text) {
    return text.contains("<testsuites>\n  <testsuite name=\"redeliver ") ||
           (text.contains("<testsuites>\n  <testsuite name=") &&
            text.contains("\n      <property name=\"fingerprint\" value=") &&
            text.contains("\n      <property name=\"build\" value="));
}

bool is_own_summary(std::string_view text) {
    return text.starts_with("## ") &&
           has_any(text, {"\n### Run it again\n\n```", "\n### See it again\n\n```",
                          reports::unfinished_advice}) &&
           (text.ends_with("```\n") || text.starts_with("## redeliver "));
}

bool is_own_annotations(std::string_view text) {
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);)
        if (!line.starts_with("::") ||
            !has_any(line, {"title=redeliver", "title=FAIL%3A", "title=UNPROVEN%3A", "%2C seed "}))
            return false;
    return !text.empty();
}

bool is_own_table(std::string_view text) {
    std::string heading(text.substr(0, text.find('\n')));
    std::erase(heading, '"');
    return has_any(heading,
                   {"seeds,messages,", "time_s,lag", "run,intention,session,content,status,"});
}

bool is_own_picture(std::string_view text) {
    return text.starts_with("<svg ") &&
           text.contains(R"(role="img" font-family="system-ui, 'Segoe UI', Roboto, Helvetica)") &&
           text.contains(R"(fill="#222" stroke-width="1.5">)");
}

bool is_own_diagram(std::string_view text) {
    return text.starts_with("sequenceDiagram\n    %% ") && text.contains("\n    %% showing ");
}

bool is_own_chart(std::string_view text) {
    return text.contains(", seed ") && text.contains("\nDrawn are ");
}

/// A kind of output file: how its name ends, and how its content starts or is recognised.
struct FileKind {
    std::string_view ending;
    std::string_view start = {};
    bool (*is_own)(std::string_view text) = nullptr;
};

constexpr auto file_kinds = std::to_array<FileKind>({
    {.ending = ".html", .is_own = is_own_page},
    {.ending = ".xml", .is_own = is_own_junit},
    {.ending = ".md", .is_own = is_own_summary},
    {.ending = "annotations.txt", .is_own = is_own_annotations},
    {.ending = ".csv", .is_own = is_own_table},
    {.ending = ".svg", .is_own = is_own_picture},
    {.ending = ".mmd", .is_own = is_own_diagram},
    {.ending = "chart.txt", .is_own = is_own_chart},
    {.ending = "sources.txt", .start = "redeliver shard, started "},
    {.ending = ".jsonl", .start = R"({"trace":)"},
    {.ending = ".jsonl.gz", .start = R"({"evidence":)"},
    {.ending = "shiviz.log", .start = R"((?<host>\S+) (?<clock>\{[^}]*\}) (?<event>.*))"},
    {.ending = "course.js", .start = "// An animated picture of one trial, "},
    {.ending = "course.css", .start = "/* The animated picture. "},
});

bool is_own_content(const fs::path& file, std::string_view text) {
    for (const FileKind& kind : file_kinds)
        if (file.native().ends_with(kind.ending) &&
            (kind.is_own != nullptr ? kind.is_own(text) : text.starts_with(kind.start)))
            return true;
    // `explain --out` writes its case under any name.
    return is_own_document(text);
}

std::string foreign_file_message(const fs::path& file) {
    return fmt::format(
        "redeliver did not write {}, and does not replace it; move it, or choose another --out",
        file.string());
}

constexpr std::string_view attachment_list = ".redeliver-files";

std::string bytes_of(const fs::path& file) {
    std::ostringstream text;
    text << std::ifstream(file, std::ios::binary).rdbuf();
    return std::move(text).str();
}

/// Returns the bytes that write_file() stores for `text`.
std::string as_written(const fs::path& name, std::string_view text) {
    return name.extension() == ".gz" ? std::string(text) : output_secrets().masked(text);
}

std::string attachment_line(const fs::path& name, std::string_view text) {
    return fmt::format("{:08x}\n", checksum_of(text, checksum_of(name.native(), 0)));
}

/// Whether release 0.8 or an earlier one, which kept no list, can have written this attachment.
bool has_name_of_attachment(const fs::path& name) {
    if (*name.begin() == changed_files_folder) return true;
    const std::string stem = name.stem().string();
    const std::size_t last = stem.find_last_not_of("0123456789");
    const bool is_of_worker =
        last != std::string::npos && last + 1 < stem.size() && stem[last] == '-';
    return name.extension() == ".log" &&
           (is_of_worker || stem == "publish" || stem == "set-up" || stem == "redis-server");
}

/// Returns the logs in `folder` and everything in `changed-files`, with each folder after its
/// content. Follows no symlinks.
std::vector<fs::path> possible_attachments(const fs::path& folder) {
    std::vector<fs::path> paths;
    std::error_code error;
    for (fs::recursive_directory_iterator each(folder, error), end; !error && each != end;
         each.increment(error)) {
        const bool is_copy = each.depth() > 0 || each->path().filename() == changed_files_folder;
        if (!is_copy) each.disable_recursion_pending();
        if (is_copy || each->path().extension() == ".log") paths.push_back(each->path());
    }
    std::ranges::reverse(paths);
    return paths;
}

}  // namespace

bool is_own_file(const fs::path& file) { return is_own_content(file, content_of(file)); }

bool is_own_report(const fs::path& file) {
    return file.filename() == "report.json" && is_own_report_document(content_of(file));
}

bool is_own_file_with(const fs::path& file, std::string_view text) {
    const std::string content = content_of(file);
    return content.contains(text) && is_own_content(file, content);
}

bool is_foreign_file(const fs::path& file) {
    std::error_code error;
    const fs::file_status status = symlink_status(file, error);
    // A folder is in no danger, because no file can be renamed over it.
    if (!exists(status) || is_directory(status)) return false;
    return !(is_regular_file(status) && fs::file_size(file, error) == 0) && !is_own_file(file);
}

void refuse_foreign_file(const fs::path& file) {
    if (is_foreign_file(file)) throw UsageError(foreign_file_message(file));
}

void write_output(const fs::path& file, std::string_view text) {
    if (is_foreign_file(file)) throw OutputError(foreign_file_message(file));
    write_file(file, text);
}

bool remove_output(const fs::path& file) {
    std::error_code error;
    if (is_own_file(file)) fs::remove(file, error);
    return !error;
}

std::map<std::string, fs::path> write_attachments(const fs::path& folder,
                                                  const std::map<std::string, std::string>& files) {
    std::map<std::string, fs::path> paths;
    std::map<fs::path, std::string_view> to_write;
    std::string list = content_of(folder / attachment_list);
    for (const auto& [wanted, text] : files)
        for (int number = 1; !paths.contains(wanted); ++number) {
            fs::path name = fs::path(wanted).lexically_normal();
            if (number > 1)
                name.replace_extension(fmt::format(".{}{}", number, name.extension().string()));
            if (std::error_code ignored; !exists(symlink_status(folder / name, ignored))) {
                if (!to_write.emplace(folder / name, text).second) continue;
                list += attachment_line(name, as_written(name, text));
            } else if (!is_file_and_no_link(folder / name) ||
                       bytes_of(folder / name) != as_written(name, text)) {
                continue;
            }
            paths[wanted] = folder / name;
        }
    // The list comes first, so that a killed run leaves no attachment that is not on it.
    if (!to_write.empty()) write_file(folder / attachment_list, list);
    for (const auto& [path, text] : to_write) write_file(path, text);
    return paths;
}

std::optional<fs::path> copy_attachment(const fs::path& source, const fs::path& folder,
                                        const fs::path& name) try {
    if (!is_file_and_no_link(source)) return {};
    return write_attachments(folder, {{name.string(), bytes_of(source)}}).begin()->second;
} catch (const OutputError&) {
    return {};
}

void remove_attachments(const fs::path& folder) {
    std::error_code ignored;
    const std::string list = content_of(folder / attachment_list);
    const bool is_of_old_release = list.empty() && is_own_file(folder / "report.html");
    if (list.empty() && !is_of_old_release) return;
    for (const fs::path& path : possible_attachments(folder)) {
        const fs::path name = path.lexically_relative(folder);
        const auto is_ours = [&] {
            return is_of_old_release ? has_name_of_attachment(name)
                                     : list.contains(attachment_line(name, bytes_of(path)));
        };
        // Removing a folder fails unless it is empty.
        if (is_directory(symlink_status(path, ignored)) || (is_file_and_no_link(path) && is_ours()))
            fs::remove(path, ignored);
    }
    fs::remove(folder / attachment_list, ignored);
}

}  // namespace redeliver::cli
