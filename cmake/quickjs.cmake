# QuickJS, which runs scripts, as redeliver_quickjs. Without it, everything else is built.
#
# Only one version is accepted. Scripts must get the same fingerprints in every build, and
# scenarios/script/engine/quickjs_access.c uses its internals. packaging/fetch_quickjs.sh downloads it.

set(quickjs_version 2025-04-26)
set(REDELIVER_QUICKJS "" CACHE PATH "A folder with the sources of QuickJS ${quickjs_version}; by default build/quickjs")

set(quickjs_folder ${REDELIVER_QUICKJS})
if(NOT quickjs_folder)
    set(quickjs_folder ${PROJECT_SOURCE_DIR}/build/quickjs)
    # The pattern makes the build notice when the sources arrive later.
    file(GLOB found CONFIGURE_DEPENDS ${quickjs_folder}/VERSION*)
    if(NOT found)
        return()
    endif()
endif()
set(found "")
if(EXISTS ${quickjs_folder}/VERSION)
    file(STRINGS ${quickjs_folder}/VERSION found)
endif()
if(NOT found STREQUAL quickjs_version)
    message(FATAL_ERROR "${quickjs_folder} does not hold the sources of QuickJS ${quickjs_version}")
endif()

enable_language(C)
set(CMAKE_C_COMPILER_LAUNCHER ${CMAKE_CXX_COMPILER_LAUNCHER})
set(quickjs_sources cutils.c dtoa.c libregexp.c libunicode.c)
list(TRANSFORM quickjs_sources PREPEND ${quickjs_folder}/)
add_library(redeliver_quickjs STATIC ${quickjs_sources} ${PROJECT_SOURCE_DIR}/scenarios/script/engine/quickjs_access.c)
target_include_directories(redeliver_quickjs SYSTEM PUBLIC ${quickjs_folder})
target_compile_definitions(redeliver_quickjs PRIVATE _GNU_SOURCE "CONFIG_VERSION=\"${quickjs_version}\"" CONFIG_STACK_CHECK=)
# These replace the project's options. The code is not ours to warn about, and with sanitizers or without optimisation
# its frames would be too large for 200 nested calls.
set_property(TARGET redeliver_quickjs PROPERTY COMPILE_OPTIONS
    -w $<IF:$<BOOL:${EMSCRIPTEN}>,-Os,-O2> -fwrapv -fsigned-char -ffp-contract=off -ffile-prefix-map=${quickjs_folder}=quickjs)
set_target_properties(redeliver_quickjs PROPERTIES COMPILE_WARNING_AS_ERROR OFF)
