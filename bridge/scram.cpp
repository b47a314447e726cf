// The server's side of a SCRAM login. Sources: RFC 5802 and RFC 7677.

#include "bridge/scram.h"

#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "bridge/cryptography.h"

namespace redeliver::bridge {
namespace {

using Hash = Cryptography::Hash;

// A test broker has no secrets to protect, so the salt and the server's nonce are fixed.
constexpr std::string_view scram_salt = "redeliver's salt";
constexpr std::string_view server_nonce = "redeliver";
/// The lowest PBKDF2 iteration count that Kafka's clients accept.
constexpr int scram_iterations = 4096;

class ScramLogin {
public:
    ScramLogin(Hash hash, std::string salted_password)
        : hash_(hash), salted_password_(std::move(salted_password)) {}

    model::kafka::wire::LoginStep operator()(std::string_view message) {
        return transcript_.empty() ? answer_first(message) : answer_final(message);
    }

private:
    /// Answers the client-first message, which looks like `n,,n=user,r=nonce`.
    model::kafka::wire::LoginStep answer_first(std::string_view message) {
        const std::size_t user = message.find(",n=");
        const std::size_t nonce = message.find(",r=", user);
        if (nonce == std::string_view::npos) return {};
        const std::string_view rest = message.substr(nonce + 3);
        const std::string answer =
            fmt::format("r={}{},s={},i={}", rest.substr(0, rest.find(',')), server_nonce,
                        cryptography->base64(scram_salt), scram_iterations);
        transcript_ = fmt::format("{},{},", message.substr(user + 1), answer);
        return {.answer = answer};
    }

    /// Checks and answers the client-final message, which looks like `c=biws,r=nonce,p=proof`.
    model::kafka::wire::LoginStep answer_final(std::string_view message) const {
        const Cryptography& with = *cryptography;
        const std::size_t proof_at = message.rfind(",p=");
        if (proof_at == std::string_view::npos) return {};
        const std::string signed_text = transcript_ + std::string(message.substr(0, proof_at));
        std::string proof = with.hmac(hash_, salted_password_, "Client Key");
        const std::string signature = with.hmac(hash_, with.digest(hash_, proof), signed_text);
        for (std::size_t i = 0; i < proof.size(); ++i)
            proof[i] = static_cast<char>(proof[i] ^ signature[i]);
        if (with.base64(proof) != message.substr(proof_at + 3)) return {};
        const std::string server_key = with.hmac(hash_, salted_password_, "Server Key");
        return {.answer = "v=" + with.base64(with.hmac(hash_, server_key, signed_text)),
                .is_last = true};
    }

    Hash hash_;
    std::string salted_password_;
    std::string transcript_;
};

}  // namespace

model::kafka::wire::StartLogin scram_from_environment() {
    const char* const password = std::getenv("REDELIVER_SCRAM_PASSWORD");
    if (password == nullptr || cryptography == nullptr) return {};
    std::map<std::string, ScramLogin> logins;
    for (const auto& [mechanism, hash] :
         {std::pair("SCRAM-SHA-256", Hash::sha256), std::pair("SCRAM-SHA-512", Hash::sha512)})
        logins.try_emplace(mechanism, hash,
                           cryptography->pbkdf2(hash, password, scram_salt, scram_iterations));
    return [logins](const std::string& mechanism) {
        return logins.contains(mechanism) ? model::kafka::wire::Login(logins.at(mechanism))
                                          : model::kafka::wire::Login();
    };
}

}  // namespace redeliver::bridge
