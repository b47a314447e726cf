#include "explore/trial/recorded_end.h"

namespace redeliver::explore {

namespace {

/// Ends a trial where that gives it the recorded fingerprint, or once it is too long for that.
class RecordedEnd final : public sim::Supervisor {
public:
    RecordedEnd(const sim::World& world, const Case& recorded)
        : world_(world), fingerprint_(recorded.fingerprint) {
        // A case has a hash for each of its first steps. If the trial was longer than that, the
        // number of checkpoints gives its approximate length.
        const bool is_long = recorded.step_hashes.size() == hashed_steps;
        fewest_steps_ = recorded.step_hashes.size() * (1 + recorded.checkpoints.size());
        most_steps_ = fewest_steps_ + (is_long ? hashed_steps : 0);
    }

    std::optional<sim::Ending> ending(sim::Instant) const override {
        const std::size_t steps = world_.recorder().last() + 1;
        if (steps < fewest_steps_) return {};
        if (steps > most_steps_) return sim::Ending::out_of_steps;
        for (const sim::Ending each : {sim::Ending::settled, sim::Ending::quiet})
            if (world_.loop().fingerprint_if_ended(each) == fingerprint_) return each;
        return {};
    }

private:
    const sim::World& world_;
    std::uint64_t fingerprint_;
    std::size_t fewest_steps_ = 0;
    std::size_t most_steps_ = 0;
};

}  // namespace

std::optional<sim::Instant> recorded_end(TrialRunner& runner, const Case& recorded) {
    const auto deployment =
        system_of(recorded.scenario)
            .deploy(recorded.scenario, recorded.plan, recorded.seed, runner.stacks(), {});
    sim::World& world = deployment->world();
    world.loop().run(RecordedEnd(world, recorded));
    if (world.recorder().fingerprint() != recorded.fingerprint) return {};
    return world.now();
}

}  // namespace redeliver::explore
