#pragma once

#include <memory>
#include <vector>

#include "properties/checking/property.h"
#include "sim/recorder.h"

namespace redeliver::properties {

/// All the promises of a scenario, judged together over one stream of steps.
///
/// Built once and kept from trial to trial: a step costs one call for each promise that wants its
/// kind.
class Jury {
public:
    void add(std::unique_ptr<Property> property);

    std::size_t size() const { return properties_.size(); }
    const Property& operator[](std::size_t index) const { return *properties_[index]; }

    /// Forgets every step, and from now on is shown those of this recorder, which has to be there
    /// until `conclude`.
    void watch(sim::Recorder& recorder);

    /// One verdict per promise, in the order in which they were added; valid until the next call.
    const std::vector<Verdict>& conclude(sim::Ending ending);

private:
    std::vector<std::unique_ptr<Property>> properties_;
    const sim::Recorder* recorder_ = nullptr;
    std::vector<Verdict> verdicts_;
};

/// Concludes a property that was shown the steps of this recorder. What is owed is dated by the
/// last step about it.
Verdict verdict_of(Property& property, const sim::Recorder& recorder, sim::Ending ending);

}  // namespace redeliver::properties
