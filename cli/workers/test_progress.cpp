#include "cli/workers/test_progress.h"

#include <utility>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/evidence/record.h"

namespace redeliver::cli {

void TestProgress::show(std::string_view waiting_for) {
    using namespace std::chrono_literals;
    const Clock::time_point now = Clock::now();
    // The text may end with its progress in parentheses. A change in that part is not a new wait.
    const auto subject = [](std::string_view text) { return text.substr(0, text.find(" (")); };
    if (subject(waiting_for) != subject(waiting_for_)) waiting_since_ = now;
    waiting_for_ = waiting_for;
    if (now - shown_ < (streams_.err_is_terminal ? 200ms : 10'000ms)) return;
    shown_ = now;
    std::string text = fmt::format("progress   {:.0f} s, {}", seconds(), stage_);
    if (time_left_ >= 1s)
        text += fmt::format(", about {} left",
                            tester::time_text(std::chrono::ceil<std::chrono::seconds>(time_left_)));
    // On a terminal, short waits would only flicker.
    if (!waiting_for_.empty() && (!streams_.err_is_terminal || now - waiting_since_ > 1s))
        text += ", waiting for " + scenarios::printable(waiting_for_);
    is_on_screen_ = streams_.err_is_terminal;
    // Truncate to the terminal's width, because a line that wraps cannot be erased.
    streams_.err.print(is_on_screen_ ? "\r" + text.substr(0, streams_.err_look.width - 1) + "\x1b[K"
                                     : text + "\n");
    streams_.err.flush();
}

void TestProgress::erase() {
    if (!std::exchange(is_on_screen_, false)) return;
    streams_.err.print("\r\x1b[K");
    streams_.err.flush();
}

double TestProgress::seconds() const {
    return std::chrono::duration<double>(Clock::now() - began_).count();
}

}  // namespace redeliver::cli
