#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

#include "cli/io/streams.h"

namespace redeliver::cli {

/// Shows on standard error that `redeliver test` is alive. On a terminal that is one line, which is
/// rewritten. In a log it is a new line every ten seconds.
class TestProgress {
public:
    explicit TestProgress(Streams& streams) : streams_(streams) {}

    /// Sets the text for the current stage, such as `12 of 35 trials`.
    void set_stage(std::string stage) { stage_ = std::move(stage); }
    /// Pass zero if the remaining time is not known.
    void set_time_left(std::chrono::duration<double> left) { time_left_ = left; }
    /// Prints the progress line if one is due. Cheap enough to call in a polling loop.
    void show(std::string_view waiting_for);
    /// Call before printing anything else.
    void erase();

    double seconds() const;

private:
    using Clock = std::chrono::steady_clock;

    Streams& streams_;
    Clock::time_point began_ = Clock::now();
    Clock::time_point shown_ = began_;
    std::string stage_ = "trials without faults";
    std::chrono::duration<double> time_left_{};
    std::string waiting_for_;
    Clock::time_point waiting_since_ = began_;
    bool is_on_screen_ = false;
};

}  // namespace redeliver::cli
