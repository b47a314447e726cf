#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/database/rows/results.h"
#include "properties/delivery/fold.h"
#include "scenarios/own/backstage.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/statements.h"

namespace redeliver::pipeline {

/// The effects of a trial, with what became of each. It keeps them only for the tables and
/// services whose promises need more than a count for each message.
class History {
public:
    struct Status {
        std::string name;
        properties::Occurrence since;
    };
    /// A row, a call, or an update of a keyed row.
    struct Instance {
        std::uint32_t child = 0;
        std::int64_t due = 0;
        /// The first is its creation, and the last is current. Only a row has names here.
        std::vector<Status> statuses;
        /// The database has lost its commit.
        bool is_lost = false;
        bool is_undone = false;
    };
    struct Update {
        properties::Occurrence when;
        KeyedRow before;
        KeyedRow after;
        /// It has written back a row that had changed since it was read.
        bool is_stale = false;
        bool is_lost = false;
        /// Its position among the entries of its message.
        std::size_t entry = 0;
    };
    /// How the effects of a message's children are counted for the message: by the child that has
    /// most, by the one that has fewest, or by the first of these if that is more than one.
    enum class Count : std::uint8_t { most, fewest, strict };

    History(const Design& design, own::Backstage& backstage);

    /// The event as which the promise book gets this count.
    static std::string event_of(const std::string& effect, Count count);

    // What a handler is about to send. The database's changes do not show it.
    void will_delete(const Step& step, MessageId message);
    /// `seen` is null unless it writes back what it has read.
    void will_update(const std::string& table, MessageId message, const KeyedRow* seen);

    void on_row(std::size_t table, own::RowChange change, model::database::RowView row,
                const own::Moment& moment);
    void on_call(const Service& service, std::uint32_t child, const own::Moment& moment);

    const std::map<MessageId, std::vector<Instance>>& entries(const std::string& effect) const {
        return places_.at(effect).entries;
    }
    /// By key, in the order of their commits.
    const std::map<std::uint32_t, std::vector<Update>>& updates(const std::string& table) const {
        return places_.at(table).updates;
    }
    KeyedRow row_of(const std::string& table, std::uint32_t key) const;
    /// The write because of which this step has found no row: the last one that deleted or lost it,
    /// or left it with another status. `no_step` if there is none, or if the trial is not recorded.
    sim::StepNumber write_behind_miss(const Step& step, Item item) const;

private:
    struct Place {
        std::string name;
        std::uint32_t children = 0;
        bool is_keyed = false;
        std::map<MessageId, std::vector<Instance>> entries = {};
        std::map<std::uint32_t, std::vector<Update>> updates = {};
        std::set<MessageId> undoing = {};
        std::map<MessageId, KeyedRow> seen = {};
        /// What the promise book has been told of each message, by Count.
        std::map<MessageId, std::array<int, 3>> counted = {};
    };

    struct Write {
        sim::StepNumber step = sim::no_step;
        std::uint32_t child = 0;
        /// Nothing if the row is gone afterwards.
        std::optional<std::string> status = {};
    };

    void record_write(std::size_t table, own::RowChange change, model::database::RowView row,
                      const own::Moment& moment);
    void on_keyed_row(Place& place, own::RowChange change, model::database::RowView row,
                      const own::Moment& moment);
    /// These two keep Recording::effects, if the trial is recorded.
    void record_effect(const Effect& effect, const own::Moment& moment);
    void erase_effects(const std::string& place, MessageId message);
    /// Notes the step for each promise that is about this table or service, if the trial is
    /// recorded.
    void note_counted(const std::string& place, const own::Moment& moment);
    /// Tells the promise book how many effects the message has now.
    void count(Place& place, const own::Moment& moment);

    const Design& design_;
    own::Backstage& backstage_;
    std::map<std::string, Place, std::less<>> places_;
    /// By table and message, if the trial is recorded. Keyed tables have `updates` instead.
    std::map<std::pair<std::size_t, MessageId>, std::vector<Write>> writes_;
};

}  // namespace redeliver::pipeline
