#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "model/protocol.h"

namespace redeliver::tester {

/// Messages by their numbers in a trial, from 1, in ascending order.
using Messages = std::vector<std::uint32_t>;

/// A place in the broker that holds a message or mentions it.
struct Location {
    model::Place::Kind kind = model::Place::Kind::stream;
    std::string place = {};
    std::uint32_t database = 0;
    /// The name without keys and ids, which is the same in every trial: `job:{}`.
    std::string pattern = {};
    /// The place is named after the message, like a lock or the record of a job.
    bool is_own = false;
    bool expires = false;
    model::Item::State state = model::Item::State::untracked;
    std::string consumer = {};
    std::uint32_t deliveries = 0;
    /// The `Item::id` of a record in a topic, which may hold the same message again.
    std::string record = {};
    /// The position of its broker among the servers, and that broker's `DeliveryStyle::is_tracked`
    /// and `has_groups`.
    std::size_t server = 0;
    bool is_tracked = true;
    bool is_in_log = false;
    friend auto operator<=>(const Location&, const Location&) = default;
};

using Locations = std::map<std::uint32_t, std::vector<Location>>;

/// Knows the messages of one trial by their keys, and by the ids that a broker or a queue library
/// gives them.
class MessageTracker {
public:
    /// Returns the number of the message.
    std::uint32_t add(std::string key);
    /// Call when redeliver itself has published the message.
    void add_item(std::uint32_t message, const model::Item& item);

    /// Learns ids from what a publisher wrote between `before` and `after`. Ids that two messages
    /// share go into `common_ids`, which are never used.
    void learn_ids(const std::vector<model::Place>& before, const std::vector<model::Place>& after,
                   std::set<std::string>& common_ids);
    /// For payloads that cannot be decoded: everything that the publisher wrote is this message.
    void adopt_all(std::uint32_t message, const std::vector<model::Place>& before,
                   const std::vector<model::Place>& after, const std::set<std::string>& common_ids);

    Messages named_by(const model::Request& request);
    Messages named_by(const model::Response& reply);
    /// The name of a step or a place, with `{}` for a key or an id.
    std::string generalised(std::string name) const;

    Locations locate(std::span<const model::Place> places);

private:
    const Messages& messages_in(const std::string& text);
    /// 0 unless the texts name exactly one message.
    std::uint32_t only_message_in(const std::vector<const std::string*>& texts);
    void learn_id(const std::string& id, std::uint32_t message, std::set<std::string>& common_ids);
    Messages messages_of(const model::Place& place, const model::Item& item);

    std::vector<std::string> keys_;
    /// Ids that are long enough to be recognised in any text.
    std::map<std::string, std::uint32_t> ids_;
    /// Ids such as the job number 7, which count only as a whole item of a place.
    std::map<std::string, std::uint32_t> numbers_;
    /// Places that held a number before the messages were published.
    std::set<std::pair<std::string, std::string>> older_numbers_;
    std::map<std::string, std::uint32_t> item_ids_;
    /// As clients write the ids of the items that were published.
    std::map<std::string, std::uint32_t> short_ids_;
    std::unordered_map<std::string, Messages> cache_;
};

/// Whether the name suggests a place for messages that could not be processed. Names are often
/// built from that of the queue, so a word says nothing if it comes from one of the `sources`.
bool is_for_failures(const std::string& place, const std::set<std::string>& sources = {});

}  // namespace redeliver::tester
