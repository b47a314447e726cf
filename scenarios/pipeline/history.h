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
#include "scenarios/own/system_context.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/statements.h"

namespace redeliver::pipeline {

/// Records the effects of a trial (rows and calls), and whether each was later changed, lost or
/// undone. It tracks the keyed tables, and the other tables and services whose promises need more
/// than a count per message.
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
        /// The status changes, from the creation to the current one. Only the rows of plain and
        /// unique tables have status names.
        std::vector<Status> statuses;
        /// The database lost the commit, as in a failover.
        bool is_lost = false;
        bool is_undone = false;
    };
    struct Update {
        properties::Occurrence when;
        KeyedRow before;
        KeyedRow after;
        /// `is_stale` means that the handler wrote back a row that had changed since it read it.
        /// `is_lost` means that the database lost this commit, as in a failover.
        bool is_stale = false;
        bool is_lost = false;
        /// The index of this update in `entries()` for its message.
        std::size_t entry = 0;
    };
    /// How the effect counts of a message's children combine into one count for the message. `most`
    /// takes the highest count, and `fewest` the lowest. `strict` takes the highest if it is above
    /// 1, and otherwise the lowest, so it is 1 only if every child has exactly one effect.
    enum class Count : std::uint8_t { most, fewest, strict };

    History(const Design& design, own::SystemContext& system_context);

    /// The name of the event under which this count is reported to the PromiseBook.
    static std::string event_of(const std::string& effect, Count count);

    // A handler calls these before it sends a statement. They record its intent, which the
    // database's row changes do not show.
    void will_delete(const Step& step, MessageId message);
    /// `seen` is the row that the handler read, if the step writes it back. Otherwise it is null.
    void will_update(const std::string& table, MessageId message, const KeyedRow* seen);

    void on_row(std::size_t table, own::RowChange change, model::database::RowView row,
                const own::Moment& moment);
    void on_call(const Service& service, std::uint32_t child, const own::Moment& moment);

    const std::map<MessageId, std::vector<Instance>>& entries(const std::string& effect) const {
        return places_.at(effect).entries;
    }
    /// The updates of a keyed table by key, in commit order.
    const std::map<std::uint32_t, std::vector<Update>>& updates(const std::string& table) const {
        return places_.at(table).updates;
    }
    KeyedRow row_of(const std::string& table, std::uint32_t key) const;
    /// The write that explains why this step found no row: the last one that deleted or lost the
    /// row, or gave it another status. Returns `no_step` if there is none, or if the trial is not
    /// recorded.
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
        /// For each message, the numbers of its effects (rows or calls) that were last reported to
        /// the PromiseBook: one for each value of `Count`.
        std::map<MessageId, std::array<int, 3>> counted = {};
    };

    struct Write {
        sim::StepNumber step = sim::no_step;
        std::uint32_t child = 0;
        /// The row's status after the write. Unset if the row was deleted or lost.
        std::optional<std::string> status = {};
    };

    void record_write(std::size_t table, own::RowChange change, model::database::RowView row,
                      const own::Moment& moment);
    void on_keyed_row(Place& place, own::RowChange change, model::database::RowView row,
                      const own::Moment& moment);
    /// These two functions update Recording::effects, if the trial is recorded.
    void record_effect(const Effect& effect, const own::Moment& moment);
    void erase_effects(const std::string& place, MessageId message);
    /// If the trial is recorded, adds the step to Recording::counted for each promise about this
    /// table or service.
    void note_counted(const std::string& place, const own::Moment& moment);
    /// Reports the message's current number of effects to the PromiseBook, if `place` is a keyed
    /// table or receives the children of a fan-out.
    void count(Place& place, const own::Moment& moment);

    const Design& design_;
    own::SystemContext& system_context_;
    std::map<std::string, Place, std::less<>> places_;
    /// The writes to each table, by table index and message. Filled only if the trial is recorded.
    /// Keyed tables use Place::updates instead.
    std::map<std::pair<std::size_t, MessageId>, std::vector<Write>> writes_;
};

}  // namespace redeliver::pipeline
