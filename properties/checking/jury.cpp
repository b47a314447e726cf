#include "properties/checking/jury.h"

#include <utility>

#include "model/subjects.h"
#include "sim/ensure.h"

namespace redeliver::properties {

void Jury::add(std::unique_ptr<Property> property) {
    sim::ensure(property != nullptr, "a jury consists of promises");
    properties_.push_back(std::move(property));
}

void Jury::watch(sim::Recorder& recorder) {
    recorder_ = &recorder;
    for (const auto& property : properties_) {
        property->reset();
        recorder.add_sink(*property, property->observes());
    }
}

const std::vector<Verdict>& Jury::conclude(sim::Ending ending) {
    sim::ensure(recorder_ != nullptr, "promises are judged by steps");
    verdicts_.clear();
    for (const auto& property : properties_)
        verdicts_.push_back(verdict_of(*property, *recorder_, ending));
    return verdicts_;
}

Verdict verdict_of(Property& property, const sim::Recorder& recorder, sim::Ending ending) {
    Verdict verdict = property.conclude(ending);
    if (verdict.holds != Holds::violated || verdict.breach != Breach::owed) return verdict;
    sim::LastStep last;
    if (model::is_run(verdict.subject)) last = recorder.last_about(verdict.subject);
    // Fall back to the trial's final step, which has no subject.
    if (last.number == sim::no_step) last = recorder.last_about(sim::Subject::none);
    verdict.step = last.number;
    verdict.at = last.at;
    return verdict;
}

}  // namespace redeliver::properties
