#include "scenarios/pipeline/end_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <ranges>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "properties/delivery/promises.h"

namespace redeliver::pipeline {

namespace {

using enum Promise::Kind;
using own::with_article;
using properties::Occurrence;
using Update = History::Update;
using Instance = History::Instance;
using Messages = std::vector<MessageId>;

/// Whether the effect still exists at the end: it was neither lost nor undone, and has the wanted
/// status, if there is one.
bool stands(const Instance& entry, const Effect& effect) {
    return !entry.is_lost && !entry.is_undone &&
           (effect.status.empty() || entry.statuses.back().name == effect.status);
}

/// When the entry first matched `effect`, even if it was changed, lost or undone later.
std::optional<Occurrence> first_time(const Instance& entry, const Effect& effect) {
    for (const History::Status& status : entry.statuses)
        if (effect.status.empty() || status.name == effect.status) return status.since;
    return {};
}

bool is_taken_back(std::span<const Instance> entries, const Effect& effect, std::uint32_t child) {
    return std::ranges::any_of(entries, [&](const Instance& each) {
        return each.child == child && each.is_undone && first_time(each, effect);
    });
}

bool are_related(const Instance& one, const Instance& other) {
    return one.child == 0 || other.child == 0 || one.child == other.child;
}

std::string for_child(std::uint32_t child) {
    return child == 0 ? "" : fmt::format(" for child {}", child);
}

class EndState final : public properties::Completion {
public:
    EndState(const Promise& promise, Evidence evidence)
        : Completion(noun_of(evidence.design, promise.effect)),
          promise_(promise),
          evidence_(std::move(evidence)),
          history_(evidence_.history),
          name_(promise.effect.name) {}

private:
    void at_end(sim::Instant) override {
        const properties::Inputs& inputs = evidence_.system_context.inputs();
        const Table* const table = find_named(evidence_.design.tables, name_);
        if (promise_.kind == only_if || promise_.kind == only_after ||
            promise_.kind == never_with) {
            for (const auto& [message, entries] : history_.entries(name_))
                check_relation(message, entries);
        } else if (!table->is_keyed) {
            for (const MessageId message : inputs.planned) check_statuses(message, *table);
        } else {
            std::map<std::uint32_t, Messages> by_key;
            for (const MessageId message : inputs.planned)
                by_key[inputs.messages.get(message).key].push_back(message);
            for (const auto& [key, messages] : by_key) check_key(key, messages);
        }
    }

    std::span<const Instance> entries_of(const Effect& effect, MessageId message) const {
        const auto& all = history_.entries(effect.name);
        const auto found = all.find(message);
        return found == all.end() ? std::span<const Instance>() : found->second;
    }

    bool needs_effect(MessageId message) const {
        const State state = states().get(message);
        return state.is_owed() && !state.is_dead;
    }

    std::string text(MessageId message) const {
        return evidence_.system_context.world().text(message);
    }

    // Checks of the rows and calls of one message.

    /// Returns the first child that lacks the other effect which `entry` requires, or nullopt if
    /// none does. `counts` decides which of `others` qualify. Child 0 means the whole message.
    template <class Counts>
    std::optional<std::uint32_t> missing(const Instance& entry, std::span<const Instance> others,
                                         const Counts& counts) const {
        const std::uint32_t children = children_at(evidence_.design, promise_.other.name);
        for (std::uint32_t child = std::min(children, 1U); child <= children; ++child)
            if (are_related(entry, {.child = child, .statuses = {}}) &&
                std::ranges::none_of(others, [&](const Instance& other) {
                    return other.child == child && counts(other);
                }))
                return child;
        return {};
    }

    void check_relation(MessageId message, const std::vector<Instance>& entries) {
        const std::span<const Instance> others = entries_of(promise_.other, message);
        const std::string other_noun = noun_of(evidence_.design, promise_.other);
        // With "refund only if charge", the refund itself undoes the charge. So an undone charge
        // must still count here.
        const Service* const service = find_named(evidence_.design.services, name_);
        const bool undoes_other = promise_.kind == only_if && service != nullptr &&
                                  service->undoes == promise_.other.name;
        const auto other_stands = [&](const Instance& other) {
            return undoes_other || stands(other, promise_.other);
        };
        for (const Instance& entry : entries) {
            const auto when = first_time(entry, promise_.effect);
            if (!when || entry.is_lost) continue;
            matters();
            const std::string has = "has " + with_article(event()) + for_child(entry.child);
            if (promise_.kind == only_after) {
                // Equal times count as earlier, because a transaction commits all its rows at once.
                const auto is_earlier = [&](const Instance& other) {
                    const auto since = first_time(other, promise_.other);
                    return since && since->at <= when->at;
                };
                if (const auto child = missing(entry, others, is_earlier))
                    return violate(*when, fmt::format("{}, and no {}{} yet", has, other_noun,
                                                      for_child(*child)));
            } else if (!stands(entry, promise_.effect)) {
                continue;
            } else if (promise_.kind == only_if) {
                if (const auto child = missing(entry, others, other_stands))
                    return owe(message, is_taken_back(others, promise_.other, *child)
                                            ? fmt::format("{}, but its {}{} was taken back", has,
                                                          other_noun, for_child(*child))
                                            : fmt::format("{}, but no {}{}", has, other_noun,
                                                          for_child(*child)));
            } else if (std::ranges::any_of(others, [&](const Instance& other) {
                           return are_related(entry, other) && other_stands(other);
                       })) {
                return owe(message, fmt::format("{}, and also {}", has, with_article(other_noun)));
            }
        }
    }

    bool is_allowed(const std::string& status) const {
        return std::ranges::count(promise_.statuses, status) > 0;
    }

    void check_statuses(MessageId message, const Table& table) {
        const std::span<const Instance> entries = entries_of(promise_.effect, message);
        for (const Instance& entry : entries) {
            if (!stands(entry, promise_.effect)) continue;
            matters();
            if (const std::string& status = entry.statuses.back().name; !is_allowed(status))
                return owe(message, fmt::format("has {}{} with status {}", with_article(event()),
                                                for_child(entry.child), status));
        }
        if (!needs_effect(message)) return;
        for (std::uint32_t child = std::min(table.children, 1U); child <= table.children; ++child)
            if (std::ranges::none_of(entries, [&](const Instance& entry) {
                    return entry.child == child && stands(entry, promise_.effect);
                }))
                return owe(
                    message,
                    fmt::format(fmt::runtime(is_taken_back(entries, promise_.effect, child)
                                                 ? "{}, and its {}{} was taken back"
                                                 : "{} and has no {}{}"),
                                states().get(message).reason_to_owe(), event(), for_child(child)));
    }

    // Checks of one key's row in a keyed table.

    void check_key(std::uint32_t key, const Messages& messages) {
        std::vector<Update> updates;
        if (const auto found = history_.updates(name_).find(key);
            found != history_.updates(name_).end())
            updates = found->second;
        const std::string place = fmt::format("key {} in {}", key, name_);
        // Also check the updates that a failover lost: until then, other transactions could see the
        // negative counter.
        if (promise_.kind == never_negative) return check_floor(place, messages, updates);
        std::erase_if(updates, [](const Update& each) { return each.is_lost; });
        const KeyedRow row = history_.row_of(name_, key);
        if (promise_.kind == adds) return check_counter(place, messages, updates, row);

        const auto last_needed = std::find_if(messages.rbegin(), messages.rend(),
                                              [&](MessageId each) { return needs_effect(each); });
        const MessageId newest = last_needed == messages.rend() ? MessageId::none : *last_needed;
        if (updates.empty() && newest == MessageId::none) return;
        if (promise_.kind == newest_wins) {
            if (messages.size() > 1) matters(have_overlapped(messages));
            return check_version(place, newest, updates, row);
        }
        matters();
        if (!is_allowed(row.status))
            owe(updates.empty() ? newest : updates.back().when.message,
                fmt::format("leaves the row of {} with status {}", place, row.status));
    }

    sim::Instant sent_at(MessageId message) const {
        return evidence_.system_context.inputs().messages.get(message).sent_at;
    }
    sim::Instant last_step_at(MessageId message) const {
        return evidence_.system_context.world().recorder().last_about(message).at;
    }

    /// Whether one of the messages was sent while the one before it was still under way.
    bool have_overlapped(const Messages& messages) const {
        return std::ranges::adjacent_find(messages, [&](MessageId first, MessageId second) {
                   return sent_at(second) <= last_step_at(first);
               }) != messages.end();
    }

    /// Whether a message still wanted an item while the counter was used up, which it is from
    /// `updates[at]` until the next update.
    bool has_late_buyer(const Messages& messages, const std::vector<Update>& updates,
                        std::size_t at) const {
        const sim::Instant until =
            at + 1 < updates.size() ? updates[at + 1].when.at : sim::Instant::max();
        const auto wanted = std::max(children_at(evidence_.design, name_), 1U);
        return std::ranges::any_of(messages, [&](MessageId message) {
            if (sent_at(message) > until || last_step_at(message) < updates[at].when.at ||
                evidence_.system_context.inputs().messages.get(message).always_fails)
                return false;
            const auto takes = [&](const Update& each) {
                return each.when.message == message && each.after.counter < each.before.counter;
            };
            return std::cmp_less(std::ranges::count_if(updates | std::views::take(at + 1), takes),
                                 wanted);
        });
    }

    void check_floor(const std::string& place, const Messages& messages,
                     const std::vector<Update>& updates) {
        bool has_buyer = false;
        for (std::size_t at = 0; at < updates.size(); ++at) {
            const auto& [when, before, after, is_stale, is_lost, entry] = updates[at];
            // With enough left for another message, a missing check would go unnoticed.
            if (after.counter < before.counter - after.counter || after.counter <= 0) {
                has_buyer = has_buyer || has_late_buyer(messages, updates, at);
                matters(has_buyer);
            }
            if (after.counter >= 0 || after.counter >= before.counter) continue;
            const MessageId earlier = at == 0 ? when.message : updates[at - 1].when.message;
            return violate(
                when, fmt::format(
                          "takes the counter of {} to {}{}", place, after.counter,
                          earlier == when.message ? "" : ", after the update of " + text(earlier)));
        }
    }

    void check_version(const std::string& place, MessageId newest,
                       const std::vector<Update>& updates, const KeyedRow& row) {
        for (const Update& update : updates | std::views::reverse)
            if (update.before.version > row.version) {
                const Update& newer = *std::ranges::find_if(updates, [&](const Update& each) {
                    return each.after.version == update.before.version;
                });
                return violate(update.when,
                               fmt::format("overwrites the newer update of {}, and the row of {} "
                                           "ends with version {}",
                                           text(newer.when.message), place, row.version));
            }
        if (newest != MessageId::none && evidence_.version_of(newest) > row.version)
            owe(newest,
                fmt::format("is the newest of its key, but the row of {} has version {} and "
                            "not {}",
                            place, row.version, evidence_.version_of(newest)));
    }

    /// By how much the message should have changed the counter. `actual` is by how much it did.
    std::int64_t share_of(MessageId message, std::int64_t actual) const {
        if (promise_.other.name.empty()) {
            // A message that was given up may have stopped before or after its update.
            if (actual == 0 && !needs_effect(message)) return 0;
            return promise_.amount * std::max(children_at(evidence_.design, name_), 1U);
        }
        return promise_.amount * std::ranges::count_if(entries_of(promise_.other, message),
                                                       [&](const Instance& each) {
                                                           return stands(each, promise_.other);
                                                       });
    }

    void check_counter(const std::string& place, const Messages& messages,
                       const std::vector<Update>& updates, const KeyedRow& row) {
        std::map<MessageId, std::int64_t> changes;
        for (const Update& update : updates)
            changes[update.when.message] += update.after.counter - update.before.counter;
        std::int64_t expected = find_named(evidence_.design.tables, name_)->counter;
        MessageId culprit = MessageId::none;
        for (const MessageId message : messages) {
            const std::int64_t share = share_of(message, changes[message]);
            if (share != 0 || changes[message] != 0) matters();
            if (share != changes[message] && culprit == MessageId::none) culprit = message;
            expected += share;
        }
        if (expected == row.counter) return;

        const std::string ending =
            fmt::format("the counter of {} ends at {} and not {}", place, row.counter, expected);
        for (std::size_t at = 1; at < updates.size(); ++at) {
            const MessageId earlier = updates[at - 1].when.message;
            if (updates[at].is_stale && updates[at].when.message == culprit && earlier != culprit)
                return violate(updates[at].when,
                               fmt::format("writes back a row that {} has changed since it was "
                                           "read, and {}",
                                           text(earlier), ending));
        }
        const std::int64_t change = changes[culprit];
        if (change == 0) return owe(culprit, "has not changed the counter, and " + ending);
        const std::int64_t share = share_of(culprit, change);
        const std::string changed = fmt::format("has changed the counter by {}", change);
        if (share == 0 && !promise_.other.name.empty())
            return owe(culprit, fmt::format("{} but has no {}, and {}", changed,
                                            noun_of(evidence_.design, promise_.other), ending));
        const std::string evidence =
            fmt::format("{} in place of {}, and {}", changed, share, ending);
        if (std::abs(change) < std::abs(share)) return owe(culprit, evidence);
        violate(std::find_if(updates.rbegin(), updates.rend(),
                             [&](const Update& each) { return each.when.message == culprit; })
                    ->when,
                evidence);
    }

    const Promise& promise_;
    Evidence evidence_;
    const History& history_;
    const std::string& name_;
};

}  // namespace

std::unique_ptr<properties::DeliveryPromise> make_end_state_promise(const Promise& promise,
                                                                    const Evidence& evidence) {
    return std::make_unique<EndState>(promise, evidence);
}

}  // namespace redeliver::pipeline
