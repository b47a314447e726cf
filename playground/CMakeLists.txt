# Natively, only the tests link it. It is no part of the installed package.
add_library(redeliver_playground STATIC EXCLUDE_FROM_ALL)
compile_as_folder(redeliver_playground requests.cpp trials.cpp)
compile_cold(redeliver_playground redeliver_cold_headers)
target_link_libraries(redeliver_playground PUBLIC redeliver_reports)

if(EMSCRIPTEN)
    add_executable(simulator wasm_main.cpp)
    set_target_properties(simulator PROPERTIES SUFFIX .wasm)
    target_link_libraries(simulator PRIVATE redeliver_playground redeliver_scripts)
    # With -O1, Emscripten does not run its Binaryen, which is too old; build.sh runs a newer one.
    # That and the page define the imports, and pack.mjs checks that there are no others.
    # build.sh needs the names of the functions, and then removes them.
    target_link_options(simulator PRIVATE -O1 --profiling-funcs --no-entry -sSTANDALONE_WASM
        -sERROR_ON_UNDEFINED_SYMBOLS=0 -sWARN_ON_UNDEFINED_SYMBOLS=0
        -sALLOW_MEMORY_GROWTH -sINITIAL_MEMORY=64MB -sMAXIMUM_MEMORY=1GB -sSTACK_SIZE=2MB)
endif()
