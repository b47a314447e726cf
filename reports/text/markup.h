#pragma once

#include <string>
#include <string_view>

namespace redeliver::reports {

/// A stranger's text as nothing but text in XML and HTML, in an attribute too. It is made printable
/// first, so it holds neither line ends nor any character that XML forbids.
std::string markup_text(std::string_view stranger);

/// JSON for a script element. No user's text in it can end the element, or look like a marker.
std::string script_text(std::string_view json);

}  // namespace redeliver::reports
