add_folder_library(kafka_core
    SOURCES
        core/assignors.cpp
        core/classic_group.cpp
        core/classic_rebalance.cpp
        core/consumer_group.cpp
        core/consumer_reconciliation.cpp
        core/group_coordinator.cpp
        core/group_offsets.cpp
        core/types.cpp
    USES sim)
