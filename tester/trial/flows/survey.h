#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tester/setup/setup.h"
#include "tester/setup/shard.h"

namespace redeliver::tester {

struct FoundOperation {
    enum class State : std::uint8_t {
        chosen,
        /// By --operation or --ignore.
        left_out,
        in_other_shard,
        /// It has succeeded in its flow, and has no baseline. That prevents a pass.
        untestable,
        /// It never succeeds in a flow, so it may write or not.
        refused
    };
    FlowOperation operation = {};
    State state = State::chosen;
    /// For the last two states.
    std::string why = {};
};

/// What the flows do without faults.
struct FlowSurvey {
    std::vector<FoundOperation> operations = {};
    /// The requests that get no line: those that fail in their flow but succeed at another time,
    /// those that write nothing that is compared, and those that an earlier one stands for.
    std::set<std::string> refused = {};
    std::set<std::string> read_only = {};
    std::set<std::string> repeats = {};
    /// Operations that change the same table, and that do not overlap.
    std::set<std::string> apart = {};
    /// Queues, topics and services.
    std::set<std::string> unreached = {};
};

/// `operation-3-post-orders-id-pay`: where the files of an operation are, inside the output folder.
std::string folder_of(const FlowSurvey& survey, std::size_t operation);

/// What `review` and `merge` need besides the evidence of each operation.
struct StoredSurvey {
    FlowSurvey survey = {};
    std::string typed = {};
    std::optional<Shard> shard = {};
    /// Only for a shard: checksums of what all shards must share, and what the user accepts.
    std::map<std::string, std::string> options = {};
    std::string accepted = {};
};

inline constexpr std::string_view survey_file_name = "redeliver-operations.json";
std::string write_survey(const StoredSurvey& stored);
/// Throws scenarios::BadInput.
StoredSurvey read_survey(const std::string& text, const std::string& file);

}  // namespace redeliver::tester
