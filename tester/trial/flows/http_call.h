#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/http/reply_parser.h"
#include "model/http/request_reader.h"
#include "tester/setup/setup.h"

namespace redeliver::tester {

/// One HTTP request that a flow has sent to a service.
struct HttpCall {
    /// The gate's number for the way there, which holds in one job only, and where that leads.
    std::uint16_t route = 0;
    std::string service = {};
    std::uint16_t port = 0;
    /// As they were sent, to send them again. Read only `request`, which is the same in any
    /// framing.
    std::string bytes = {};
    model::http::Request request = {};
    /// Null if it got none.
    std::shared_ptr<const model::http::Reply> reply = {};
    /// Some server's data has changed before the next request.
    bool has_changed_data = false;
    /// How many requests of the services have done so, apart from background requests.
    std::size_t changes = 0;

    /// 0 if it got no reply.
    std::uint32_t status() const { return reply ? reply->status : 0; }
    /// The segments of its path, without the query.
    std::vector<std::string> path() const;
    /// GET, HEAD and OPTIONS.
    bool is_safe() const;
    bool has_failed() const;
    /// In `POST /orders/{id}/pay`, `{id}` stands for any segment.
    bool has_name(const std::string& name) const;
};

/// One run of a flow.
struct FlowRun {
    std::string key = {};
    std::vector<HttpCall> calls = {};

    /// The index of the request, or the number of calls if this run has none such.
    std::size_t position_of(const FlowRequest& request) const;
    /// How many requests that may write have failed before that one.
    std::size_t failures_before(const FlowRequest& request) const;
};

/// Whether the reply says that its request has failed: by its status, or in its body. GraphQL,
/// JSON-RPC and APIs like Slack's send their errors with status 200.
bool is_error_reply(const model::http::Reply& reply);
/// `HTTP 500`, or `an error in a reply with HTTP 200`.
std::string status_text(const model::http::Reply& reply);

inline constexpr std::string_view any_id = "{id}";
std::vector<std::string> segments_of(std::string_view path);

/// Whether a caller may send it again: PUT, DELETE, or a request with an idempotency key or
/// `{key}`.
bool is_idempotent(const HttpCall& call, const std::string& key);

/// Whether the header with this name, in lower case, says who the caller is.
bool is_credential(const std::string& name);

}  // namespace redeliver::tester
