#include "tester/world/servers/charsets.h"

#include <chrono>

#include "tester/world/process/memory_file.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/shell_command.h"

namespace redeliver::tester {

std::string converted_to_utf8(std::string text, const std::string& charset) try {
    // iconv would take a name with a slash for a file.
    const bool is_name =
        charset.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.:") == std::string::npos;
    if (text.empty() || !is_name) return text;
    const MemoryFile file("mail", text);
    // This is the usual label of Korean mail, and iconv does not know it.
    const std::string name = charset == "ks_c_5601-1987" ? "cp949" : charset;
    constexpr std::chrono::seconds timeout{60};
    const Printed result = run_program({.words = {"iconv", "-f", name, "-t", "utf-8", file.path()}},
                                       "iconv", timeout, [] {});
    return result.exit_code == 0 ? result.text : text;
} catch (const NotTestable&) {
    return text;
}

}  // namespace redeliver::tester
