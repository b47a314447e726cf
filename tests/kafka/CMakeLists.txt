# The model's side of the conformance test. `./dev judge kafka` compiles these programs by itself, also
# with wrong models. Here they only write some scripts, which runs the model under the sanitizers.
#
# Each program has its own folder, because the linter reads the files of a folder as one.
function(add_kafka_program name)
    add_executable(${name} ${ARGN})
    target_link_libraries(${name} PRIVATE redeliver::kafka_core fmt::fmt)
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_compile_options(${name} PRIVATE -O0)
    set_target_properties(${name} PROPERTIES UNITY_BUILD ON)
endfunction()

add_kafka_program(kafka_groups
    model/groups/commands.cpp
    model/groups/main.cpp
    model/groups/scripts.cpp)
add_command_test(KafkaScripts.Classic models kafka_groups kafka_groups classic scripts 1 20)
add_command_test(KafkaScripts.Consumer models kafka_groups kafka_groups consumer scripts 1 20)

add_kafka_program(kafka_replication
    model/replication/clients.cpp
    model/replication/cluster.cpp
    model/replication/descriptions.cpp
    model/replication/main.cpp
    model/replication/scripts.cpp)
add_command_test(KafkaScripts.Replication models kafka_replication kafka_replication replication scripts 1 20)
add_command_test(KafkaScripts.Transactions models kafka_replication kafka_replication transactions scripts 1 20)
