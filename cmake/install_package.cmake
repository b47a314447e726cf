# `cmake --install` gives the binary, the libraries, their headers under include/redeliver/<layer>/,
# and the package that find_package(redeliver) reads. The headers for a system of one's own also have
# short paths. A project that this one is part of has the same includes and targets, and installs none.

include(CMakePackageConfigHelpers)
include(GNUInstallDirs)

get_property(libraries GLOBAL PROPERTY REDELIVER_LIBRARIES)
# Only the page and the tests build the playground, so an installation must not need it.
list(REMOVE_ITEM layers playground)

# redeliver::redeliver is everything at once.
add_library(redeliver_everything INTERFACE)
add_library(redeliver::redeliver ALIAS redeliver_everything)
set_target_properties(redeliver_everything PROPERTIES EXPORT_NAME redeliver)

# Headers that stand in for Boost.Fiber, for workers that are written for it.
add_library(redeliver_fibers INTERFACE)
add_library(redeliver::fibers ALIAS redeliver_fibers)
set_target_properties(redeliver_fibers PROPERTIES EXPORT_NAME fibers)
target_include_directories(redeliver_fibers BEFORE INTERFACE
    $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include/redeliver/cli/own/stand_in>
    $<INSTALL_INTERFACE:include/redeliver/cli/own/stand_in>)

set(short_headers redeliver.h gtest.h part.h)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/include/redeliver)
foreach(layer IN LISTS layers)
    target_link_libraries(redeliver_everything INTERFACE redeliver_${layer})
    if(PROJECT_IS_TOP_LEVEL)
        file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${layer}
            ${PROJECT_BINARY_DIR}/include/redeliver/${layer} SYMBOLIC)
    endif()
endforeach()
set(copy_headers ${PROJECT_SOURCE_DIR}/cmake/copy_headers.cmake)
if(NOT PROJECT_IS_TOP_LEVEL)
    execute_process(COMMAND ${CMAKE_COMMAND} -D "LAYERS=${layers}" -D FROM=${PROJECT_SOURCE_DIR}
        -D TO=${PROJECT_BINARY_DIR}/include/redeliver -P ${copy_headers}
        COMMAND_ERROR_IS_FATAL ANY)
endif()
foreach(header IN LISTS short_headers)
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/include/redeliver/${header}
        CONTENT "#pragma once\n#include <redeliver/cli/own/${header}>\n" @ONLY)
endforeach()
if(NOT PROJECT_IS_TOP_LEVEL)
    return()
endif()

foreach(header IN LISTS short_headers)
    install(FILES ${PROJECT_BINARY_DIR}/include/redeliver/${header}
        DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/redeliver)
endforeach()
set(exported ${layers} ${libraries})
list(REMOVE_DUPLICATES exported)
foreach(library IN LISTS exported)
    install(TARGETS redeliver_${library} EXPORT redeliverTargets)
endforeach()
install(CODE "
    set(LAYERS ${layers})
    set(FROM [==[${PROJECT_SOURCE_DIR}]==])
    set(TO \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_INCLUDEDIR}/redeliver\")
    include([==[${copy_headers}]==])")
install(TARGETS redeliver_everything redeliver_own redeliver_fibers EXPORT redeliverTargets)
if(TARGET redeliver)
    install(TARGETS redeliver)
    # So that `cmake --install` works as soon as the program is built.
    add_dependencies(redeliver redeliver_own)
endif()

set(package_folder ${CMAKE_INSTALL_LIBDIR}/cmake/redeliver)
configure_package_config_file(${PROJECT_SOURCE_DIR}/cmake/redeliverConfig.cmake.in
    ${PROJECT_BINARY_DIR}/redeliverConfig.cmake
    INSTALL_DESTINATION ${package_folder})
# The manual and the examples ask for version 0.1.
write_basic_package_version_file(${PROJECT_BINARY_DIR}/redeliverConfigVersion.cmake
    COMPATIBILITY SameMajorVersion)
install(EXPORT redeliverTargets NAMESPACE redeliver:: DESTINATION ${package_folder})
install(FILES
        ${PROJECT_SOURCE_DIR}/cmake/compression.cmake
        ${PROJECT_SOURCE_DIR}/cmake/pcre2.cmake
        ${PROJECT_SOURCE_DIR}/cmake/yaml.cmake
        ${PROJECT_BINARY_DIR}/redeliverConfig.cmake
        ${PROJECT_BINARY_DIR}/redeliverConfigVersion.cmake
    DESTINATION ${package_folder})
