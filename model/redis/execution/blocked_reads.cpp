#include "model/redis/execution/blocked_reads.h"

#include <algorithm>

#include "sim/ensure.h"

namespace redeliver::model::redis {

void BlockedReads::add(SessionId session, const Xreadgroup& command,
                       std::optional<sim::WallTime> deadline) {
    Reader& reader = reader_of(session, deadline);
    const auto* const last = std::get_if<Xreadgroup>(&reader.read.command);
    if (last == nullptr || *last != command) remember(reader, command);
    enqueue(reader);
}

void BlockedReads::add(SessionId session, Xread command, std::optional<sim::WallTime> deadline) {
    Reader& reader = reader_of(session, deadline);
    remember(reader, std::move(command));
    enqueue(reader);
}

BlockedReads::Reader& BlockedReads::reader_of(SessionId session,
                                              std::optional<sim::WallTime> deadline) {
    Reader& reader = readers_[session];
    sim::ensure(!reader.waits, "a session waits in one read at a time");
    reader.read.session = session;
    reader.read.deadline = deadline;
    return reader;
}

template <typename Read>
void BlockedReads::remember(Reader& reader, Read command) {
    forget_queues(reader);
    for (const auto& position : command.streams) {
        const auto queue = queues_.try_emplace(position.key).first;
        // A key named twice queues once, as in blockForKeys().
        if (std::ranges::find(reader.queues, queue) != reader.queues.end()) continue;
        reader.queues.push_back(queue);
        ++queue->second.readers;
    }
    reader.read.command.emplace<Read>(std::move(command));
}

void BlockedReads::forget_queues(Reader& reader) {
    for (const auto queue : reader.queues)
        if (--queue->second.readers == 0) queues_.erase(queue);
    reader.queues.clear();
}

void BlockedReads::enqueue(Reader& reader) {
    const BlockedRead* const read = &reader.read;
    reader.read.number = next_number_++;
    reader.waits = true;
    ++size_;
    for (const auto queue : reader.queues) queue->second.waiting.push_back(read);
    if (!read->deadline) return;
    auto place = by_deadline_.end();
    while (place != by_deadline_.begin() && read->deadline < place[-1]->deadline) --place;
    by_deadline_.insert(place, read);
}

void BlockedReads::remove(SessionId session) {
    Reader& reader = readers_.at(session);
    sim::ensure(reader.waits, "a session that stops waiting was waiting");
    reader.waits = false;
    --size_;
    // It is mostly near the front: who came first is served, or gives up, first.
    const auto leave = [&](std::vector<const BlockedRead*>& reads) {
        reads.erase(std::ranges::find(reads, &reader.read));
    };
    for (const auto queue : reader.queues) leave(queue->second.waiting);
    if (reader.read.deadline) leave(by_deadline_);
}

void BlockedReads::forget(SessionId session) {
    const auto found = readers_.find(session);
    if (found == readers_.end()) return;
    if (found->second.waits) remove(session);
    forget_queues(found->second);
    readers_.erase(found);
}

std::vector<const BlockedRead*> BlockedReads::by_arrival() const {
    std::vector<const BlockedRead*> reads;
    for (const auto& [session, reader] : readers_)
        if (reader.waits) reads.push_back(&reader.read);
    std::ranges::sort(reads, {}, &BlockedRead::number);
    return reads;
}

BlockedReads::Reads BlockedReads::waiting_for(std::string_view key) const {
    const auto queue = queues_.find(key);
    if (queue == queues_.end()) return {};
    return {queue->second.waiting.begin(), queue->second.waiting.end()};
}

void BlockedReads::signal(std::string_view key) {
    if (empty()) return;
    const auto queue = queues_.find(key);
    if (queue == queues_.end() || queue->second.waiting.empty()) return;
    if (std::ranges::find(signalled_, key) == signalled_.end()) signalled_.emplace_back(key);
}

std::string BlockedReads::take_signalled() {
    std::string key = std::move(signalled_.front());
    signalled_.erase(signalled_.begin());
    return key;
}

}  // namespace redeliver::model::redis
