#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "scenarios/pipeline/transport.h"

namespace redeliver::pipeline {

/// A publisher with a pool of clients. Each publish borrows a client for itself, because a client
/// serves only one request at a time.
template <class Client>
class PooledPublisher final : public Publisher {
public:
    using Connect = std::function<Client(const Queue&)>;
    using Send = std::function<bool(Client&, const Outgoing&)>;

    PooledPublisher(const Design& design, Connect connect, Send send)
        : design_(design), connect_(std::move(connect)), send_(std::move(send)) {}

    bool publish(const Outgoing& sent) override {
        std::vector<std::unique_ptr<Client>>& idle = idle_[sent.queue];
        std::unique_ptr<Client> client;
        if (idle.empty()) {
            client = std::make_unique<Client>(connect_(design_.queues[sent.queue]));
        } else {
            client = std::move(idle.back());
            idle.pop_back();
        }
        const bool is_sent = send_(*client, sent);
        idle.push_back(std::move(client));
        return is_sent;
    }

private:
    const Design& design_;
    Connect connect_;
    Send send_;
    std::map<std::size_t, std::vector<std::unique_ptr<Client>>> idle_;  // Idle clients by queue.
};

}  // namespace redeliver::pipeline
