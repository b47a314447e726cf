# The model's side of check.sh. The test compares it with the recorded outcomes of the real broker.
add_executable(rocketmq_scenarios scenarios.cpp)
target_link_libraries(rocketmq_scenarios PRIVATE redeliver::rocketmq fmt::fmt)
target_include_directories(rocketmq_scenarios PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(rocketmq_scenarios PRIVATE -O0)
add_command_test(RocketMq.RecordedOutcomes models rocketmq_scenarios
    bash -o pipefail -c [["$0" | diff --unified=0 "$1" -]]
        $<TARGET_FILE:rocketmq_scenarios> ${CMAKE_CURRENT_SOURCE_DIR}/outcomes.txt)
