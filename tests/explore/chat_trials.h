#pragma once

#include <vector>

#include "explore/trial/trial.h"
#include "scenarios/chat/chat_world.h"

/// Trials of the chat system that look behind the seam, at its servers.
namespace redeliver::explore {

/// What is there when a trial has ended, read from the models and the users and from no step.
struct FinalState {
    model::redis::Snapshot broker;
    model::database::Snapshot database;
    std::vector<sim::Subject> told;  ///< Ids that users read in gateways' answers, in that order.
};

inline FinalState final_state(TrialRunner& runner, const Scenario& scenario, const Plan& plan,
                              std::uint64_t seed) {
    std::vector<sim::Subject> told;
    ChatWorld chat(scenario, plan, seed, runner.stacks());
    chat.note_told(told);
    runner.run(chat, scenario, plan, Level::fingerprint);
    return {.broker = chat.broker().snapshot(),
            .database = chat.database().server().snapshot(),
            .told = told};
}

/// The actors talk to a real broker.
inline TrialResult run_against(TrialRunner& runner, model::Counterpart& broker,
                               const Scenario& scenario, const Plan& plan, std::uint64_t seed) {
    ChatWorld chat(scenario, plan, seed, runner.stacks());
    chat.broker().speak_for(broker);
    return runner.run(chat, scenario, plan, Level::ledger);
}

/// The witness hears what the database is sent.
inline TrialResult run_before(TrialRunner& runner, model::Witness& witness,
                              const Scenario& scenario, const Plan& plan, std::uint64_t seed) {
    ChatWorld chat(scenario, plan, seed, runner.stacks());
    chat.database().tell(witness);
    return runner.run(chat, scenario, plan, Level::ledger);
}

}  // namespace redeliver::explore
