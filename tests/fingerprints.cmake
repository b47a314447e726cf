# cmake -D ANSWER=<output of run --json> -D OUTPUT=<file> -P <this file>
#
# Writes "<story> <fingerprint>" for each story. CMake reads JSON, and is there wherever this builds.

file(READ ${ANSWER} answer)
string(JSON count LENGTH "${answer}" stories)
if(count EQUAL 0)
    message(FATAL_ERROR "${ANSWER} has no stories")
endif()

# string(JSON) reads the whole document for each question, so the head of each story is cut out first.
string(REGEX MATCHALL "{[^][{}]*\"name\":[^][{}]*\"fingerprint\": \"[0-9a-f]+\"" heads "${answer}")
list(LENGTH heads found)
if(NOT found EQUAL count)
    message(FATAL_ERROR "${ANSWER} has ${count} stories, and ${found} with a name and a fingerprint")
endif()

set(lines "")
foreach(head IN LISTS heads)
    string(JSON name GET "${head}}" name)
    string(JSON fingerprint GET "${head}}" fingerprint)
    string(APPEND lines "${name} ${fingerprint}\n")
endforeach()
file(WRITE ${OUTPUT} "${lines}")
