add_folder_library(script
    COLD
        kind.cpp
    USES pipeline)
embed_files(redeliver_script FUNCTION embedded_script_files FOLDER . FILES
    starter.js
    redeliver.d.ts)

# Only the program and the playground link this, and it is not installed. So projects that use the libraries need no
# QuickJS.
if(NOT TARGET redeliver_quickjs)
    return()
endif()
add_library(redeliver_scripts STATIC)
compile_as_folder(redeliver_scripts
    engine/heap.cpp
    engine/interpreter.cpp
    engine/program.cpp
    engine/reply_values.cpp
    trial/checks.cpp
    trial/failed_calls.cpp
    trial/observations.cpp
    trial/queue_calls.cpp
    trial/redis_calls.cpp
    trial/redis_commands.cpp
    trial/script.cpp
    trial/script_lines.cpp
    trial/services.cpp
    trial/sql_calls.cpp
    trial/triggers.cpp
    trial/worker.cpp)
target_precompile_headers(redeliver_scripts REUSE_FROM redeliver_sim)
add_cold_sources(redeliver_scripts cold
    read_design.cpp
    script_kind.cpp)
target_link_libraries(redeliver_scripts PUBLIC redeliver_script PRIVATE redeliver_quickjs)
target_include_directories(redeliver_scripts_cold SYSTEM PRIVATE $<TARGET_PROPERTY:redeliver_quickjs,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(redeliver_scripts INTERFACE REDELIVER_HAS_QUICKJS)
embed_files(redeliver_scripts FUNCTION embedded_prelude FOLDER prelude FILES
    arguments.js
    redis.js
    calls.js
    declarations.js
    entries.js)
