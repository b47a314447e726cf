add_layer_tests(bridge
    SOURCES
        redis_server_test.cpp
        wire.cpp
    USES Threads::Threads)

add_test(NAME Serve.Queues
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_serve_queues.py $<TARGET_FILE:redeliver>)
add_test(NAME Serve.Limits
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_serve_limits.py $<TARGET_FILE:redeliver>)
