#pragma once

#include <string>
#include <string_view>

#include "explore/trial/trial.h"

namespace redeliver::explore {

/// Detects a change that keeps a promise only by not doing the work.
/// A valid fix may skip a write that is stale, repeated, or would break a promise. So this check
/// sends a few healthy messages of one session, without faults, each after the previous one has
/// settled. Nothing is stale or repeated in such a trial. If the unchanged system needs no fix
/// there, the change has no reason to skip anything.
/// For example, "set the status only from new" ignores the second message, and is detected. "Update
/// only if newer" skips nothing here. "Take only if there is enough" skips only in a trial that
/// oversold without the change.
/// Returns a clause that describes the dropped work. It is empty if no work is dropped, or if the
/// system does not list its effects.
std::string work_dropped_by(TrialRunner& runner, const Scenario& story, const std::string& setting,
                            std::string_view promise);

}  // namespace redeliver::explore
