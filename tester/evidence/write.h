#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/rows.h"

namespace redeliver::tester {

using TimeOfDay = std::chrono::system_clock::time_point;

enum class Operation : std::uint8_t { insert, update, remove };

/// What a store says about one of its columns.
struct Column {
    enum class Type : std::uint8_t { other, number, time };
    Type type = Type::other;
    /// The store gives each new row a value of its own, from a sequence or as a random id.
    bool is_generated = false;
    /// For a foreign key: the `Write::place` of the table that it refers to.
    std::string references = {};
    friend bool operator==(const Column&, const Column&) = default;
};
using Columns = std::map<std::string, Column>;

/// One committed change of one row. An insert has no `before`, and a delete has no `after`.
struct Write {
    enum class Kind : std::uint8_t {
        /// In a database or in Redis.
        row,
        /// For a queue, topic or exchange that no service reads. No producer can avoid a repeat.
        message,
        mail,
        call,
        /// A line of a file that the user has named.
        line
    };

    Kind kind = Kind::row;
    /// The table, as users name it in --ignore.
    std::string place = {};
    /// The columns of its primary key, if it has one.
    std::vector<std::string> key = {};
    std::optional<Row> before = {};
    std::optional<Row> after = {};
    /// What the services' clock showed, if the source knows that.
    std::optional<TimeOfDay> clock = {};

    enum class Cause : std::uint8_t {
        /// It was found at the end of the trial, and may be the sum of several writes.
        unknown,
        step,
        /// Its statement is also sent while idle, but it came right after the request or a step.
        near_step,
        timer
    };
    Cause cause = Cause::unknown;
    /// Equal for the writes of one process for one delivery. Empty if that is not known.
    std::string writer = {};
    /// How many steps had begun when it was made, and how many calls. For workers, `call` counts
    /// the published messages. 0 if that is not known.
    std::size_t step = 0;
    std::size_t call = 0;

    /// Null if the source has no schema.
    std::shared_ptr<const Columns> columns = {};
    /// Those of an HTTP call, with names in lower case. A message has `message-id`, if its producer
    /// has set that property.
    Row headers = {};
    /// `web-1`. Empty if it was found at the end of the trial.
    std::string process = {};
    /// For workers: the messages whose keys tell its row from others.
    std::vector<std::uint32_t> messages = {};
};

/// The last HTTP reply to one run of a --request command.
struct Answer {
    /// The index of its call in `ApplicationResult::calls`, and which of the commands that is.
    std::size_t call = 0;
    std::uint32_t request = 0;
    std::uint32_t status = 0;
    /// Those of its body, and `@location` for that header.
    Row cells = {};
};

/// What a trial has done with the keys of one place that existed before it, and that expire.
struct OlderKeys {
    std::string place = {};
    /// How many it has deleted or given another value, and how many it has left as they were.
    std::uint32_t replaced = 0;
    std::uint32_t kept = 0;
    /// How long the last of the kept ones lives, from the start of the trial.
    std::chrono::milliseconds lifetime{0};
};

/// A key that a trial has written in Redis, and has not deleted. It may have expired since.
struct KeyExpiry {
    std::string place = {};
    /// The time to live that it was last given. Nothing if it stays for ever.
    std::optional<std::chrono::milliseconds> lifetime = {};
    /// It is a single number, which the trial has incremented or decremented.
    bool is_counter = false;
};

/// A step that has committed something, even if that is no `Write`, such as an acknowledgement.
struct WritingStep {
    /// How many steps had begun when it was executed.
    std::size_t position = 0;
    std::string service = {};
    /// The index of its write, if that is a mail.
    std::optional<std::size_t> mail = {};
};

struct TrialWrites {
    std::vector<Write> writes = {};
    /// What `{key}` has become.
    std::string key = {};
    /// On the services' clock, and on the machine's.
    TimeOfDay began = {};
    TimeOfDay ended = {};
    TimeOfDay machine_began = {};
    TimeOfDay machine_ended = {};
    /// The key of an overlapping request, if that has another one.
    std::string other_key = {};
    /// At most one for each call: a retry replaces the answer of the attempt before it.
    std::vector<Answer> answers = {};
    std::vector<KeyExpiry> expiries = {};
    /// The `ids_in` the messages that brokers have delivered to the services. Only trials without
    /// faults have them.
    std::set<std::string> delivered_ids = {};
    std::vector<WritingStep> writing_steps = {};
    /// Places that were written and have no `Write`, such as keys that expire and were only set.
    std::set<std::string> temporary_places = {};
    /// The host name that all replicas share here, unlike in production. Only watches of the
    /// schedule have it.
    std::string host = {};
    std::vector<OlderKeys> older_keys = {};
};

}  // namespace redeliver::tester
