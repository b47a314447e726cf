#pragma once

#include <string>
#include <vector>

#include "tester/findings/windows.h"

/// Decides which windows are one finding. Other faults mostly reach the damage that the kills have
/// shown already, and a reader needs it only once.
namespace redeliver::tester {

struct WindowGroup {
    /// Follows from the first window's operation, shapes, damage and bounds.
    std::string id = {};
    /// The most exact one comes first.
    std::vector<Window> windows = {};

    /// In the order of the windows.
    std::vector<Promise> promises() const;
    /// The trials that break this promise, each once.
    std::vector<Tried> trials(Promise promise) const;
    bool has(Promise promise, const TrialPlan& trial) const;
};

/// Whether a trial with these faults breaks the promise in this window.
bool has_trial(const Window& window, Promise promise, const TrialPlan& trial);

std::vector<WindowGroup> window_groups(const std::vector<Tried>& trials);

}  // namespace redeliver::tester
