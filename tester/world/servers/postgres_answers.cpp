#include "tester/world/servers/postgres_answers.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/byte_order.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t head_size = 5;

/// Including the byte for its type.
std::size_t size_of_message(std::string_view bytes) {
    return sim::big_endian(bytes.substr(1, 4)) + 1;
}

/// The type of the server's last message in answer to a client's message, or 0 for none.
char answer_to(char kind) {
    switch (kind) {
    case 'P': return '1';
    case 'B': return '2';
    case 'C': return '3';
    case 'D': return 'T';
    case 'E': return 'C';
    case 'Q':
    case 'S':
    case 'F': return 'Z';
    default: return 0;
    }
}

}  // namespace

std::optional<PostgresMessage> take_postgres_message(std::string_view& bytes) {
    if (bytes.size() < head_size) return {};
    const std::size_t size = std::max(size_of_message(bytes), head_size);
    const std::string_view taken = bytes.substr(0, size);
    bytes.remove_prefix(taken.size());
    return PostgresMessage{.type = taken.front(),
                           .body = taken.substr(head_size),
                           .bytes = taken,
                           .is_complete = taken.size() == size};
}

void PostgresAnswers::expect(std::string_view request) {
    while (request.size() >= head_size) {
        const char kind = request.front();
        if (kind == 'S') is_skipping_ = false;
        const char answer = answer_to(kind);
        if (answer != 0 && !is_skipping_) due_.push_back(answer);
        request.remove_prefix(std::min(size_of_message(request), request.size()));
    }
    awaits_data_ = false;
    is_idle_ = false;
}

std::string PostgresAnswers::feed(std::string_view bytes) {
    std::string messages;
    buffer_ += bytes;
    std::string_view rest = buffer_;
    std::size_t used = 0;
    while (const auto message = take_postgres_message(rest)) {
        if (!message->is_complete) break;
        if (message->type == 'Z' && own_syncs_ > 0) {
            --own_syncs_;
        } else {
            read_body(message->type, message->body);
            hear(message->type);
            if (message->type == 'Z') is_idle_ = due_.empty() && status_ == 'I';
            messages += message->bytes;
        }
        used += message->bytes.size();
    }
    buffer_.erase(0, used);
    return messages;
}

model::Response PostgresAnswers::take_result() { return std::exchange(result_, {}); }

void PostgresAnswers::read_body(char kind, std::string_view body) {
    constexpr std::size_t max_values = 10'000;
    if (kind == 'K') backend_pid_ = static_cast<std::uint32_t>(sim::big_endian(body.substr(0, 4)));
    if (kind == 'D' && body.size() >= 2) {
        body.remove_prefix(2);
        while (body.size() >= 4 && result_.texts.size() < max_values) {
            const std::size_t size = sim::big_endian(body.substr(0, 4));
            const std::string_view value = body.substr(4, size == UINT32_MAX ? 0 : size);
            result_.content += result_.texts.emplace_back(value) + '\n';
            body.remove_prefix(4 + value.size());
        }
    }
    if (kind == 'C') {
        // The command tag: `INSERT 0 1`, `UPDATE 0`, `COMMIT`.
        const std::string_view tag = body.substr(0, body.find('\0'));
        const std::string_view verb = tag.substr(0, tag.find(' '));
        constexpr std::array<std::string_view, 8> writes = {
            "INSERT", "UPDATE", "DELETE", "MERGE", "COPY", "CALL", "DO", "TRUNCATE"};
        const bool has_written = std::ranges::count(writes, verb) > 0 && !tag.ends_with(" 0");
        has_uncommitted_writes_ = verb != "ROLLBACK" && (has_uncommitted_writes_ || has_written);
        result_.changed_data |= has_written;
        result_.content += tag;
        has_unsynced_ = true;
        if (verb == "BEGIN" || verb == "START") status_ = 'T';
    }
    if (kind == 'Z' && !body.empty()) {
        status_ = body.front();
        has_unsynced_ = false;
        if (status_ == 'I') result_.changed_data |= std::exchange(has_uncommitted_writes_, false);
    }
}

void PostgresAnswers::hear(char kind) {
    switch (kind) {
    case 'E':
        // It skips all that came before the next Sync.
        while (!due_.empty() && due_.front() != 'Z') due_.pop_front();
        is_skipping_ = due_.empty();
        return;
    case 'G':
    case 'W':
        // A Sync that is here already does not count: the client sends another behind the data.
        if (!due_.empty() && due_.front() != 'Z') due_.clear();
        awaits_data_ = true;
        return;
    case 'I':
    case 's': kind = 'C'; break;
    case 'n': kind = 'T'; break;
    default: break;
    }
    if (!due_.empty() && due_.front() == kind) due_.pop_front();
}

}  // namespace redeliver::tester
