// The functions that the WebAssembly module exports and imports. page/worker.js is the JavaScript
// side of this interface.

#include <cstddef>
#include <string>

#include "playground/requests.h"
#include "scenarios/script/kind.h"

namespace {

/// Holds the request, and then the answer.
std::string& buffer() {
    static std::string text;
    return text;
}

}  // namespace

extern "C" {

[[clang::import_module("page"), clang::import_name("progress")]] void report_progress(double done,
                                                                                      double total);

[[clang::export_name("reserve")]] char* reserve_request(std::size_t bytes) {
    buffer().resize(bytes);
    return buffer().data();
}

/// Answers the request in the buffer. Returns JSON, as ASCII text that ends in a zero byte.
[[clang::export_name("answer")]] const char* answer_request() {
    redeliver::script::use_quickjs();
    buffer() = redeliver::playground::answer(buffer(), [](std::uint64_t done, std::uint64_t total) {
        report_progress(static_cast<double>(done), static_cast<double>(total));
    });
    return buffer().c_str();
}
}
