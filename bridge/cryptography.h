#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

/// What TLS and SCRAM need. Only the `redeliver` program links OpenSSL, which provides it. So a
/// project that uses the libraries does not need OpenSSL.
namespace redeliver::bridge {

/// The server's side of one TLS connection. It knows bytes and no sockets.
class TlsSession {
public:
    virtual ~TlsSession() = default;

    /// Takes bytes as they arrive, cut anywhere. Throws model::ProtocolViolation if the client
    /// refuses the certificate, or has no version or cipher in common with the server.
    virtual std::string decrypt(std::string_view bytes) = 0;
    /// Bytes wait until the handshake is over.
    virtual void encrypt(std::string_view bytes) = 0;
    /// Tells the client that nothing more will come.
    virtual void close() = 0;
    /// What must be sent to the client.
    virtual std::string take_output() = 0;
    /// The client has closed the session, or has broken it.
    virtual bool has_ended() const = 0;
    virtual bool is_established() const = 0;
};

/// A new certificate authority, which has signed one certificate for a server. Its own key is
/// discarded after that, and the server's key is only in memory.
class CertificateAuthority {
public:
    virtual ~CertificateAuthority() = default;

    virtual std::string pem() const = 0;
    /// A JKS file with the password `changeit`.
    virtual std::string java_trust_store() const = 0;
    /// The session must end before this object.
    virtual std::unique_ptr<TlsSession> accept() const = 0;
};

class Cryptography {
public:
    enum class Hash : unsigned char { sha256, sha512 };

    virtual ~Cryptography() = default;

    /// The server's certificate is for these host names and IP addresses, and for the loopback
    /// interface.
    virtual std::unique_ptr<CertificateAuthority> make_authority(
        const std::vector<std::string>& hosts) const = 0;

    virtual std::string digest(Hash hash, std::string_view bytes) const = 0;
    virtual std::string hmac(Hash hash, std::string_view key, std::string_view bytes) const = 0;
    virtual std::string pbkdf2(Hash hash, std::string_view password, std::string_view salt,
                               int iterations) const = 0;
    virtual std::string base64(std::string_view bytes) const = 0;
};

/// Null until `use_openssl` has been called.
inline const Cryptography* cryptography = nullptr;

/// It is in the library redeliver_openssl.
void use_openssl();

}  // namespace redeliver::bridge
