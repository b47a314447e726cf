#pragma once

#include <functional>
#include <string>

#include "scenarios/json/value.h"

namespace redeliver::scenarios::json {

/// Returns the contents of a file. `path` is relative to the story that refers to it.
using FileReader = std::function<std::string(const std::string& path)>;

/// Replaces each reference such as `"csv": "calls.csv"` in a story with the file's data, so that
/// the story no longer needs the file. Throws BadInput, and whatever `read` throws.
void take_in_tables(Value& story, const FileReader& read);

}  // namespace redeliver::scenarios::json
