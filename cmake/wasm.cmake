# The options and libraries of the WebAssembly build, in place of dependencies.cmake. It uses only the headers of
# Debian's packages, and links none of their code.

set(CMAKE_POSITION_INDEPENDENT_CODE OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
# libc++ has std::jthread only as an experiment.
add_compile_options(-fwasm-exceptions -fexperimental-library)
add_link_options(-fwasm-exceptions -fexperimental-library)
add_compile_definitions(FMT_HEADER_ONLY XXH_INLINE_ALL)

# /usr/include also has the host's C library, which must not hide Emscripten's.
set(headers ${PROJECT_BINARY_DIR}/headers)
file(MAKE_DIRECTORY ${headers})
foreach(name boost fmt nlohmann xxhash.h)
    file(CREATE_LINK /usr/include/${name} ${headers}/${name} SYMBOLIC)
endforeach()
include_directories(SYSTEM ${headers})

foreach(library Boost::context Boost::headers fmt::fmt nlohmann_json::nlohmann_json Threads::Threads ZLIB::ZLIB
        compression::snappy compression::lz4 compression::zstd pcre2::pcre2)
    add_library(${library} INTERFACE IMPORTED)
endforeach()
