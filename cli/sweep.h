#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/exit_code.h"
#include "cli/run.h"
#include "explore/search/variants.h"
#include "explore/sweep/grid.h"
#include "explore/sweep/wish.h"

namespace redeliver::cli {

struct SweepOptions {
    enum class Form : std::uint8_t { text, csv, json };

    std::string story;
    std::vector<scenarios::Axis> axes;
    std::vector<scenarios::Wish> wishes;
    /// The totals that get a column, divided by the messages.
    std::vector<std::string> per_message;
    /// Whether the lag of each Kafka partition is shown.
    bool shows_partitions = false;
    /// Faults that the answer need not survive.
    std::vector<scenarios::FaultVariant> left_out;
    /// Of each combination; none is as many as take a minute or so.
    std::optional<std::uint64_t> seeds;
    std::uint64_t first_seed = 1;
    std::uint32_t jobs = 1;
    std::vector<std::string> settings;
    Form form = Form::text;
    /// Where to write; none writes nothing.
    std::optional<std::string> folder;
};

/// `redeliver sweep`: the same seeds of a story with every combination of some values, and which of
/// them do what is wanted. Ends early with what there is when a signal comes.
ExitCode sweep(const SweepOptions& options, Streams& streams);

}  // namespace redeliver::cli
