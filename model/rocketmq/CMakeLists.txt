add_folder_library(rocketmq_core
    COLD
        core/broker.cpp
    USES sim)

add_subdirectory(part)
