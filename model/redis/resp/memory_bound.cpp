#include "model/redis/resp/memory_bound.h"

#include "model/redis/keyspace/keyspace.h"

namespace redeliver::model::redis::resp {
namespace {

// The estimated memory overhead of the containers, on top of the payload.
constexpr std::size_t bytes_per_key = sizeof(Value) + 64;
constexpr std::size_t bytes_per_element = 96;

std::size_t overhead_of(const Stream& stream) {
    std::size_t bytes = stream.entries.size() * bytes_per_element;
    for (const auto& [name, group] : stream.groups)
        bytes += name.size() + sizeof group +
                 (group.pending.size() + group.consumers.size()) * bytes_per_element;
    return bytes;
}

std::size_t overhead_of(const std::string& /*text*/) { return 0; }

template <typename Collection>
std::size_t overhead_of(const Collection& collection) {
    return collection.size() * bytes_per_element;
}

std::size_t measure(const Keyspace& keys) {
    std::size_t bytes = keys.payload_bytes();
    for (const auto& [key, value] : keys.keys())
        bytes += bytes_per_key +
                 std::visit([](const auto& held) { return overhead_of(held); }, value.held);
    return bytes;
}

std::size_t string_bytes(const Keyspace& keys, const std::string& key) {
    const Value* const value = keys.find(key);
    return value && value->string() ? value->string()->size() : 0;
}

std::size_t field_bytes(const Keyspace& keys, const std::string& key, const std::string& field) {
    const Value* const value = keys.find(key);
    const auto* const hash = value ? std::get_if<StringHash>(&value->held) : nullptr;
    const std::string* const text = hash ? hash->find(field) : nullptr;
    return text ? text->size() : 0;
}

}  // namespace

std::size_t memory_of(const Words& request) {
    std::size_t bytes = bytes_per_key;
    for (const std::string& word : request) bytes += word.size() + bytes_per_element;
    return bytes;
}

std::size_t copied_bytes(const Server& server, const Command& command) {
    const Keyspace& keys = server.keys();
    if (const auto* const get = std::get_if<Get>(&command)) return string_bytes(keys, get->key);
    if (const auto* const hget = std::get_if<Hget>(&command);
        hget && hget->answer == Hget::Answer::value)
        return field_bytes(keys, hget->key, hget->field);
    std::size_t bytes = 0;
    if (const auto* const mget = std::get_if<Mget>(&command))
        for (const std::string& key : mget->keys) bytes += string_bytes(keys, key);
    if (const auto* const hmget = std::get_if<Hmget>(&command))
        for (const std::string& field : hmget->fields)
            bytes += field_bytes(keys, hmget->key, field);
    return bytes;
}

bool MemoryEstimate::exceeds(std::size_t limit, const Server& server, sim::WallTime now) {
    // Measure again after a second even if no command ran, because keys may have expired.
    if (bytes_ > limit && (!is_exact_ || now - measured_at_ > std::chrono::seconds{1})) {
        bytes_ = measure(server.keys());
        is_exact_ = true;
        measured_at_ = now;
    }
    return bytes_ > limit;
}

void MemoryEstimate::may_have_grown(std::size_t bytes) {
    bytes_ += bytes;
    is_exact_ = false;
}

}  // namespace redeliver::model::redis::resp
