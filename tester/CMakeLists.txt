add_folder_library(tester
    NO_ENGINE
        campaign/campaign_run.cpp
        campaign/case_replay.cpp
        campaign/operation_runs.cpp
        campaign/run.cpp
        campaign/run_attempt.cpp
        campaign/run_context.cpp
        campaign/run_pace.cpp
        campaign/time_estimate.cpp
        campaign/baselines/application_baselines.cpp
        campaign/baselines/background_work.cpp
        campaign/baselines/flow_operations.cpp
        campaign/baselines/only_sqlite.cpp
        campaign/confirming/branch_plan.cpp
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
        campaign/result/campaign_result.cpp
        campaign/result/failed_baseline.cpp
        campaign/result/finding_details.cpp
        campaign/result/findings_to_accept.cpp
        campaign/result/operation_merge.cpp
        campaign/result/promise_rows.cpp
        campaign/result/review.cpp
        campaign/result/shard_merge.cpp
        campaign/result/unmatched_patterns.cpp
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
        campaign/stored/evidence_migration.cpp
        campaign/stored/evidence_reader.cpp
        campaign/stored/evidence_writer.cpp
        campaign/trials/follow_ups.cpp
        campaign/trials/kept_processes.cpp
        campaign/trials/script_runner.cpp
        evidence/call_ids.cpp
        evidence/call_names.cpp
        evidence/calls.cpp
        evidence/course.cpp
        evidence/delayed_work.cpp
        evidence/ending.cpp
        evidence/fault.cpp
        evidence/overlap.cpp
        evidence/plan.cpp
        evidence/promise.cpp
        evidence/record.cpp
        evidence/rows.cpp
        evidence/server_faults.cpp
        evidence/shapes.cpp
        evidence/worker_log.cpp
        evidence/excuses/best_effort_answers.cpp
        evidence/excuses/questions.cpp
        evidence/excuses/repeated_calls.cpp
        evidence/excuses/rules.cpp
        evidence/messages/cells.cpp
        evidence/messages/decoding.cpp
        evidence/messages/job_ids.cpp
        evidence/messages/message_template.cpp
        evidence/messages/message_tracker.cpp
        evidence/messages/mime.cpp
        evidence/messages/request_history.cpp
        evidence/messages/statements.cpp
        evidence/secrets/secret_names.cpp
        evidence/secrets/secrets.cpp
        evidence/secrets/text_replacer.cpp
        evidence/values/changes.cpp
        evidence/values/hashes.cpp
        evidence/values/job_libraries.cpp
        evidence/values/matching.cpp
        evidence/values/parents.cpp
        evidence/values/values.cpp
        findings/aftermath.cpp
        findings/courses.cpp
        findings/damage.cpp
        findings/effect_rows.cpp
        findings/effect_table.cpp
        findings/executed_steps.cpp
        findings/step_labels.cpp
        findings/step_sources.cpp
        findings/window_groups.cpp
        findings/windows.cpp
        plan/backlog_plan.cpp
        plan/baseline.cpp
        plan/effect_plan.cpp
        plan/job_plans.cpp
        plan/limit_plans.cpp
        plan/plans.cpp
        plan/shards.cpp
        plan/trial_order.cpp
        setup/application.cpp
        setup/built_in.cpp
        setup/case.cpp
        setup/case_migration.cpp
        setup/env_file.cpp
        setup/fault_choice.cpp
        setup/file_version.cpp
        setup/given_secrets.cpp
        setup/hosts.cpp
        setup/option_table.cpp
        setup/option_values.cpp
        setup/options.cpp
        setup/setup.cpp
        setup/shard.cpp
        setup/topology.cpp
        setup/worker_file.cpp
        setup/accept/accept_line.cpp
        setup/accept/accept_migration.cpp
        setup/accept/accept_upgrade.cpp
        setup/accept/accepted_endings.cpp
        setup/accept/accepted_findings.cpp
        setup/accept/accepted_windows.cpp
        setup/accept/answers.cpp
        setup/accept/fault_pattern.cpp
        setup/accept/known.cpp
        setup/accept/renamed_steps.cpp
        setup/accept/step_pattern.cpp
        setup/compose/addresses.cpp
        setup/compose/assignments.cpp
        setup/compose/command.cpp
        setup/compose/container.cpp
        setup/compose/databases.cpp
        setup/compose/dockerfile.cpp
        setup/compose/document.cpp
        setup/compose/draft.cpp
        setup/compose/env_lines.cpp
        setup/compose/files.cpp
        setup/compose/images.cpp
        setup/compose/keys.cpp
        setup/compose/merge.cpp
        setup/compose/paths.cpp
        setup/compose/project.cpp
        setup/compose/reloaders.cpp
        setup/compose/saved_values.cpp
        setup/compose/sheet.cpp
        setup/compose/text.cpp
        setup/compose/variables.cpp
        trial/caller.cpp
        trial/fault_controls.cpp
        trial/idle_break.cpp
        trial/injector.cpp
        trial/job_backlog.cpp
        trial/kill_states.cpp
        trial/observer.cpp
        trial/publish_command.cpp
        trial/publisher.cpp
        trial/recovery_breaks.cpp
        trial/requests.cpp
        trial/rollout.cpp
        trial/silent_sockets.cpp
        trial/steps.cpp
        trial/supervisor.cpp
        trial/time_flow.cpp
        trial/timekeeper.cpp
        trial/trial.cpp
        trial/write_recorder.cpp
        trial/write_trap.cpp
        trial/decide/application.cpp
        trial/decide/calibration.cpp
        trial/decide/conclude.cpp
        trial/decide/cpu_account.cpp
        trial/decide/decide.cpp
        trial/decide/decider.cpp
        trial/decide/fault_ends.cpp
        trial/decide/groups.cpp
        trial/decide/jump_check.cpp
        trial/decide/jumps.cpp
        trial/decide/listening.cpp
        trial/decide/real_time.cpp
        trial/decide/recovery.cpp
        trial/decide/schedule.cpp
        trial/decide/snapshot.cpp
        trial/decide/work.cpp
        trial/decide/worker_state.cpp
        trial/effects/effect_choice.cpp
        trial/effects/effect_counter.cpp
        trial/effects/effects.cpp
        trial/effects/increments.cpp
        trial/effects/last_value.cpp
        trial/effects/shared_total.cpp
        trial/effects/shown_order.cpp
        trial/flows/candidates.cpp
        trial/flows/flow_tap.cpp
        trial/flows/http_call.cpp
        trial/flows/other_operation.cpp
        trial/flows/sender.cpp
        trial/flows/survey.cpp
        trial/state/gate.cpp
        trial/state/ledger.cpp
        trial/state/page_recorder.cpp
        trial/state/private_network.cpp
        trial/state/publish_pattern.cpp
        trial/state/query_results.cpp
        trial/state/server_set.cpp
        trial/state/shared_publisher.cpp
        trial/state/start_log.cpp
        trial/state/timeline.cpp
        trial/state/trial_state.cpp
        trial/state/worker_pool.cpp
        trial/state/worker_writes.cpp
        trial/watches/child_watch.cpp
        trial/watches/commit_watch.cpp
        trial/watches/heartbeats.cpp
        trial/watches/limit_watch.cpp
        trial/watches/requeue_loop.cpp
        trial/watches/routine_rounds.cpp
        trial/watches/stale_maps.cpp
        trial/watches/stalls.cpp
        trial/watches/symptom_watch.cpp
        verdict/amounts.cpp
        verdict/assessment.cpp
        verdict/checks.cpp
        verdict/controls.cpp
        verdict/evidence.cpp
        verdict/fault_parts.cpp
        verdict/given_up.cpp
        verdict/later_timers.cpp
        verdict/limits.cpp
        verdict/other_writes.cpp
        verdict/probes.cpp
        verdict/references.cpp
        verdict/refused_retry.cpp
        verdict/usual_amounts.cpp
        verdict/verdicts.cpp
        verdict/endings/attempt_records.cpp
        verdict/endings/background.cpp
        verdict/endings/best_effort.cpp
        verdict/endings/blind_spots.cpp
        verdict/endings/bookkeeping.cpp
        verdict/endings/cell_pattern.cpp
        verdict/endings/column_roles.cpp
        verdict/endings/comparison.cpp
        verdict/endings/details.cpp
        verdict/endings/failed_jobs.cpp
        verdict/endings/measured_durations.cpp
        verdict/endings/random_cells.cpp
        verdict/endings/real_values.cpp
        verdict/endings/reference.cpp
        verdict/endings/repeatable_mails.cpp
        verdict/endings/row_pattern.cpp
        verdict/endings/serial_orders.cpp
        verdict/endings/stale_keys.cpp
        verdict/endings/text_pattern.cpp
        verdict/schedules/schedule_check.cpp
        verdict/schedules/scheduled_runs.cpp
        verdict/schedules/series.cpp
        world/process/access_watch.cpp
        world/process/child.cpp
        world/process/go_clock.cpp
        world/process/keeper.cpp
        world/process/last_output.cpp
        world/process/memory_file.cpp
        world/process/message_numbers.cpp
        world/process/namespace_advice.cpp
        world/process/network_fence.cpp
        world/process/outside_network.cpp
        world/process/peers.cpp
        world/process/port_forwarder.cpp
        world/process/private_folder.cpp
        world/process/process_tree.cpp
        world/process/server_socket.cpp
        world/process/shared_time.cpp
        world/process/shell_command.cpp
        world/process/system_call.cpp
        world/process/tcp_timeouts.cpp
        world/process/thread_watch.cpp
        world/process/worker_clock.cpp
        world/sandbox/jail.cpp
        world/sandbox/namespaces.cpp
        world/sandbox/open_files.cpp
        world/sandbox/private_files.cpp
        world/sandbox/restore_files.cpp
        world/sandbox/sandbox.cpp
        world/sandbox/view_mounts.cpp
        world/sandbox/view_plan.cpp
        world/servers/bson.cpp
        world/servers/call_receiver.cpp
        world/servers/charsets.cpp
        world/servers/database_address.cpp
        world/servers/dns.cpp
        world/servers/harmless_requests.cpp
        world/servers/http_namer.cpp
        world/servers/http_stub.cpp
        world/servers/mongodb_namer.cpp
        world/servers/mysql_namer.cpp
        world/servers/namers.cpp
        world/servers/postgres_answers.cpp
        world/servers/postgres_channels.cpp
        world/servers/postgres_deadlock.cpp
        world/servers/postgres_proxy.cpp
        world/servers/postgres_reader.cpp
        world/servers/real_redis.cpp
        world/servers/real_redis_snapshot.cpp
        world/servers/relay.cpp
        world/servers/schema_registry.cpp
        world/servers/server_clock.cpp
        world/servers/smtp_stub.cpp
        world/servers/stub_answers.cpp
        world/sources/source_lines.cpp
        world/sources/stack_log.cpp
        world/stores/change_log.cpp
        world/stores/compared_store.cpp
        world/stores/logged_store.cpp
        world/stores/mongodb_connection.cpp
        world/stores/mongodb_sessions.cpp
        world/stores/mongodb_store.cpp
        world/stores/mongodb_streams.cpp
        world/stores/postgres_connection.cpp
        world/stores/postgres_database.cpp
        world/stores/postgres_log.cpp
        world/stores/postgres_notifications.cpp
        world/stores/postgres_server.cpp
        world/stores/postgres_store.cpp
        world/stores/postgres_triggers.cpp
        world/stores/programs.cpp
        world/stores/row_pairs.cpp
        world/stores/sql_connection.cpp
        world/stores/sqlite_store.cpp
        world/stores/store_address.cpp
        world/stores/store_clock.cpp
        world/stores/trust_files.cpp
        world/stores/mysql/binlog.cpp
        world/stores/mysql/binlog_values.cpp
        world/stores/mysql/mysql_connection.cpp
        world/stores/mysql/mysql_log.cpp
        world/stores/mysql/mysql_mirror.cpp
        world/stores/mysql/mysql_store.cpp
        world/stores/mysql/mysql_table.cpp
        world/writes/file_writes.cpp
        world/writes/redis_values.cpp
        world/writes/redis_writes.cpp
        world/writes/server_writes.cpp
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

embed_preloaded(server_clock_library world/servers/server_clock_preloaded.cpp)
# Before glibc 2.34, dlsym is in a library that not every program loads.
embed_preloaded(worker_clock_library world/process/preloaded/worker_clock_preloaded.cpp
                -Wl,--no-as-needed -l:libdl.so.2)
target_sources(redeliver_worker_clock_library PRIVATE
    world/process/preloaded/worker_files_preloaded.cpp world/process/preloaded/worker_slots_preloaded.cpp
    world/process/preloaded/worker_timers_preloaded.cpp)

embed_preloaded(stack_hook_library world/sources/stack_hook_preloaded.cpp -Wl,--no-as-needed -l:libdl.so.2)
set(stack_hook_script ${CMAKE_CURRENT_SOURCE_DIR}/world/sources/stack_hook.mjs)
embed_bytes(stack_hook_script ${stack_hook_script} ${stack_hook_script})
