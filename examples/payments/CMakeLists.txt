# A project of its own: copy this folder anywhere, and point CMAKE_PREFIX_PATH at where redeliver was
# installed (`cmake --install build/release --prefix ...`).
cmake_minimum_required(VERSION 4.4)
project(payments LANGUAGES CXX)

find_package(redeliver 0.1 REQUIRED)
find_package(GTest REQUIRED)

add_executable(payments main.cpp)
target_link_libraries(payments PRIVATE redeliver::own)

add_executable(payments_test payments_test.cpp)
target_link_libraries(payments_test PRIVATE redeliver::own GTest::gtest_main)

enable_testing()
include(GoogleTest)
gtest_discover_tests(payments_test)
