#pragma once

#include <memory>
#include <vector>

#include "properties/checking/property.h"
#include "sim/recorder.h"

namespace redeliver::properties {

/// Checks all the promises of a scenario against one stream of steps.
///
/// A jury is built once and reused from trial to trial. A step costs one call for each promise that
/// observes its kind.
class Jury {
public:
    void add(std::unique_ptr<Property> property);

    std::size_t size() const { return properties_.size(); }
    const Property& operator[](std::size_t index) const { return *properties_[index]; }

    /// Resets all promises and subscribes them to `recorder`. The recorder must stay alive until
    /// `conclude` has been called.
    void watch(sim::Recorder& recorder);

    /// One verdict per promise, in the order in which they were added; valid until the next call.
    const std::vector<Verdict>& conclude(sim::Ending ending);

private:
    std::vector<std::unique_ptr<Property>> properties_;
    const sim::Recorder* recorder_ = nullptr;
    std::vector<Verdict> verdicts_;
};

/// Returns the verdict of a property that has observed this recorder. A violation in which
/// something is missing at the end, such as a reply, has no step of its own. It gets the number and
/// time of the last step about its message, or else of the trial's last step.
Verdict verdict_of(Property& property, const sim::Recorder& recorder, sim::Ending ending);

}  // namespace redeliver::properties
