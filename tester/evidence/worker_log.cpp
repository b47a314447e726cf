#include "tester/evidence/worker_log.h"

#include <algorithm>
#include <array>
#include <mutex>

#include <fmt/format.h>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t half_of_limit = std::size_t{8} << 20U;

/// The main thread saves a finding while the processes of other jobs go on printing.
std::mutex text_mutex;

bool is_stack_frame(std::string_view line) {
    const std::string_view text = line.substr(line.find_first_not_of(" \t"));
    const bool is_indented = text.size() < line.size();
    return line.starts_with('\t') || text.starts_with("Traceback ") ||
           (is_indented &&
            (text.starts_with("at ") || text.starts_with("File \"") || text.starts_with("from ")));
}

}  // namespace

void WorkerLog::append(std::string_view bytes) {
    const std::scoped_lock lock(text_mutex);
    const std::size_t room = std::min(half_of_limit - head_.size(), bytes.size());
    head_ += bytes.substr(0, room);
    tail_ += bytes.substr(room);
    if (tail_.size() <= half_of_limit) return;
    const std::size_t excess = tail_.size() - half_of_limit / 2;
    tail_.erase(0, excess);
    dropped_ += excess;
}

std::string WorkerLog::text() const {
    const std::scoped_lock lock(text_mutex);
    if (dropped_ == 0) return head_ + tail_;
    return fmt::format("{}\n[redeliver dropped {} bytes here: a log keeps 16 MiB]\n{}", head_,
                       dropped_, tail_);
}

std::string WorkerLog::since(std::size_t offset) const {
    if (offset < head_.size()) return head_.substr(offset) + tail_;
    const std::size_t before_tail = head_.size() + dropped_;
    return tail_.substr(std::min(std::max(offset, before_tail) - before_tail, tail_.size()));
}

std::string without_colours(std::string_view text) {
    std::string plain;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text.substr(at).starts_with("\x1b[")) {
            // ECMA-48: parameters, and then one final character.
            for (at += 2; at < text.size() && text[at] >= ' ' && text[at] < '@';) ++at;
        } else if (text.substr(at).starts_with("\x1b]")) {
            at = std::min(text.find_first_of("\a\\\n", at), text.size());
        } else if (text[at] != '\r') {
            plain += text[at];
        }
    }
    return plain;
}

std::vector<std::string> failure_lines(std::string_view output) {
    constexpr std::size_t searched_bytes = 65'536;
    constexpr std::size_t longest_line = 400;
    constexpr std::ptrdiff_t shown = 3;
    if (output.size() > searched_bytes) {
        output.remove_prefix(output.size() - searched_bytes);
        // The first line has lost its start.
        if (const std::size_t end = output.find('\n'); end < output.size() - 1)
            output.remove_prefix(end + 1);
    }
    const std::string plain = without_colours(output);
    std::vector<std::string> lines;
    for (std::size_t at = 0; at < plain.size();) {
        const std::size_t end = std::min(plain.find('\n', at), plain.size());
        std::string line = plain.substr(at, std::min(end - at, longest_line));
        if (end - at > longest_line) line += "...";
        at = end + 1;
        const bool is_empty = line.find_first_not_of(" \t^~{}[]") == std::string::npos;
        if (!is_empty && !is_stack_frame(line) && (lines.empty() || lines.back() != line))
            lines.push_back(std::move(line));
    }
    const auto cause = std::find_if(lines.rbegin(), lines.rend(), names_an_error);
    if (cause != lines.rend() && cause - lines.rbegin() >= shown)
        return {*cause, "...", lines.back()};
    if (std::ssize(lines) > shown) lines.erase(lines.begin(), lines.end() - shown);
    // Source lines of a stack trace add nothing to the cause below them.
    while (lines.size() > 1 && lines.front().starts_with("  ")) lines.erase(lines.begin());
    return lines;
}

bool names_an_error(std::string_view line) {
    // Indented lines are source code or the properties of an error.
    if (line.starts_with(' ')) return false;
    const std::string lower = sim::lower_case(line);
    return std::ranges::any_of(std::array{"error", "exception", "panic:", "fatal", "critical"},
                               [&](const char* word) { return lower.contains(word); });
}

}  // namespace redeliver::tester
