# A broker and a system that the project does not know, written as a user would write them.
add_executable(toy toy/toy.cpp toy/toy_log.cpp toy/toy_log_info.cpp)
target_link_libraries(toy PRIVATE redeliver::own)
set_target_properties(toy PROPERTIES UNITY_BUILD ON)
embed_files(toy FUNCTION embedded_toy_stories FOLDER toy/stories FILES
    leader-acknowledges.json
    majority-acknowledges.json)
add_script_test(Seam.Toy simulator toy test_toy.py)

# A server and a topology that `redeliver test` does not know.
add_subdirectory(toy_server)

foreach(system IN ITEMS Orders Jobs Delays Checkout Shards Streams Campaigns Subjects)
    string(TOLOWER ${system} name)
    add_script_test(Seam.${system} quick redeliver test_${name}.py)
endforeach()

foreach(program IN ITEMS redeliver toy)
    add_script_test(Seam.ShellFiles.${program} simulator ${program} test_shell_files.py)
endforeach()

# Systems that once got wrong verdicts.
add_executable(wrong_verdicts verdicts/systems.cpp)
target_link_libraries(wrong_verdicts PRIVATE redeliver::own)
add_script_test(Seam.Verdicts simulator wrong_verdicts test_verdicts.py)

# Systems with a workload: settings with Kafka's names, batches, timers and the delivery promises.
add_executable(shop shop/shop.cpp)
target_link_libraries(shop PRIVATE redeliver::own)
add_script_test(Seam.Shop simulator shop test_shop.py)
foreach(program IN ITEMS toy wrong_verdicts shop)
    target_compile_options(${program} PRIVATE -O0)
endforeach()

# All of search and reports links without Redis, PostgreSQL and chat. The libraries are named by their
# files, because as targets they would bring the built-in systems with them.
add_executable(link_without_systems no_systems.cpp)
target_include_directories(link_without_systems PRIVATE ${PROJECT_SOURCE_DIR})
add_dependencies(link_without_systems redeliver_reports redeliver_explore redeliver_story)
target_link_libraries(link_without_systems PRIVATE
    -Wl,--whole-archive $<TARGET_FILE:redeliver_reports> $<TARGET_FILE:redeliver_explore>
    $<TARGET_FILE:redeliver_story> -Wl,--no-whole-archive
    redeliver_json redeliver_promises ZLIB::ZLIB Threads::Threads)
add_command_test(Seam.LinksWithoutSystems simulator link_without_systems link_without_systems)
