#pragma once

#include <string_view>

#include "model/http/request_reader.h"
#include "model/protocol.h"

namespace redeliver::model::http {

/// `status` is like `404 Not Found`. `fields` are header lines, each with its CRLF, and include the
/// content type. Without them, the content type is JSON if the body starts like JSON.
Response response(const Request& request, std::string_view status, std::string_view body,
                  std::string_view fields = {});

}  // namespace redeliver::model::http
