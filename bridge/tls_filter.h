#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "bridge/cryptography.h"
#include "model/server.h"

namespace redeliver::bridge {

/// Stands between a client's socket and a server that knows nothing of TLS. A client that does not
/// ask for TLS is passed through, except with `TlsStart::always`.
class TlsFilter {
public:
    /// If `authority` is null, TLS is off and all bytes pass through unchanged.
    TlsFilter(const CertificateAuthority* authority, model::TlsStart start);

    /// Takes bytes from the client and returns the plaintext for the server. Throws
    /// model::ProtocolViolation.
    std::string receive(std::string_view bytes);
    /// Takes plaintext from the server, to be sent to the client.
    void send(std::string_view bytes);
    void close();
    /// Removes and returns the bytes that must be written to the socket.
    std::string take_output();
    bool has_ended() const { return session_ && session_->has_ended(); }
    bool is_in_handshake() const { return session_ && !session_->is_established(); }
    bool is_established() const { return session_ && session_->is_established(); }

private:
    /// Checks whether `head_` starts TLS, and if so opens the session. A request such as STARTTLS
    /// is removed and answered. Returns false if more bytes are needed to decide.
    bool look_for_start();
    std::string mysql_login_from_client(std::string_view bytes);
    void mysql_login_from_server(std::string& bytes);

    const CertificateAuthority* authority_;
    model::TlsStart start_;
    std::unique_ptr<TlsSession> session_;
    /// Whether the client's next bytes may ask for TLS.
    bool may_start_ = false;
    bool has_greeted_ = false;
    bool is_in_mysql_login_ = false;
    /// Buffered input that is still too short to parse.
    std::string head_;
    std::string output_;
};

}  // namespace redeliver::bridge
