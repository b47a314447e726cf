cmake_minimum_required(VERSION 3.25)
project(systems LANGUAGES CXX)

find_package(redeliver 0.1 REQUIRED)

add_executable(brokers brokers.cpp)
add_executable(toy toy.cpp toy_log.cpp toy_log_info.cpp)
foreach(program IN ITEMS brokers toy)
    target_link_libraries(${program} PRIVATE redeliver::own)
    # One unit without optimisation keeps the check quick.
    set_target_properties(${program} PROPERTIES UNITY_BUILD ON)
    target_compile_options(${program} PRIVATE -O0)
endforeach()
