#pragma once

#include <array>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/redis/part/service.h"
#include "scenarios/chat/chat_database.h"
#include "scenarios/chat/stage.h"
#include "scenarios/chat/told.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"
#include "scenarios/story/system_kind.h"
#include "sim/fiber.h"
#include "sim/world.h"

namespace redeliver::scenarios {

/// The simulated chat system of one trial: Redis, PostgreSQL and all actors. Once a plan is loaded,
/// its faults are scheduled and the world is ready to run.
class ChatWorld final : public Deployment {
public:
    /// The scenario and the plan must outlive this object. Throws sim::PlanError.
    ChatWorld(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
              sim::StackPool& stacks, sim::World::Budget budget = {});
    /// Builds the system without a plan. Call `load` before you run it.
    ChatWorld(const Scenario& scenario, sim::StackPool& stacks, sim::World::Budget budget = {});
    void load(const Plan& plan, std::uint64_t seed);
    /// Stops the actors first, because they use members of this object while they shut down.
    ~ChatWorld() override { world_.stop(); }
    ChatWorld(const ChatWorld&) = delete;
    ChatWorld& operator=(const ChatWorld&) = delete;

    sim::World& world() override { return world_; }
    std::span<const model::Part* const> parts() const override { return parts_; }
    std::unique_ptr<StateKey> make_state_key() override;
    void annotate(Recording& recording) override;
    model::RedisService& broker() { return broker_; }
    ChatDatabase& database() { return database_; }
    /// Makes the trial append to `told` each run id that is returned to a user.
    void note_told(std::vector<sim::Subject>& told) { stage_.told = &told; }

    /// For each server, the longest replica lag among the plan's failovers. The server must keep
    /// enough history to undo that much. A field is zero if the server only crashes, and empty if
    /// the plan neither crashes it nor fails it over.
    struct Losses {
        std::optional<Duration> broker;
        std::optional<Duration> database;
        bool operator==(const Losses&) const = default;
    };
    static Losses losses_in(const Plan& plan);

private:
    void hand_out(const std::vector<Message>& messages);
    void add_servers();
    void add_gateways();
    void add_workers();
    void add_users();
    void add_housekeeping();
    void add_relays();

    sim::World world_;
    model::RedisService broker_;
    ChatDatabase database_;
    std::array<const model::Part*, 2> parts_ = {&broker_, &database_};
    Stage stage_;
    std::vector<std::vector<std::uint32_t>> messages_of_user_;
    std::deque<ToldUser> told_users_;
    std::deque<ToldWorker> told_workers_;
};

}  // namespace redeliver::scenarios
