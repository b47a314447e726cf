#include "model/rabbitmq/core/types.h"

#include <array>

namespace redeliver::model::rabbitmq {

std::string_view name_of(Code code) {
    switch (code) {
    case Code::no_route: return "NO_ROUTE";
    case Code::connection_forced: return "CONNECTION_FORCED";
    case Code::access_refused: return "ACCESS_REFUSED";
    case Code::not_found: return "NOT_FOUND";
    case Code::resource_locked: return "RESOURCE_LOCKED";
    case Code::precondition_failed: return "PRECONDITION_FAILED";
    case Code::frame_error: return "FRAME_ERROR";
    case Code::syntax_error: return "SYNTAX_ERROR";
    case Code::command_invalid: return "COMMAND_INVALID";
    case Code::channel_error: return "CHANNEL_ERROR";
    case Code::unexpected_frame: return "UNEXPECTED_FRAME";
    case Code::resource_error: return "RESOURCE_ERROR";
    case Code::not_allowed: return "NOT_ALLOWED";
    case Code::not_implemented: break;
    }
    return "NOT_IMPLEMENTED";
}

std::string_view name_of(DeathReason reason) {
    constexpr std::array<std::string_view, 4> names = {"rejected", "expired", "maxlen",
                                                       "delivery_limit"};
    return names.at(static_cast<std::size_t>(reason));
}

}  // namespace redeliver::model::rabbitmq
