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
/// The first watch has no limit. If it shows suspect symptoms, the second has a moderate limit.
/// Only for symptoms that are still there does a control with harmless jumps follow, because that
/// is the slowest watch. Jumps have provoked each symptom that a watch with shorter ones lacks.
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
    enum class Stage : std::uint8_t { unlimited, moderate, control, done };

    Stage stage_ = Stage::unlimited;
    std::optional<Milliseconds> limit_;
    /// The symptoms that every watch so far has shown.
    Symptoms suspects_;
    /// The text of a symptom that the limit prevents.
    std::string provoked_;
};

}  // namespace redeliver::tester
