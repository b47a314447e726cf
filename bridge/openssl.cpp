#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "bridge/cryptography.h"
#include "bridge/socket_server.h"
#include "model/protocol.h"

namespace redeliver::bridge {
namespace {

template <auto Free>
struct Freed {
    void operator()(auto* object) const { Free(object); }
};
using Key = std::unique_ptr<EVP_PKEY, Freed<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;
using Buffer = std::unique_ptr<BIO, Freed<BIO_free>>;

std::string reason_of(unsigned long error) {
    const char* const reason = ERR_reason_error_string(error);
    return reason == nullptr ? "unknown error" : reason;
}

void require(bool has_worked) {
    if (!has_worked) throw std::runtime_error("OpenSSL failed: " + reason_of(ERR_get_error()));
}

const unsigned char* bytes_in(std::string_view text) {
    return reinterpret_cast<const unsigned char*>(text.data());
}
unsigned char* room_in(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string take_all(BIO* buffer) {
    std::string bytes(BIO_ctrl_pending(buffer), '\0');
    if (!bytes.empty()) BIO_read(buffer, bytes.data(), static_cast<int>(bytes.size()));
    return bytes;
}

std::string digest_with(const EVP_MD* hash, std::string_view bytes) {
    std::string result(static_cast<std::size_t>(EVP_MD_get_size(hash)), '\0');
    require(EVP_Digest(bytes.data(), bytes.size(), room_in(result), nullptr, hash, nullptr) == 1);
    return result;
}

Key make_key() {
    Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
    require(key != nullptr);
    return key;
}

using Extensions = std::vector<std::pair<int, std::string>>;

/// Makes an X.509 certificate, which is self-signed if `issuer` is null.
Certificate make_certificate(std::string_view name, EVP_PKEY* key, Extensions extensions,
                             X509* issuer, EVP_PKEY* issuer_key) {
    // `redeliver test` moves the workers' clocks forward, and the jumps add up over all trials that
    // reuse the same processes. The certificate must not expire because of that.
    constexpr int valid_days = 100 * 365;
    Certificate certificate(X509_new());
    X509* const own = certificate.get();
    if (issuer == nullptr) issuer = own;
    std::uint32_t serial = 0;
    require(own != nullptr &&
            RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
            X509_set_version(own, X509_VERSION_3) == 1 &&
            ASN1_INTEGER_set_uint64(X509_get_serialNumber(own), std::uint64_t{serial} + 1) == 1 &&
            X509_time_adj_ex(X509_getm_notBefore(own), -1, 0, nullptr) != nullptr &&
            X509_time_adj_ex(X509_getm_notAfter(own), valid_days, 0, nullptr) != nullptr &&
            X509_NAME_add_entry_by_txt(X509_get_subject_name(own), "CN", MBSTRING_ASC,
                                       bytes_in(name), static_cast<int>(name.size()), -1, 0) == 1 &&
            X509_set_issuer_name(own, X509_get_subject_name(issuer)) == 1 &&
            X509_set_pubkey(own, key) == 1);
    // Python 3.13 rejects a certificate that lacks these two extensions.
    extensions.emplace_back(NID_subject_key_identifier, "hash");
    extensions.emplace_back(NID_authority_key_identifier, "keyid:always");
    X509V3_CTX context{};
    X509V3_set_ctx(&context, issuer, own, nullptr, nullptr, 0);
    for (const auto& [kind, value] : extensions) {
        const std::unique_ptr<X509_EXTENSION, Freed<X509_EXTENSION_free>> extension(
            X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
        require(extension != nullptr && X509_add_ext(own, extension.get(), -1) == 1);
    }
    require(X509_sign(own, issuer_key, EVP_sha256()) > 0);
    return certificate;
}

class OpensslSession final : public TlsSession {
public:
    explicit OpensslSession(SSL_CTX* context) : ssl_(SSL_new(context)) {
        require(ssl_ != nullptr);
        SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        SSL_set_accept_state(ssl_.get());
    }

    std::string decrypt(std::string_view bytes) override {
        if (has_ended_) return {};
        ERR_clear_error();
        BIO_write(SSL_get_rbio(ssl_.get()), bytes.data(), static_cast<int>(bytes.size()));
        std::string plain;
        std::array<char, 16'384> block;
        int size = 0;
        while ((size = SSL_read(ssl_.get(), block.data(), block.size())) > 0)
            plain.append(block.data(), static_cast<std::size_t>(size));
        const int error = SSL_get_error(ssl_.get(), size);
        has_ended_ = error != SSL_ERROR_WANT_READ;
        is_broken_ = error == SSL_ERROR_SSL;
        if (is_broken_) explain(ERR_get_error());
        encrypt({});
        return plain;
    }

    void encrypt(std::string_view bytes) override {
        if (is_broken_) return;
        waiting_ += bytes;
        if (waiting_.empty() || SSL_is_init_finished(ssl_.get()) == 0) return;
        SSL_write(ssl_.get(), waiting_.data(), static_cast<int>(waiting_.size()));
        waiting_.clear();
    }

    void close() override {
        if (!is_broken_ && SSL_is_init_finished(ssl_.get()) == 1 &&
            (SSL_get_shutdown(ssl_.get()) & SSL_SENT_SHUTDOWN) == 0)
            SSL_shutdown(ssl_.get());
    }

    std::string take_output() override { return take_all(SSL_get_wbio(ssl_.get())); }
    bool has_ended() const override { return has_ended_; }
    bool is_established() const override { return SSL_is_init_finished(ssl_.get()) != 0; }

private:
    /// Throws ProtocolViolation for the TLS errors that the user must fix. Other errors are
    /// ignored: they usually come from clients that give up, which is normal after a fault.
    static void explain(unsigned long error) {
        constexpr std::array distrust = {
            SSL_R_TLSV1_ALERT_UNKNOWN_CA, SSL_R_SSLV3_ALERT_BAD_CERTIFICATE,
            SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN, SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE};
        constexpr std::array mismatch = {SSL_R_NO_SHARED_CIPHER, SSL_R_UNSUPPORTED_PROTOCOL,
                                         SSL_R_NO_SHARED_SIGNATURE_ALGORITHMS};
        if (std::ranges::count(distrust, ERR_GET_REASON(error)) > 0)
            throw model::ProtocolViolation(
                fmt::format("does not trust redeliver's certificate ({}): it needs redeliver's CA "
                            "in its own CA file, or pass --no-tls",
                            reason_of(error)));
        if (ERR_GET_REASON(error) == SSL_R_NO_APPLICATION_PROTOCOL)
            throw model::ProtocolViolation(
                "needs HTTP/2 over TLS, as gRPC does, but redeliver's own servers speak only "
                "HTTP/1.1: run a fake of that server as a service");
        if (std::ranges::count(mismatch, ERR_GET_REASON(error)) > 0)
            throw model::ProtocolViolation(
                fmt::format("failed the TLS handshake with redeliver ({}): allow TLS 1.2 or 1.3 "
                            "with ECDSA, or pass --no-tls",
                            reason_of(error)));
    }

    std::unique_ptr<SSL, Freed<SSL_free>> ssl_;
    std::string waiting_;
    bool has_ended_ = false;
    bool is_broken_ = false;
};

/// The ALPN callback. It fails the handshake of a client that offers HTTP/2 but not HTTP/1, so that
/// we can report the cause. Such a client would otherwise disconnect silently.
int refuse_only_http2(SSL* /*session*/, const unsigned char** /*chosen*/, unsigned char* /*size*/,
                      const unsigned char* offered, unsigned length, void* /*data*/) {
    const std::string_view protocols(reinterpret_cast<const char*>(offered), length);
    return protocols.ends_with("\2h2") && !protocols.contains("http/1.")
               ? SSL_TLSEXT_ERR_ALERT_FATAL
               : SSL_TLSEXT_ERR_NOACK;
}

class OpensslAuthority final : public CertificateAuthority {
public:
    explicit OpensslAuthority(const std::vector<std::string>& hosts)
        : context_(SSL_CTX_new(TLS_server_method())) {
        const Key own_key = make_key();
        own_ = make_certificate("redeliver test CA", own_key.get(),
                                {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                 {NID_key_usage, "critical,keyCertSign,cRLSign"}},
                                nullptr, own_key.get());
        // 127.0.0.1 is also listed as a DNS name, because some clients match an IP address against
        // the DNS names.
        std::string names = "DNS:localhost,DNS:127.0.0.1,IP:127.0.0.1,IP:::1";
        for (const std::string& host : hosts)
            names +=
                fmt::format(",{}:{}", reach_of(host) == Reach::no_address ? "DNS" : "IP", host);
        const Key key = make_key();
        const Certificate server = make_certificate("localhost", key.get(),
                                                    {{NID_basic_constraints, "critical,CA:FALSE"},
                                                     {NID_key_usage, "critical,digitalSignature"},
                                                     {NID_ext_key_usage, "serverAuth"},
                                                     {NID_subject_alt_name, names}},
                                                    own_.get(), own_key.get());
        SSL_CTX* const context = context_.get();
        require(context != nullptr && SSL_CTX_use_certificate(context, server.get()) == 1 &&
                SSL_CTX_use_PrivateKey(context, key.get()) == 1);
        SSL_CTX_set_alpn_select_cb(context, refuse_only_http2, nullptr);
        // Turn off session resumption, so that every connection has the same handshake.
        SSL_CTX_set_num_tickets(context, 0);
        SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
        SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    }

    std::string pem() const override {
        const Buffer buffer(BIO_new(BIO_s_mem()));
        require(PEM_write_bio_X509(buffer.get(), own_.get()) == 1);
        return take_all(buffer.get());
    }

    /// Writes the JKS format by hand, because OpenSSL 3.0 cannot mark a certificate in a PKCS #12
    /// file as trusted for Java.
    std::string java_trust_store() const override {
        const Buffer buffer(BIO_new(BIO_s_mem()));
        require(i2d_X509_bio(buffer.get(), own_.get()) == 1);
        std::string store;
        const auto add_number = [&](std::uint64_t number, unsigned size) {
            while (size-- > 0) store += static_cast<char>(number >> 8U * size);
        };
        const auto add_text = [&](std::string_view text, unsigned size) {
            add_number(text.size(), size);
            store += text;
        };
        constexpr std::uint32_t magic = 0xFEED'FEED;
        constexpr std::uint32_t version = 2;
        constexpr std::uint32_t entries = 1;
        constexpr std::uint32_t trusted_certificate = 2;
        for (const std::uint32_t number : {magic, version, entries, trusted_certificate})
            add_number(number, 4);
        add_text("redeliver", 2);
        constexpr std::uint64_t created_at = 0;
        add_number(created_at, 8);
        add_text("X.509", 2);
        add_text(take_all(buffer.get()), 4);
        std::string password_in_utf16;
        for (const char c : std::string_view("changeit")) password_in_utf16 += {'\0', c};
        return store + digest_with(EVP_sha1(), password_in_utf16 + "Mighty Aphrodite" + store);
    }

    std::unique_ptr<TlsSession> accept() const override {
        return std::make_unique<OpensslSession>(context_.get());
    }

private:
    std::unique_ptr<SSL_CTX, Freed<SSL_CTX_free>> context_;
    Certificate own_;
};

class Openssl final : public Cryptography {
public:
    std::unique_ptr<CertificateAuthority> make_authority(
        const std::vector<std::string>& hosts) const override {
        start();
        return std::make_unique<OpensslAuthority>(hosts);
    }

    std::string digest(Hash hash, std::string_view bytes) const override {
        return digest_with(algorithm(hash), bytes);
    }

    std::string hmac(Hash hash, std::string_view key, std::string_view bytes) const override {
        std::string result = room_for(hash);
        require(HMAC(algorithm(hash), key.data(), static_cast<int>(key.size()), bytes_in(bytes),
                     bytes.size(), room_in(result), nullptr) != nullptr);
        return result;
    }

    std::string pbkdf2(Hash hash, std::string_view password, std::string_view salt,
                       int iterations) const override {
        std::string result = room_for(hash);
        require(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                                  bytes_in(salt), static_cast<int>(salt.size()), iterations,
                                  algorithm(hash), static_cast<int>(result.size()),
                                  room_in(result)) == 1);
        return result;
    }

    std::string base64(std::string_view bytes) const override {
        std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');
        EVP_EncodeBlock(room_in(text), bytes_in(bytes), static_cast<int>(bytes.size()));
        text.pop_back();
        return text;
    }

private:
    /// Initializes OpenSSL without the machine's configuration file. That file may name modules,
    /// which a statically linked program cannot load.
    static void start() { OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr); }

    static const EVP_MD* algorithm(Hash hash) {
        start();
        return hash == Hash::sha256 ? EVP_sha256() : EVP_sha512();
    }

    static std::string room_for(Hash hash) {
        std::string room(static_cast<std::size_t>(EVP_MD_get_size(algorithm(hash))), '\0');
        return room;
    }
};

}  // namespace

void use_openssl() {
    static const Openssl openssl;
    cryptography = &openssl;
}

}  // namespace redeliver::bridge
