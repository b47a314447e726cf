// The faults and admin commands that only Kafka has.

#include "model/kafka/part/info.h"

#include <algorithm>
#include <string>

#include "model/kafka/part/steps.h"

namespace redeliver::model::kafka {

namespace {

using namespace std::chrono_literals;

// With Kafka's defaults, the controller fences a broker after 9 s, and a leader drops a follower
// from the ISR after 30 to 45 s.
void outlasts_broker_session(Measures& m, const FaultLimits&) { m.lasts = 15s; }
void outlasts_replica_lag(Measures& m, const FaultLimits&) { m.lasts = 50s; }
void outlasts_rebalance(Measures& m, const FaultLimits&) { m.lasts = 15s; }
void lasts_at_all(Measures& m, const Draws&, const FaultLimits&) {
    m.lasts = std::max<sim::Duration>(m.lasts, 1ms);
}

sim::What cuts_off(const Measures& m, const Others&) {
    return sim::Partition{std::string(sim::all_other_nodes), m.lasts, sim::Ways::both};
}

constexpr std::array crash_leader_variants = {
    VariantInfo{.variant = FaultVariant{40},
                .name = "crash_leader",
                .heading = "leader",
                .says = "the partition's leader dies, and is back after 15 s",
                .measure = outlasts_broker_session}};
constexpr std::array power_off_leader_variants = {
    VariantInfo{.variant = FaultVariant{41},
                .name = "power_off_leader",
                .heading = "power",
                .says = "the same, and it loses what it had not flushed",
                .measure = outlasts_broker_session}};
constexpr std::array pause_leader_variants = {
    VariantInfo{.variant = FaultVariant{42},
                .name = "pause_leader",
                .heading = "zombie",
                .says = "the leader stops for 15 s, and goes on after another was elected",
                .measure = outlasts_broker_session}};
constexpr std::array cut_off_leader_variants = {
    VariantInfo{.variant = FaultVariant{43},
                .name = "cut_off_leader",
                .heading = "isolate",
                .says = "the leader is cut off from all nodes for 15 s",
                .measure = outlasts_broker_session}};
constexpr std::array cut_off_broker_variants = {
    VariantInfo{.variant = FaultVariant{44},
                .name = "cut_off_broker",
                .heading = "cut off",
                .says = "the Kafka broker is cut off from all nodes for 15 s",
                .measure = outlasts_broker_session}};
constexpr std::array slow_follower_variants = {
    VariantInfo{.variant = FaultVariant{45},
                .victim = Victim::operated,
                .name = "slow_follower",
                .heading = "follower",
                .says = "a follower copies nothing for 50 s, and drops out of the ISR",
                .measure = outlasts_replica_lag}};
constexpr std::array refuse_produce_variants = {
    VariantInfo{.variant = FaultVariant{46},
                .victim = Victim::operated,
                .name = "refuse_produce",
                .heading = "refuse",
                .says = "the leader refuses one Produce request with a retriable error"}};
constexpr std::array join_member_variants = {
    VariantInfo{.variant = FaultVariant{47},
                .victim = Victim::operated,
                .name = "join_member",
                .heading = "join",
                .says = "another consumer joins the group, and leaves after 15 s",
                .measure = outlasts_rebalance}};
constexpr std::array expel_member_variants = {
    VariantInfo{.variant = FaultVariant{48},
                .victim = Victim::operated,
                .name = "expel_member",
                .heading = "expel",
                .says = "the coordinator ends the session of a consumer"}};

constexpr auto faults_of_kafka = std::to_array<FaultInfo>({
    {.kind = FaultKind{32},
     .name = "crash_leader",
     .sentence = "the process of a partition's leader dies, and starts again",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "acks-1",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Crash{sim::CrashOf::process, m.lasts};
     },
     .variants = crash_leader_variants,
     .selector = "leader"},
    {.kind = FaultKind{33},
     .name = "power_off_leader",
     .sentence = "a partition's leader loses power, and the records that it had not flushed",
     .parameters = "restart_after: 0 to faults.longest",
     .written_as = "crash",
     .story = "cooperative-rebalances",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Crash{sim::CrashOf::machine, m.lasts};
     },
     .variants = power_off_leader_variants,
     .selector = "leader"},
    {.kind = FaultKind{34},
     .name = "pause_leader",
     .sentence = "a partition's leader stops for a while and does not notice",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "pause",
     .story = "orders-under-all-faults",
     .effect = [](const Measures& m, const Others&) -> sim::What { return sim::Pause{m.lasts}; },
     .variants = pause_leader_variants,
     .selector = "leader"},
    {.kind = FaultKind{35},
     .name = "cut_off_leader",
     .sentence = "a partition's leader is cut off from all other nodes",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "partition",
     .story = "orders-under-all-faults",
     .effect = cuts_off,
     .variants = cut_off_leader_variants,
     .selector = "leader"},
    {.kind = FaultKind{36},
     .name = "cut_off_broker",
     .sentence = "a Kafka broker or the controller is cut off from all other nodes",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "partition",
     .story = "orders-under-all-faults",
     .effect = cuts_off,
     .variants = cut_off_broker_variants},
    {.kind = FaultKind{37},
     .name = "slow_follower",
     .sentence = "a follower copies nothing for a while, but keeps its session",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "order",
     .story = "orders-under-all-faults",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Order{std::string(orders::stall_replication), m.lasts};
     },
     .draw = lasts_at_all,
     .variants = slow_follower_variants,
     .selector = "follower"},
    {.kind = FaultKind{38},
     .name = "refuse_produce",
     .sentence = "a leader refuses one Produce request with NOT_ENOUGH_REPLICAS",
     .written_as = "order",
     .story = "orders-under-all-faults",
     .effect = [](const Measures&, const Others&) -> sim::What {
         return sim::Order{std::string(orders::refuse_produce), {}};
     },
     .variants = refuse_produce_variants,
     .selector = "leader"},
    {.kind = FaultKind{39},
     .name = "join_member",
     .sentence = "another consumer joins the group, reads nothing, and leaves again",
     .parameters = "lasts: 0 to faults.longest",
     .written_as = "order",
     .story = "orders-under-all-faults",
     .effect = [](const Measures& m, const Others&) -> sim::What {
         return sim::Order{std::string(orders::join_member), m.lasts};
     },
     .draw = lasts_at_all,
     .variants = join_member_variants,
     .selector = "coordinator"},
    {.kind = FaultKind{40},
     .name = "expel_member",
     .sentence = "the coordinator ends a consumer's session, and the consumer works on",
     .written_as = "order",
     .story = "orders-under-all-faults",
     .effect = [](const Measures&, const Others& others) -> sim::What {
         return sim::Order{std::string(orders::expel) + others.worker, {}};
     },
     .variants = expel_member_variants,
     .selector = "coordinator"},
});

bool order_lasts(std::string_view words) {
    return words == orders::stall_replication || words == orders::join_member;
}

constexpr OrderInfo orders_of_kafka = {
    .understands =
        [](std::string_view words) {
            return order_lasts(words) || words == orders::refuse_produce ||
                   (words.starts_with(orders::expel) && words != orders::expel);
        },
    .lasts = order_lasts,
    .allowed = R"("stall replication", "refuse next Produce", "join group" or "expel NODE")"};

constexpr auto background_operations = std::to_array<std::string_view>(
    {"Metadata", "Fetch replica", "Heartbeat", "ConsumerGroupHeartbeat", "WriteTxnMarkers",
     "BrokerRegistration", "BrokerHeartbeat", "AlterPartition"});

}  // namespace

const PartInfo& kafka_part() {
    static const PartInfo info{.name = "Kafka",
                               .steps = kafka_steps(),
                               .faults = faults_of_kafka,
                               .background = background_operations,
                               .orders = &orders_of_kafka};
    return info;
}

}  // namespace redeliver::model::kafka
