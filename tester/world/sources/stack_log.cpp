#include "tester/world/sources/stack_log.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string_view>

#include <fmt/format.h>

namespace redeliver::tester {

/// The built stack_hook_preloaded.cpp, and the text of stack_hook.mjs.
std::string_view stack_hook_library();
std::string_view stack_hook_script();

StackLog::StackLog() : file_("redeliver-stacks", "10\n") {}

void StackLog::install(std::map<std::string, std::string>& environment) const {
    static const MemoryFile library("stack-hook.so", stack_hook_library());
    std::string& preload = environment["LD_PRELOAD"];
    preload = preload.empty() ? library.preload() : library.path() + ":" + preload;
    environment["REDELIVER_STACK_LOG"] = file_.path();
    // Node resolves links in the path of a module, which a file in memory does not survive.
    std::string script;
    for (const char c : stack_hook_script())
        script += fmt::format("%{:02x}", static_cast<unsigned char>(c));
    const char* const inherited = std::getenv("NODE_OPTIONS");
    std::string& options =
        environment.try_emplace("NODE_OPTIONS", inherited == nullptr ? "" : inherited)
            .first->second;
    options += " --import data:text/javascript," + script;
}

bool StackLog::may_have_harmed(std::string_view text) {
    constexpr std::array signs = {"LD_PRELOAD",
                                  "Error relocating",
                                  "NODE_OPTIONS",
                                  "REDELIVER_STACK_LOG",
                                  "data:text/javascript",
                                  "SIGSEGV",
                                  "SIGABRT",
                                  "SIGBUS",
                                  "Segmentation fault",
                                  "Fatal Python error",
                                  "signal 6",
                                  "signal 11",
                                  "exit code 134",
                                  "exit code 139",
                                  "still busy",
                                  "never ends",
                                  "exit code 28",
                                  "exit code 52"};
    return std::ranges::any_of(signs, [&](const char* sign) { return text.contains(sign); });
}

void StackLog::read() {
    std::ifstream file(file_.path());
    file.seekg(static_cast<std::streamoff>(read_until_));
    for (std::string line; std::getline(file, line) && !file.eof();
         read_until_ += line.size() + 1) {
        std::uint16_t port = 0;
        const char* const end = line.data() + line.size();
        const char* const frames = std::from_chars(line.data(), end, port).ptr;
        new_[port].emplace_back(frames, end);
    }
}

std::vector<std::string> StackLog::take(std::uint16_t port) {
    if (!is_on_) return {};
    read();
    if (const auto found = new_.extract(port)) {
        std::vector<std::string>& stacks = found.mapped();
        // The handshake of a new connection comes from another line than its first request.
        if (const std::string first = stacks.front();
            !taken_.contains(port) && first != stacks.back())
            std::erase(stacks, first);
        taken_[port] = std::move(stacks);
    }
    return taken_[port];
}

void StackLog::note_subscription(std::uint16_t port) {
    std::ranges::copy(taken_[port], std::back_inserter(subscriptions_[port]));
}

void StackLog::drop_unused() {
    read();
    new_.clear();
}

void StackLog::resume() {
    drop_unused();
    is_on_ = true;
    *static_cast<char*>(file_.data()) = '1';
}

void StackLog::end_start() { static_cast<char*>(file_.data())[1] = '1'; }

void StackLog::stop() {
    is_on_ = false;
    *static_cast<char*>(file_.data()) = '0';
}

}  // namespace redeliver::tester
