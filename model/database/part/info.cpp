// The faults and admin commands that only PostgreSQL has.

#include "model/database/part/info.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/database/part/orders.h"

namespace redeliver::model {

namespace {

constexpr std::string_view lock_words = "SELECT * FROM ";
constexpr std::string_view lock_end = " FOR UPDATE";

void lasts_a_moment_at_least(Measures& m, const Draws&, const FaultLimits&) {
    m.lasts = std::max(m.lasts, sim::Duration{1});
}

constexpr auto hold_locks_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{35},
     .victim = Victim::operated,
     .name = "hold_locks",
     .heading = "locks",
     .says = "somebody holds the locks of all runs for a while",
     .is_admin_command = true},
});

constexpr auto take_connections_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{36},
     .victim = Victim::operated,
     .name = "take_connections",
     .heading = "conns",
     .says = "somebody holds all connections that the database has left for a while",
     .is_admin_command = true},
});

constexpr auto faults_of_postgres = std::to_array<FaultInfo>({
    {.kind = FaultKind{26},
     .whom = Whom::database,
     .name = "hold_locks",
     .sentence = "somebody, a migration perhaps, holds the locks of all rows",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "order",
     .story = "migration-holds-the-locks",
     .effect = [](const Measures& m, const Others& others) -> sim::What {
         return sim::Order{database_orders::hold_locks(others.admin.table), m.lasts};
     },
     .draw = lasts_a_moment_at_least,
     .variants = hold_locks_variants},
    {.kind = FaultKind{27},
     .whom = Whom::database,
     .name = "take_connections",
     .sentence = "somebody takes every connection that the database has left",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "order",
     .story = "connections-are-taken",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Order{std::string(database_orders::take_connections), m.lasts};
     },
     .draw = lasts_a_moment_at_least,
     .variants = take_connections_variants},
});

constexpr OrderInfo orders_of_postgres = {
    .understands =
        [](std::string_view words) {
            return database_orders::locked_table_in(words) ||
                   words == database_orders::take_connections;
        },
    .lasts = [](std::string_view) { return true; },
    .allowed = R"("SELECT * FROM runs FOR UPDATE" and "take all connections")"};

}  // namespace

std::string database_orders::hold_locks(std::string_view table) {
    return fmt::format("{}{}{}", lock_words, table, lock_end);
}

std::optional<std::string_view> database_orders::locked_table_in(std::string_view words) {
    if (!words.starts_with(lock_words) || !words.ends_with(lock_end)) return {};
    if (words.size() <= lock_words.size() + lock_end.size()) return {};
    words.remove_prefix(lock_words.size());
    words.remove_suffix(lock_end.size());
    return words;
}

const PartInfo& postgres_part() {
    static const PartInfo info{.name = "PostgreSQL",
                               .steps = postgres_steps(),
                               .faults = faults_of_postgres,
                               .orders = &orders_of_postgres,
                               .has_standby = true};
    return info;
}

}  // namespace redeliver::model
