// Follows both directions of an HTTP/1 connection. Sources: RFC 9110 and RFC 9112.
//
// A server gets a request only when all of it has arrived, so that it is one step in any framing.
// Two things follow, as in other proxies:
// 1. redeliver itself answers `Expect: 100-continue`, and drops the server's own `100 Continue`.
// 2. An offer of `Upgrade: h2c` is removed, because HTTP/2 would hide the paths of later requests.

#include <deque>
#include <utility>

#include <fmt/format.h>

#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/world/servers/namers.h"

namespace redeliver::tester {
namespace {

class HttpNamer final : public Namer {
public:
    std::optional<Request> next(std::string_view bytes) override {
        if (!is_http()) return Request{.size = bytes.size(), .has_reply = false};
        reader_.feed(bytes.substr(fed_));
        fed_ = bytes.size();
        std::optional<model::http::Request> http = reader_.next();
        if (!http) {
            if (reader_.take_expectation()) owes_continue_ = has_continued_ = true;
            return {};
        }
        if (!http->error.empty()) {
            note_unparsed(reader_.unparsed());
            return next(bytes);
        }
        // A client may stop waiting, and send its body anyway.
        has_continued_ &= !std::exchange(owes_continue_, false);
        const std::size_t size = fed_ - reader_.buffered();
        fed_ -= size;
        // A query may hold a signature or a token.
        const std::string line =
            http->method + " " + percent_decoded(http->target.substr(0, http->target.find('?')));
        const std::string name = without_path_ids(line);
        asked_.push_back({http->method, name, std::exchange(has_continued_, false)});
        const bool offers_http2 =
            http->fields.contains("upgrade") && http->fields.at("upgrade").contains("h2c");
        // What another service does with any other request is not known.
        const bool only_reads = model::access_of_http(http->method) == model::Access::reads;
        return Request{.size = size,
                       .name = name,
                       .line = line,
                       .replacement = offers_http2 ? plain_bytes(*http) : "",
                       .http = std::move(http),
                       .access = only_reads ? model::Access::reads : model::Access::unknown};
    }

    /// The head of a reply shows that the server has done its work. The rest follows unheld.
    std::optional<Reply> hear(std::string& bytes) override {
        input_ += std::exchange(bytes, {});
        std::optional<Reply> answer;
        std::string_view rest = input_;
        while (is_http() && !rest.empty()) {
            if (!parser_) parser_.emplace(asked_.empty() ? "" : asked_.front().method);
            const bool had_head = parser_->reply() != nullptr;
            const std::string_view used = rest.substr(0, parser_->put(rest));
            if (!parser_->error().empty()) {
                note_unparsed(fmt::format("a malformed HTTP reply ({})", parser_->error()));
                if (!asked_.empty()) answer = Reply{"malformed"};
            }
            if (used.empty()) break;
            rest.remove_prefix(used.size());
            if (had_head || !is_second_continue(*parser_->reply())) bytes += used;
            if (!had_head && !parser_->reply()->is_interim() && !asked_.empty())
                answer = take_answer(parser_->reply());
            if (parser_->is_done()) parser_.reset();
        }
        if (!is_http()) bytes += std::exchange(rest, {});
        input_.erase(0, input_.size() - rest.size());
        return answer;
    }

    /// It must not land inside the reply to an earlier request.
    bool owes_interim_reply() const override { return owes_continue_ && !parser_; }

    std::string take_interim_reply() override {
        if (!owes_interim_reply()) return {};
        owes_continue_ = false;
        return std::string(model::http::continue_bytes);
    }

    std::string tunnel() const override { return tunnel_; }

private:
    /// A request whose final reply has yet to begin.
    struct Asked {
        std::string method;
        std::string name;
        bool has_continued = false;
    };

    /// Once it is not, all bytes pass without steps.
    bool is_http() const { return tunnel_.empty() && unparsed().empty(); }

    bool is_second_continue(const model::http::Reply& reply) const {
        return reply.status == 100 && !asked_.empty() && asked_.front().has_continued;
    }

    Reply take_answer(const std::shared_ptr<const model::http::Reply>& reply) {
        const Asked asked = std::move(asked_.front());
        asked_.pop_front();
        const std::string& method = asked.method;
        const bool has_succeeded = reply->status / 100 == 2;
        if (reply->status == 101 || (method == "CONNECT" && has_succeeded)) tunnel_ = asked.name;
        const bool writes = method != "GET" && method != "HEAD" && method != "OPTIONS";
        return {std::to_string(reply->status), writes && has_succeeded, reply};
    }

    model::http::RequestReader reader_{{.server = "a relayed server",
                                        .address_variable = "http",
                                        .inflate = inflated,
                                        .needs_host = false}};
    /// How much of the next request the reader has.
    std::size_t fed_ = 0;
    /// For the next request: whether `100 Continue` is due, and whether it was at any time.
    bool owes_continue_ = false;
    bool has_continued_ = false;
    std::deque<Asked> asked_;
    std::string input_;
    std::optional<model::http::ReplyParser> parser_;
    std::string tunnel_;
};

}  // namespace

std::unique_ptr<Namer> http_namer() { return std::make_unique<HttpNamer>(); }

}  // namespace redeliver::tester
