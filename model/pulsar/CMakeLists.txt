add_folder_library(pulsar
    SOURCES
        core/subscription.cpp
        part/broker.cpp
        part/client.cpp
    USES queue)
