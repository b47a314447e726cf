#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tester/topology/setup.h"

namespace redeliver::tester {

/// One HTTP request that a flow has sent to a service.
struct HttpCall {
    /// The gate's number for the way there, which holds in one job only, and where that leads.
    std::uint16_t route = 0;
    std::string service = {};
    std::uint16_t port = 0;
    std::string bytes = {};
    /// 0 if it got no reply. `reply` has only the start.
    std::uint32_t status = 0;
    std::string reply = {};
    /// Some server's data has changed before the next request.
    bool has_changed_data = false;

    std::string method() const;
    /// The segments of its path, without the query.
    std::vector<std::string> path() const;
    std::string_view body() const;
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

inline constexpr std::string_view any_id = "{id}";
std::vector<std::string> segments_of(std::string_view path);

/// Whether a caller may send it again: PUT, DELETE, or a request with an idempotency key or
/// `{key}`.
bool is_idempotent(const HttpCall& call, const std::string& key);

/// The first is the request line. None has its line end.
std::vector<std::string> head_lines(const HttpCall& call);
/// In lower case.
std::string header_name(const std::string& line);
/// Whether a header says who the caller is.
bool is_credential(const std::string& line);

}  // namespace redeliver::tester
