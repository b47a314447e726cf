# The toolchain of the preset `aarch64`: Clang, because Debian's cross compiler is too old. `./dev package` installs
# GCC's C++ library in build/aarch64-gcc, and extracts Debian's arm64 libraries to build/aarch64-libraries.
# Only the target redeliver_static is built with it.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_COMPILER_TARGET aarch64-linux-gnu)
set(CMAKE_C_COMPILER clang-22)
set(CMAKE_C_COMPILER_TARGET aarch64-linux-gnu)
file(GLOB gcc_folder ${CMAKE_CURRENT_LIST_DIR}/../build/aarch64-gcc/lib/gcc/*/*)
cmake_path(NORMAL_PATH gcc_folder)
set(CMAKE_CXX_FLAGS_INIT --gcc-install-dir=${gcc_folder})
set(CMAKE_C_FLAGS_INIT ${CMAKE_CXX_FLAGS_INIT})
# That folder's shared C++ library is incomplete, and only the static program is built.
set(CMAKE_EXE_LINKER_FLAGS_INIT -static)
cmake_path(SET CMAKE_SYSROOT NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../build/aarch64-libraries)
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
# Debian's libz.so is an absolute link, which points out of the extracted folder.
set(ZLIB_USE_STATIC_LIBS ON)
