# The compression libraries of Kafka's record batches, as compression::snappy, ::lz4 and ::zstd.
# Debian 12 has no CMake package for lz4, so all three are found by their files. The installed
# package reads this too.

# find_compression_library(<name> <header>) adds the name to `missing_compression` if it is not found.
function(find_compression_library name header)
    find_library(REDELIVER_${name}_LIBRARY ${name})
    find_path(REDELIVER_${name}_INCLUDE ${header})
    if(NOT REDELIVER_${name}_LIBRARY OR NOT REDELIVER_${name}_INCLUDE)
        set(missing_compression ${missing_compression} lib${name}-dev PARENT_SCOPE)
    elseif(NOT TARGET compression::${name})
        add_library(compression::${name} UNKNOWN IMPORTED)
        set_target_properties(compression::${name} PROPERTIES
            IMPORTED_LOCATION ${REDELIVER_${name}_LIBRARY}
            INTERFACE_INCLUDE_DIRECTORIES ${REDELIVER_${name}_INCLUDE})
    endif()
endfunction()

set(missing_compression "")
find_compression_library(snappy snappy-c.h)
find_compression_library(lz4 lz4frame.h)
find_compression_library(zstd zstd.h)
list(JOIN missing_compression " " missing_compression)
