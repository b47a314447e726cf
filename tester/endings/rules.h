#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "tester/history/ending.h"

namespace redeliver::tester {

/// The ways in which a trial may differ from the baseline without a violation.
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
