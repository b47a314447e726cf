# Benchmarks are run by `./dev bench` on a release build and are never tests: a busy machine must not
# make a commit look broken.
set(sources
    database_model_bench.cpp
    engine_bench.cpp
    properties_bench.cpp
    redis_model_bench.cpp
    trial_bench.cpp)

add_executable(redeliver_bench EXCLUDE_FROM_ALL ${sources})
target_link_libraries(redeliver_bench PRIVATE redeliver::explore benchmark::benchmark_main)

# What counts.py counts. Beside it the same for SimGrid, where Debian's libsimgrid-dev is installed.
add_executable(exchange EXCLUDE_FROM_ALL exchange.cpp)
target_link_libraries(exchange PRIVATE redeliver::sim)
add_custom_target(exchanges DEPENDS exchange)
find_library(REDELIVER_SIMGRID simgrid)
if(REDELIVER_SIMGRID)
    add_executable(exchange_simgrid EXCLUDE_FROM_ALL exchange_simgrid.cpp)
    target_link_libraries(exchange_simgrid PRIVATE ${REDELIVER_SIMGRID})
    add_dependencies(exchanges exchange_simgrid)
endif()
