#pragma once

#include <span>
#include <string>
#include <string_view>

#include "scenarios/story/embedded.h"

/// Only for the .cpp files of this folder that fill in the template of a page.
namespace redeliver::reports {

/// The file of this name, which must be there.
std::string_view page_file(std::span<const scenarios::EmbeddedFile> files, std::string_view name);

/// Puts a text in the place of a marker, which must be there.
void fill(std::string& page, std::string_view marker, std::string_view text);

}  // namespace redeliver::reports
