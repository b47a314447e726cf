add_layer_tests(tester
    QUICK
        checks_test.cpp
        child_test.cpp
        compose_test.cpp
        decide_test.cpp
        endings_test.cpp
        evidence_test.cpp
        real_streams_test.cpp
        time_test.cpp
    TESTER
        accepted_endings_test.cpp
        accepted_findings_test.cpp
        accepted_windows_test.cpp
        access_test.cpp
        application_trials_test.cpp
        baselines_test.cpp
        campaign_test.cpp
        conclude_test.cpp
        database_address_test.cpp
        decoding_test.cpp
        effect_order_test.cpp
        endings_property_test.cpp
        env_file_test.cpp
        effect_plan_test.cpp
        fault_choice_test.cpp
        finding_words_test.cpp
        flows_test.cpp
        harmless_steps_test.cpp
        horizon_test.cpp
        shared_work_test.cpp
        http_framing_test.cpp
        http_status_test.cpp
        http_stub_test.cpp
        job_ids_test.cpp
        jump_check_test.cpp
        message_tracker_test.cpp
        namers_test.cpp
        namespace_advice_test.cpp
        network_fence_test.cpp
        page_recorder_test.cpp
        postgres_reader_test.cpp
        migration_test.cpp
        process_runner_test.cpp
        promises_test.cpp
        questions_test.cpp
        queue_trial_test.cpp
        redis_protocol_test.cpp
        row_pairs_test.cpp
        recorded_windows_test.cpp
        time_estimate_test.cpp
        windows_test.cpp
        schedules_test.cpp
        secrets_test.cpp
        serial_orders_test.cpp
        server_writes_test.cpp
        several_faults_test.cpp
        shards_test.cpp
        source_lines_test.cpp
        statements_test.cpp
        worker_log_test.cpp
        worker_state_test.cpp
    SHARED ../cli/program.cpp
    USES tester_reports
    RUNS redeliver)

# test_own_failures.py compiles it by itself. This target is for the linters.
add_library(failing_calls MODULE EXCLUDE_FROM_ALL ../workers/failing_calls.cpp)

# It needs database servers, so `./dev judge workers/schemas` runs it, and ctest does not.
add_executable(store_writes EXCLUDE_FROM_ALL store_writes_test.cpp)
resolve_layers(store_libraries tester)
target_link_libraries(store_writes PRIVATE ${store_libraries} redeliver_parts GTest::gmock_main)
target_compile_options(store_writes PRIVATE -O0)

# `./dev judge workers/compose` compares its output with that of Compose.
add_executable(resolved_project EXCLUDE_FROM_ALL ../compose/resolved_project.cpp)
target_link_libraries(resolved_project PRIVATE ${store_libraries} redeliver_parts nlohmann_json::nlohmann_json)
target_compile_options(resolved_project PRIVATE -O0)
