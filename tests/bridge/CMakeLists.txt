add_layer_tests(bridge
    QUICK
        redis_server_test.cpp
        wire.cpp
    USES Threads::Threads)

add_script_test(Serve.Queues quick redeliver test_serve_queues.py)
add_script_test(Serve.Limits tester redeliver test_serve_limits.py)
