add_folder_library(queue
    SOURCES
        server.cpp
        steps.cpp
    USES parts fmt::fmt)
