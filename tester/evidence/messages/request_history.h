#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "model/protocol.h"

namespace redeliver::tester {

/// The text with `*` for every number and id: `job:17` becomes `job:*`.
std::string masked(std::string_view text);

/// `POST /users/{id}/mail` for `POST /users/42/mail`. Names without a path stay as they are.
std::string without_path_ids(std::string_view name);
/// In `POST /charges` or `POST api.payments.test/charges`. `npos` for any other request.
std::size_t path_start(std::string_view name);

/// What two requests have in common if the same line of code sent them.
std::string shape_of(const model::Request& request);

/// The shape of a request, and whether it has found or changed anything.
std::string kind_of_reply(const std::string& shape, const model::Response& reply);
/// The name of a step that names no message: `INCR stats:sent`.
std::string inferred_name(const model::Request& request);

/// The words in a text that are long enough to be the id of something.
std::vector<std::string> ids_in(std::string_view text);

/// What all trials so far have shown about requests that name no message.
///
/// In a trial with a single message, such a request is a step of that message if it changes
/// something or returns something new. Requests that also occur without any message are background.
class RequestHistory {
public:
    /// Why a request was not a step. Later reasons say more, and replace earlier ones.
    enum class Skipped : std::uint8_t { start_up, no_message, poll, background, repeated };

    void add_background(const model::Request& request);
    bool is_background(const std::string& shape) const { return background_.contains(shape); }

    /// Remembers what kind of reply a request gets while an application has nothing to do.
    void add_idle_reply(const std::string& shape, const model::Response& reply);
    bool is_idle_reply(const std::string& shape, const model::Response& reply) const;
    /// With --scheduled: only the scheduled runs send this request, or get this `kind_of_reply`.
    void add_scheduled(const std::string& shape);
    void add_scheduled_reply(const std::string& kind) { idle_replies_.erase(kind); }
    bool is_scheduled(const std::string& shape) const { return scheduled_.contains(shape); }

    /// A job has sent this request in a baseline, so it is a step even in a service that is
    /// starting.
    void add_of_job(const std::string& shape) { of_jobs_.insert(shape); }
    bool is_of_job(const std::string& shape) const { return of_jobs_.contains(shape); }

    /// Whether this exact request has never had this exact reply. Remembers both.
    bool is_new(const model::Request& request, const model::Response& reply);

    /// Call once for each trial with a single message in which this was a step.
    void add_inferred(const std::string& name) { ++inferred_[name]; }
    /// A request that turned up in only one such trial was probably sent by a timer.
    bool is_inferred_step(const std::string& name) const;

    /// Ids that belong to no single message, such as the id of a worker.
    std::set<std::string>& common_ids() { return common_ids_; }

    void add_skipped(const std::string& name, Skipped reason);
    const std::map<std::string, Skipped>& skipped() const { return skipped_; }

private:
    std::set<std::string> background_;
    std::set<std::string> idle_replies_;
    std::set<std::string> scheduled_;
    std::set<std::string> of_jobs_;
    std::unordered_set<std::size_t> exchanges_;
    std::map<std::string, std::uint32_t> inferred_;
    std::set<std::string> common_ids_;
    std::map<std::string, Skipped> skipped_;
};

}  // namespace redeliver::tester
