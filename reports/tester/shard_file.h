#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "reports/tester/summary.h"
#include "tester/campaign/result/shard_merge.h"

/// What a shard of `redeliver test` stores for `merge`. The shard file says what was planned and
/// tried: see docs/schemas/worker-shard.schema.json. Anything that may quote the worker's command,
/// output or data goes into a second file, which is as sensitive as the HTML pages.
namespace redeliver::reports {

struct StoredShard {
    std::string build = {};
    /// A checksum for each option that all shards must share.
    std::map<std::string, std::string> options = {};
    /// A checksum for each other file that `merge` needs.
    std::map<std::string, std::string> files = {};
    tester::ShardResult result = {};

    /// The command line of the run, without --shard.
    std::string typed = {};
    std::vector<std::string> command = {};
    /// The command on one line, or the names of the services.
    std::string worker = {};
    /// The shard's folder on its own machine. All other paths are relative to it.
    std::string folder = {};
    /// Why the workers could not be tested, if they could not.
    std::string failure = {};
    RecordFacts facts = {};
    /// The texts for the findings and examples of `result`, in the same order. Their `finding`
    /// pointers do not point into `result`.
    std::vector<FindingReport> findings = {};
    std::vector<FindingReport> examples = {};
};

/// A CRC-32 as eight hexadecimal digits. It detects accidental damage, not tampering.
std::string shard_checksum(std::string_view bytes);

/// `mask` changes the JSON before its checksum is taken.
std::string write_shard_file(StoredShard shard,
                             const std::function<std::string(std::string_view)>& mask);
std::string write_shard_texts(StoredShard shard);

// Both throw scenarios::BadInput.

StoredShard read_shard_file(std::string_view text, const std::string& file);
/// Reads the file of texts into `shard`. Only the build that wrote that file can read it.
void read_shard_texts(std::string_view text, const std::string& file, StoredShard& shard);

}  // namespace redeliver::reports
