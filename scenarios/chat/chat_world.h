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

/// The chat back end of one trial: a world with the two servers and the cast, armed with the plan
/// and ready to run.
class ChatWorld final : public Deployment {
public:
    /// The scenario and the plan must outlive it. Throws sim::PlanError.
    ChatWorld(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
              sim::StackPool& stacks, sim::World::Budget budget = {});
    /// The same in two steps.
    ChatWorld(const Scenario& scenario, sim::StackPool& stacks, sim::World::Budget budget = {});
    void load(const Plan& plan, std::uint64_t seed);
    /// Actors go on for a little when the trial is over, and use what is here.
    ~ChatWorld() override { world_.stop(); }
    ChatWorld(const ChatWorld&) = delete;
    ChatWorld& operator=(const ChatWorld&) = delete;

    sim::World& world() override { return world_; }
    std::span<const model::Part* const> parts() const override { return parts_; }
    std::unique_ptr<StateKey> make_state_key() override;
    void annotate(Recording& recording) override;
    model::RedisService& broker() { return broker_; }
    ChatDatabase& database() { return database_; }
    /// The ids that users are told are appended there.
    void note_told(std::vector<sim::Subject>& told) { stage_.told = &told; }

    /// All that the servers are told of a plan: how far back a fault may make each of them lose
    /// something, so that it must keep what that takes. Nothing where none does.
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
