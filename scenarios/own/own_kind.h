#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "scenarios/own/system_context.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::own {

/// Called before each trial of a redeliver::System. If the user's code kills the program, the
/// parent process uses this to find out in which trial (see cli/own/apart.h).
using TrialListener =
    std::function<void(const scenarios::Scenario&, const scenarios::Plan&, std::uint64_t seed)>;
void listen_to_trials(TrialListener listener);

/// Optional properties of a System subclass. To set one, give the class a static member of that
/// name.
struct Traits {
    std::string_view summary = {};
    std::span<const scenarios::EmbeddedFile> stories = {};
    /// True if the system keeps no global state, so that its trials can run in parallel threads.
    bool runs_in_threads = false;
    /// The names of the promises that must hold if a story does not list its own. The built-in
    /// promise `nobody_throws` is always added to these. If this is unset, the default is all of
    /// the system's promises.
    std::optional<std::span<const std::string_view>> default_promises = {};
};

/// The durations that a system declares, with the values of one story. See About::Timer.
struct Durations {
    std::set<Duration> timers;
    std::set<Duration> thresholds;
};

/// How long a trial may make no progress before it ends.
struct QuietLimits {
    Duration at_rest{};  ///< If no broker has a backlog and no process is busy.
    Duration with_work_left{};
};

/// The longest of a system's durations, or a minute if it has none.
Duration longest_of(const std::set<Duration>& waits);

/// Turns a class name into a story name: `CardPayments` becomes `card-payments`.
std::string story_name(std::string_view type);

/// Adapts a System subclass to the SystemKind interface, which searches, explanations and reports
/// use.
class OwnKind : public scenarios::SystemKind {
public:
    /// `name` identifies the system in files and commands. This constructs the system once, so it
    /// throws whatever that constructor throws.
    OwnKind(std::string name, SystemContext::Make make, const Traits& traits = {});

    std::string_view name() const override { return name_; }
    std::string program() const override { return program_; }
    /// Sets the program name that printed commands, such as a replay command, start with.
    void set_program(std::string program) { program_ = std::move(program); }

    std::string summary() const override;
    std::span<const scenarios::EmbeddedFile> stories() const override { return traits_.stories; }
    std::span<const model::PartInfo* const> parts() const override { return usual_.parts; }
    const model::StepTable& steps() const override { return steps_; }
    std::vector<std::string> selectors(const scenarios::Scenario& scenario) const override {
        return declared(scenario.settings).selectors;
    }
    std::vector<scenarios::Member> members(const scenarios::Scenario& scenario) const override;
    std::vector<std::string> operations(const scenarios::Scenario& scenario) const override;
    Durations durations(const scenarios::Scenario& scenario) const;
    QuietLimits quiet_limits(const scenarios::Scenario& scenario) const;
    /// The timeouts from which the lengths of faults are computed. This may run one trial without
    /// faults, because a claim's idle threshold can be a constant in the system's code.
    scenarios::Thresholds thresholds(const scenarios::Scenario& scenario) const override;
    Duration work_delay(const scenarios::Scenario& scenario) const override {
        return declared(scenario.settings).work_delay;
    }
    void fields(scenarios::json::Fields& in, scenarios::Scenario& scenario) const override;
    const std::vector<scenarios::Setting>& settings(const scenarios::Scenario&) const override {
        return settings_;
    }
    bool nests_settings() const override { return false; }
    /// Finds JSON keys of the story that have no effect on this system. For a message's `content`
    /// or `work_time`, it compares one-message trials with and without that key.
    std::vector<std::string> ignored_keys(const scenarios::Scenario& scenario) const override;
    std::optional<scenarios::Capacity> capacity(
        const scenarios::Scenario& scenario) const override {
        return declared(scenario.settings).capacity;
    }
    std::vector<std::string> worker_settings(const scenarios::Scenario& scenario) const override;
    std::unique_ptr<properties::StrainMeter> make_meter() const override;
    std::vector<std::string> smaller(const scenarios::Scenario& scenario) const override;
    bool runs_in_threads() const override { return traits_.runs_in_threads; }
    std::uint64_t message_count(const scenarios::Scenario& scenario) const override;
    std::vector<scenarios::Message> messages(const scenarios::Scenario& scenario,
                                             std::uint64_t seed) const override;
    std::optional<std::uint32_t> message_about(const scenarios::Scenario& scenario,
                                               std::string_view subject) const override;
    const std::vector<properties::PromiseInfo>& promises() const override {
        return usual_.promises;
    }
    const std::vector<properties::PromiseInfo>& promises_in(
        const scenarios::Scenario& scenario) const override {
        return declared(scenario.settings).promises;
    }
    std::span<const properties::RarePathInfo> rare_paths() const override { return usual_.paths; }
    const std::vector<std::string>& default_promises() const override { return promise_names_; }
    std::vector<std::string> totals() const override {
        return {usual_.totals.begin(), usual_.totals.end()};
    }
    std::unique_ptr<scenarios::Deployment> deploy(const scenarios::Scenario& scenario,
                                                  const scenarios::Plan& plan, std::uint64_t seed,
                                                  sim::StackPool& stacks,
                                                  sim::World::Budget budget) const override;
    std::unique_ptr<scenarios::Referee> make_referee() const override;
    std::optional<scenarios::Scenario> story() const override;

private:
    /// What the system's constructor declares under these settings. The result is cached.
    const Declared& declared(const std::map<std::string, std::string>& settings) const;
    /// The longest idle threshold with which the actors claim messages in a trial without faults.
    Duration claimed_after(const scenarios::Scenario& scenario) const;
    struct Probed {
        std::uint64_t events = 0;
        std::uint64_t steps = 0;
        sim::Instant done_at{};
        bool operator==(const Probed&) const = default;
    };
    /// Runs a trial without faults that has only this message.
    Probed probe(const scenarios::Scenario& scenario, const scenarios::Message& message,
                 sim::World::Budget budget) const;
    std::uint64_t event_limit(const scenarios::Scenario& scenario,
                              const scenarios::Plan& plan) const;

    std::string name_;
    std::string program_ = "redeliver";
    SystemContext::Make make_;
    Traits traits_;
    mutable std::recursive_mutex mutex_;  // Guards the next two members.
    mutable std::map<std::map<std::string, std::string>, Declared> known_;
    mutable std::map<std::map<std::string, std::string>, Duration> claimed_after_;
    Declared usual_;
    std::vector<scenarios::Setting> settings_;
    std::vector<std::string> promise_names_;
    model::StepTable steps_;
};

/// The single OwnKind of class S. Stories can name it only after you pass it to
/// scenarios::add_system.
template <class S>
OwnKind& kind_of() {
    static OwnKind kind(
        story_name(type_name<S>()), [] { return std::make_unique<S>(); },
        [] {
            Traits traits;
            if constexpr (requires { traits.summary = S::summary; }) traits.summary = S::summary;
            if constexpr (requires { traits.stories = S::stories(); })
                traits.stories = S::stories();
            if constexpr (requires { traits.runs_in_threads = S::runs_in_threads; })
                traits.runs_in_threads = S::runs_in_threads;
            if constexpr (requires { traits.default_promises.emplace(S::default_promises); })
                traits.default_promises.emplace(S::default_promises);
            return traits;
        }());
    return kind;
}

}  // namespace redeliver::own
