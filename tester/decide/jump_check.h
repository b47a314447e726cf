#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tester/durations.h"

namespace redeliver::tester {

/// Something that an idle service does, and that a jump may have provoked.
struct Symptom {
    /// `a process of web exits`
    std::string text = {};
    /// It has come only after jumps that made timers late.
    bool is_suspect = false;
};
/// By a key that is the same for each occurrence.
using Symptoms = std::map<std::string, Symptom>;

/// Finds out how far jumps may pass an application's timers, by watching it while it is idle.
///
/// The first watch has no limit. If it shows suspect symptoms, a control with harmless jumps
/// follows. If that lacks some of them, jumps have provoked them, and a third watch tries a
/// moderate limit.
class JumpCheck {
public:
    bool is_done() const { return stage_ == Stage::done; }
    /// The longest jump that may pass a timer.
    std::optional<Milliseconds> limit() const { return limit_; }
    /// For the user. Empty if there is no limit.
    std::string note() const;

    /// Takes the symptoms of the current watch so far. Returns whether the watch must begin again
    /// with fresh processes.
    bool needs_new_watch(const Symptoms& seen, bool is_complete);

private:
    enum class Stage : std::uint8_t { unlimited, control, moderate, done };

    Stage stage_ = Stage::unlimited;
    std::optional<Milliseconds> limit_;
    Symptoms suspects_;
};

}  // namespace redeliver::tester
