#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "model/server.h"
#include "tester/effects/additions.h"
#include "tester/effects/effect_counter.h"
#include "tester/history/record.h"
#include "tester/messages/message_tracker.h"

namespace redeliver::tester {

class Store;

/// Counts what workers add to Redis and PostgreSQL besides their effects. A write that comes more
/// often than in the baseline may be a doubled balance or only a metric, so it is a question.
///
/// A write such as `INCR total` names no message. So the counts are those of a whole trial.
class OtherWrites {
public:
    /// The arguments must outlive it.
    OtherWrites(const Setup& setup, const EffectCounter& effects,
                const std::vector<model::Server*>& servers);

    void next_trial();
    /// The server has executed a worker's request about `messages`. If it is `is_background`, only
    /// its COMMIT counts.
    void note(const model::Server& server, model::ConnectionId connection,
              const model::Request& request, const model::Response& reply,
              const MessageTracker& tracker, const Messages& messages, bool is_background);

    /// After a baseline in which this many messages were published.
    void learn(std::size_t messages);
    /// No further baseline counts.
    void end_baseline();
    void copy_baseline(const OtherWrites& other);
    /// After any other trial: adds its questions to the record, or its violations after a no.
    void check(std::size_t messages, std::uint32_t suspect, Record& record) const;

    /// What the baselines write besides the effects: `balance`, `Redis total`.
    std::set<std::string> places() const;
    /// The same with the places in which a repeat changes nothing.
    std::set<std::string> written_places() const;
    /// What else the baselines may write: `add_points()`, `the triggers of orders`.
    std::set<std::string> uncounted() const;
    /// Asks the copy of the database which tables have triggers.
    void find_triggers(Store& database);

private:
    class RedisCommands;
    /// One line of the worker's code.
    struct Source {
        std::string place;
        std::string command;
        std::string columns;
        friend auto operator<=>(const Source&, const Source&) = default;
    };
    struct Count {
        std::map<std::string, std::int64_t> by_key;
        /// The different values that it has written in place of older ones.
        std::set<std::string> values;

        std::int64_t total() const;
    };
    struct Usual {
        /// The most that a source adds for one message.
        std::map<Source, std::int64_t> per_message;
        /// Every table and key that was touched, to recognise a job library.
        std::set<std::string> touched;
        std::set<std::string> written = {};
        /// By place, or by an empty text if they name none.
        std::set<std::pair<std::string, std::string>> uncounted = {};
        bool is_final = false;
    };

    void add(const std::string& place, const CommittedWrite& write, const Messages& messages);
    /// Whether a place is an effect, a queue or the storage of a job library.
    std::function<bool(const std::string&)> known_place_test() const;
    /// Without those places.
    std::map<Source, std::int64_t> watched() const;

    const Setup& setup_;
    const EffectCounter& effects_;
    /// Empty once it is known that Redis has nothing to count. A real one is slow to observe.
    std::map<const model::Server*, std::shared_ptr<RedisCommands>> redis_;
    std::map<model::ConnectionId, PostgresCommits> postgres_;
    std::map<Source, Count> counts_;
    Usual usual_;
};

}  // namespace redeliver::tester
