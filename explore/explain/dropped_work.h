#pragma once

#include <string>
#include <string_view>

#include "explore/trial/trial.h"

namespace redeliver::scenarios {

/// Finds a change that keeps a promise by not doing the work.
///
/// A fix may skip a write that is stale, repeated, or the very one that breaks a promise. So this
/// sends a few healthy messages of one session, without faults, each after the one before has
/// settled. Nothing is stale or repeated then. If the unchanged system needs no fix in that trial,
/// the change has no reason to skip anything.
///
/// For example, "set the status only from new" ignores the second message, and is found. "Update
/// only if newer" skips nothing here. "Take only if there is enough" skips only in a trial that
/// oversold before.
///
/// Returns a clause about the dropped work. It is empty if there is none, or if the system does not
/// list its effects.
std::string work_dropped_by(TrialRunner& runner, const Scenario& story, const std::string& setting,
                            std::string_view promise);

}  // namespace redeliver::scenarios
