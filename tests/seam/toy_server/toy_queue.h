#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/server.h"
#include "model/worker_fault.h"

namespace toy {

namespace model = redeliver::model;
namespace sim = redeliver::sim;

inline constexpr model::WorkerFault shredded = {
    .name = "shredded",
    .sentence = "the toy queue shreds the text of the job in {}, which comes again whole",
    .before = model::inject_and_disturb,
    .needs = model::WorkerFault::Needs::consumers};
inline constexpr std::array faults = {shredded};

/// A queue that speaks in lines. `TAKE` blocks until it can answer `ID TEXT`, and leases that job
/// for three hours, which is beyond the usual horizon. `DONE ID` deletes it.
class Queue final : public model::Server, public model::Inbox {
public:
    std::string_view name() const override { return "Toy"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        return {{"TOY_PORT", std::to_string(port)}};
    }
    std::map<std::string, std::string> placeholders(std::uint16_t /*port*/) const override {
        return {};
    }

    void open(model::ConnectionId id, std::uint16_t /*port*/) override { clients_[id] = {}; }
    void close(model::ConnectionId id) override { clients_.erase(id); }
    void feed(model::ConnectionId id, std::string_view bytes) override {
        clients_.at(id).input += bytes;
    }
    std::size_t buffered(model::ConnectionId id) const override {
        return clients_.at(id).input.size();
    }

    const model::Request* request(model::ConnectionId id) override {
        using model::Request;
        Client& client = clients_.at(id);
        const std::size_t end = client.input.find('\n');
        if (end == std::string::npos) return nullptr;
        if (client.input.starts_with("DONE "))
            return &(client.request = {.meaning = Request::Meaning::settles,
                                       .name = "DONE",
                                       .item_ids = {client.input.substr(5, end - 5)}});
        has_reader_ = true;
        client.request = {.role = Request::Role::waiting,
                          .meaning = Request::Meaning::reads,
                          .name = "TAKE",
                          .reads_published = true,
                          .faults = {shredded.name}};
        for (const auto& [job_id, job] : jobs_)
            if (job.leased_until <= now_ && client.request.item_ids.empty()) {
                client.request.role = Request::Role::ordinary;
                client.request.item_ids = {job_id};
            }
        return &client.request;
    }

    void inject(std::string_view /*fault*/, model::ConnectionId id) override {
        clients_.at(id).is_shredded = true;
    }

    void execute(model::ConnectionId id) override {
        const model::Request& next = *request(id);
        Client& client = clients_.at(id);
        client.input.erase(0, client.input.find('\n') + 1);
        client.reply = {.bytes = "\n", .changed_data = !next.item_ids.empty()};
        if (next.item_ids.empty()) return;
        const std::string& job_id = next.item_ids.front();
        if (next.name == "DONE") {
            client.reply.changed_data = jobs_.erase(job_id) > 0;
            return;
        }
        Job& job = jobs_.at(job_id);
        job.leased_until = now_ + std::chrono::hours{3};
        client.reply.bytes =
            job_id + " " + (std::exchange(client.is_shredded, false) ? "###" : job.text) + "\n";
    }
    std::optional<model::Response> reply(model::ConnectionId id) override {
        return clients_.at(id).reply;
    }

    /// Jobs are no effects, so only the backlog shows them.
    const std::vector<model::Place>& places() override { return nothing_; }
    model::ServerBacklog backlog() override {
        using State = model::Item::State;
        owed_ = {{.kind = model::Place::Kind::queue, .name = "jobs"}};
        for (const auto& [id, job] : jobs_)
            owed_.front().items.push_back(
                {.id = id, .state = job.leased_until <= now_ ? State::unread : State::delivered});
        return {owed_};
    }
    model::TimeLimits time_limits() override {
        model::TimeLimits limits;
        for (const auto& [id, job] : jobs_)
            if (job.leased_until > now_)
                limits.next_deadline =
                    std::min(job.leased_until, limits.next_deadline.value_or(job.leased_until));
        return limits;
    }
    void set_time(sim::WallTime now) override { now_ = now; }
    void rewind(sim::WallTime now) override { now_ = now; }
    void clear(const std::vector<model::Place>& /*places*/) override { jobs_.clear(); }
    void reset() override { jobs_.clear(); }

    model::Inbox* inbox() override { return this; }
    model::DeliveryStyle style() const override {
        return {.is_tracked = true, .redelivers = true, .has_bodies = false};
    }
    std::string description() const override { return "the toy queue"; }
    std::string_view address_variable() const override { return "TOY_PORT"; }
    bool can_publish() const override { return has_reader_; }
    std::string why_cannot_publish() const override { return "no worker has sent TAKE"; }
    std::vector<std::string> inputs() const override { return {"jobs"}; }
    model::Item publish(const model::MessageFields& fields, const std::string& /*input*/) override {
        const std::string id = "job" + std::to_string(1000 + ++last_job_);
        jobs_[id] = {fields.front().second};
        return {.id = id, .short_id = id};
    }

private:
    struct Job {
        std::string text;
        sim::WallTime leased_until = {};
    };
    struct Client {
        std::string input;
        model::Request request;
        model::Response reply;
        bool is_shredded = false;
    };

    std::map<model::ConnectionId, Client> clients_;
    std::map<std::string, Job> jobs_;
    std::vector<model::Place> nothing_;
    std::vector<model::Place> owed_;
    sim::WallTime now_ = {};
    int last_job_ = 0;
    bool has_reader_ = false;
};

}  // namespace toy
