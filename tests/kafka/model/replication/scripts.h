#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace redeliver::model::kafka::replication {

enum class Suite : std::uint8_t { replication, transactions };

/// A random script. The model runs it while it is written, so that most commands have an effect.
std::vector<std::string> write_script(Suite suite, std::uint64_t seed);

}  // namespace redeliver::model::kafka::replication
