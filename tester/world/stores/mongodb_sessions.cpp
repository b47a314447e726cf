#include "tester/world/stores/mongodb_sessions.h"

#include <cstdlib>
#include <sstream>

#include <fmt/format.h>
#include <boost/algorithm/string/replace.hpp>

#include "scenarios/json/printable.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/world/servers/bson.h"

namespace redeliver::tester::mongodb {

ClientSettings::ClientSettings(const std::vector<std::string>& texts) {
    constexpr std::string_view scheme = "mongodb://";
    for (const std::string& text : texts) {
        const std::size_t start = text.find(scheme);
        if (start == std::string::npos) continue;
        std::string url = text.substr(start + scheme.size());
        url = url.substr(0, url.find_first_of(" \n'\""));
        if (const std::size_t colon = url.find(':'), at = url.find('@');
            colon < at && at < url.find('/'))
            passwords.emplace(percent_decoded(url.substr(0, colon)),
                              percent_decoded(url.substr(colon + 1, at - colon - 1)));
        if (const std::size_t query = url.find('?'); query != std::string::npos)
            options.merge(
                settings_in(boost::replace_all_copy(url.substr(query + 1), "&", "\n"), '='));
    }
}

std::string ClientSettings::password_of(const std::string& user) const {
    if (passwords.contains(user)) return passwords.at(user);
    const char* const password = std::getenv("REDELIVER_SCRAM_PASSWORD");
    return password == nullptr ? "" : password;
}

void Sessions::watch(std::string_view message) {
    const std::string_view body = bson::body_of(message);
    const auto has = [&](const char* name) { return !bson::field_of(body, name).name.empty(); };
    const std::string session(bson::field_of(body, "lsid").value);
    if (has("startTransaction") && !session.empty()) transactions_[session] = now_;
    if (has("commitTransaction") || has("abortTransaction")) transactions_.erase(session);
    if (!has("saslStart")) return;
    const std::string user = scram_attribute(bson::bytes_of(bson::field_of(body, "payload")), 'n');
    if (user.empty())
        refusals_.insert("the private MongoDB accepts only logins with SCRAM, or none");
    else
        add_user(text_of(bson::field_of(body, "$db")),
                 boost::replace_all_copy(boost::replace_all_copy(user, "=2C", ","), "=3D", "="));
}

/// In SCRAM, the server must prove that it knows the password, so it cannot accept any.
void Sessions::add_user(const std::string& database, const std::string& user) {
    const std::string known = server_.ask(command(database, bson::text_field("usersInfo", user)));
    if (!bson::fields_of(bson::field_of(known, "users").value).empty()) return;
    if (const std::string password = settings_.password_of(user); !password.empty())
        server_.ask(command(database, bson::text_field("createUser", user) +
                                          bson::text_field("pwd", password) +
                                          bson::list_field("roles", {})));
    else
        refusals_.insert(
            fmt::format("the private MongoDB must know the password of '{}': put it in "
                        "REDELIVER_SCRAM_PASSWORD, or create the user with --set-up",
                        scenarios::printable(user)));
}

void Sessions::set_time(Time now) {
    constexpr std::chrono::seconds transaction_lifetime{60};
    abort_before((now_ = now) - transaction_lifetime);
}

void Sessions::abort_before(Time time) {
    Documents sessions;
    for (const auto& [session, began] : transactions_)
        if (began < time) sessions.push_back(session);
    if (sessions.empty()) return;
    for (const std::string& session : sessions) transactions_.erase(session);
    server_.ask(command("admin", bson::list_field("killSessions", sessions)));
}

}  // namespace redeliver::tester::mongodb
