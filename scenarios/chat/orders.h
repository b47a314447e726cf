#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "model/part.h"

/// The admin commands (sim::Order) that the chat system's users and workers accept, and the faults
/// that send these commands.
namespace redeliver::scenarios::orders {

/// The command that replaces a worker with a process under a new consumer name. The new process
/// starts when the command's duration has passed.
inline constexpr std::string_view restart_renamed = "restart under a new name";

/// Returns the command that makes a user resubmit all its earlier messages, `times` times at once.
std::string submit_again(std::uint32_t times);
/// Parses a command made by `submit_again` and returns its count. Returns nothing for any other
/// text, and for a count outside 1 to 8.
std::optional<std::uint32_t> resubmissions_in(std::string_view words);

extern const model::OrderInfo of_users;
extern const model::OrderInfo of_workers;

std::span<const model::FaultInfo> faults();

}  // namespace redeliver::scenarios::orders
