#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "model/part.h"

/// The registry of all faults, filled by the engine, the parts (brokers and databases) and the
/// systems. Random plans sample its kinds, and searches try its variants at every step.
namespace redeliver::scenarios {

using model::FaultInfo;
using model::FaultKind;
using model::FaultVariant;
using model::Phase;
using model::VariantInfo;
using model::Victim;
using model::Whom;

class SystemKind;
struct Member;

/// `fault_kinds` lists the kinds of fault that can be injected at random, and `fault_variants`
/// lists the variants that a search can try. Both are sorted by their enum values. `add_system`
/// invalidates what these four functions return.
std::span<const FaultInfo> fault_kinds();
std::span<const VariantInfo> fault_variants();
const FaultInfo& info_of(FaultKind kind);
const VariantInfo& info_of(FaultVariant variant);

FaultKind kind_of(FaultVariant variant);
std::optional<FaultKind> find_fault(std::string_view name);
std::optional<FaultVariant> find_variant(std::string_view name);

/// Adds the faults of a system and its parts. Throws std::logic_error if a number or a name is
/// taken.
void add_faults_of(const SystemKind& system);

/// Whether this kind of fault belongs to the engine, the system or one of the system's parts.
bool has_fault(const SystemKind& system, FaultKind kind);
/// Whether a kind of fault that targets servers applies to a node of `part`, which may be null.
bool applies_to(FaultKind kind, const model::PartInfo* part);
/// Whether a system with these nodes has a target for this kind of fault.
bool can_strike(FaultKind kind, std::span<const Member> members);

/// The name of a phase: an injection point from `before_send` to `end`, or `instant`.
std::string_view text(Phase place);
std::string_view text(sim::Point point);
/// A phrase that says what a fault is done to, such as `to its connections`.
std::string_view text(Victim victim);
/// All phases: the injection points first, and then `instant`.
std::span<const Phase> all_phases();

}  // namespace redeliver::scenarios
