#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "model/part.h"

/// The one table of faults. The engine, the parts and the systems of the program fill it. Plans
/// draw from its kinds, and searches try its variants at every step.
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

/// In the order of their numbers. `add_system` invalidates what these four return. The
/// kinds are those that a plan can draw.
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

/// Whether the engine, the system or one of its parts has this kind.
bool has_fault(const SystemKind& system, FaultKind kind);
/// Whether a kind that targets servers applies to a node of this part, which may be null.
bool applies_to(FaultKind kind, const model::PartInfo* part);
/// Whether a system with these nodes has a target for the kind.
bool can_strike(FaultKind kind, std::span<const Member> members);

/// `before_send`, …, `end`; `instant`.
std::string_view text(Phase place);
std::string_view text(sim::Point point);
/// `to its connections`
std::string_view text(Victim victim);
/// All of them, points first.
std::span<const Phase> all_phases();

}  // namespace redeliver::scenarios
