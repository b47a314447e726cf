#pragma once

#include <string>

namespace redeliver::tester {

/// How to allow namespaces on the system whose files are below `root`.
std::string namespace_advice(const std::string& root = "");

}  // namespace redeliver::tester
