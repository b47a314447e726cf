#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

#include "cli/io/output.h"
#include "cli/io/streams.h"
#include "explore/trial/trial.h"
#include "reports/text/look.h"

namespace redeliver::cli {

/// So many seconds as somebody who waits wants to know them: `40 s`, `12 min`, `31 h`, `2 days`.
std::string waiting_time(double seconds);

/// One line that says how far a run has come, written again and again; nothing at all unless
/// somebody watches.
class Progress {
public:
    enum class Watched : std::uint8_t { no, yes };

    /// `trials` is how many there will be; 0 when nobody knows.
    Progress(Watched watched, std::uint64_t trials, const reports::Look& look, Output& out);

    /// A story begins, of which `done` trials are counted from 0 again.
    void begin(std::string_view story);
    void update(std::uint64_t done_of_story);
    /// How far a trial is, which is shown once it takes long. From any thread.
    void attend(const explore::Whereabouts& trial);
    /// Something else than trials is going on, and may go on for about so many seconds. The first
    /// call is shown at once: the line before it is no longer true.
    void explain(std::string_view story, std::chrono::duration<double> left);
    /// The story is over; takes the line away.
    void end(std::uint64_t trials_of_story);

private:
    using Clock = std::chrono::steady_clock;
    /// The last that a thread told of its trial.
    struct UnderWay {
        Clock::time_point began;
        Clock::time_point told;
        explore::Whereabouts where;
    };

    bool is_due();
    void show(const std::string& text);
    std::string text() const;
    std::string long_trial() const;

    Watched watched_;
    std::uint64_t trials_;
    reports::Look look_;
    Output& out_;
    std::mutex mutex_;
    std::uint64_t done_ = 0;
    std::uint64_t done_of_story_ = 0;
    std::map<std::thread::id, UnderWay> under_way_;
    std::string story_;
    bool is_explaining_ = false;
    Clock::time_point began_ = Clock::now();
    Clock::time_point shown_ = began_;
};

/// While one lives, whoever watches sees where a trial of this runner is that takes long.
class WatchedTrial {
public:
    WatchedTrial(explore::TrialRunner& runner, std::string_view what, Streams& streams);
    ~WatchedTrial();
    WatchedTrial(const WatchedTrial&) = delete;
    WatchedTrial& operator=(const WatchedTrial&) = delete;

private:
    explore::TrialRunner& runner_;
    Progress progress_;
};

}  // namespace redeliver::cli
