#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tester/campaign/result/stored_run.h"
#include "tester/evidence/secrets/secrets.h"

namespace redeliver::tester {

inline constexpr std::string_view evidence_file_name = "evidence.jsonl.gz";
inline constexpr std::uint32_t evidence_version = 8;
/// Before compression: for the whole file, and for the line of one trial.
inline constexpr std::size_t most_evidence_bytes = std::size_t{512} << 20U;
inline constexpr std::size_t most_trial_bytes = std::size_t{64} << 20U;

/// The compressed file, without these secrets and without those that the trials show. Throws
/// std::length_error past a limit.
std::string write_evidence(const StoredRun& run, Secrets secrets);

/// Both throw scenarios::BadInput. The first also reads a file that was unpacked.
StoredRun read_evidence_file(const std::string& path);
StoredRun read_evidence(std::string_view lines, const std::string& file);

}  // namespace redeliver::tester
