# `./dev test` builds and runs this example. To use it as a project of its own, copy this folder, and
# point CMAKE_PREFIX_PATH at an installed redeliver (`cmake --install build/release --prefix ...`).
cmake_minimum_required(VERSION 4.4)
project(four_promises LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
    find_package(redeliver 0.7 REQUIRED)
    find_package(GTest REQUIRED)
    find_package(rapidcheck REQUIRED)
endif()

add_executable(four-promises main.cpp)
target_link_libraries(four-promises PRIVATE redeliver::own)

add_executable(four-promises_test chat_test.cpp)
target_link_libraries(four-promises_test PRIVATE redeliver::own GTest::gtest_main rapidcheck rapidcheck_gtest)
# A failing property prints a command of this program.
add_dependencies(four-promises_test four-promises)

if(PROJECT_IS_TOP_LEVEL)
    enable_testing()
    add_test(NAME FourPromises COMMAND four-promises_test)
endif()
