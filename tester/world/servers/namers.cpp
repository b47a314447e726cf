// The namers of HTTP/2, Redis and unknown protocols, and the choice among all namers.

#include "tester/world/servers/namers.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "model/redis/wire/command_access.h"
#include "model/redis/wire/frames.h"
#include "sim/ascii.h"
#include "sim/byte_order.h"
#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/// The path of a call is compressed with state, so all calls have the same name.
class Http2Namer final : public Namer {
public:
    std::optional<Request> next(std::string_view bytes) override {
        if (!has_preface_) {
            has_preface_ = bytes.size() >= http2_preface.size();
            if (!has_preface_) return {};
            return Request{.size = http2_preface.size(), .has_reply = false};
        }
        const std::size_t size = frame_size(bytes);
        if (size == 0) return {};
        if (!ends_stream(bytes)) return Request{.size = size, .has_reply = false};
        stream_ = stream_of(bytes);
        return Request{.size = size, .name = "HTTP/2 call", .line = "HTTP/2 call"};
    }

    /// As in HTTP/1, the start of the reply counts. The server sends no more than its window allows
    /// until the client has read that, so the end may never come while the reply is held.
    std::optional<Reply> hear(std::string& bytes) override {
        input_ += bytes;
        bool is_answered = false;
        while (const std::size_t size = frame_size(input_)) {
            is_answered |= ends_stream(input_) || input_[3] == reset_stream ||
                           (has_content(input_) && stream_of(input_) == stream_);
            input_.erase(0, size);
        }
        return is_answered ? std::optional(Reply{"answered"}) : std::nullopt;
    }

    /// A call may stream its replies for ever.
    bool knows_replies() const override { return false; }

private:
    static constexpr std::size_t head_size = 9;
    static constexpr char last_data_type = 1;
    static constexpr char reset_stream = 3;

    static std::size_t frame_size(std::string_view bytes) {
        if (bytes.size() < head_size) return 0;
        const std::size_t size = head_size + sim::big_endian(bytes.substr(0, 3));
        return bytes.size() < size ? 0 : size;
    }
    static std::string_view stream_of(std::string_view frame) { return frame.substr(5, 4); }
    /// DATA or HEADERS.
    static bool has_content(std::string_view frame) {
        return static_cast<unsigned char>(frame[3]) <= last_data_type;
    }
    static bool ends_stream(std::string_view frame) {
        return has_content(frame) && (static_cast<unsigned char>(frame[4]) & 1U) != 0;
    }

    std::string input_;
    /// The id of the stream of the last call.
    std::string stream_;
    bool has_preface_ = false;
};

class RedisNamer final : public Namer {
public:
    std::optional<Request> next(std::string_view bytes) override {
        namespace wire = model::redis::wire;
        const std::size_t size = wire::frame_size(bytes);
        if (size == 0) return {};
        const std::vector<std::string> words = wire::strings_in(bytes.substr(0, size));
        const std::string command = words.empty() ? "" : sim::upper_case(words.front());
        constexpr std::array no_steps = {"",     "AUTH",   "CLIENT", "HELLO", "INFO",
                                         "PING", "SELECT", "QUIT",   "MULTI"};
        const bool is_queued = std::exchange(
            is_in_multi_,
            command == "MULTI" || (is_in_multi_ && command != "EXEC" && command != "DISCARD"));
        if (std::ranges::count(no_steps, command) > 0 || (is_queued && is_in_multi_))
            return Request{.size = size};
        constexpr std::size_t longest_key = 40;
        const bool has_key = words.size() > 1 && !command.starts_with("EVAL");
        const std::string key = has_key ? " " + masked(words[1]).substr(0, longest_key) : "";
        return Request{.size = size,
                       .name = command + key,
                       .line = model::line_of_words(words),
                       .access = model::redis::wire::access_of({command})};
    }

    std::optional<Reply> hear(std::string& bytes) override {
        input_ += bytes;
        std::optional<Reply> reply;
        while (const std::size_t size = model::redis::wire::frame_size(input_)) {
            reply = {input_.substr(0, input_.find('\r'))};
            input_.erase(0, size);
        }
        return reply;
    }

    /// A read may block.
    bool knows_replies() const override { return false; }

private:
    std::string input_;
    bool is_in_multi_ = false;
};

class TurnNamer final : public Namer {
public:
    /// Protocols of lines start each request with a short word in capitals, or in lower case.
    std::optional<Request> next(std::string_view bytes) override {
        constexpr std::size_t longest_word = 8;
        const std::string_view word = bytes.substr(0, bytes.find_first_of(" \r\n"));
        const auto has_only = [&](char first, char last) {
            return std::ranges::all_of(word, [&](char c) { return c >= first && c <= last; });
        };
        const bool is_word = word.size() > 1 && word.size() <= longest_word &&
                             word.size() < bytes.size() &&
                             (has_only('A', 'Z') || has_only('a', 'z'));
        const std::string name = is_word ? sim::upper_case(word) : "request";
        return Request{.size = bytes.size(), .name = name, .line = name};
    }

    std::optional<Reply> hear(std::string& bytes) override {
        return bytes.empty() ? std::nullopt : std::optional(Reply{"answered"});
    }

    bool knows_replies() const override { return false; }
};

/// Whether more bytes could make this the first line of an HTTP request.
bool may_begin_http(std::string_view line) {
    constexpr std::array<std::string_view, 17> methods = {
        "CONNECT ",  "COPY ",  "DELETE ",  "GET ",   "HEAD ", "LOCK ",
        "MKCOL ",    "MOVE ",  "OPTIONS ", "PATCH ", "POST ", "PRI ",
        "PROPFIND ", "PURGE ", "PUT ",     "QUERY ", "TRACE "};
    const auto has_method = [&](std::string_view each) {
        return each.starts_with(line.substr(0, each.size()));
    };
    // Any other method is known by the path behind it.
    const std::size_t blank = line.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ-");
    return std::ranges::any_of(methods, has_method) ||
           (blank > 0 && blank < line.size() && line.substr(blank).starts_with(" /"));
}

}  // namespace

std::unique_ptr<Namer> namer_for(std::string_view bytes) {
    if (bytes.starts_with(http2_preface.substr(0, 6))) return std::make_unique<Http2Namer>();
    // An HTTP request may follow empty lines.
    const std::string_view text =
        bytes.substr(std::min(bytes.find_first_not_of("\r\n"), bytes.size()));
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    if (line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0")) return http_namer();
    if (line.size() == text.size() && may_begin_http(line)) return {};
    if (line.starts_with('*') && text.substr(line.size()).starts_with("\r\n$"))
        return std::make_unique<RedisNamer>();
    constexpr std::size_t mongodb_head = 16;
    constexpr std::array<std::size_t, 2> mongodb_operations = {2004, 2013};
    if (bytes.size() >= mongodb_head &&
        std::ranges::count(mongodb_operations, sim::little_endian(bytes.substr(12, 4))) > 0)
        return mongodb_namer();
    return std::make_unique<TurnNamer>();
}

}  // namespace redeliver::tester
