#pragma once

#include <string_view>

#include "bridge/http/request_reader.h"
#include "model/protocol.h"

namespace redeliver::bridge {

/// `status` is like `404 Not Found`. A body that starts like JSON gets that content type.
model::Response http_response(const HttpRequest& request, std::string_view status,
                              std::string_view body);

}  // namespace redeliver::bridge
