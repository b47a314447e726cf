#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "scenarios/own/backstage.h"
#include "scenarios/story/orders.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::own {

/// Told of every trial of such a system before it begins, so that somebody else can say later in
/// which one the program died.
using TrialListener =
    std::function<void(const scenarios::Scenario&, const scenarios::Plan&, std::uint64_t seed)>;
void listen_to_trials(TrialListener listener);

/// A class that derives from System, as search, explanation and reports know it.
class OwnKind final : public scenarios::SystemKind {
public:
    /// `name` is what files and commands call it. Throws what the constructor of the system throws.
    OwnKind(std::string name, Backstage::Make make);

    std::string_view name() const override { return name_; }
    std::string program() const override { return program_; }
    /// What commands that show its trials begin with.
    void set_program(std::string program) { program_ = std::move(program); }

    std::vector<scenarios::Member> members(const scenarios::Scenario& scenario) const override;
    std::vector<std::string> operations(const scenarios::Scenario& scenario) const override;
    /// Its settings that are durations.
    std::set<Duration> durations(const scenarios::Scenario& scenario) const;
    /// Runs the system once without faults, for a threshold may be a constant in its code.
    scenarios::Thresholds thresholds(const scenarios::Scenario& scenario) const override;
    void fields(scenarios::json::Fields& in,
                std::map<std::string, std::string>& settings) const override;
    const std::vector<scenarios::Setting>& settings(const scenarios::Scenario&) const override {
        return settings_;
    }
    std::uint32_t most_deliveries(const scenarios::Scenario&) const override { return 0; }
    scenarios::Operated operated() const override {
        using scenarios::orders::anything;
        return {.stream = anything, .group = anything, .table = anything, .consumer = anything};
    }
    bool runs_in_threads() const override { return false; }
    /// No system is expected to survive what is deleted from under it.
    bool is_meddled_with() const override { return false; }
    std::vector<scenarios::Message> messages(const scenarios::Scenario& scenario,
                                             std::uint64_t seed) const override;
    std::optional<std::uint32_t> message_about(const scenarios::Scenario& scenario,
                                               std::string_view subject) const override;
    const std::vector<properties::PromiseInfo>& promises() const override {
        return usual_.promises;
    }
    std::span<const properties::RarePathInfo> rare_paths() const override { return {}; }
    std::unique_ptr<scenarios::Deployment> deploy(const scenarios::Scenario& scenario,
                                                  const scenarios::Plan& plan, std::uint64_t seed,
                                                  sim::StackPool& stacks,
                                                  sim::World::Budget budget) const override;
    std::unique_ptr<scenarios::Referee> make_referee() const override;
    std::optional<scenarios::Scenario> story() const override;

private:
    /// What its constructor says when these values are set.
    const Declared& declared(const std::map<std::string, std::string>& settings) const;
    /// The longest idle time that its actors claim by in a trial without faults.
    Duration claimed_after(const scenarios::Scenario& scenario) const;

    std::string name_;
    std::string program_ = "redeliver";
    Backstage::Make make_;
    mutable std::map<std::map<std::string, std::string>, Declared> known_;
    mutable std::map<std::map<std::string, std::string>, Duration> claimed_after_;
    Declared usual_;
    std::vector<scenarios::Setting> settings_;
};

}  // namespace redeliver::own
