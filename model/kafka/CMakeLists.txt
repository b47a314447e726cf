add_folder_library(kafka_core
    SOURCES
        core/types.cpp
    USES sim)
