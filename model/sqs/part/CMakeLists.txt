add_folder_library(sqs
    SOURCES
        broker.cpp
    USES sqs_core queue)
