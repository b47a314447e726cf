// The faults and admin commands that only Redis has.

#include "model/redis/part/info.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/redis/part/orders.h"

namespace redeliver::model {

namespace {

sim::Order xgroup(std::string_view what, const Others& others, std::string_view rest) {
    return {fmt::format("XGROUP {} {} {}{}", what, others.admin.stream, others.admin.group, rest),
            {}};
}

constexpr auto limit_memory_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{29},
     .victim = Victim::operated,
     .name = "limit_memory",
     .heading = "memory",
     .says = "the broker refuses whatever might take more memory, for a while",
     .is_admin_command = true},
});

constexpr auto trim_stream_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{30},
     .victim = Victim::operated,
     .name = "trim_stream",
     .heading = "trim",
     .says = "an operator trims the stream to nothing",
     .is_admin_command = true},
});

constexpr auto delete_consumer_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{31},
     .victim = Victim::operated,
     .name = "delete_consumer",
     .heading = "consumer",
     .says = "an operator deletes the consumer of the worker, or of the first worker",
     .is_admin_command = true},
});

constexpr auto destroy_group_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{32},
     .victim = Victim::operated,
     .name = "destroy_group",
     .heading = "group",
     .says = "an operator destroys the group",
     .is_admin_command = true},
});

constexpr auto set_group_id_variants = std::to_array<VariantInfo>({
    {.variant = FaultVariant{33},
     .victim = Victim::operated,
     .name = "group_to_start",
     .heading = "to 0",
     .says = "an operator sets the group's position to 0",
     .is_admin_command = true},
    {.variant = FaultVariant{34},
     .victim = Victim::operated,
     .name = "group_to_end",
     .heading = "to $",
     .says = "an operator sets the group's position to $",
     .measure = [](Measures& m, const FaultLimits&) { m.amount = 1; },
     .is_admin_command = true},
});

constexpr auto faults_of_redis = std::to_array<FaultInfo>({
    {.kind = FaultKind{21},
     .whom = Whom::broker,
     .name = "limit_memory",
     .sentence = "the broker is out of memory: it refuses what might take more (XADD, SET, XGROUP "
                 "CREATE) with OOM",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "order",
     .story = "out-of-memory",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Order{redis_orders::limit_memory(1), m.lasts};
     },
     .draw = [](Measures& m, const Draws&,
                const FaultLimits&) { m.lasts = std::max(m.lasts, sim::Duration{1}); },
     .variants = limit_memory_variants},
    {.kind = FaultKind{22},
     .whom = Whom::broker,
     .name = "trim_stream",
     .sentence = "an operator trims the stream: XTRIM with MAXLEN n",
     .parameters = "n: 0 to 2 entries are kept",
     .written_as = "order",
     .story = "operator-trims",
     .effect = [](const Measures& m, const Others& others) -> sim::What {
         return sim::Order{fmt::format("XTRIM {} MAXLEN {}", others.admin.stream, m.amount), {}};
     },
     .draw =
         [](Measures& m, const Draws& draws, const FaultLimits&) {
             m.amount = static_cast<std::uint32_t>(draws.below(sim::Label{"entries"}, 3));
         },
     .variants = trim_stream_variants},
    {.kind = FaultKind{23},
     .whom = Whom::broker,
     .name = "delete_consumer",
     .sentence = "an operator deletes a consumer: XGROUP DELCONSUMER",
     .written_as = "order",
     .story = "operator-deletes-a-consumer",
     .effect = [](const Measures&, const Others& others) -> sim::What {
         return xgroup("DELCONSUMER", others,
                       fmt::format(" {}", others.admin.consumer.empty() ? others.worker
                                                                        : others.admin.consumer));
     },
     .variants = delete_consumer_variants},
    {.kind = FaultKind{24},
     .whom = Whom::broker,
     .name = "destroy_group",
     .sentence = "an operator destroys the group: XGROUP DESTROY",
     .written_as = "order",
     .story = "operator-destroys-the-group",
     .effect = [](const Measures&, const Others& others) -> sim::What {
         return xgroup("DESTROY", others, "");
     },
     .variants = destroy_group_variants},
    {.kind = FaultKind{25},
     .whom = Whom::broker,
     .name = "set_group_id",
     .sentence = "an operator moves the group: XGROUP SETID to 0, or to $",
     .written_as = "order",
     .story = "operator-skips-ahead",
     .effect = [](const Measures& m, const Others& others) -> sim::What {
         return xgroup("SETID", others, m.amount == 0 ? " 0" : " $");
     },
     .draw =
         [](Measures& m, const Draws& draws, const FaultLimits&) {
             m.amount = static_cast<std::uint32_t>(draws.below(sim::Label{"id"}, 2));
         },
     .variants = set_group_id_variants},
});

constexpr OrderInfo orders_of_redis = {
    .understands =
        [](std::string_view words) {
            return redis_orders::memory_limit_in(words) || redis_orders::command_in(words);
        },
    .lasts =
        [](std::string_view words) { return redis_orders::memory_limit_in(words).has_value(); },
    .allowed =
        "\"CONFIG SET maxmemory 1\", or a command such as \"XTRIM * MAXLEN 0\" or \"XGROUP "
        "DELCONSUMER * * NAME\" (XTRIM, XDEL, XSETID, XACK, XGROUP, DEL and FLUSHALL)"};

}  // namespace

const PartInfo& redis_part() {
    static const PartInfo info{.name = "Redis",
                               .steps = redis_steps(),
                               .faults = faults_of_redis,
                               .replies = redis_replies(),
                               .orders = &orders_of_redis,
                               .has_standby = true};
    return info;
}

}  // namespace redeliver::model
