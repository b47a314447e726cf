add_folder_library(rabbitmq
    COLD
        broker.cpp
        channel.cpp
    USES rabbitmq_core queue)
