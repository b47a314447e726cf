#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

/// What the playground's page can ask of the simulator.
namespace redeliver::playground {

/// Called during each trial. `total` is 0 if the number of trials is not known.
using Progress = std::function<void(std::uint64_t done, std::uint64_t total)>;

/// Answers a JSON request, which page/engine.js describes, with a JSON object. Bad input and every
/// other failure give {"error": {"message"}}. A mistake in the editor's text also has "line",
/// "column" and "pointer".
std::string answer(std::string_view request, const Progress& progress);

}  // namespace redeliver::playground
