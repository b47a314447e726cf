#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace redeliver::tester {

/// What one worker process printed. Beyond 16 MiB, the middle is dropped.
class WorkerLog {
public:
    explicit WorkerLog(std::string worker) : worker_(std::move(worker)) {}

    const std::string& worker() const { return worker_; }
    void append(std::string_view bytes);
    std::string text() const;
    /// The number of bytes that were ever appended.
    std::size_t size() const { return head_.size() + dropped_ + tail_.size(); }
    /// What was appended after the first `offset` bytes, without any part that was dropped.
    std::string since(std::size_t offset) const;

private:
    std::string worker_;
    std::string head_;
    std::string tail_;
    std::size_t dropped_ = 0;
};

/// The text without the escape sequences that colour it on a terminal.
std::string without_colours(std::string_view text);

/// The few lines of a failed program's output that a person needs first: the line that names the
/// cause, and the last lines. Python prints the cause below the stack; Node, Ruby, Java and Go
/// print it above.
std::vector<std::string> failure_lines(std::string_view output);

/// Whether a line of a program's output names an error. Stack frames do not.
bool names_an_error(std::string_view line);

}  // namespace redeliver::tester
