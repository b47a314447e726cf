#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// What the HTTP stub answers to some requests. In the three patterns, `*` stands for any text.
struct StubAnswer {
    std::string host = "*";
    std::string method = "*";
    std::string path = "*";
    std::uint32_t status = 200;
    std::string body = {};

    bool fits(const std::string& its_host, const std::string& its_method,
              const std::string& its_path) const;
};

/// Reads the file of --answers. Throws scenarios::BadInput.
std::vector<StubAnswer> read_stub_answers(std::string_view text, const std::string& file);

}  // namespace redeliver::tester
