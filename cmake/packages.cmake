# The program of the packages: it needs nothing else on a Linux with the same processor.
# packaging/build.sh packs it.

add_executable(redeliver_static EXCLUDE_FROM_ALL cli/main.cpp cmake/package/fmt.cpp)
link_hot_code_first(redeliver_static)
target_include_directories(redeliver_static PRIVATE ${PROJECT_SOURCE_DIR})
# packaging/notices.py reads from the dependency file which libraries are linked in. The linker writes only one
# such file, so CMake must not ask for its own.
set(CMAKE_LINK_DEPENDS_USE_LINKER OFF)
target_link_options(redeliver_static PRIVATE -static -s
    LINKER:--dependency-file=${PROJECT_BINARY_DIR}/redeliver_static.inputs)
# A libstdc++ that was built for glibc 2.33 or older, as conda-forge's is, has only weak references to these
# functions. A static link would leave them null, and the first std::thread would throw.
foreach(function IN ITEMS __pthread_key_create pthread_cond_broadcast pthread_cond_destroy pthread_cond_signal
        pthread_cond_wait pthread_create pthread_detach pthread_getspecific pthread_join pthread_key_create
        pthread_key_delete pthread_mutex_lock pthread_mutex_unlock pthread_once pthread_rwlock_rdlock
        pthread_rwlock_unlock pthread_rwlock_wrlock pthread_setspecific sched_yield)
    target_link_options(redeliver_static PRIVATE LINKER:--undefined=${function})
endforeach()

# cli/course/course_playground.cpp finds the page by this symbol. A compiler would take minutes over so long an array.
if(REDELIVER_PLAYGROUND)
    file(CONFIGURE OUTPUT playground_page.cpp CONTENT [[
asm(".section .rodata\n.global redeliver_playground_page\nredeliver_playground_page:\n"
    ".incbin \"@REDELIVER_PLAYGROUND@\"\n.byte 0\n.previous");
]] @ONLY)
    target_sources(redeliver_static PRIVATE ${PROJECT_BINARY_DIR}/playground_page.cpp)
    set_source_files_properties(${PROJECT_BINARY_DIR}/playground_page.cpp PROPERTIES OBJECT_DEPENDS ${REDELIVER_PLAYGROUND})
endif()

# The layers by their files: as targets they would bring the shared libraries that they are used with.
set(archives)
get_property(libraries GLOBAL PROPERTY REDELIVER_LIBRARIES)
if(TARGET redeliver_scripts)
    list(APPEND libraries scripts quickjs)
    target_compile_definitions(redeliver_static PRIVATE REDELIVER_HAS_QUICKJS)
endif()
foreach(library IN LISTS libraries ITEMS openssl)
    add_dependencies(redeliver_static redeliver_${library})
    list(APPEND archives $<TARGET_FILE:redeliver_${library}>)
endforeach()
target_link_libraries(redeliver_static PRIVATE
    -Wl,--start-group ${archives} -Wl,--end-group -l:libboost_context.a -l:libz.a
    -l:libsnappy.a -l:liblz4.a -l:libzstd.a -l:libpcre2-8.a -l:libyaml.a -l:libssl.a -l:libcrypto.a redeliver_allocator)
target_compile_definitions(redeliver_static PRIVATE REDELIVER_HAS_OPENSSL)

# The layers in which trials spend their time are compiled twice: to count which way their branches go, and
# then as one whole, laid out by those counts. What no trial of the catalogue runs is optimised as ever.
# The limits let it inline along the whole way of a request.
if(REDELIVER_PROFILE)
    set(generate -fprofile-generate)
    set(use -fprofile-use -fprofile-correction -fprofile-partial-training -Wno-missing-profile -flto=auto
        --param=inline-unit-growth=100 --param=max-inline-insns-auto=100 --param=max-inline-insns-single=300)
    # A folder is compiled as one, and GCC stops inlining when that has grown by a fixed share. Going further saves
    # under a tenth of the instructions and takes half as long again to compile, so only packages do it.
    set(inline_further -fvisibility-inlines-hidden -fpeel-loops -fipa-cp-clone
        --param=inline-unit-growth=200 --param=large-function-growth=200 --param=early-inlining-insns=20
        --param=max-inline-insns-auto=60 --param=max-inline-insns-single=300)
    get_property(hot GLOBAL PROPERTY REDELIVER_HOT_LIBRARIES)
    foreach(layer IN LISTS hot)
        target_compile_options(redeliver_${layer} PRIVATE ${inline_further} ${${REDELIVER_PROFILE}} -fno-pic)
        # A compiler cache respells paths, by which a profile knows its functions.
        set_target_properties(redeliver_${layer} PROPERTIES CXX_COMPILER_LAUNCHER "")
    endforeach()
    target_link_options(redeliver_static PRIVATE ${${REDELIVER_PROFILE}} -fno-pic)
endif()
