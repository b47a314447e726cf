add_folder_library(tester
    NO_ENGINE
        campaign/baselines/application_baselines.cpp
        campaign/baselines/background_work.cpp
        campaign/baselines/flow_operations.cpp
        campaign/baselines/only_sqlite.cpp
        campaign/campaign_run.cpp
        campaign/confirming/campaign.cpp
        campaign/confirming/confirmed_findings.cpp
        campaign/confirming/failing_message.cpp
        campaign/confirming/findings.cpp
        campaign/confirming/keyless_retries.cpp
        campaign/coverage/coverage.cpp
        campaign/coverage/evidence_gaps.cpp
        campaign/coverage/open_questions.cpp
        campaign/horizon/horizon.cpp
        campaign/horizon/shared_wait.cpp
        campaign/horizon/trial_progress.cpp
        campaign/case_replay.cpp
        campaign/operation_runs.cpp
        campaign/planning/backlog_plan.cpp
        campaign/planning/baseline.cpp
        campaign/planning/branch_plan.cpp
        campaign/planning/effect_plan.cpp
        campaign/planning/job_plans.cpp
        campaign/planning/limit_plans.cpp
        campaign/planning/plans.cpp
        campaign/planning/shards.cpp
        campaign/planning/time_estimate.cpp
        campaign/planning/trial_order.cpp
        campaign/result/campaign_result.cpp
        campaign/result/failed_baseline.cpp
        campaign/result/finding_details.cpp
        campaign/result/findings_to_accept.cpp
        campaign/result/operation_merge.cpp
        campaign/result/promise_rows.cpp
        campaign/result/review.cpp
        campaign/result/shard_merge.cpp
        campaign/result/unmatched_patterns.cpp
        campaign/run.cpp
        campaign/run_attempt.cpp
        campaign/run_context.cpp
        campaign/run_pace.cpp
        campaign/running/application_evaluator.cpp
        campaign/running/application_gaps.cpp
        campaign/running/job_pool.cpp
        campaign/running/message_evaluator.cpp
        campaign/running/parallel_runner.cpp
        campaign/running/process_runner.cpp
        campaign/running/runner_observations.cpp
        campaign/running/runner_starts.cpp
        campaign/running/user_commands.cpp
        campaign/state/application_data.cpp
        campaign/state/data_shapes.cpp
        campaign/state/evaluator.cpp
        campaign/state/internal_error.cpp
        campaign/state/request_profile.cpp
        campaign/state/service_roles.cpp
        campaign/state/shared_evidence.cpp
        campaign/trials/follow_ups.cpp
        campaign/trials/kept_processes.cpp
        campaign/trials/script_runner.cpp
        findings/aftermath.cpp
        findings/courses.cpp
        findings/damage.cpp
        findings/effect_rows.cpp
        findings/effect_table.cpp
        findings/executed_steps.cpp
        findings/step_labels.cpp
        findings/window_groups.cpp
        findings/windows.cpp
        checks/accept_line.cpp
        checks/accept_migration.cpp
        checks/accept_upgrade.cpp
        checks/accepted_endings.cpp
        checks/accepted_findings.cpp
        checks/accepted_windows.cpp
        checks/answers.cpp
        checks/checks.cpp
        checks/fault_pattern.cpp
        checks/known.cpp
        checks/renamed_steps.cpp
        checks/shapes.cpp
        checks/step_pattern.cpp
        checks/limits.cpp
        compose/addresses.cpp
        compose/assignments.cpp
        compose/command.cpp
        compose/container.cpp
        compose/databases.cpp
        compose/dockerfile.cpp
        compose/document.cpp
        compose/draft.cpp
        compose/env_lines.cpp
        compose/files.cpp
        compose/images.cpp
        compose/keys.cpp
        compose/merge.cpp
        compose/paths.cpp
        compose/project.cpp
        compose/reloaders.cpp
        compose/saved_values.cpp
        compose/sheet.cpp
        compose/text.cpp
        compose/variables.cpp
        decide/application.cpp
        decide/calibration.cpp
        decide/conclude.cpp
        decide/cpu_account.cpp
        decide/decide.cpp
        decide/decider.cpp
        decide/fault_ends.cpp
        decide/groups.cpp
        decide/jump_check.cpp
        decide/jumps.cpp
        decide/listening.cpp
        decide/real_time.cpp
        decide/recovery.cpp
        decide/schedule.cpp
        decide/snapshot.cpp
        decide/work.cpp
        decide/worker_state.cpp
        effects/effect_choice.cpp
        effects/effect_counter.cpp
        effects/effects.cpp
        effects/increments.cpp
        effects/last_value.cpp
        effects/shared_total.cpp
        effects/shown_order.cpp
        endings/attempt_records.cpp
        endings/background.cpp
        endings/best_effort.cpp
        endings/blind_spots.cpp
        endings/bookkeeping.cpp
        endings/cell_pattern.cpp
        endings/changes.cpp
        endings/column_roles.cpp
        endings/comparison.cpp
        endings/details.cpp
        endings/failed_jobs.cpp
        endings/hashes.cpp
        endings/job_libraries.cpp
        endings/matching.cpp
        endings/measured_durations.cpp
        endings/parents.cpp
        endings/questions.cpp
        endings/random_cells.cpp
        endings/real_values.cpp
        endings/reference.cpp
        endings/repeatable_mails.cpp
        endings/repeated_calls.cpp
        endings/row_pattern.cpp
        endings/rules.cpp
        endings/serial_orders.cpp
        endings/stale_keys.cpp
        endings/text_pattern.cpp
        endings/values.cpp
        evidence/evidence_migration.cpp
        evidence/evidence_reader.cpp
        evidence/evidence_writer.cpp
        flows/candidates.cpp
        flows/flow_tap.cpp
        flows/http_call.cpp
        flows/other_operation.cpp
        flows/sender.cpp
        flows/survey.cpp
        history/calls.cpp
        history/call_ids.cpp
        history/call_names.cpp
        history/server_faults.cpp
        history/course.cpp
        history/delayed_work.cpp
        history/ending.cpp
        history/fault.cpp
        history/overlap.cpp
        history/plan.cpp
        history/record.cpp
        history/rows.cpp
        messages/cells.cpp
        messages/charsets.cpp
        messages/decoding.cpp
        messages/job_ids.cpp
        messages/message_numbers.cpp
        messages/message_template.cpp
        messages/message_tracker.cpp
        messages/mime.cpp
        messages/request_history.cpp
        messages/statements.cpp
        process/access_watch.cpp
        process/child.cpp
        process/go_clock.cpp
        process/keeper.cpp
        process/last_output.cpp
        process/memory_file.cpp
        process/namespace_advice.cpp
        process/network_fence.cpp
        process/outside_network.cpp
        process/peers.cpp
        process/port_forwarder.cpp
        process/private_folder.cpp
        process/process_tree.cpp
        process/server_socket.cpp
        process/shared_time.cpp
        process/shell_command.cpp
        process/system_call.cpp
        process/tcp_timeouts.cpp
        process/thread_watch.cpp
        process/worker_clock.cpp
        process/worker_log.cpp
        sandbox/jail.cpp
        sandbox/namespaces.cpp
        sandbox/open_files.cpp
        sandbox/private_files.cpp
        sandbox/restore_files.cpp
        sandbox/sandbox.cpp
        sandbox/view_mounts.cpp
        sandbox/view_plan.cpp
        schedules/schedule_check.cpp
        schedules/scheduled_runs.cpp
        schedules/series.cpp
        secrets/secret_names.cpp
        secrets/secrets.cpp
        secrets/text_replacer.cpp
        servers/bson.cpp
        servers/call_receiver.cpp
        servers/database_address.cpp
        servers/dns.cpp
        servers/harmless_requests.cpp
        servers/http_namer.cpp
        servers/http_stub.cpp
        servers/mongodb_namer.cpp
        servers/mysql_namer.cpp
        servers/namers.cpp
        servers/postgres_answers.cpp
        servers/postgres_channels.cpp
        servers/postgres_deadlock.cpp
        servers/postgres_proxy.cpp
        servers/postgres_reader.cpp
        servers/real_redis.cpp
        servers/real_redis_snapshot.cpp
        servers/relay.cpp
        servers/schema_registry.cpp
        servers/server_clock.cpp
        servers/smtp_stub.cpp
        servers/stub_answers.cpp
        sources/source_lines.cpp
        sources/stack_log.cpp
        stores/binlog.cpp
        stores/binlog_values.cpp
        stores/change_log.cpp
        stores/compared_store.cpp
        stores/logged_store.cpp
        stores/mongodb_connection.cpp
        stores/mongodb_sessions.cpp
        stores/mongodb_store.cpp
        stores/mongodb_streams.cpp
        stores/mysql_connection.cpp
        stores/mysql_log.cpp
        stores/mysql_mirror.cpp
        stores/mysql_store.cpp
        stores/mysql_table.cpp
        stores/postgres_connection.cpp
        stores/postgres_database.cpp
        stores/postgres_log.cpp
        stores/postgres_notifications.cpp
        stores/postgres_server.cpp
        stores/postgres_store.cpp
        stores/postgres_triggers.cpp
        stores/programs.cpp
        stores/row_pairs.cpp
        stores/sql_connection.cpp
        stores/sqlite_store.cpp
        stores/store_address.cpp
        stores/store_clock.cpp
        stores/trust_files.cpp
        topology/application.cpp
        topology/built_in.cpp
        topology/case.cpp
        topology/case_migration.cpp
        topology/env_file.cpp
        topology/fault_choice.cpp
        topology/file_version.cpp
        topology/given_secrets.cpp
        topology/hosts.cpp
        topology/option_table.cpp
        topology/option_values.cpp
        topology/options.cpp
        topology/setup.cpp
        topology/shard.cpp
        topology/topology.cpp
        topology/worker_file.cpp
        trial/caller.cpp
        trial/child_watch.cpp
        trial/commit_watch.cpp
        trial/fault_controls.cpp
        trial/gate.cpp
        trial/heartbeats.cpp
        trial/idle_break.cpp
        trial/injector.cpp
        trial/job_backlog.cpp
        trial/kill_states.cpp
        trial/ledger.cpp
        trial/limit_watch.cpp
        trial/observer.cpp
        trial/page_recorder.cpp
        trial/private_network.cpp
        trial/publish_command.cpp
        trial/publish_pattern.cpp
        trial/publisher.cpp
        trial/query_results.cpp
        trial/recovery_breaks.cpp
        trial/requests.cpp
        trial/requeue_loop.cpp
        trial/rollout.cpp
        trial/routine_rounds.cpp
        trial/server_set.cpp
        trial/shared_publisher.cpp
        trial/silent_sockets.cpp
        trial/stale_maps.cpp
        trial/stalls.cpp
        trial/start_log.cpp
        trial/steps.cpp
        trial/supervisor.cpp
        trial/symptom_watch.cpp
        trial/time_flow.cpp
        trial/timekeeper.cpp
        trial/timeline.cpp
        trial/trial.cpp
        trial/trial_state.cpp
        trial/worker_pool.cpp
        trial/worker_writes.cpp
        trial/write_recorder.cpp
        trial/write_trap.cpp
        verdict/assessment.cpp
        verdict/usual_amounts.cpp
        verdict/other_writes.cpp
        verdict/amounts.cpp
        verdict/controls.cpp
        verdict/evidence.cpp
        verdict/fault_parts.cpp
        verdict/given_up.cpp
        verdict/later_timers.cpp
        verdict/probes.cpp
        verdict/references.cpp
        verdict/refused_retry.cpp
        verdict/verdicts.cpp
        writes/file_writes.cpp
        writes/redis_values.cpp
        writes/redis_writes.cpp
        writes/server_writes.cpp
    USES bridge json redis http kafka_wire sqs_wire rabbitmq_wire
        Boost::headers fmt::fmt nlohmann_json::nlohmann_json Threads::Threads ZLIB::ZLIB yaml::yaml)

# Makes the bytes of a file the result of the function `name`.
function(embed_bytes name file dependency)
    set(output ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
    add_custom_command(
        OUTPUT ${output}
        COMMAND ${CMAKE_COMMAND} -D OUTPUT=${output} -D FUNCTION=${name} -D FILE=${file}
                -P ${PROJECT_SOURCE_DIR}/cmake/write_embedded_bytes.cmake
        DEPENDS ${dependency} ${PROJECT_SOURCE_DIR}/cmake/write_embedded_bytes.cmake
        COMMENT "Embedding ${name}"
        VERBATIM)
    target_sources(redeliver_tester PRIVATE ${output})
    set_source_files_properties(${output} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()

# The clocks that are preloaded into redis-server and into workers. The program holds them within
# itself, so that there is nothing more to install and nothing to look for.
function(embed_preloaded name source)
    add_library(redeliver_${name} MODULE ${source})
    target_compile_features(redeliver_${name} PRIVATE cxx_std_20)
    target_include_directories(redeliver_${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_compile_options(redeliver_${name} PRIVATE
        -O2 -fno-exceptions -fno-rtti -fno-sanitize=all -fvisibility-inlines-hidden
        -U_FORTIFY_SOURCE -U_GLIBCXX_ASSERTIONS)
    # By default, atomics on aarch64 call helpers in libgcc, which a worker does not export.
    if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
        target_compile_options(redeliver_${name} PRIVATE -mno-outline-atomics)
    endif()
    target_link_options(redeliver_${name} PRIVATE -nostdlib -s -fno-sanitize=all ${ARGN})
    embed_bytes(${name} $<TARGET_FILE:redeliver_${name}> redeliver_${name})
endfunction()

embed_preloaded(server_clock_library servers/server_clock_preloaded.cpp)
# Before glibc 2.34, dlsym is in a library that not every program loads.
embed_preloaded(worker_clock_library process/worker_clock_preloaded.cpp
                -Wl,--no-as-needed -l:libdl.so.2)
target_sources(redeliver_worker_clock_library PRIVATE
    process/worker_files_preloaded.cpp process/worker_slots_preloaded.cpp
    process/worker_timers_preloaded.cpp)

embed_preloaded(stack_hook_library sources/stack_hook_preloaded.cpp -Wl,--no-as-needed -l:libdl.so.2)
set(stack_hook_script ${CMAKE_CURRENT_SOURCE_DIR}/sources/stack_hook.mjs)
embed_bytes(stack_hook_script ${stack_hook_script} ${stack_hook_script})
