#include "explore/trial/trial.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "explore/trial/site.h"
#include "model/actor_steps.h"
#include "scenarios/build_info.h"
#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"

namespace redeliver::explore {

namespace {

StateSnapshot snapshot_of(Deployment& deployment, sim::StepNumber after, sim::Instant at) {
    StateSnapshot state{.after = after, .at = at};
    for (const model::Part* const part : deployment.parts()) part->tables(state.tables);
    const sim::World& world = deployment.world();
    for (const model::Table& table : state.tables) {
        const auto node = world.find_node(table.node);
        state.clocks[table.node] =
            node ? world.wall_now(*node) - sim::wall_start : world.now().time_since_epoch();
    }
    return state;
}

/// Keeps the steps, and the hashes by which a replay is compared.
class Recorder final : public sim::StepSink {
public:
    Recorder(const sim::Recorder& source, TrialResult& result) : source_(source), result_(result) {}

    void observe(const sim::Step& step) override {
        result_.recording->steps.push_back(step);
        const auto hash = static_cast<std::uint32_t>(source_.fingerprint());
        if (step.number <= hashed_steps) {
            result_.step_hashes.push_back(hash);
        } else if (step.number % hashed_steps == 0) {
            result_.checkpoints.push_back(hash);
        }
    }

private:
    const sim::Recorder& source_;
    TrialResult& result_;
};

/// Collects the injection points of a trial in an AddressBook.
class Surveyor final : public sim::StepSink {
public:
    Surveyor(AddressBook& book, sim::KindMask activity) : book_(book), activity_(activity) {}

    void observe(const sim::Step& step) override {
        if (const auto* const sent = step.as<sim::Sent>()) {
            book_.entries.push_back({{sent->operation, step.subject, sent->occurrence},
                                     step.actor,
                                     sent->server,
                                     step.at});
        } else if (const auto* const work = step.as<model::WorkStarted>()) {
            book_.entries.push_back({{model::work_operation, step.subject, work->execution},
                                     step.actor,
                                     sim::NodeId::none,
                                     step.at});
        }
        if (sim::contains(activity_, step.kind)) book_.end = step.at;
    }

private:
    AddressBook& book_;
    sim::KindMask activity_;
};

/// Applies a Branch: switches the world to the branch's seed once its step is recorded.
class BranchTurn final : public sim::StepSink {
public:
    BranchTurn(sim::World& world, const Branch& branch) : world_(world), branch_(branch) {}

    void observe(const sim::Step& step) override {
        if (step.number == branch_.after) world_.branch(branch_.seed);
    }

private:
    sim::World& world_;
    Branch branch_;
};

/// Records the servers' change counter at each step, to find the steps that changed state.
class ChangeCounter final : public sim::StepSink {
public:
    explicit ChangeCounter(Deployment& deployment) : deployment_(deployment) {}

    void observe(const sim::Step&) override { changes.push_back(deployment_.changes()); }

    std::vector<std::uint64_t> changes;

private:
    Deployment& deployment_;
};

/// Passes a snapshot of the tables to `show` at step `from`, and then at each step up to `last` at
/// which the servers' change counter has moved.
class SnapshotStreamer final : public sim::StepSink {
public:
    SnapshotStreamer(Deployment& deployment, sim::StepNumber from, sim::StepNumber last,
                     const std::function<bool(const StateSnapshot&)>& show)
        : deployment_(deployment), from_(from), last_(last), show_(show) {}

    void observe(const sim::Step& step) override {
        const std::uint64_t changes = deployment_.changes();
        const bool is_wanted = step.number == from_ || (step.number > from_ && changes != shown_);
        shown_ = changes;
        if (is_wanted && step.number <= last_ &&
            !show_(snapshot_of(deployment_, step.number, step.at)))
            last_ = sim::no_step;
    }

private:
    Deployment& deployment_;
    sim::StepNumber from_;
    sim::StepNumber last_;
    const std::function<bool(const StateSnapshot&)>& show_;
    std::uint64_t shown_ = 0;
};

/// Copies the tables at two steps.
class SnapshotTaker final : public sim::StepSink {
public:
    SnapshotTaker(Deployment& deployment, sim::StepNumber before, sim::StepNumber after,
                  StateChange& change)
        : deployment_(deployment), before_(before), after_(after), change_(change) {}

    void observe(const sim::Step& step) override {
        if (step.number == before_) change_.before = snapshot_of(deployment_, step.number, step.at);
        if (step.number != after_) return;
        change_.after = snapshot_of(deployment_, step.number, step.at);
        change_.step = step;
    }

private:
    Deployment& deployment_;
    sim::StepNumber before_;
    sim::StepNumber after_;
    StateChange& change_;
};

Referee::Judges judges_for(Level level) {
    switch (level) {
    case Level::fingerprint: return Referee::Judges::no;
    case Level::outcomes: return Referee::Judges::outcomes;
    default: return Referee::Judges::yes;
    }
}

Recording texts_of(const Scenario& scenario, const sim::World& world, Recording texts = {}) {
    texts.names.emplace_back();
    for (std::uint32_t name = 1; name <= world.names().size(); ++name)
        texts.names.emplace_back(world.names().text(sim::Name{name}));
    for (Member& member : system_of(scenario).members(scenario)) {
        texts.nodes.push_back(std::move(member.name));
        texts.roles.push_back(member.role);
        texts.parts.push_back(member.part);
    }
    texts.kinds = &system_of(scenario).steps();
    texts.operations = world.operations();
    texts.series = world.series();
    return texts;
}

}  // namespace

sim::Ending run_to_end(sim::World& world, const Referee& referee, const Plan& plan,
                       const Attendant& attendant) {
    constexpr std::uint64_t events_between_news = 1u << 16;
    while (true) {
        if (attendant) attendant({referee.submitted(), plan.messages.size(), world.now()});
        if (const auto ending = world.loop().run_for(events_between_news, referee)) return *ending;
    }
}

void note_end(TrialResult& result, sim::World& world, sim::Ending ending) {
    result.ending = ending;
    result.fingerprint = world.recorder().fingerprint();
    result.behaviour = world.recorder().behaviour();
    result.end = world.now();
    result.repair_time = world.injector().repair_time();
    result.faults_cut_short = world.injector().faults_cut_short();
    result.events = world.loop().events();
    result.steps = world.recorder().last();
    result.inert_faults = world.injector().table().inert();
    result.effective_faults = world.injector().table().effective();
    if (const sim::Scheduler* const scheduler = world.loop().scheduler()) {
        result.picks = scheduler->picks();
        result.scheduled_steps = scheduler->steps();
    }
}

struct TrialRunner::Kept {
    sim::StackPool stacks;
    std::optional<std::uint64_t> cap;
    std::uint64_t events = 0;
    Attendant attendant;
    std::map<const SystemKind*, std::unique_ptr<Referee>> referees;

    Referee& referee_of(const Scenario& scenario) {
        std::unique_ptr<Referee>& referee = referees[&system_of(scenario)];
        if (!referee) referee = system_of(scenario).make_referee();
        return *referee;
    }

    std::unique_ptr<Deployment> deploy(const Scenario& scenario, const Plan& plan,
                                       std::uint64_t seed) {
        // The event limit grows with the workload. This is several times what one message needs.
        constexpr std::uint64_t events_each = 200;
        sim::World::Budget budget;
        budget.events = cap.value_or(std::max(budget.events, events_each * plan.messages.size()));
        return system_of(scenario).deploy(scenario, plan, seed, stacks, budget);
    }
};

TrialRunner::TrialRunner() : kept_(std::make_unique<Kept>()) {}
TrialRunner::~TrialRunner() = default;
TrialRunner::TrialRunner(TrialRunner&&) noexcept = default;

void TrialRunner::cap(std::uint64_t events) { kept_->cap = events; }

std::uint64_t TrialRunner::events() const { return kept_->events; }

void TrialRunner::attend(Attendant attendant) { kept_->attendant = std::move(attendant); }

TrialResult TrialRunner::run(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                             Level level) {
    return run(*kept_->deploy(scenario, plan, seed), scenario, plan, level);
}

TrialResult TrialRunner::run_measured(properties::StrainMeter& meter, const Scenario& scenario,
                                      const Plan& plan, std::uint64_t seed, Level level) {
    const auto deployment = kept_->deploy(scenario, plan, seed);
    meter.use_names(deployment->world().names());
    deployment->world().recorder().add_sink(meter, meter.observes());
    return run(*deployment, scenario, plan, level);
}

TrialResult TrialRunner::run_branch(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                                    const Branch& branch, Level level) {
    const auto deployment = kept_->deploy(scenario, plan, seed);
    BranchTurn turn(deployment->world(), branch);
    deployment->world().recorder().add_sink(turn);
    return run(*deployment, scenario, plan, level);
}

sim::StackPool& TrialRunner::stacks() { return kept_->stacks; }

TrialResult TrialRunner::run(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                             Level level) {
    sim::World& world = deployment.world();
    TrialResult result;
    Referee& referee = kept_->referee_of(scenario);
    referee.watch(deployment, scenario, plan, judges_for(level));
    Recorder recorder(world.recorder(), result);
    if (level >= Level::everything) {
        result.recording = std::make_unique<Recording>();
        world.recorder().add_sink(recorder);
        deployment.annotate(*result.recording);
    }
    std::unique_ptr<StateKey> key;
    if (level == Level::branchings && world.loop().scheduler() != nullptr) {
        key = deployment.make_state_key();
        sim::ensure(key != nullptr, "a system that is explored in every order has a state key");
        world.recorder().add_sink(*key);
        const auto& picks = plan.schedule.picks;
        world.loop().scheduler()->watch(picks.empty() ? 1 : picks.back().branching, [&] {
            return sim::Scheduler::Sight{world.recorder().last(), key->now()};
        });
    }
    note_end(result, world, run_to_end(world, referee, plan, kept_->attendant));
    kept_->events += result.events;
    if (level == Level::branchings && world.loop().scheduler() != nullptr)
        result.branchings = world.loop().scheduler()->branchings();
    if (level != Level::fingerprint)
        static_cast<Judged&>(result) = referee.judge(scenario, result.ending);
    if (level >= Level::everything)
        *result.recording = texts_of(scenario, world, std::move(*result.recording));
    return result;
}

std::optional<StateChange> TrialRunner::state_at(const Scenario& scenario, const Plan& plan,
                                                 std::uint64_t seed, sim::StepNumber step) {
    const auto before = before_change(scenario, plan, seed, step);
    if (!before) return {};
    StateChange change;
    const auto deployment = kept_->deploy(scenario, plan, seed);
    SnapshotTaker photographer(*deployment, *before, step, change);
    if (*before == sim::no_step) change.before = snapshot_of(*deployment, sim::no_step, {});
    watch(*deployment, scenario, plan, photographer);
    change.texts = texts_of(scenario, deployment->world());
    return change;
}

std::optional<sim::StepNumber> TrialRunner::before_change(const Scenario& scenario,
                                                          const Plan& plan, std::uint64_t seed,
                                                          sim::StepNumber step) {
    const auto deployment = kept_->deploy(scenario, plan, seed);
    ChangeCounter counter(*deployment);
    watch(*deployment, scenario, plan, counter);
    if (step == sim::no_step || step > counter.changes.size()) return {};
    // A command records its steps after it has changed the tables, so go back past all of them.
    sim::StepNumber before = step - 1;
    while (before > 0 && counter.changes[before - 1] == counter.changes[step - 1]) --before;
    return before;
}

void TrialRunner::watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                        sim::StepSink& sink) {
    Referee& referee = kept_->referee_of(scenario);
    referee.watch(deployment, scenario, plan, Referee::Judges::no);
    deployment.world().recorder().add_sink(sink);
    run_to_end(deployment.world(), referee, plan, kept_->attendant);
}

void TrialRunner::visit_states(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                               sim::StepNumber first, sim::StepNumber last,
                               const StateVisitor& visit) {
    const sim::StepNumber from =
        first <= 1 ? sim::no_step : before_change(scenario, plan, seed, first).value_or(first);
    const auto deployment = kept_->deploy(scenario, plan, seed);
    if (from == sim::no_step && !visit(snapshot_of(*deployment, sim::no_step, {}))) return;
    SnapshotStreamer filmer(*deployment, from, last, visit);
    watch(*deployment, scenario, plan, filmer);
}

States TrialRunner::states_of(const Scenario& scenario, const Plan& plan, std::uint64_t seed) {
    return [this, &scenario, &plan, seed](sim::StepNumber first, sim::StepNumber last,
                                          const StateVisitor& visit) {
        visit_states(scenario, plan, seed, first, last, visit);
    };
}

AddressBook TrialRunner::address_book(const Scenario& scenario, std::uint64_t seed) {
    Scenario calm = scenario;
    calm.faults.random.clear();
    calm.faults.pinned.clear();
    const Plan plan{.messages = draw_messages(scenario, seed), .faults = {}};
    AddressBook book;
    const auto deployment = kept_->deploy(calm, plan, seed);
    sim::World& world = deployment->world();
    Surveyor surveyor(book, system_of(calm).activity());
    Referee& referee = kept_->referee_of(calm);
    referee.watch(*deployment, calm, plan, Referee::Judges::no);
    world.recorder().add_sink(surveyor);
    run_to_end(world, referee, plan, kept_->attendant);
    book.operations = world.operations();
    book.series = world.series();
    const Recording texts = texts_of(calm, world);
    std::erase_if(book.entries, [&](const AddressEntry& entry) {
        return is_background(texts, entry.server, entry.address.operation);
    });
    return book;
}

TrialResult::TrialResult() = default;
TrialResult::TrialResult(TrialResult&& other) noexcept = default;
TrialResult& TrialResult::operator=(TrialResult&& other) noexcept = default;
TrialResult::~TrialResult() = default;

Case make_case(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
               const TrialResult& result) {
    const BuildInfo& build = build_info();
    Case recorded{.scenario = scenario,
                  .plan = plan,
                  .seed = seed,
                  .build = std::string{build.version} + " " + std::string{build.commit},
                  .fingerprint = result.fingerprint,
                  .step_hashes = result.step_hashes,
                  .checkpoints = result.checkpoints};
    // The default fault window is derived from the workload. Store it, so that a saved case still
    // replays if that derivation changes.
    freeze_fault_window(recorded.scenario);
    return recorded;
}

std::optional<Divergence> compare(const Case& recorded, const TrialResult& replayed) {
    if (recorded.fingerprint == replayed.fingerprint) return {};
    const auto differing = std::ranges::mismatch(recorded.step_hashes, replayed.step_hashes);
    const auto agreed = static_cast<sim::StepNumber>(differing.in1 - recorded.step_hashes.begin());
    if (differing.in1 != recorded.step_hashes.end() || differing.in2 != replayed.step_hashes.end())
        return Divergence{.first = agreed + 1, .is_exact = true};
    const auto checkpoint = std::ranges::mismatch(recorded.checkpoints, replayed.checkpoints);
    const auto passed = checkpoint.in1 - recorded.checkpoints.begin();
    return Divergence{.first = static_cast<sim::StepNumber>(hashed_steps) *
                                   static_cast<sim::StepNumber>(passed + 1) +
                               1,
                      .is_exact = false};
}

}  // namespace redeliver::explore
