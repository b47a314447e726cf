add_folder_library(pulsar
    COLD
        core/subscription.cpp
        part/broker.cpp
        part/client.cpp
    USES queue)
