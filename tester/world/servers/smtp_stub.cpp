#include "tester/world/servers/smtp_stub.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/messages/cells.h"
#include "tester/evidence/messages/mime.h"
#include "tester/world/servers/charsets.h"

namespace redeliver::tester {
namespace {

using model::ConnectionId;
using model::Response;

constexpr std::array mail_faults = {
    model::WorkerFault{.name = "failed",
                       .sentence = "the mail server refuses {} with a temporary error",
                       .before = model::inject_and_disturb}};

/// `a@b.test` of `RCPT TO:<a@b.test> NOTIFY=NEVER`.
std::string address_in(std::string_view line) {
    const std::size_t begin = line.contains('<') ? line.find('<') : line.find(':');
    line.remove_prefix(begin + 1);
    return std::string(line.substr(0, line.find_first_of(">\r")));
}

/// The mail in what follows DATA. A client doubles each dot at the start of a line.
std::string mail_in(std::string_view data) {
    data.remove_suffix(std::min(std::string_view("\r\n.\r\n").size(), data.size()));
    std::string mail;
    for (std::size_t at = 0; at < data.size(); ++at)
        if (data[at] != '.' || (at > 0 && data[at - 1] != '\n')) mail += data[at];
    return mail;
}

class SmtpStub final : public model::Server {
public:
    std::string_view name() const override { return "SMTP"; }
    std::map<std::string, std::string> environment(std::uint16_t port) const override {
        std::map<std::string, std::string> variables = {
            {"SMTP_URL", fmt::format("smtp://127.0.0.1:{}", port)}};
        for (const std::string prefix : {"SMTP_", "EMAIL_", "MAIL_", "SPRING_MAIL_"})
            variables.insert(
                {{prefix + "HOST", "127.0.0.1"}, {prefix + "PORT", std::to_string(port)}});
        return variables;
    }
    std::map<std::string, std::string> placeholders(std::uint16_t port) const override {
        return {{"{smtp_port}", std::to_string(port)}};
    }
    std::vector<std::uint16_t> usual_ports() const override { return {25, 465, 587, 1025}; }
    model::TlsStart tls_start(std::uint16_t port) const override {
        constexpr std::uint16_t implicit_tls_port = 465;
        return port == implicit_tls_port ? model::TlsStart::always : model::TlsStart::smtp;
    }

    void open(ConnectionId connection, std::uint16_t /*port*/) override {
        clients_[connection].output = "220 redeliver.test ESMTP\r\n";
    }
    void close(ConnectionId connection) override { clients_.erase(connection); }
    void feed(ConnectionId connection, std::string_view bytes) override {
        Client& client = clients_.at(connection);
        if (!client.is_in_data && client.input.empty() && bytes.starts_with("\x16\x03"))
            throw model::ProtocolViolation(
                "connects to the mail server with TLS before its greeting: use port 465 or "
                "STARTTLS, "
                "and for a single worker add --tls");
        client.input += bytes;
    }
    std::size_t buffered(ConnectionId connection) const override {
        return clients_.at(connection).input.size();
    }

    const model::Request* request(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        if (client.size > 0) return &client.request;
        const std::string_view end = client.is_in_data ? "\r\n.\r\n" : "\n";
        const bool is_empty_mail = client.is_in_data && client.input.starts_with(".\r\n");
        const std::size_t at = client.input.find(end);
        if (at == std::string::npos && !is_empty_mail) return nullptr;
        client.size = is_empty_mail ? 3 : at + end.size();
        client.request = {.role = model::Request::Role::setup, .name = "SMTP command"};
        if (!client.is_in_data) return &client.request;
        client.mail = mime_parts(mail_in(client.input.substr(0, client.size)), converted_to_utf8);
        client.request = {
            .name = "send mail",
            .shape = {"send mail"},
            .texts = {client.to, searchable_text(client.mail)},
            .access = model::Access::writes,
            .faults = {mail_faults.front().name},
            .line = model::line_of_words({"to", client.to, client.mail.front().header("subject")})};
        return &client.request;
    }

    void execute(ConnectionId connection) override {
        Client& client = clients_.at(connection);
        const std::string text = client.input.substr(0, client.size);
        client.input.erase(0, std::exchange(client.size, 0));
        client.reply = client.is_in_data ? take_mail(client) : answer(client, text);
        client.reply.line = client.reply.content = client.reply.bytes;
        client.reply.bytes += "\r\n";
    }

    std::optional<Response> reply(ConnectionId connection) override {
        return std::exchange(clients_.at(connection).reply, {});
    }
    Response unasked(ConnectionId connection) override {
        return {.bytes = std::exchange(clients_.at(connection).output, {})};
    }
    bool owes_reply() const override {
        return std::ranges::any_of(clients_,
                                   [](const auto& each) { return !each.second.output.empty(); });
    }

    void inject(std::string_view /*fault*/, ConnectionId connection) override {
        clients_.at(connection).must_fail = true;
    }

    const std::vector<model::Place>& places() override { return places_; }
    void next_trial() override { places_.clear(); }
    std::vector<std::string> refusals() const override {
        if (!has_refused_tls_) return {};
        return {"the mail server refused STARTTLS: add --tls"};
    }

private:
    struct Client {
        std::string input;
        std::string output;
        /// Of the request at the start of the input, or 0.
        std::size_t size = 0;
        model::Request request;
        Response reply;
        std::string from;
        std::string to;
        std::vector<MimePart> mail;
        /// How many lines of a login are still to come.
        int login_lines = 0;
        bool is_in_data = false;
        bool must_fail = false;
    };

    Response answer(Client& client, const std::string& line) {
        const std::string command = sim::upper_case(line.substr(0, line.find_first_of("\r\n")));
        if (command.starts_with("AUTH "))
            client.login_lines = 1 + (command.starts_with("AUTH LOGIN") ? 2 : 1) -
                                 (std::ranges::count(command, ' ') > 1 ? 1 : 0);
        if (client.login_lines > 0) {
            // "Username:" and "Password:" in base64.
            constexpr std::array prompts = {"235 Accepted", "334 UGFzc3dvcmQ6", "334 VXNlcm5hbWU6"};
            return {.bytes = prompts.at(static_cast<std::size_t>(--client.login_lines))};
        }
        if (command.starts_with("EHLO"))
            return {
                .bytes =
                    "250-redeliver.test\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN LOGIN"};
        if (command == "QUIT") return {.bytes = "221 Bye", .closes = true};
        if (command == "STARTTLS") {
            has_refused_tls_ = true;
            return {.bytes = "454 TLS is not available"};
        }
        if (command == "DATA") {
            client.is_in_data = !client.to.empty();
            return {.bytes = client.is_in_data ? "354 Go ahead" : "503 RCPT comes first"};
        }
        if (command.starts_with("RCPT "))
            client.to += (client.to.empty() ? "" : ", ") + address_in(line);
        if (command.starts_with("MAIL ")) client.from = address_in(line);
        if (command.starts_with("MAIL ") || command == "RSET") client.to.clear();
        constexpr std::array known = {"HELO", "MAIL", "RCPT", "RSET", "NOOP"};
        return {.bytes = std::ranges::count(known, command.substr(0, 4)) > 0
                             ? "250 OK"
                             : "502 Not implemented"};
    }

    Response take_mail(Client& client) {
        client.is_in_data = false;
        const std::string to = std::exchange(client.to, {});
        if (std::exchange(client.must_fail, false)) return {.bytes = "451 Try again later"};
        Row cells = cells_of_mail(client.mail);
        cells.insert({{"from", client.from}, {"to", to}});
        if (places_.empty()) places_.push_back({.kind = model::Place::Kind::calls, .name = "mail"});
        std::vector<model::Item>& mails = places_.front().items;
        mails.push_back({.text = fmt::format("{}\n{}", to, searchable_text(client.mail)),
                         .value = json_of(cells),
                         .sequence = ++sequence_});
        return {.bytes = "250 OK", .changed_data = true};
    }

    std::map<ConnectionId, Client> clients_;
    std::vector<model::Place> places_;
    std::uint64_t sequence_ = 0;
    bool has_refused_tls_ = false;
};

}  // namespace

std::unique_ptr<model::Server> smtp_stub() { return std::make_unique<SmtpStub>(); }

std::span<const model::WorkerFault> smtp_stub_faults() { return mail_faults; }

}  // namespace redeliver::tester
