#pragma once

#include <string_view>

#include "model/http/request_reader.h"
#include "model/protocol.h"

namespace redeliver::model::http {

/// Builds the HTTP response to a request. `status` is like `404 Not Found`. `fields` are header
/// lines, each with its CRLF, and must include the Content-Type. If `fields` is empty, the type is
/// JSON for a body that starts with `{` or `[`, and plain text for any other.
Response response(const Request& request, std::string_view status, std::string_view body,
                  std::string_view fields = {});

}  // namespace redeliver::model::http
