# PCRE2, which matches the patterns of RabbitMQ's policies, as pcre2::pcre2. Debian 12 has no CMake package
# for it, so it is found by its files. The installed package reads this too.

find_library(REDELIVER_PCRE2_LIBRARY pcre2-8)
find_path(REDELIVER_PCRE2_INCLUDE pcre2.h)
if(REDELIVER_PCRE2_LIBRARY AND REDELIVER_PCRE2_INCLUDE AND NOT TARGET pcre2::pcre2)
    add_library(pcre2::pcre2 UNKNOWN IMPORTED)
    set_target_properties(pcre2::pcre2 PROPERTIES
        IMPORTED_LOCATION ${REDELIVER_PCRE2_LIBRARY}
        INTERFACE_INCLUDE_DIRECTORIES ${REDELIVER_PCRE2_INCLUDE})
endif()
