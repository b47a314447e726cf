#include "tester/verdict/evidence.h"

#include <utility>

#include "sim/ensure.h"

namespace redeliver::tester {

const TrialWrites& Observation::writes() const {
    static const TrialWrites none;
    const auto& own = record.application ? record.application->writes : record.writes;
    return own ? *own : none;
}

const Observation& Evidence::add(Observation trial) {
    sim::ensure(trial.parent <= trials_.size(),
                "a trial comes after the one that has asked for it");
    sim::ensure(!trial.record.application || trial.result().differences.empty(),
                "nothing in the evidence is a judgement");
    trial.id = trials_.size() + 1;
    const Observation& added = trials_.emplace_back(std::move(trial));
    by_purpose_[added.purpose].push_back(&added);
    return added;
}

const std::vector<const Observation*>& Evidence::with(Purpose purpose) const {
    static const std::vector<const Observation*> none;
    return by_purpose_.contains(purpose) ? by_purpose_.at(purpose) : none;
}

const Observation* Evidence::find(Purpose purpose, TrialId parent, std::uint32_t index) const {
    for (const Observation* const trial : with(purpose))
        if (trial->parent == parent && trial->index == index) return trial;
    return nullptr;
}

}  // namespace redeliver::tester
