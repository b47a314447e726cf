# The libraries the layers may name after USES. All are Debian 12 packages, listed in `dev`.

set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS context)
find_package(fmt 9 CONFIG REQUIRED)
find_package(nlohmann_json 3.11 CONFIG REQUIRED)
find_package(CLI11 2 CONFIG REQUIRED)
find_package(ZLIB REQUIRED)
include(compression)
if(missing_compression)
    message(FATAL_ERROR "Some libraries are missing; Debian calls them ${missing_compression}")
endif()
include(pcre2)
if(NOT TARGET pcre2::pcre2)
    message(FATAL_ERROR "PCRE2 is missing; Debian calls it libpcre2-dev")
endif()

# For TLS and SCRAM in the program. A project that has this one as a part can do without.
if(PROJECT_IS_TOP_LEVEL)
    find_package(OpenSSL 3 REQUIRED)
else()
    find_package(OpenSSL 3 QUIET)
endif()

# For the program alone, which does without where there is none.
find_library(REDELIVER_JEMALLOC libjemalloc_pic.a)

if(REDELIVER_TESTS)
    find_package(GTest 1.12 CONFIG REQUIRED)
endif()
if(REDELIVER_TESTS OR REDELIVER_CONFORMANCE)
    find_package(rapidcheck CONFIG REQUIRED)
endif()
if(REDELIVER_BENCH)
    find_package(benchmark 1.7 CONFIG REQUIRED)
endif()
