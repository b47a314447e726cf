#include "cli/report_files.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>

namespace redeliver::cli {
namespace {

/// Returns the file's content, or an empty string if it is not a readable regular file.
std::string report_text(const std::filesystem::path& file) {
    std::error_code ignored;
    if (!is_regular_file(symlink_status(file, ignored))) return {};
    std::ostringstream text;
    text << std::ifstream(file, std::ios::binary).rdbuf();
    return std::move(text).str();
}

bool has_any(std::string_view text, std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(
        parts, [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

bool is_own_page(std::string_view text) {
    return text.starts_with("<!doctype html>\n") &&
           has_any(text, {R"(<main id="page" class="overview">)",
                          R"(<span class="brand">redeliver</span>)"}) &&
           has_any(text, {"'unsafe-inline'; script-src 'unsafe-inline'; img-src data:\">\n"});
}

bool is_own_document(std::string_view text) {
    const auto has_keys = [&](const std::string& first, const std::string& other) {
        return text.starts_with("{\n  \"" + first + "\": ") &&
               has_any(text, {"\n  \"" + other + "\": "});
    };
    return has_keys("as_expected", "stories") || has_keys("as_expected", "counted_seeds") ||
           ((has_keys("outcome", "stories") || has_keys("story", "strategy")) &&
            has_any(text, {"\"fingerprint\": "}));
}

constexpr std::string_view suite_of_test = "<testsuites>\n  <testsuite name=\"redeliver test";

bool is_own_junit(std::string_view text) {
    return has_any(text, {suite_of_test}) ||
           (has_any(text, {"<testsuites>\n  <testsuite name="}) &&
            has_any(text, {"\n      <property name=\"fingerprint\" value="}) &&
            has_any(text, {"\n      <property name=\"build\" value="}));
}

bool is_own_summary(std::string_view text) {
    return text.starts_with("## ") && text.ends_with("```\n") &&
           has_any(text, {"\n### Run it again\n\n```", "\n### See it again\n\n```"});
}

bool is_own_annotations(std::string_view text) {
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);)
        if (!line.starts_with("::") ||
            !has_any(line, {"title=redeliver", "title=FAIL%3A", "title=UNPROVEN%3A", "%2C seed "}))
            return false;
    return !text.empty();
}

struct ReportKind {
    std::string_view name;
    bool (*is_own)(std::string_view text);
};

constexpr auto report_kinds = std::to_array<ReportKind>({{"report.html", is_own_page},
                                                         {"report.json", is_own_document},
                                                         {"junit.xml", is_own_junit},
                                                         {"summary.md", is_own_summary},
                                                         {"annotations.txt", is_own_annotations}});

std::vector<std::filesystem::path> reports_directly_in(const std::filesystem::path& folder) {
    std::vector<std::filesystem::path> files;
    for (const ReportKind& kind : report_kinds)
        if (is_own_report(folder / kind.name)) files.push_back(folder / kind.name);
    return files;
}

}  // namespace

bool is_own_report(const std::filesystem::path& file) {
    const auto* const kind =
        std::ranges::find(report_kinds, file.filename().string(), &ReportKind::name);
    return kind != report_kinds.end() && kind->is_own(report_text(file));
}

bool has_reports_of_test(const std::filesystem::path& folder) {
    return has_any(report_text(folder / "junit.xml"), {suite_of_test});
}

std::vector<std::filesystem::path> own_reports_in(const std::filesystem::path& folder) {
    std::vector<std::filesystem::path> files = reports_directly_in(folder);
    const std::string page = report_text(folder / "report.html");
    if (!is_own_page(page)) return files;
    std::error_code failure;
    for (std::filesystem::directory_iterator each(folder, failure), end; !failure && each != end;
         each.increment(failure)) {
        const std::string link = "href=\"" + each->path().filename().string() + "/report.html";
        if (std::error_code ignored; each->is_symlink(ignored) || !has_any(page, {link})) continue;
        // Skip a subfolder whose only report is its page. Such a page shows a single finding, and
        // stays valid for the case file next to it.
        if (const auto inner = reports_directly_in(each->path()); inner.size() > 1)
            files.insert(files.end(), inner.begin(), inner.end());
    }
    return files;
}

}  // namespace redeliver::cli
