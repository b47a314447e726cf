# How every file of the project is compiled. The presets choose among these; nothing here depends on
# the machine, so that the same commit gives the same fingerprints everywhere.

# Older compilers lack parts of C++23, and would stop in the middle of the build.
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
        OR (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22
            AND NOT EMSCRIPTEN))
    message(FATAL_ERROR "${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_ID} "
        "${CMAKE_CXX_COMPILER_VERSION}, which is too old: set CXX to GCC 16 or Clang 22")
endif()

set(CMAKE_CXX_STANDARD 23)
# No source is a module, and the scan would read each of them once more.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# A cross build makes only the static program, whose GOT must stay small: see compile_as_folder.
if(NOT CMAKE_CROSSCOMPILING OR NOT PROJECT_IS_TOP_LEVEL)
    set(CMAKE_POSITION_INDEPENDENT_CODE ON)
endif()
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
endif()

# If a parent project chooses neither a build type nor an -O flag, our targets get the options of the release
# preset. The build type belongs to the parent, so it stays empty.
set(redeliver_is_release $<CONFIG:Release>)
get_property(multi_config GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
get_directory_property(parent_options COMPILE_OPTIONS)
if(NOT CMAKE_BUILD_TYPE AND NOT multi_config AND NOT " ${CMAKE_CXX_FLAGS}" MATCHES " -O")
    # This comes before the parent's add_compile_options(), so an -O flag in a generator expression wins too.
    string(APPEND CMAKE_CXX_FLAGS " -O2")
    if(NOT parent_options MATCHES "(^|[;:])-O")
        set(redeliver_is_release 1)
    endif()
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wconversion)
# In a release build, GCC 12 gives false warnings about std::string and small vectors.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(
        "$<${redeliver_is_release}:-Wno-restrict;-Wno-stringop-overread;-Wno-stringop-overflow;-Wno-array-bounds>")
endif()

# GCC collects its garbage from 128 MB on, which a precompiled header alone exceeds.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(--param=ggc-min-heapsize=600000)
endif()

# GCC clears and copies a struct of a hundred bytes with `rep`, which is slower than plain stores or a call.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options($<${redeliver_is_release}:-mstringop-strategy=libcall>)
endif()

# On aarch64, char is unsigned and the compiler fuses a multiplication with an addition, which rounds
# differently. Either could change a fingerprint or a reported figure, so both follow x86_64.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    add_compile_options(-fsigned-char -ffp-contract=off $<$<CXX_COMPILER_ID:GNU>:-Wno-psabi>)
endif()

# Messages that name a source file name it from the root, wherever the clone and the build lie. The
# second spelling is what ccache makes of the first.
cmake_path(RELATIVE_PATH PROJECT_SOURCE_DIR BASE_DIRECTORY ${PROJECT_BINARY_DIR}
    OUTPUT_VARIABLE way_to_root)
add_compile_options(-ffile-prefix-map=${PROJECT_SOURCE_DIR}/= -ffile-prefix-map=${way_to_root}/=)

# Without four checks it compiles in little more than half the time. What they are about ends in a wrong
# access, which the address sanitizer sees too; only where alignment matters to the processor it does not.
if(REDELIVER_SANITIZE)
    add_compile_options(-fsanitize=${REDELIVER_SANITIZE}
        -fno-sanitize-recover=all
        -fno-omit-frame-pointer
        $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)  # GCC 12 sees ghosts in instrumented code.
    if(REDELIVER_SANITIZE MATCHES "address")
        add_compile_options(-fno-sanitize=null,alignment,object-size,pointer-overflow)
    endif()
    add_link_options(-fsanitize=${REDELIVER_SANITIZE})
endif()

# ccache finds an object again in another clone only if it may ignore where the clone lies, and a
# precompiled header only if it may look past the header's own timestamp.
find_program(REDELIVER_CCACHE ccache)
if(REDELIVER_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    set(CMAKE_CXX_COMPILER_LAUNCHER
        ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1
        CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
        ${REDELIVER_CCACHE})
    # ccache does not recognise GCC behind a script named c++, and then minds the dates of a precompiled header's files.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
        list(INSERT CMAKE_CXX_COMPILER_LAUNCHER -1 CCACHE_COMPILERTYPE=gcc)
    endif()
endif()
