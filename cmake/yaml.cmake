# LibYAML, which reads compose files, as yaml::yaml. Debian 12 has no CMake package
# for it, so it is found by its files. The installed package reads this too.

find_library(REDELIVER_YAML_LIBRARY yaml)
find_path(REDELIVER_YAML_INCLUDE yaml.h)
if(REDELIVER_YAML_LIBRARY AND REDELIVER_YAML_INCLUDE AND NOT TARGET yaml::yaml)
    add_library(yaml::yaml UNKNOWN IMPORTED)
    set_target_properties(yaml::yaml PROPERTIES
        IMPORTED_LOCATION ${REDELIVER_YAML_LIBRARY}
        INTERFACE_INCLUDE_DIRECTORIES ${REDELIVER_YAML_INCLUDE})
endif()
