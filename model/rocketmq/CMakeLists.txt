add_folder_library(rocketmq_core
    SOURCES
        core/broker.cpp
    USES sim)

add_subdirectory(part)
