# The program `fuzz`, which tests/fuzz/run.sh builds with Clang. This is a project of its own: to keep
# the build short, it compiles only the parsers, and links all other code from the release build.
cmake_minimum_required(VERSION 4.4)
project(redeliver_fuzz LANGUAGES CXX)

cmake_path(SET root NORMALIZE ${PROJECT_SOURCE_DIR}/../../)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_EXTENSIONS OFF)
find_program(CMAKE_CXX_COMPILER_LAUNCHER ccache)
include_directories(${root})
add_compile_definitions(_GLIBCXX_ASSERTIONS FMT_SHARED)
# As in the preset `sanitize`, some checks are left out: they are slow to compile, and the address
# sanitizer finds the same bugs.
add_compile_options(-g1 -ffile-prefix-map=${root}= -fsanitize=address,undefined -fno-sanitize-recover=all
    -fno-sanitize=null,alignment,object-size,pointer-overflow,vptr,function)

# instrument(NAME PATTERN...) compiles these sources as one, with the counters that guide libFuzzer.
function(instrument name)
    list(TRANSFORM ARGN PREPEND ${root})
    file(GLOB sources CONFIGURE_DEPENDS ${ARGN})
    add_library(${name} OBJECT ${sources})
    set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
    # The stack's depth depends on address randomisation, so runs with one seed would differ.
    target_compile_options(${name} PRIVATE -O1 -fsanitize=fuzzer-no-link -fno-sanitize-coverage=stack-depth)
    set(instrumented ${instrumented} $<TARGET_OBJECTS:${name}> PARENT_SCOPE)
endfunction()

instrument(amqp model/rabbitmq/wire/*.cpp)
instrument(binlog tester/world/stores/mysql/binlog*.cpp)
instrument(compose tester/setup/compose/*.cpp)
instrument(csv scenarios/tables/*.cpp)
instrument(evidence tester/campaign/stored/evidence_reader.cpp)
instrument(format scenarios/format/*.cpp)
instrument(http model/http/request_reader.cpp)
instrument(json scenarios/json/*.cpp)
instrument(kafka model/kafka/wire/*.cpp)
instrument(relays tester/world/servers/*namer*.cpp tester/world/servers/bson.cpp tester/world/servers/dns.cpp tester/world/servers/smtp_stub.cpp
    tester/evidence/messages/mime.cpp tester/evidence/messages/cells.cpp)
instrument(postgres tester/world/servers/postgres_answers.cpp tester/world/servers/postgres_reader.cpp
    tester/world/servers/postgres_channels.cpp)
instrument(resp model/redis/resp/*.cpp)
instrument(resp_steps model/redis/wire/*.cpp)
instrument(sql scenarios/own/sql_*.cpp)
instrument(sqs model/sqs/wire/*.cpp)
instrument(trace reports/trace/trace_reader.cpp reports/trace/trace_file.cpp reports/trace/trace_migration.cpp)
instrument(workers tester/setup/case.cpp tester/setup/option_values.cpp tester/evidence/messages/decoding.cpp
    tester/setup/accept/known.cpp tester/setup/accept/accepted_endings.cpp tester/setup/accept/accepted_findings.cpp
    tester/setup/accept/accepted_windows.cpp tester/setup/accept/accept_line.cpp tester/setup/accept/fault_pattern.cpp
    tester/evidence/messages/statements.cpp)

file(GLOB_RECURSE release_libraries CONFIGURE_DEPENDS ${root}build/release/libredeliver_*.a)
list(JOIN release_libraries , release_libraries)

add_executable(fuzz compose_target.cpp conversation.cpp file_targets.cpp main.cpp wire_targets.cpp)
target_compile_options(fuzz PRIVATE -O1 -Wall -Wextra -Wshadow -Wconversion)
set_target_properties(fuzz PROPERTIES UNITY_BUILD ON)
target_sources(fuzz PRIVATE binlog_target.cpp ${instrumented})
# The release libraries have the parsers too. The linker takes the first definition, which is ours.
target_link_options(fuzz PRIVATE -fsanitize=fuzzer,address,undefined
    LINKER:--allow-multiple-definition)
target_link_libraries(fuzz PRIVATE $<LINK_GROUP:RESCAN,${release_libraries}> boost_context fmt lz4 pcre2-8 snappy yaml z zstd)
