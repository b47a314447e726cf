add_folder_library(rocketmq
    SOURCES
        broker.cpp
        client.cpp
        steps.cpp
    USES rocketmq_core queue fmt::fmt)
