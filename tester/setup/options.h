#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/setup/accept/known.h"
#include "tester/setup/env_file.h"
#include "tester/setup/setup.h"
#include "tester/setup/shard.h"
#include "tester/world/servers/stub_answers.h"

namespace redeliver::tester {

/// One trial that broke a promise, to be tried again.
struct Case {
    Setup setup;
    std::optional<PlannedFault> fault;
    /// Further faults in the same trial.
    std::vector<PlannedFault> then = {};
    Clock clock = Clock::stands;
    Breach breach;
    /// See `Topology::has_open_ends`.
    bool has_open_ends = false;
    /// Its messages are in one group of a FIFO queue.
    bool has_one_group = false;
    /// The first words of the SQL at its first fault, or empty.
    std::string statement = {};
    /// The positions of the faults whose step is a pattern, from 0. The occurrence of such a step
    /// counts all steps that match. If it is 0, each of them is tried.
    std::set<std::size_t> patterns = {};
    friend bool operator==(const Case&, const Case&) = default;
};

/// Everything that can be typed behind `redeliver test`. option_table.cpp describes each member.
struct Options {
    std::vector<std::string> command = {};
    Setup setup = {};
    std::vector<Fault> only = {};
    std::vector<Fault> with = {};
    std::vector<Fault> without = {};
    std::optional<std::uint32_t> jobs = {};
    bool has_webhooks = false;
    bool has_starts = false;
    bool has_all_steps = false;
    bool is_exhaustive = false;
    std::uint32_t faults_at_a_time = 1;
    std::uint32_t random = 0;
    std::uint64_t seed = 1;
    std::optional<std::uint64_t> seconds = {};
    /// 0 tries everything.
    std::uint32_t enough_findings = 0;
    std::vector<std::string> operations = {};
    std::optional<Shard> shard = {};
    std::optional<std::string> accepted = {};
    std::string folder = "out";
    bool is_json = false;
    bool is_verbose = false;
    std::optional<std::string> case_file = {};
    bool prints_schema = false;

    // What the files that they name hold.

    KnownBreaches known = {};
    std::string definitions_text = {};
    /// From the file of --answers.
    std::vector<StubAnswer> answers = {};
    /// From --env-file.
    std::vector<EnvVariable> variables = {};
    std::optional<Case> replayed = {};
    /// The worker file, unless --ignore has replaced its list.
    std::optional<std::string> ignore_file = {};
    std::optional<std::string> worker_file = {};
};

/// Returns the bytes of a file that the user has named.
using ReadFile = std::function<std::string(const std::string& path)>;

// Both throw std::invalid_argument with one line for the user, and scenarios::BadInput for a file.

/// Checks the options that a worker file can hold, and chooses the broker that they imply.
void check_for_file(Options& options, const ReadFile& read_file);
/// Checks all options, reads the files that they name, and fills in the defaults that depend on
/// other options.
void prepare_for_run(Options& options, const ReadFile& read_file, bool has_typed_patience);

}  // namespace redeliver::tester
