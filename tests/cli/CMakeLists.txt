add_layer_tests(cli
    SOURCES
        claims_test.cpp
        files_test.cpp
        help_test.cpp
        compose_draft_test.cpp
        init_test.cpp
        numbers_test.cpp
        output_test.cpp
        own_check_test.cpp
        own_program_test.cpp
        own_sweep_test.cpp
        pipeline_state_test.cpp
        pipeline_steps_test.cpp
        pipeline_test.cpp
        pipeline_verdicts_test.cpp
        sandbox_test.cpp
        serve_test.cpp
        sweep_test.cpp
        system_verdicts_test.cpp
        terminal_test.cpp
        usage_test.cpp
        workers_test.cpp
    USES redeliver_fibers redeliver_own nlohmann_json::nlohmann_json
    SHARED program.cpp
    LONG
        bench_test.cpp
        explain_test.cpp
        explore_test.cpp
        lesson_test.cpp
        pipeline_coverage_test.cpp
        pipeline_fixes_test.cpp
        pipeline_property_test.cpp
        pipeline_search_test.cpp
        replay_test.cpp
        report_test.cpp
        run_test.cpp
        schema_test.cpp)

# They call the program itself.
add_dependencies(cli_tests redeliver)
add_dependencies(cli_long_tests redeliver)
