# cmake -D OUTPUT= -D FILE= -D FUNCTION= -P <this file>: puts a file that is no text into a C++ one, as
# `std::string_view redeliver::tester::FUNCTION()`.

file(READ ${FILE} bytes HEX)
string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
# Compilers take lines of any length, while people who look into it do not.
string(REGEX REPLACE "(................................................................................................)"
    "\\1\"\n    \"" bytes "${bytes}")

file(WRITE ${OUTPUT} "// Written by cmake/write_embedded_bytes.cmake; edit what it is made of instead.
#include <string_view>

namespace redeliver::tester {

std::string_view ${FUNCTION}() {
    static constexpr char bytes[] =
    \"${bytes}\";
    return {bytes, sizeof bytes - 1};
}

}  // namespace redeliver::tester
")
