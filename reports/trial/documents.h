#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "explore/trial/state_snapshot.h"
#include "reports/trial/trial_report.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/scenario.h"
#include "scenarios/story/system_kind.h"

/// What `--json` prints. Each is one JSON text that ends in a newline and is ASCII throughout, so
/// that a stranger's name can do nothing to a terminal; what is no UTF-8 becomes U+FFFD. Numbers
/// that may need 64 bits, fingerprints and seeds beyond 2^53 among them, are written exactly; times
/// are whole microseconds, fingerprints 16 hexadecimal digits.
namespace redeliver::reports {

/// `replay --json`: the trial, every step with its edges and its words, verdicts, totals.
/// `divergence` is of a case that was replayed: where it first differs, if it does.
std::string replay_document(const Trial& trial,
                            const std::optional<explore::Divergence>& divergence,
                            std::optional<sim::Instant> old_end = {});

/// `replay --at STEP --json`: the tables after the step, with what it changed.
std::string state_document(const explore::StateChange& change);

/// `list --json`.
std::string stories_document(const std::vector<scenarios::Scenario>& stories);

/// A word of the catalogue with the sentence that explains it.
struct Entry {
    std::string_view name;
    std::string_view sentence;
};
/// `list --promises --json` and the like: a list under one key.
std::string entries_document(std::string_view key, const std::vector<Entry>& entries);
std::string promises_document(const std::vector<properties::PromiseInfo>& promises);

/// `list --faults --json`; docs/schemas/fault-list.schema.json describes it.
std::string faults_document(std::span<const scenarios::FaultInfo> faults);

/// `list --settings --json`.
std::string settings_document(const std::vector<scenarios::Setting>& settings);

/// `version --json`.
std::string version_document();

}  // namespace redeliver::reports
