#pragma once

#include <cstdint>
#include <cstring>
#include <functional>
#include <initializer_list>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "model/actor_steps.h"
#include "model/role.h"
#include "scenarios/own/fields.h"
#include "sim/distribution.h"
#include "sim/names.h"
#include "sim/step.h"
#include "sim/time.h"

namespace redeliver::model {
class Part;
}
namespace redeliver::sim {
class World;
struct NodeSpec;
}  // namespace redeliver::sim

/// The public C++ API. Derive a class from redeliver::System to test your own workers.
namespace redeliver {

using sim::Distribution;
using sim::Duration;

/// Identifies a message within a trial. The id is an integer, so it is cheap to copy.
using MessageId = sim::Subject;

/// A message of the story's workload.
struct Arrival {
    MessageId id = MessageId::none;
    std::uint32_t number = 0;  ///< Messages are numbered from 1.
    std::uint32_t key = 0;     ///< The ordering key, from 1 to the story's `workload.sessions`.
    model::Content content = model::Content::healthy;
    std::uint8_t failures = 0;  ///< For a flaky message: how many times the work on it must fail.
};

/// A handle to a counter that System::total or System::rare_path has declared.
class Counter {
public:
    explicit Counter(std::uint64_t& count) : count_(&count) {}
    void add(std::uint64_t amount = 1) const { *count_ += amount; }

private:
    std::uint64_t* count_;
};

namespace own {

class SystemContext;

/// When an event was recorded, and which message (its subject) it is about.
struct Moment {
    sim::StepNumber step = sim::no_step;
    sim::Instant at{};
    sim::Subject subject = sim::Subject::none;
    /// Where `subject` comes from: the event's first string field (`by_text`), nowhere because it
    /// has no such field (`unknown`), or an explicit id or `about()` function (`said`).
    enum class Known : std::uint8_t { by_text, unknown, said } known = Known::said;
};

/// A type of event. `index` is used to look up its promises without comparing names.
struct EventKind {
    std::string_view name;       ///< `Charged`
    std::string_view full_name;  ///< `shop::Charged`
    std::size_t index = 0;
};

std::size_t next_event_index();

template <class Event>
const EventKind& event_kind() {
    static const EventKind kind{type_name<Event>(), full_type_name<Event>(), next_event_index()};
    return kind;
}

/// The parameters of a built-in promise, such as "at most one `Charged` event per message".
struct PromiseTerms {
    enum class Wants : std::uint8_t {
        at_most_one,
        at_least_one,
        exactly_one,
        none_lost,
        in_order,
        in_sent_order,
        in_time,
        before_settling,
        deserved_dead_letters,
        // The promises below demand an event only for messages that the system has accepted (see
        // System::record_accepted) or that have reached a broker.
        accepted_at_least_one,
        accepted_exactly_one,
        between
    };
    Wants wants{};
    std::string event = {};  ///< `Charged`
    /// Set instead of `event` if the promise counts the rows of this table.
    std::string table = {};
    Duration limit = {};
    std::string noun = {};  ///< What reports call the event, such as `charge`.
    Duration earliest = {};
    /// For ordering promises: repeated effects must be in order too, not only the first ones.
    bool orders_repeats = false;
    /// Returns whether a dead letter of this message counts for the promise, so that the message
    /// needs no event. If this function is empty, every dead letter counts.
    std::function<bool(sim::Subject)> is_excused = {};
};

}  // namespace own

/// Optional details of a setting: its description, its limits and how trials treat it. Pass this as
/// the last argument of System::setting.
struct About {
    std::string_view says = {};
    std::int64_t least = 1;  ///< The lower limit of a number, or of a duration in microseconds.
    /// For a setting with a list of words: the values that are known design errors. redeliver does
    /// not suggest them as a fix.
    std::vector<std::string> mistakes = {};
    /// The upper limit of a number, or of a duration in microseconds.
    std::int64_t most = std::numeric_limits<std::int64_t>::max();
    /// How a duration setting affects a trial. Workers are paused for just under and just over the
    /// two longest thresholds. If the system has no threshold, the timers are used instead.
    enum class Timer : std::uint8_t {
        yes,        ///< A timer, as for a cleanup job. A trial waits for it before it ends.
        threshold,  ///< As for a session timeout. A trial waits for it only while work is left.
        no          ///< Affects neither pauses nor waiting, as for a retention or a work time.
    } timer = Timer::yes;
    /// `redeliver explain` suggests a change to a setting only if its role is `choice`. A
    /// distribution always has the role `load`. For a name that ends in `work_time`, `load`
    /// replaces `choice`.
    enum class Role : std::uint8_t { choice, load, limit_of_promise } role = Role::choice;
    /// The value that turns this safeguard off, such as `none`. `redeliver run` tries it, and
    /// reports if a story depends on the default. If no setting of the system has such a value,
    /// each setting's first entry in `mistakes` is used.
    std::string_view without = {};
};

/// The base class of a system under test. In your constructor, declare the servers, the actors
/// (your workers), the messages and the promises (properties that must hold). redeliver constructs
/// a new object for every trial (one simulation). It stops all actors before it destroys the
/// object, so actors can safely use its members.
///
/// ```cpp
/// struct Charged { std::string order; int cents; };
///
/// struct Payments : redeliver::System {
///     redeliver::Redis redis{*this};
///     Duration patience = setting("idle_threshold", 60s);
///     Payments() {
///         for (int n = 1; n <= 5; ++n)
///             redis.publish("payments", {{"order", fmt::format("o-{}", n)}});
///         actor("payer", [&] { pay_orders(redis.client(), patience); });
///         at_most_once<Charged>();
///     }
/// };
/// ```
///
/// The constructor always runs in full, even in a trial that leaves out some of the messages. A
/// `publish` in it only declares a message, which is sent later, during the trial.
class System {
public:
    System(const System&) = delete;
    System& operator=(const System&) = delete;
    virtual ~System() = default;

    /// Records an event, such as a charge, for promises to check and timelines to show. Call it in
    /// the actor or service where the effect happens. The event's first string field names the
    /// message that it is about, unless you define `std::string about(const Event&)`.
    template <class Event>
    void record(const Event& event) {
        using Known = own::Moment::Known;
        const own::EventKind& kind = own::event_kind<Event>();
        meet(kind);
        const std::optional<std::string> about = own::subject_in(event);
        own::Moment moment = note(kind.name, about, own::fields_text(event));
        if (moment.step == sim::no_step) return;
        // An event without fields is about the whole system.
        if constexpr (!own::SaysAbout<Event> && !std::is_empty_v<Event>)
            moment.known = about ? Known::by_text : Known::unknown;
        tell(kind, moment, &event);
    }

    /// A cheaper `record` for trials with millions of messages. The event must be a small struct of
    /// integers without padding. It is stored as raw bytes, and formatted only for display.
    template <class Event>
    void record(MessageId about, const Event& event) {
        model::Stored stored{};
        static_assert(
            std::is_trivially_copyable_v<Event> && sizeof(Event) <= sizeof stored.bytes &&
                (std::is_empty_v<Event> || std::has_unique_object_representations_v<Event>),
            "this event needs record(event): it is too large, or has padding or text");
        [[maybe_unused]] static const bool is_known = [] {
            const auto fields = [](const model::Stored& bytes) {
                Event kept{};
                std::memcpy(static_cast<void*>(&kept), bytes.bytes.data(), sizeof kept);
                return own::fields_text(kept);
            };
            model::EventType type{own::type_name<Event>(), fields};
            if constexpr (requires { type.sentence = Event::sentence; })
                type.sentence = Event::sentence;
            if constexpr (requires { type.name = Event::timeline_words; })
                type.name = Event::timeline_words;
            model::add_event_type(own::full_type_name<Event>(), type);
            return true;
        }();
        if constexpr (!std::is_empty_v<Event>)
            std::memcpy(stored.bytes.data(), &event, sizeof event);
        record_stored(own::event_kind<Event>(), about, stored, &event);
    }

    /// Records that the calling actor has just acted on this setting, so that explanations can show
    /// that step.
    void decided(std::string_view setting, MessageId about = MessageId::none);
    /// The name of a message, such as `order-6`.
    std::string name_of(MessageId message) const;
    /// The reverse of `name_of`. Nothing if no message can have this name.
    std::optional<MessageId> message_named(std::string_view name) const;

    /// Call this in the `body` of a `workload`. It counts the previous message as sent, blocks
    /// until the next one is due, and returns it. It returns nothing after the last message.
    ///
    /// After a crash, it returns the interrupted message again. A message that the story submits
    /// several times is returned once for each submission.
    std::optional<Arrival> next_arrival();

    /// Records that the system has told its client that the message is accepted, as with HTTP 202.
    /// From then on, the `none_lost` promise covers the message, even if it never reaches a broker.
    void record_accepted(MessageId message);

    /// Samples the distribution for this message. Every attempt at the message gets the same value.
    Duration time_for(MessageId message, const Distribution& time);
    /// The longest that `work` can take with this distribution, for any message of the trial.
    Duration longest_work(const Distribution& time) const;
    /// False if the story gives the message a `content` or a `work_time`.
    bool is_ordinary(MessageId message) const;
    /// Calls `work` and applies the `content` that the story gives the message. Returns false if
    /// the work failed: always for a poison message, and in the first attempts for a flaky one. A
    /// killer message crashes the caller.
    bool work_or_fail(MessageId message, const Distribution& time);

    /// Whether an injected fault has fired or lasted at any time since `time`, which comes from
    /// `world().now()`. Use it in a promise that excuses what a fault has caused.
    bool had_fault_since(sim::Instant time);

    /// The wall clock of the caller's node. Faults can change this clock.
    static sim::WallTime now();
    static void sleep_for(Duration time);
    /// Simulates work on a message: blocks for `time`, or longer on a slow node. If the story gives
    /// the message a `work_time`, that replaces `time`. Faults can be injected at the start, in the
    /// middle and at the end. `result` is only recorded, and does not make the call fail.
    static void work(MessageId about, Duration time,
                     model::WorkResult result = model::WorkResult::succeeded);
    /// Starts another process on the caller's node, like a thread. It first runs when the caller
    /// blocks, and dies with the node.
    static void spawn(std::function<void()> body);
    /// Crashes the caller's node, which restarts after 2 s. This does not violate `nobody_throws`.
    [[noreturn]] static void crash();

    // Call the functions below in the constructor of the system, or of one of its parts (a broker
    // or a store).

    /// Rejects an impossible combination of settings as bad input. The error points to `setting`,
    /// and reads `cannot use SETTING=VALUE: WHY`.
    [[noreturn]] static void refuse(std::string_view setting, const std::string& why);

    /// Declares a counter that reports show. A story can expect a value for it under `totals`.
    Counter total(std::string name);
    /// Declares a rare path: a coverage point that a story can require under `reaches`. Call `add`
    /// on the result when your code reaches it.
    Counter rare_path(std::string name, std::string meaning);
    /// Adds a node of a broker or a store. See <redeliver/part.h>.
    sim::NodeId add_node(const model::Part& part, sim::NodeSpec node,
                         model::Role role = model::Role::broker);
    sim::World& world();

    own::SystemContext& system_context() { return system_context_; }

protected:
    System();

    // ------------------------------------------------------------------ actors

    /// Adds an actor, such as a worker, that runs `body` on its own node called `name`. `body`
    /// starts when the trial does, and again after every crash. A crash loses its local variables.
    /// Each actor needs a unique name.
    void actor(std::string name, std::function<void()> body);
    /// Adds `count` actors, called `name-1`, `name-2` and so on. `body` gets the actor's number.
    void actors(const std::string& name, int count, const std::function<void(int)>& body);

    // ------------------------------------------------------------------ settings

    /// Declares a setting and returns its value in this trial. That is the default, `usual`, unless
    /// the story, `--set` or a search changes it. A name may contain dots. If it ends in `.ms`,
    /// stories may also give a plain number of milliseconds.
    ///
    /// Duration settings also decide how long workers are paused and how long a trial waits before
    /// it ends. See About::Timer.
    Duration setting(std::string_view name, Duration usual, const About& about = {});
    int setting(std::string_view name, int usual, const About& about = {});
    /// Declares a setting for how long work takes. Stories can give a duration, a distribution or a
    /// table of measured durations.
    Distribution setting(std::string_view name, const Distribution& usual, const About& about = {});
    /// Declares a setting whose value is one of `words`.
    std::string setting(std::string_view name, std::string_view usual,
                        std::initializer_list<std::string_view> words, const About& about = {});

    /// Declares that the system may make no progress for `time` while a broker still has a backlog,
    /// as during a retry delay. A trial waits that long before it gives up, unless the backlog is
    /// empty.
    void wait_for(Duration time);
    /// Declares that work on a message may begin as late as `time` after the message arrives.
    /// Unless a story sets `faults.until`, faults are then injected for that much longer. Without
    /// this, they would all be over before the work begins.
    void delays_work_by(Duration time);

    /// Declares the most attempts that a message can need, under any setting. If a message gets
    /// more after the faults are over, it counts as retried forever, and the trial stops waiting
    /// for it. The default is 1,000, or 100 for a message that crashes its worker. A flaky message
    /// gets 255 more.
    void limits_attempts_to(int attempts);
    /// Declares that the workers handle `at_a_time` messages in parallel, each in `mean_work_time`.
    /// `run`, `explore` and `sweep` warn if messages arrive faster than that, and suggest raising
    /// `setting`.
    void has_capacity(int at_a_time, Duration mean_work_time, std::string setting);

    // ------------------------------------------------------------------ incoming messages

    /// Declares one incoming message. A node called `outside` calls `send` when the message is due,
    /// unless the trial leaves the message out. `about` is the name by which events refer to the
    /// message, such as `o-1`.
    void message(const std::string& about, std::function<void()> send);
    /// Takes the messages from the story's `workload`. Use either this or `message`, not both. Each
    /// message is named `prefix` plus a number. `send` is called at the message's arrival time, or
    /// as soon as the previous call has returned.
    void workload(std::string prefix, std::function<void(const Arrival&)> send);
    /// A `workload` for a sender that keeps a client between messages. `body` must call
    /// `next_arrival` until that returns nothing. It runs on a node called `sender`, and starts
    /// again after each crash. Unlike `outside`, that node is crashed and paused like any actor.
    void workload(std::string prefix, std::string sender, std::function<void()> body);

    // ------------------------------------------------------------------ promises

    /// Promises that no two `Event`s are about the same message. If the events name something else,
    /// such as an account, that name may also occur only once.
    template <class Event>
    void at_most_once() {
        promise<Event>(own::PromiseTerms::Wants::at_most_one);
    }
    /// Promises that every message has an `Event` by the end of the trial.
    template <class Event>
    void at_least_once() {
        promise<Event>(own::PromiseTerms::Wants::at_least_one);
    }
    template <class Event>
    void exactly_once() {
        promise<Event>(own::PromiseTerms::Wants::exactly_one);
    }
    /// Promises that every message that a broker has accepted has an `Event` or is dead-lettered by
    /// the end of the trial.
    template <class Event>
    void none_lost() {
        promise<Event>(own::PromiseTerms::Wants::none_lost);
    }
    /// Promises that messages with the same key have their first `Event` in the order they were
    /// published to the broker. In a system without a `workload`, all messages have the same key.
    template <class Event>
    void in_order() {
        promise<Event>(own::PromiseTerms::Wants::in_order);
    }
    /// Like `in_order`, but uses the order in which the messages arrived at the sender, so the
    /// sender must not reorder them either. In stories, this promise has the same name as
    /// `in_order`.
    template <class Event>
    void in_sent_order() {
        promise<Event>(own::PromiseTerms::Wants::in_sent_order);
    }
    /// Promises that every message has an `Event` or is dead-lettered within `limit` after it
    /// arrived at the sender.
    template <class Event>
    void done_within(Duration limit) {
        promise<Event>(own::PromiseTerms::Wants::in_time, limit);
    }
    /// Promises that no message is acknowledged or committed before it has an `Event` or is
    /// dead-lettered. The exception is a message of which a broker holds another copy, as in a
    /// retry topic.
    template <class Event>
    void settled_after() {
        promise<Event>(own::PromiseTerms::Wants::before_settling);
    }
    /// Promises that only the workload's poison messages, and those that kill their worker, are
    /// dead-lettered.
    void dead_letters_are_deserved() {
        promise({.wants = own::PromiseTerms::Wants::deserved_dead_letters});
    }

    /// Counts each row that is committed to `table` as an `Event` of the row's message. If the
    /// database loses the row, the event is undone. A DELETE does not undo it.
    template <class Event>
    void counts_as(std::string_view table) {
        static_assert(std::is_empty_v<Event>, "a row can only count as an event without fields");
        static const Event event{};
        count_rows(table, own::event_kind<Event>(), &event);
    }

    /// A row that is committed to this table means that the system has accepted the row's message.
    /// The `none_lost` promise then covers it, even if no broker ever gets the message.
    void counts_as_accepted(std::string_view table);

    /// The overloads below make the same promises as the templates above, but count the rows in a
    /// database table instead of events. A row that is deleted or lost no longer counts.
    void at_most_once(std::string_view table) {
        promise_rows(own::PromiseTerms::Wants::at_most_one, table);
    }
    void at_least_once(std::string_view table) {
        promise_rows(own::PromiseTerms::Wants::at_least_one, table);
    }
    void exactly_once(std::string_view table) {
        promise_rows(own::PromiseTerms::Wants::exactly_one, table);
    }
    void none_lost(std::string_view table) {
        promise_rows(own::PromiseTerms::Wants::none_lost, table);
    }
    void in_order(std::string_view table) {
        promise_rows(own::PromiseTerms::Wants::in_order, table);
    }
    void done_within(std::string_view table, Duration limit) {
        promise_rows(own::PromiseTerms::Wants::in_time, table, limit);
    }
    void settled_after(std::string_view table) {
        promise_rows(own::PromiseTerms::Wants::before_settling, table);
    }

    /// Adds a custom promise that is checked at every `Event`. `found` returns a description of the
    /// violation, or nothing if there is none. It can keep state in members of your system.
    /// `sentence` states the promise in reports. Calls with the same `name` make up one promise,
    /// together with one check at the end of that name.
    template <class Event>
    void at_every(std::string name, std::string sentence,
                  std::function<std::optional<std::string>(const Event&)> found) {
        meet(own::event_kind<Event>());
        promise(std::move(name), std::move(sentence), own::type_name<Event>(),
                [found = std::move(found)](const void* event) {
                    return found(*static_cast<const Event*>(event));
                });
    }
    /// Adds a custom promise that is checked once, at the end of the trial. `found` returns a
    /// description of the violation, or nothing if there is none. It is not called in a trial that
    /// was cut off, or that leaves out some of the messages that the constructor declares.
    void in_the_end(std::string name, std::string sentence,
                    std::function<std::optional<std::string>()> found);
    /// Like the overload above, but `was_tested` returns whether the trial had anything to check.
    /// If it had not, and `found` reports nothing, the promise is vacuous: that trial does not
    /// prove it.
    void in_the_end(std::string name, std::string sentence,
                    std::function<std::optional<std::string>()> found,
                    std::function<bool()> was_tested);
    /// Like `in_the_end`, but calls `found` for each message of the trial, so that an explanation
    /// can follow the failing message. Reports print the result after the message's name, so return
    /// a phrase such as "has no receipt".
    void each_in_the_end(std::string name, std::string sentence,
                         std::function<std::optional<std::string>(MessageId)> found);
    void each_in_the_end(std::string name, std::string sentence,
                         std::function<std::optional<std::string>(MessageId)> found,
                         std::function<bool()> was_tested);

private:
    template <class Event>
    void promise(own::PromiseTerms::Wants wants, Duration limit = {}) {
        meet(own::event_kind<Event>());
        own::PromiseTerms terms{
            .wants = wants, .event = std::string(own::type_name<Event>()), .limit = limit};
        if constexpr (requires { std::string_view(Event::noun); }) terms.noun = Event::noun;
        promise(terms);
    }
    void promise_rows(own::PromiseTerms::Wants wants, std::string_view table, Duration limit = {}) {
        promise({.wants = wants, .table = std::string(table), .limit = limit});
    }
    void promise(const own::PromiseTerms& terms);
    void promise(std::string name, std::string sentence, std::string_view event,
                 std::function<std::optional<std::string>(const void*)> found);
    /// Registers an event type. Throws std::logic_error if another type has the same unqualified
    /// name.
    void meet(const own::EventKind& kind);
    own::Moment note(std::string_view event, const std::optional<std::string>& about,
                     const std::string& says);
    void tell(const own::EventKind& kind, const own::Moment& moment, const void* value);
    void record_stored(const own::EventKind& kind, MessageId about, const model::Stored& stored,
                       const void* value);
    void count_rows(std::string_view table, const own::EventKind& kind, const void* value);

    own::SystemContext& system_context_;
};

}  // namespace redeliver
