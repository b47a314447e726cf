add_layer_tests(bridge
    SOURCES
        child_test.cpp
        database_address_test.cpp
        http_stub_test.cpp
        network_fence_test.cpp
        page_recorder_test.cpp
        postgres_reader_test.cpp
        process_runner_test.cpp
        queue_trial_test.cpp
        real_streams_test.cpp
        redis_protocol_test.cpp
        redis_server_test.cpp
        statements_test.cpp
        wire.cpp
        ../cli/program.cpp
    USES Threads::Threads)

add_test(NAME Serve.Queues
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_serve_queues.py $<TARGET_FILE:redeliver>)
add_test(NAME Serve.Limits
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_serve_limits.py $<TARGET_FILE:redeliver>)
