#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "properties/delivery/promises.h"
#include "scenarios/own/system.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::own {

/// Holds and evaluates the promises of one trial of a redeliver::System, in the order they were
/// declared.
class PromiseBook {
public:
    using EventCheck = std::function<std::optional<std::string>(const void* event)>;
    using EndCheck = std::function<std::optional<std::string>()>;
    using MessageCheck = std::function<std::optional<std::string>(sim::Subject)>;

    /// Identifies a type of event, or the rows of a table. `channel()` assigns one to each name.
    using Channel = std::size_t;

    /// The first promise is that no process ends with an exception.
    PromiseBook(const sim::World& world, const properties::Inputs& inputs);

    void add(const PromiseTerms& terms);
    /// Like `add(terms)`, but counts the events called `counted`. If the promise applies to each
    /// child of a fanned-out message separately, `of_child` is the event's name in violation
    /// reports. Otherwise it is empty.
    void add(const PromiseTerms& terms, std::string_view counted, const std::string& of_child);
    /// Adds a promise with a custom checker, `fold`. Unless `event` is empty, the checker gets the
    /// events of that name. For `is_excused`, see PromiseTerms.
    void add(properties::PromiseInfo info, std::unique_ptr<properties::DeliveryPromise> fold,
             std::string_view event, std::function<bool(sim::Subject)> is_excused);
    void add(std::string name, std::string sentence, EndCheck found);
    void add(std::string name, std::string sentence, MessageCheck found);
    /// Checks with the same name make up one promise, with at most one check at the end.
    void add(std::string name, std::string sentence, std::string_view event, EventCheck found);
    /// The custom promise of this name counts as untested (vacuous), not as held, unless
    /// `was_tested` returns true at the end of the trial.
    /// `challenge` is PromiseInfo::challenge, and must live as long as the program.
    void is_tested_if(
        std::string_view name, std::function<bool()> was_tested,
        std::string_view challenge =
            "its function was_tested must return true, so send the messages that it waits for");
    std::vector<properties::PromiseInfo> infos() const;

    Channel channel(std::string_view event);

    /// From now on, notes in the recording what each promise counts.
    void annotate(model::Recording& recording);

    /// Notes, for explanations, that the custom check which is running has read this table.
    void note_read(std::string_view table);

    void on_sent(sim::Subject message);
    void on_abandoned(sim::Subject message);
    void on_accepted(const properties::Occurrence& when);
    void on_broker(model::Meaning meaning, const properties::Occurrence& when);
    /// Passes an event to the promises that count or check it. `change` is 1, or -1 if the event is
    /// undone. `value` is the event object, or null on a table's channel.
    void on_event(Channel channel, const Moment& moment, int change, const void* value);
    void on_exception(const Moment& moment, std::string evidence);

    /// Returns the verdict on each promise. `is_complete` is false if the trial left out some of
    /// the system's messages.
    std::vector<scenarios::PromiseVerdict> conclude(bool was_cut_off, bool is_complete);
    /// Counts lost and duplicated messages and measures waiting times, from the effects that the
    /// promises have counted.
    properties::Outcomes outcomes(std::uint64_t sent) const;

private:
    struct Entry {
        properties::PromiseInfo info;
        std::unique_ptr<properties::DeliveryPromise> fold;
        std::optional<Channel> effect = {};
        const properties::EffectCount* count = nullptr;
        /// Only set for a `none_lost` promise. `covering_sentence` replaces its description if
        /// `widen_none_lost` extends it to messages that never reached a broker.
        properties::NoneLost* none_lost = nullptr;
        std::string covering_sentence = {};
        /// True if the promise depends on when, or in which order, messages arrive.
        bool counts_arrivals = false;
        std::vector<std::pair<Channel, EventCheck>> checks = {};
        EndCheck at_end = {};
        MessageCheck each_at_end = {};
        std::function<bool()> was_tested = {};
        std::function<bool(sim::Subject)> is_excused = {};
        /// Why some events could not be attributed to a message. Reported if the promise is
        /// vacuous.
        std::string why_untested = {};
    };

    struct Audience {
        std::string event;
        std::set<std::size_t> entries = {};  ///< Indices of the promises that check this event.
    };

    Entry& add(std::string name, std::string sentence,
               std::unique_ptr<properties::DeliveryPromise> fold);
    /// The custom promise of this name, which is added if there is none. A promise that has a check
    /// at the end cannot take another (`is_at_end`).
    Entry& custom(std::string name, std::string sentence, bool is_at_end);
    /// If an `at_least_once` or `exactly_once` promise counts `effect` for every message, extends
    /// `none_lost` to the messages that never reached a broker. The report's `lost` column then
    /// counts those messages, and `none_lost` must not hold next to a nonzero count.
    void widen_none_lost(Channel effect);
    /// Runs `found` on each message, and reports the first violation. Vacuous without messages.
    properties::Verdict check_each(const MessageCheck& found,
                                   const properties::Occurrence& end) const;
    /// Whether the event can be tied to a message.
    bool is_usable(const Moment& moment) const;
    std::string why_unusable(std::string_view event, const Moment& moment) const;

    const sim::World& world_;
    const properties::Inputs& inputs_;
    model::Recording* recording_ = nullptr;
    /// The promise whose custom check runs, or ran last.
    const Entry* checking_ = nullptr;
    std::vector<Entry> entries_;
    std::deque<Audience> audiences_;  // By channel.
};

/// Adds the indefinite article: `a row`, `an update`.
std::string with_article(const std::string& noun);

/// Interns the text, and returns a view that stays valid until the program exits.
std::string_view forever(std::string text);

}  // namespace redeliver::own
