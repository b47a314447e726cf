#include <map>
#include <utility>

#include <fmt/format.h>

#include "bridge/served_brokers.h"
#include "bridge/tls_filter.h"

namespace redeliver::bridge {
namespace {

/// A TLS layer between the sockets and a broker. It implements both interfaces: the broker uses it
/// as its Sockets, and the socket server uses it as its ServedBroker.
class ServedWithTls final : public ServedBroker, public Sockets {
public:
    ServedWithTls(std::unique_ptr<ServedBroker> broker, const CertificateAuthority& authority,
                  Report report)
        : broker_(std::move(broker)), authority_(authority), report_(std::move(report)) {}

    void start(Sockets& sockets, std::uint16_t port) override {
        sockets_ = &sockets;
        broker_->start(*this, port);
    }

    void open(ConnectionId id, const SocketAddress& local, const SocketAddress& remote) override {
        clients_.emplace(id, Client{{&authority_, model::TlsStart::by_client}, remote.text()});
        broker_->open(id, local, remote);
    }

    void receive(ConnectionId id, std::string_view bytes) override {
        Client& client = clients_.at(id);
        std::string plain;
        try {
            plain = client.filter.receive(bytes);
        } catch (const model::ProtocolViolation& violation) {
            report_(fmt::format("the client at {} {}", client.name, violation.what()));
        }
        sockets_->queue(id, client.filter.take_output());
        const bool has_ended = client.filter.has_ended();
        if (!plain.empty()) broker_->receive(id, plain);
        if (has_ended) end_input(id);
    }

    void end_input(ConnectionId id) override {
        const auto client = clients_.find(id);
        if (client != clients_.end() && !std::exchange(client->second.has_ended, true))
            broker_->end_input(id);
    }

    bool wants_input(ConnectionId id) const override { return broker_->wants_input(id); }
    std::optional<sim::Duration> serve() override { return broker_->serve(); }

    void queue(ConnectionId id, std::string_view bytes) override {
        const auto client = clients_.find(id);
        if (client == clients_.end()) return;
        client->second.filter.send(bytes);
        sockets_->queue(id, client->second.filter.take_output());
    }

    void close(ConnectionId id, Closing how) override {
        if (const auto client = clients_.extract(id)) {
            client.mapped().filter.close();
            sockets_->queue(id, client.mapped().filter.take_output());
        }
        sockets_->close(id, how);
    }

    void flush(ConnectionId id) override { sockets_->flush(id); }
    std::size_t unsent(ConnectionId id) const override { return sockets_->unsent(id); }
    void shut_down() override { sockets_->shut_down(); }

private:
    struct Client {
        TlsFilter filter;
        std::string name;
        bool has_ended = false;
    };

    std::unique_ptr<ServedBroker> broker_;
    const CertificateAuthority& authority_;
    Report report_;
    Sockets* sockets_ = nullptr;
    std::map<ConnectionId, Client> clients_;
};

}  // namespace

std::unique_ptr<ServedBroker> with_tls(std::unique_ptr<ServedBroker> broker,
                                       const CertificateAuthority& authority, Report report) {
    return std::make_unique<ServedWithTls>(std::move(broker), authority, std::move(report));
}

}  // namespace redeliver::bridge
