# A project of its own: copy this folder anywhere, and point CMAKE_PREFIX_PATH at where redeliver was
# installed (`cmake --install build/release --prefix ...`).
cmake_minimum_required(VERSION 4.4)
project(own-worker LANGUAGES CXX)

find_package(redeliver 0.1 REQUIRED)

add_executable(own-worker main.cpp)
target_link_libraries(own-worker PRIVATE redeliver::own)
