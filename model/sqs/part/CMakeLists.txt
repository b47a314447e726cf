add_folder_library(sqs
    COLD
        broker.cpp
    USES sqs_core queue)
