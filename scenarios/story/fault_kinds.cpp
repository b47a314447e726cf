#include "scenarios/story/fault_kinds.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <stdexcept>
#include <vector>

#include "scenarios/story/system_kind.h"
#include "scenarios/story/words.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace {

class FaultRows {
public:
    struct Row {
        const FaultInfo* info = nullptr;
        const model::PartInfo* part = nullptr;
        const SystemKind* system = nullptr;
    };

    FaultRows() {
        add(model::engine_faults(), nullptr, nullptr);
        for (const SystemKind* const system : built_in_systems()) add(*system);
    }

    void add(const SystemKind& system) {
        for (const model::PartInfo* const part : system.parts()) add(part->faults, part, nullptr);
        add(system.faults(), nullptr, &system);
    }

    std::vector<FaultInfo> kinds;
    std::vector<VariantInfo> variants;
    std::array<Row, model::fault_numbers> by_kind = {};
    std::array<std::pair<const VariantInfo*, FaultKind>, model::fault_numbers> by_variant = {};

private:
    template <class Info>
    static void refuse_clash(const Info& info, const Info* same_number,
                             const std::vector<Info>& all) {
        if (same_number != nullptr)
            throw std::logic_error(fmt::format("the faults {} and {} have the same number",
                                               same_number->name, info.name));
        if (std::ranges::count(all, info.name, &Info::name) > 0)
            throw std::logic_error(fmt::format("two faults are called {}", info.name));
    }

    void add(std::span<const FaultInfo> faults, const model::PartInfo* part,
             const SystemKind* system) {
        for (const FaultInfo& info : faults) {
            Row& row = by_kind.at(static_cast<std::size_t>(info.kind));
            // Skip a fault that another system with the same broker or database has added.
            if (row.info == &info) continue;
            refuse_clash(info, row.info, kinds);
            row = {&info, part, system};
            if (info.placement != model::Placement::never) kinds.push_back(info);
            for (const VariantInfo& variant : info.variants) {
                auto& known = by_variant.at(static_cast<std::size_t>(variant.variant));
                refuse_clash(variant, known.first, variants);
                known = {&variant, info.kind};
                variants.push_back(variant);
            }
        }
        std::ranges::sort(kinds, {}, &FaultInfo::kind);
        std::ranges::sort(variants, {}, &VariantInfo::variant);
    }
};

FaultRows& fault_rows() {
    static FaultRows rows;
    return rows;
}

const FaultRows::Row& row_of(FaultKind kind) {
    const FaultRows::Row& row = fault_rows().by_kind[static_cast<std::size_t>(kind)];
    sim::ensure(row.info != nullptr, "a kind of fault is in the table");
    return row;
}

}  // namespace

std::span<const FaultInfo> fault_kinds() { return fault_rows().kinds; }

std::span<const VariantInfo> fault_variants() { return fault_rows().variants; }

const FaultInfo& info_of(FaultKind kind) { return *row_of(kind).info; }

const VariantInfo& info_of(FaultVariant variant) {
    const VariantInfo* const info =
        fault_rows().by_variant[static_cast<std::size_t>(variant)].first;
    sim::ensure(info != nullptr, "a variant of a fault is in the table");
    return *info;
}

FaultKind kind_of(FaultVariant variant) {
    return fault_rows().by_variant[static_cast<std::size_t>(variant)].second;
}

std::optional<FaultKind> find_fault(std::string_view name) {
    const auto all = fault_kinds();
    const auto found = std::ranges::find(all, name, &FaultInfo::name);
    return found == all.end() ? std::nullopt : std::optional(found->kind);
}

std::optional<FaultVariant> find_variant(std::string_view name) {
    const auto all = fault_variants();
    const auto found = std::ranges::find(all, name, &VariantInfo::name);
    return found == all.end() ? std::nullopt : std::optional(found->variant);
}

void add_faults_of(const SystemKind& system) { fault_rows().add(system); }

bool has_fault(const SystemKind& system, FaultKind kind) {
    const FaultRows::Row& row = row_of(kind);
    if (row.part != nullptr) return std::ranges::count(system.parts(), row.part) > 0;
    return row.system == nullptr || std::ranges::contains(system.faults(), kind, &FaultInfo::kind);
}

bool applies_to(FaultKind kind, const model::PartInfo* part) {
    const FaultRows::Row& row = row_of(kind);
    if (row.info->needs_standby && (part == nullptr || !part->has_standby)) return false;
    return row.part == nullptr || row.part == part;
}

bool can_strike(FaultKind kind, std::span<const Member> members) {
    const auto has = [&](Role role) {
        return std::ranges::any_of(members, [&](const Member& each) {
            return each.role == role && (!model::is_server(role) || applies_to(kind, each.part));
        });
    };
    const FaultInfo& info = info_of(kind);
    const bool has_server = has(Role::broker) || has(Role::database) || has(Role::service);
    if (info.placement == model::Placement::rolling) return has(Role::worker);
    if (info.written_as == "partition" && !has_server) return false;
    switch (info.whom) {
    case Whom::worker: return has(Role::worker) || has(Role::actor);
    case Whom::broker: return has(Role::broker);
    case Whom::database: return has(Role::database);
    case Whom::service: return has(Role::service);
    case Whom::server:
    case Whom::anybody: return has_server;
    case Whom::gateway:
    case Whom::user: return has(Role::gateway);  // A user's resubmissions need a gateway.
    }
    return false;
}

std::string_view text(sim::Point point) {
    return json::words_of(point)[static_cast<std::size_t>(point)];
}

std::string_view text(Phase place) { return place ? text(*place) : "instant"; }

std::string_view text(Victim victim) {
    switch (victim) {
    case Victim::performer: return "to whoever performs it";
    case Victim::connections: return "to its connections";
    case Victim::server: return "to the server that it asks";
    case Victim::handler_step: return "to a step of a pipeline's handler";
    case Victim::operated: return "to that server, by others";
    }
    return {};
}

std::span<const Phase> all_phases() { return model::everywhere; }

}  // namespace redeliver::scenarios
