add_folder_library(sqs_core
    SOURCES
        core/service.cpp
    USES sim)

# No part of the layer `model`: only bridge/ and tester/ link it.
add_folder_library(sqs_wire
    NO_ENGINE
        wire/api_messages.cpp
        wire/api_queues.cpp
        wire/arguments.cpp
        wire/encoding.cpp
        wire/protocol.cpp
    USES sqs_core http parts Boost::headers fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(part)
