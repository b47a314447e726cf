add_folder_library(queue
    COLD
        server.cpp
        steps.cpp
    USES parts fmt::fmt)
