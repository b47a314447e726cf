#include "scenarios/chat/policy_defaults.h"

#include <optional>

#include "scenarios/story/policies.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

namespace {

template <class Enum>
std::uint16_t value_number(Enum value) {
    return static_cast<std::uint16_t>(value);
}

/// Returns the default value of a chat setting as a number. Returns nothing for a setting that is
/// not a choice between named values, such as a duration.
std::optional<std::uint16_t> default_of(Policy policy) {
    const scenarios::System system;
    switch (policy) {
    case Policy::retry_key: return value_number(system.users.retry_key);
    case Policy::publish_order: return value_number(system.gateway.publish);
    case Policy::acknowledge: return value_number(system.worker.acknowledge);
    case Policy::claim: return value_number(system.worker.claim);
    case Policy::deduplicate: return value_number(system.worker.deduplicate);
    case Policy::mark_done: return value_number(system.worker.mark_done);
    case Policy::short_circuit: return value_number(system.worker.short_circuit);
    case Policy::on_failure: return value_number(system.worker.on_failure);
    case Policy::judge_poison: return value_number(system.worker.judge_poison);
    case Policy::poison_actions: return value_number(system.worker.poison_actions);
    case Policy::consumer_names: return value_number(system.worker.consumer_names);
    case Policy::on_start: return value_number(system.worker.on_start);
    case Policy::republish: return value_number(system.republisher.republish);
    case Policy::prune: return value_number(system.pruner.prune);
    case Policy::trim: return value_number(system.gateway.trim);
    case Policy::unique_reply: return value_number(system.database.unique_reply);
    case Policy::unique_idempotency_key:
        return value_number(system.database.unique_idempotency_key);
    case Policy::status_changes: return value_number(system.worker.status_changes);
    case Policy::outbox_removal: return value_number(system.relay.remove);
    case Policy::outbox_lock: return value_number(system.relay.lock);
    case Policy::commit_unit: return value_number(system.worker.commit);
    case Policy::lock_order: return value_number(system.worker.lock_order);
    case Policy::threshold_unit: return value_number(system.worker.threshold_unit);
    case Policy::give_back: return value_number(system.gateway.give_back);
    case Policy::pool_timeout:
    case Policy::worker_pool_timeout:
    case Policy::idle_threshold: return {};
    }
    return {};
}

}  // namespace

bool departs_from_default(std::uint16_t policy, std::uint16_t value) {
    const auto usual = default_of(static_cast<Policy>(policy));
    return usual && *usual != value;
}

}  // namespace redeliver::scenarios
