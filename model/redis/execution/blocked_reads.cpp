#include "model/redis/execution/blocked_reads.h"

#include <algorithm>
#include <iterator>

#include "sim/same_text.h"

namespace redeliver::model::redis {

inline void BlockedReads::enqueue(Reader& reader) {
    reader.number = next_number_++;
    reader.waits = true;
    ++size_;
    for (Place& place : reader.places) place.queue->waiting.push_back(place);
    if (!reader.deadline) return;
    reader.gives_up_at = *reader.deadline;
    auto later = by_deadline_.end();
    while (later != by_deadline_.begin() && reader.gives_up_at < std::prev(later)->gives_up_at)
        --later;
    by_deadline_.insert(later, reader);
}

void BlockedReads::add(SessionId session, const SharedCommand& command,
                       std::optional<sim::WallTime> deadline) {
    Reader* reader = reader_of(session);
    sim::ensure(reader == nullptr || !reader->waits, "a session waits in one read at a time");
    if (reader == nullptr || !reader->command.is(command)) [[unlikely]]
        reader = &remember(session, command);
    reader->deadline = deadline;
    enqueue(*reader);
}

void BlockedReads::add_again(BlockedRead& read) { enqueue(static_cast<Reader&>(read)); }

BlockedReads::Reader& BlockedReads::remember(SessionId session, const SharedCommand& command) {
    Reader* const known = reader_of(session);
    Reader& reader = known != nullptr ? *known : add_reader(session);
    give_up_places(reader);
    reader.session = session;
    reader.command = command;
    if (const auto* const of_group = command.as<Xreadgroup>())
        for (const auto& position : of_group->streams) take_place(reader, position.key);
    else
        for (const auto& position : std::get<Xread>(*command).streams)
            take_place(reader, position.key);
    return reader;
}

void BlockedReads::take_place(Reader& reader, const std::string& key) {
    const auto* const of_group = reader.command.as<Xreadgroup>();
    Queue* queue = queue_of(key);
    if (queue == nullptr) {
        auto& [kept_key, added] = *queues_.try_emplace(key).first;
        queue = &added;
        queue->key = kept_key;
        if (of_group != nullptr) queue->group = of_group->group;
    }
    // A read that names a key twice is queued only once, as in Redis's blockForKeys().
    for (const Place& taken : reader.places)
        if (taken.queue == queue) return;
    Place& place = reader.places.emplace_back();
    place.read = &reader;
    place.queue = queue;
    place.is_stranger = of_group == nullptr || !sim::same_text(of_group->group, queue->group);
    ++queue->users;
    if (place.is_stranger) ++queue->strangers;
}

void BlockedReads::give_up_places(Reader& reader) {
    for (const Place& place : reader.places) {
        if (place.is_stranger) --place.queue->strangers;
        release(*place.queue);
    }
    reader.places.clear();
}

void BlockedReads::release(Queue& queue) {
    if (--queue.users == 0) queues_.erase(queues_.find(queue.key));
}

BlockedReads::Reader& BlockedReads::add_reader(SessionId session) {
    // Rehash into twice as many buckets. Splicing keeps each Reader at its address.
    if (++known_ > readers_.size()) {
        std::vector<std::forward_list<Reader>> old(2 * readers_.size());
        old.swap(readers_);
        for (auto& bucket : old) {
            while (!bucket.empty()) {
                auto& fresh = bucket_of(bucket.front().session);
                fresh.splice_after(fresh.before_begin(), bucket, bucket.before_begin());
            }
        }
    }
    return bucket_of(session).emplace_front();
}

void BlockedReads::forget(SessionId session) {
    Reader* const reader = reader_of(session);
    if (reader == nullptr) return;
    if (reader->waits) remove(*reader);
    give_up_places(*reader);
    known_ -=
        bucket_of(session).remove_if([&](const Reader& each) { return each.session == session; });
}

void BlockedReads::clear() {
    signalled_.clear();
    by_deadline_.clear();
    queues_.clear();
    for (auto& bucket : readers_)
        if (!bucket.empty()) bucket.clear();
    known_ = 0;
    size_ = 0;
}

std::vector<const BlockedRead*> BlockedReads::by_arrival() const {
    std::vector<const BlockedRead*> reads;
    reads.reserve(size_);
    for (const auto& bucket : readers_)
        for (const Reader& reader : bucket)
            if (reader.waits) reads.push_back(&reader);
    std::ranges::sort(reads, {}, &BlockedRead::number);
    return reads;
}

[[gnu::flatten]] BlockedReads::Queue* BlockedReads::queue_of(std::string_view key) {
    // Usually all reads wait for the same key, so try the first queue before searching.
    auto found = queues_.begin();
    if (found != queues_.end() && !sim::same_text(found->first, key)) found = queues_.find(key);
    return found != queues_.end() ? &found->second : nullptr;
}

void BlockedReads::signal(std::string_view key) {
    if (empty()) return;
    Queue* const queue = queue_of(key);
    if (queue == nullptr || queue->waiting.empty() || queue->is_signalled) return;
    queue->is_signalled = true;
    ++queue->users;
    signalled_.push_back(queue);
}

}  // namespace redeliver::model::redis
