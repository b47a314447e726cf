add_folder_library(rabbitmq
    SOURCES
        broker.cpp
        channel.cpp
    USES rabbitmq_core queue)
