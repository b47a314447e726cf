#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "tester/evidence/ending.h"

namespace redeliver::tester {

/// The ways in which a trial may differ from the baseline without a violation.
///
/// To add a rule:
/// 1. Put the evidence.jsonl.gz of a small run with the wrong verdict into tests/tester/corpus, and
///    the right verdict into verdicts.txt there. Commit no data of other people.
/// 2. Add a value here, and its row with a sentence and an example.
/// 3. Call `excuse` where the difference is dropped: in comparison.cpp for a row, in details.cpp
///    for an answer or a header, and in tester/verdict if the rule needs the fault or another
///    trial. Decide by values and types, and never by a table's name.
/// 4. Record a new fact without judging it, and list it in tester/campaign/stored/members.h.
/// 5. Add the nearest wrong application to tests/tester/endings_test.cpp, and run `./dev derive`.
///
/// If only the user can know that a difference is harmless, add a `Claim` instead.
enum class Rule : std::uint8_t {
    ignored,
    answered,
    background,
    job_library,
    next_run,
    temporary_data,
    varying_value,
    time_stamp,
    measured_duration,
    replaced_content,
    optional_row,
    optional_column,
    control,
    failed_request,
    recorded_failure,
    expiring_counter,
    repeated_message,
    unrecorded_mail,
    stalled_mail,
    given_up_job,
    later_timer,
    serial_order,
    no_overlap,
    own_ending,
    optional_fault,
    merged_jobs,
    skipped_run,
    own_process,
    resting_schedule,
    other_answer,
    other_header,
    other_message_id
};

/// The manual's list of rules is derived from these rows.
/// Which broken promise a rule or an answer lets pass. The result then says that it is allowed.
struct Tolerated {
    bool loss = false;
    bool repeat = false;
};

struct RuleInfo {
    Rule rule;
    std::string_view name;
    std::string_view sentence;
    std::string_view example;
    /// If set, the result has this note even without --verbose. `{}` is what differs.
    std::string_view note = {};
    Tolerated tolerates = {};
};

std::span<const RuleInfo> every_rule();
bool is_excused_by(const Comparison& comparison, Rule rule);

/// Call it wherever a difference is dropped, so that reports can say why.
void excuse(Comparison& comparison, Rule rule, const std::string& what);

}  // namespace redeliver::tester
