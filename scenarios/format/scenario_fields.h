#pragma once

#include "scenarios/format/cast_names.h"
#include "scenarios/format/fields.h"
#include "scenarios/format/word_field.h"
#include "scenarios/story/case.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"

/// What the structs of a scenario look like in JSON: each names its members once, with their
/// ranges, and rejects what its members make of each other.
namespace redeliver::scenarios::json {

void scenario_fields(Fields& in, Scenario& scenario);
void case_fields(Fields& in, Case& recorded);

/// `scenario` has been read before: it says what the plan may name.
void plan_fields(Fields& in, Plan& plan, const Scenario& scenario);

void system_fields(Fields& in, System& system);
/// The same of a scenario whatever its kind.
void system_fields(Fields& in, Scenario& scenario);
void workload_fields(Fields& in, Workload& workload, const System& system);
void arrivals_fields(Fields& in, Arrivals& arrivals);
void messages_fields(Fields& in, std::vector<Message>& messages, const System& system);
/// `names` is told of the nodes that the system does without.
void faults_fields(Fields& in, Faults& faults, FaultTargetNames& names);
/// The list under this key.
void fault_plan_fields(Fields& in, std::string_view key, sim::FaultPlan& plan,
                       const FaultTargetNames& names);
/// The member `schedule`, which there is only where there is one.
void schedule_fields(Fields& in, sim::Schedule& schedule, const FaultTargetNames& names);
void expectation_fields(Fields& in, Expectations& expect, const SystemKind& system);

/// What the faults of this scenario may name.
FaultTargetNames names_in(const Scenario& scenario, const std::vector<Message>& listed,
                          std::uint64_t generated);

/// JSON pointers of all values under `/system`.
Vocabulary system_pointers(const SystemKind& system);
/// Names of the promises and the rare paths that a scenario can expect something of.
Vocabulary promise_names(const SystemKind& system);
Vocabulary rare_path_names(const SystemKind& system);

}  // namespace redeliver::scenarios::json
