# Included by ctest with PROGRAM, NAME and GROUP: one entry for each suite of a GoogleTest program. Its tests
# then run in one process, so that what several of them look at is made once.
# If only some groups were built, REDELIVER_TESTS_BUILT is a regular expression for them.
if(DEFINED ENV{REDELIVER_TESTS_BUILT} AND NOT GROUP MATCHES "$ENV{REDELIVER_TESTS_BUILT}")
    return()
endif()
execute_process(COMMAND ${PROGRAM} --gtest_list_tests
    OUTPUT_VARIABLE listed ERROR_VARIABLE complaint RESULT_VARIABLE status)
if(NOT status STREQUAL "0")
    message(FATAL_ERROR "${NAME} does not list its tests, so build it first: ${status} ${complaint}")
endif()

# Most of the time is spent on remembering who allocated what, to a depth that only an error needs: with
# ASAN_OPTIONS unset it is told in full.
set(environment UBSAN_OPTIONS=print_stacktrace=1
    ASAN_OPTIONS=malloc_context_size=2:quarantine_size_mb=16)

# Suites begin a line, tests are indented; a comment may say what a typed or parametrised one is of.
string(REGEX MATCHALL "(^|\n)[^ \n]+\\." suites "${listed}")
foreach(suite IN LISTS suites)
    string(REGEX REPLACE "\n|\\.$" "" suite "${suite}")
    add_test(${suite} ${PROGRAM} --gtest_filter=${suite}.* --gtest_brief=1)
    set_tests_properties(${suite} PROPERTIES
        LABELS ${GROUP}
        TIMEOUT 900
        ENVIRONMENT "${environment}")
endforeach()
