#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "explore/search/variants.h"
#include "explore/sweep/grid.h"
#include "explore/sweep/wish.h"

namespace redeliver::cli {

struct SweepOptions {
    enum class Form : std::uint8_t { text, csv, json };

    std::string story;
    std::vector<explore::Axis> axes;
    std::vector<explore::Wish> wishes;
    /// The totals to show in extra columns, each divided by the number of messages.
    std::vector<std::string> per_message;
    /// Whether the lag of each Kafka partition is shown.
    bool shows_partitions = false;
    /// The kinds of fault that the recommended values need not survive (--without).
    std::vector<scenarios::FaultVariant> left_out;
    /// The number of seeds for each combination. By default, as many as fit into about a minute in
    /// total, but no more than the story has.
    std::optional<std::uint64_t> seeds;
    std::uint64_t first_seed = 1;
    std::uint32_t jobs = 1;
    std::vector<std::string> settings;
    Form form = Form::text;
    /// The output folder. If unset, no files are written.
    std::optional<std::string> folder;
};

/// `redeliver sweep`: runs the same seeds of a story with every combination of the --vary values,
/// and reports which combinations meet the --want conditions. After a signal, it stops and reports
/// the results so far.
ExitCode sweep(const SweepOptions& options, Streams& streams);

}  // namespace redeliver::cli
