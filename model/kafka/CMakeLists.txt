add_folder_library(kafka_core
    SOURCES
        core/assignors.cpp
        core/classic_group.cpp
        core/classic_rebalance.cpp
        core/consumer_group.cpp
        core/consumer_reconciliation.cpp
        core/controller.cpp
        core/election.cpp
        core/epoch_cache.cpp
        core/group_coordinator.cpp
        core/group_offsets.cpp
        core/log.cpp
        core/partitioner.cpp
        core/producer_state.cpp
        core/replica.cpp
        core/replica_leader.cpp
        core/transaction_coordinator.cpp
        core/types.cpp
    USES sim)

add_folder_library(kafka
    SOURCES
        part/broker.cpp
        part/broker_tasks.cpp
        part/cluster.cpp
        part/consumer.cpp
        part/consumer_fetch.cpp
        part/consumer_group.cpp
        part/controller_node.cpp
        part/coordinator.cpp
        part/message_tracker.cpp
        part/network_client.cpp
        part/producer.cpp
        part/producer_threads.cpp
    COLD
        part/info.cpp
        part/steps.cpp
        part/tables.cpp
    USES kafka_core parts)

# No part of the layer `model`: only bridge/ and tester/ link it.
add_folder_library(kafka_wire
    NO_ENGINE
        wire/assignments.cpp
        wire/batch.cpp
        wire/bytes.cpp
        wire/cluster_requests.cpp
        wire/codec.cpp
        wire/compression.cpp
        wire/endpoint.cpp
        wire/group_requests.cpp
        wire/log_requests.cpp
        wire/memberships.cpp
        wire/node.cpp
        wire/offset_requests.cpp
        wire/protocol.cpp
        wire/protocol_steps.cpp
        wire/refusals.cpp
        wire/request.cpp
        wire/schema_tables.cpp
        wire/topic_requests.cpp
        wire/transaction_requests.cpp
        wire/trial_records.cpp
        wire/value.cpp
    USES kafka_core parts Boost::headers fmt::fmt nlohmann_json::nlohmann_json ZLIB::ZLIB compression::snappy compression::lz4 compression::zstd)
