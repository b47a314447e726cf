add_folder_library(rocketmq
    COLD
        broker.cpp
        client.cpp
        steps.cpp
    USES rocketmq_core queue fmt::fmt)
