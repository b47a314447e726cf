# Every test is in one group. The group is its ctest label, and the target tests_<group> builds what it needs.
#
#   quick       what `./dev test` runs: some tests of every folder, the four promises and a real worker
#   models      the other tests of the engine, the models and the promises
#   simulator   the other tests of stories, searches, reports and their commands
#   tester      the other tests of `redeliver test` and `redeliver serve`
#   long        tests that run thousands of trials. They are no part of `all`, and sanitizers make them seven
#               times slower.
set(test_groups quick models simulator tester long)

add_custom_target(tests_all)
foreach(group IN LISTS test_groups)
    add_custom_target(tests_${group})
    add_dependencies(tests_all tests_${group})
endforeach()

#   add_layer_tests(<layer> [<GROUP> <file>...]... [SHARED <file>...] [USES <library>...] [RUNS <target>...])
#
# gives a GoogleTest program <layer>_<group>_tests for each group, whose name is written in capitals. Each program
# has the SHARED files, links the layer and what USES names, and may start the programs under RUNS.
function(add_layer_tests name)
    string(TOUPPER "${test_groups}" keywords)
    cmake_parse_arguments(PARSE_ARGV 1 tests "" "" "${keywords};SHARED;USES;RUNS")
    if(tests_UNPARSED_ARGUMENTS)
        message(FATAL_ERROR "add_layer_tests(${name}): unexpected ${tests_UNPARSED_ARGUMENTS}")
    endif()
    foreach(group keyword IN ZIP_LISTS test_groups keywords)
        if(tests_${keyword})
            add_test_program(${name}_${group}_tests ${group}
                SOURCES ${tests_${keyword}} ${tests_SHARED}
                USES ${name} ${tests_USES})
            if(tests_RUNS)
                add_dependencies(${name}_${group}_tests ${tests_RUNS})
            endif()
        endif()
    endforeach()
endfunction()

# A GoogleTest program, one ctest entry per suite in it, found when ctest starts and not while building.
function(add_test_program target group)
    cmake_parse_arguments(PARSE_ARGV 2 program "" "" "SOURCES;USES")
    add_executable(${target} ${program_SOURCES})
    add_dependencies(tests_${group} ${target})
    if(group STREQUAL "long")
        set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
    resolve_layers(libraries ${program_USES})
    target_link_libraries(${target} PRIVATE
        ${libraries} redeliver_parts source_root GTest::gmock_main rapidcheck rapidcheck_gtest)
    target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    merge_sources(${program_SOURCES})
    # What tests ask of the layers runs optimised; the tests themselves are quicker to build than that.
    target_compile_options(${target} PRIVATE -O0)
    target_precompile_headers(${target} REUSE_FROM precompiled_test_headers)
    set(suites ${CMAKE_CURRENT_BINARY_DIR}/${target}_suites.cmake)
    file(GENERATE OUTPUT ${suites} CONTENT "set(NAME ${target})
set(PROGRAM [==[$<TARGET_FILE:${target}>]==])
set(GROUP ${group})
include([==[${PROJECT_SOURCE_DIR}/cmake/add_suites.cmake]==])
")
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${suites})
endfunction()

# A test that is one command, which needs the program <target>.
function(add_command_test name group target)
    add_test(NAME ${name} COMMAND ${ARGN})
    set_tests_properties(${name} PROPERTIES LABELS ${group})
    add_dependencies(tests_${group} ${target})
endfunction()

# A Python script of this folder, which gets the program <target> as its argument.
function(add_script_test name group target script)
    add_command_test(${name} ${group} ${target}
        python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:${target}>)
endfunction()

# Links every object of one layer, and below it only what the layer declares, into a program that
# does nothing. A symbol from above, or from an undeclared neighbour, stays undefined and the build
# fails; the include check in layering_test.cpp cannot see a function declared by hand.
function(add_link_test name)
    set(target link_${name}_alone)
    add_executable(${target} $<TARGET_OBJECTS:link_alone>)
    target_link_libraries(${target} PRIVATE $<LINK_LIBRARY:WHOLE_ARCHIVE,redeliver_${name}>)
    add_command_test(Layering.${name}_links_alone quick ${target} ${target})
endfunction()
