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

/// The promises of one trial of a redeliver::System, in the order in which they were made.
class PromiseBook {
public:
    using EventCheck = std::function<std::optional<std::string>(const void* event)>;
    using EndCheck = std::function<std::optional<std::string>()>;
    using MessageCheck = std::function<std::optional<std::string>(sim::Subject)>;

    /// The number of an event's name.
    using Channel = std::size_t;

    /// The first promise is that no process ends with an exception.
    PromiseBook(const sim::World& world, const properties::Inputs& inputs);

    void add(const PromiseTerms& terms);
    /// The same for the events of another name. If each child of a message must keep the promise,
    /// `of_child` is what the evidence calls the event.
    void add(const PromiseTerms& terms, std::string_view counted, const std::string& of_child);
    /// A promise with a fold of its own, which sees the events of this name, if it is not empty.
    /// `is_excused` is as in PromiseTerms.
    void add(properties::PromiseInfo info, std::unique_ptr<properties::DeliveryPromise> fold,
             std::string_view event, std::function<bool(sim::Subject)> is_excused);
    void add(std::string name, std::string sentence, EndCheck found);
    void add(std::string name, std::string sentence, MessageCheck found);
    /// Checks with the same name make up one promise.
    void add(std::string name, std::string sentence, std::string_view event, EventCheck found);
    /// The promise that was added last is vacuous unless this returns true in the end.
    void last_is_tested_if(std::function<bool()> was_tested) {
        entries_.back().was_tested = std::move(was_tested);
    }
    std::vector<properties::PromiseInfo> infos() const;

    Channel channel(std::string_view event);

    /// From now on, notes in the recording what each promise counts.
    void annotate(model::Recording& recording);

    void on_sent(sim::Subject message);
    void on_accepted(const properties::Occurrence& when);
    void on_broker(model::Meaning meaning, const properties::Occurrence& when);
    /// `value` is the event itself, or null for a row.
    void on_event(Channel channel, const Moment& moment, int change, const void* value);
    void on_exception(const Moment& moment, std::string evidence);

    /// `is_complete` says whether the trial had all the messages of the system.
    std::vector<scenarios::PromiseVerdict> conclude(bool was_cut_off, bool is_complete);
    /// What became of the messages, by the promises that need an effect for each.
    properties::Outcomes outcomes(std::uint64_t sent) const;

private:
    struct Entry {
        properties::PromiseInfo info;
        std::unique_ptr<properties::DeliveryPromise> fold;
        std::optional<Channel> effect = {};
        const properties::EffectCount* count = nullptr;
        /// Only set for `none_lost`, with its sentence if it covers unpublished messages too.
        properties::NoneLost* none_lost = nullptr;
        std::string covering_sentence = {};
        /// The time or the order in which messages arrive is part of the promise.
        bool counts_arrivals = false;
        std::vector<std::pair<Channel, EventCheck>> checks = {};
        EndCheck at_end = {};
        MessageCheck each_at_end = {};
        std::function<bool()> was_tested = {};
        std::function<bool(sim::Subject)> is_excused = {};
        /// Why some of its events could not count.
        std::string why_untested = {};
    };

    struct Audience {
        std::string event;
        std::set<std::size_t> entries = {};  ///< The promises that look at it.
    };

    Entry& add(std::string name, std::string sentence,
               std::unique_ptr<properties::DeliveryPromise> fold);
    /// If an effect is promised for every message, the column `lost` counts unpublished messages
    /// too. The `none_lost` of that effect must not hold beside it.
    void widen_none_lost(Channel effect);
    /// The verdict on the first message that the check objects to. Vacuous without messages.
    properties::Verdict check_each(const MessageCheck& found,
                                   const properties::Occurrence& end) const;
    /// Whether the event can be tied to a message.
    bool is_usable(const Moment& moment) const;
    std::string why_unusable(std::string_view event, const Moment& moment) const;

    const sim::World& world_;
    const properties::Inputs& inputs_;
    model::Recording* recording_ = nullptr;
    std::vector<Entry> entries_;
    std::deque<Audience> audiences_;  // By channel.
};

/// `a row`, `an update`
std::string with_article(const std::string& noun);

/// The text, kept as long as the program.
std::string_view forever(std::string text);

}  // namespace redeliver::own
