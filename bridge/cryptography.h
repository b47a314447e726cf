#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

/// The cryptography that TLS and SCRAM need, as interfaces. OpenSSL implements them, and only the
/// `redeliver` program links it. So a project that uses the libraries does not need OpenSSL.
namespace redeliver::bridge {

/// The server's side of one TLS connection. It works on byte buffers, and the caller does the I/O.
class TlsSession {
public:
    virtual ~TlsSession() = default;

    /// Takes bytes from the client, in chunks of any size, and returns the plaintext. Throws
    /// model::ProtocolViolation if the client refuses the certificate, needs HTTP/2, or has no
    /// version or cipher in common with the server.
    virtual std::string decrypt(std::string_view bytes) = 0;
    /// Encrypts bytes for the client. They are buffered until the handshake is complete.
    virtual void encrypt(std::string_view bytes) = 0;
    /// Tells the client that nothing more will come.
    virtual void close() = 0;
    /// Removes and returns the bytes that must be sent to the client.
    virtual std::string take_output() = 0;
    /// Whether the client has closed the session, or a TLS error has ended it.
    virtual bool has_ended() const = 0;
    virtual bool is_established() const = 0;
};

/// A new certificate authority, which has signed one certificate for a server. Its own key is
/// discarded after that, and the server's key is only in memory.
class CertificateAuthority {
public:
    virtual ~CertificateAuthority() = default;

    virtual std::string pem() const = 0;
    /// Returns the CA's certificate as a Java keystore (JKS) with the password `changeit`.
    virtual std::string java_trust_store() const = 0;
    /// Starts a TLS session for a new client. The session must not outlive this object.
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

/// Points `cryptography` at the OpenSSL implementation. Defined in the library redeliver_openssl.
void use_openssl();

}  // namespace redeliver::bridge
