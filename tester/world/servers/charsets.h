#pragma once

#include <string>

namespace redeliver::tester {

/// The text in UTF-8, or its own bytes if it cannot be converted. `charset` is in lower case.
///
/// It runs the program `iconv`. The function of that name loads the machine's C library, which a
/// statically linked redeliver may not survive.
std::string converted_to_utf8(std::string text, const std::string& charset);

}  // namespace redeliver::tester
