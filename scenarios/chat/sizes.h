#pragma once

#include "scenarios/story/system_kind.h"

/// The settings of the chat system that a search can vary, and helpers that scale a chat story
/// down.
namespace redeliver::scenarios {

std::vector<WordSetting> words_of_chat();
std::vector<std::string> small_chat(const Scenario& story);
std::vector<ActorGroup> actors_of_chat(const System& system, const Plan& plan);
std::optional<std::string> why_chat_is_too_large(const Scenario& scenario, std::uint64_t seed);

}  // namespace redeliver::scenarios
