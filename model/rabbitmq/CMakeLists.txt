add_folder_library(rabbitmq_core
    SOURCES
        core/exchanges.cpp
        core/node_channels.cpp
        core/node_messages.cpp
        core/node_queues.cpp
        core/types.cpp
    USES sim)

add_subdirectory(part)

# No part of the layer `model`: only bridge/ and tester/ link it.
add_folder_library(rabbitmq_wire
    NO_ENGINE
        wire/arguments.cpp
        wire/codec.cpp
        wire/definitions.cpp
        wire/frames.cpp
        wire/ignored_settings.cpp
        wire/json.cpp
        wire/pattern.cpp
        wire/properties.cpp
        wire/protocol.cpp
        wire/protocol_places.cpp
        wire/protocol_steps.cpp
        wire/server.cpp
        wire/server_messages.cpp
        wire/server_topology.cpp
        wire/work_queues.cpp
    USES rabbitmq_core parts nlohmann_json::nlohmann_json pcre2::pcre2)
