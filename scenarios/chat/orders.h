#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "model/part.h"

/// What the users and workers of the chat system can be told in a sim::Order, and the faults that
/// tell them.
namespace redeliver::scenarios::orders {

/// A worker is replaced by a process with another consumer name, which starts when the order is
/// over.
inline constexpr std::string_view restart_renamed = "restart under a new name";

/// A user submits all its earlier messages again, so many times at once.
std::string submit_again(std::uint32_t times);
/// The number in such words; nothing if they are other words.
std::optional<std::uint32_t> resubmissions_in(std::string_view words);

extern const model::OrderInfo of_users;
extern const model::OrderInfo of_workers;

std::span<const model::FaultInfo> faults();

}  // namespace redeliver::scenarios::orders
