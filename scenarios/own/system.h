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

/// A system of one's own: what a C++ program derives from to have its workers tried.
namespace redeliver {

using sim::Distribution;
using sim::Duration;

/// Identifies a message of a trial, at the cost of a number.
using MessageId = sim::Subject;

/// A message of the story's workload.
struct Arrival {
    MessageId id = MessageId::none;
    std::uint32_t number = 0;  ///< From 1.
    std::uint32_t key = 0;     ///< From 1 to the story's `workload.sessions`.
    model::Content content = model::Content::healthy;
    std::uint8_t failures = 0;  ///< Of flaky content: how often the work on it must fail.
};

/// A total or a rare path of a System.
class Counter {
public:
    explicit Counter(std::uint64_t& count) : count_(&count) {}
    void add(std::uint64_t amount = 1) const { *count_ += amount; }

private:
    std::uint64_t* count_;
};

namespace own {

class Backstage;

/// When and about what an event was recorded.
struct Moment {
    sim::StepNumber step = sim::no_step;
    sim::Instant at{};
    sim::Subject subject = sim::Subject::none;
    /// How that is known: from its first text, from nothing in it, or because somebody says so.
    enum class Known : std::uint8_t { by_text, unknown, said } known = Known::said;
};

/// A type of event. Its index finds its promises without a comparison of names.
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

/// What is promised of some kind of event.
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
        // These count only the messages that were accepted.
        accepted_at_least_one,
        accepted_exactly_one,
        between
    };
    Wants wants{};
    std::string event = {};  ///< `Charged`
    std::string table = {};  ///< Of a promise about its rows, which are its events.
    Duration limit = {};
    std::string noun = {};  ///< What sentences call the event: `charge`.
    Duration earliest = {};
    /// For the promises of order: a repeated effect must keep it too.
    bool orders_repeats = false;
    /// Whether the message's dead letter stands in for this effect. By default, any does.
    std::function<bool(sim::Subject)> is_excused = {};
};

}  // namespace own

/// How a setting is described to whoever wants to change it.
struct About {
    std::string_view says = {};
    std::int64_t least = 1;  ///< Of an amount; microseconds of a duration.
    /// Of words: those that real systems choose by mistake. Nobody is advised to.
    std::vector<std::string> mistakes = {};
    /// The upper limit of a number, or of a duration in microseconds.
    std::int64_t most = std::numeric_limits<std::int64_t>::max();
    /// What a duration means for a trial.
    enum class Timer : std::uint8_t {
        yes,        ///< Pauses are tried just under and over it, and a trial waits it out.
        threshold,  ///< The same pauses, but a trial waits it out only while work is left.
        no          ///< Neither: a retention, or the time that work takes.
    } timer = Timer::yes;
    /// `explain` suggests only choices. The time that work takes always counts as load.
    enum class Role : std::uint8_t { choice, load, limit_of_promise } role = Role::choice;
    /// The value that removes this safeguard. `run` says if a story depends on the
    /// default. If no setting of the system has one, the first mistake of each is used.
    std::string_view without = {};
};

/// One trial of a system of one's own: a class that derives from this says in its constructor who
/// is there and what is promised. It is made anew for every trial; whoever acts in it is gone
/// before its members are.
///
/// ```cpp
/// struct Charged { std::string order; int cents; };
///
/// struct Payments : redeliver::System {
///     redeliver::Redis redis{*this};
///     Duration patience = setting("idle_threshold", 60s);
///     Payments() {
///         for (int n = 1; n <= 5; ++n) redis.publish("payments", {{"order", fmt::format("o-{}",
///         n)}}); actor("payer", [&] { pay_orders(redis.client(), patience); });
///         at_most_once<Charged>();
///     }
/// };
/// ```
///
/// The constructor always runs whole, also where some of the messages are left out of a trial: what
/// it publishes happens later.
class System {
public:
    System(const System&) = delete;
    System& operator=(const System&) = delete;
    virtual ~System() = default;

    /// Something happened that a promise may be about, or that a reader wants to see. Call it where
    /// it takes effect, in an actor or in a service.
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

    /// The same for millions of messages. The event is a small struct of whole numbers without
    /// padding. It is kept as it is, and formatted only when somebody reads the trial.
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

    /// An actor has just acted on this setting. An explanation then shows that step.
    void decided(std::string_view setting, MessageId about = MessageId::none);
    /// `order-6`
    std::string name_of(MessageId message) const;
    /// The reverse of `name_of`. Nothing if no message can have this name.
    std::optional<MessageId> message_named(std::string_view name) const;

    /// For the body of a `workload`. Counts the previous message as sent, and blocks until the next
    /// one is due. Returns nothing after the last. After a crash it returns the interrupted message
    /// again, and it returns a duplicate submission as often as that is submitted.
    std::optional<Arrival> next_arrival();

    /// The user has been told that the message is accepted. From now on `none_lost` needs an effect
    /// for it, even if no broker ever has it.
    void record_accepted(MessageId message);

    /// One sample of the distribution for each message, which is the same in all its attempts.
    Duration time_for(MessageId message, const Distribution& time);
    /// The longest that `work` can take with this distribution, for any message of the trial.
    Duration longest_work(const Distribution& time) const;
    /// False if the story gives the message a `content` or a `work_time`.
    bool is_ordinary(MessageId message) const;
    /// Works on a message as the story describes it. Returns false if the work has failed, which
    /// it always does for poison, and at first for a flaky message. A killer crashes the caller.
    bool work_or_fail(MessageId message, const Distribution& time);

    /// The clock of the node that calls this, which faults can change.
    static sim::WallTime now();
    static void sleep_for(Duration time);
    /// Works on a message for this time, or longer on a slow node. Faults can be injected at the
    /// start, in the middle and at the end. `result` is only for timelines to show. If the story
    /// gives the message a `work_time`, it takes the place of `time`.
    static void work(MessageId about, Duration time,
                     model::WorkResult result = model::WorkResult::succeeded);
    /// Starts another process on the caller's node, like a thread. It first runs when the caller
    /// blocks, and dies with the node.
    static void spawn(std::function<void()> body);
    /// Crashes the caller's node, which restarts after 2 s. This does not violate `nobody_throws`.
    [[noreturn]] static void crash();

    // In the constructor of the system or of one of its parts.

    /// Rejects an impossible combination of settings as bad input, at the place of `setting`. The
    /// user reads `cannot use SETTING=VALUE: WHY`.
    [[noreturn]] static void refuse(std::string_view setting, const std::string& why);

    /// A number that reports show, and that stories can expect under `totals`.
    Counter total(std::string name);
    /// Something that a trial may come through, and that stories can expect under `reaches`.
    Counter rare_path(std::string name, std::string meaning);
    /// Adds a node of a broker or a store. See <redeliver/part.h>.
    sim::NodeId add_node(const model::Part& part, sim::NodeSpec node,
                         model::Role role = model::Role::broker);
    sim::World& world();

    own::Backstage& backstage() { return backstage_; }

protected:
    System();

    // ------------------------------------------------------------------ who is there

    /// Somebody who runs `body` on a node of this name, from the beginning and anew after every
    /// crash. What it holds then is gone. Names must differ.
    void actor(std::string name, std::function<void()> body);
    /// So many of them, called `name-1` and so on. The body is given that number.
    void actors(const std::string& name, int count, const std::function<void(int)>& body);

    // ------------------------------------------------------------------ what can be set

    /// The value of this name: the usual one, unless `--set` or a search says otherwise. Of
    /// durations the longest counts as what a worker is waited for: it is paused for just under and
    /// just over that; see About::Timer. A name may contain dots. If it ends in `.ms`, stories may
    /// also give a plain number of milliseconds.
    Duration setting(std::string_view name, Duration usual, const About& about = {});
    int setting(std::string_view name, int usual, const About& about = {});
    /// A time that work takes. Stories can give a duration, a distribution or a table.
    Distribution setting(std::string_view name, const Distribution& usual, const About& about = {});
    /// One of these words.
    std::string setting(std::string_view name, std::string_view usual,
                        std::initializer_list<std::string_view> words, const About& about = {});

    /// The system may make no progress for so long while a broker still has a backlog, as during a
    /// retry delay. A trial with an empty backlog does not wait for it.
    void wait_for(Duration time);
    /// Work on a message may begin so long after it arrives. Unless a story sets `faults.until`,
    /// faults go on for that much longer, or they would all be over before the work.
    void delays_work_by(Duration time);

    /// No setting of the system allows a message more attempts than this. One that gets more after
    /// the faults are over is retried without end, and a trial does not wait for it. The default is
    /// 1,000, or 100 for a message that crashes its worker.
    void limits_attempts_to(int attempts);
    /// The workers can work on so many messages at a time, each for this long. `run` and `sweep`
    /// warn if more arrive, and name `setting` as the one to raise.
    void has_capacity(int at_a_time, Duration mean_work_time, std::string setting);

    // ------------------------------------------------------------------ what comes in

    /// A message from outside, which trials can leave out: `send` is called when its turn comes, in
    /// an actor called `outside`. `about` is how its events call it.
    void message(const std::string& about, std::function<void()> send);
    /// Instead: the messages that the story's `workload` describes, called `prefix` and a number.
    /// `send` is called for each at its time, or as soon as the previous call has returned.
    void workload(std::string prefix, std::function<void(const Arrival&)> send);
    /// The same for a sender that keeps a client on its stack. `body` runs on a node called
    /// `sender`, again after each crash, and calls `next_arrival` until that returns nothing.
    /// Unlike `outside`, that node is crashed and paused like any actor.
    void workload(std::string prefix, std::string sender, std::function<void()> body);

    // ------------------------------------------------------------------ what is promised

    /// Nothing has more than one such event.
    template <class Event>
    void at_most_once() {
        promise<Event>(own::PromiseTerms::Wants::at_most_one);
    }
    /// Every message has such an event in the end.
    template <class Event>
    void at_least_once() {
        promise<Event>(own::PromiseTerms::Wants::at_least_one);
    }
    template <class Event>
    void exactly_once() {
        promise<Event>(own::PromiseTerms::Wants::exactly_one);
    }
    /// Every message that a broker has accepted has such an event or is dead-lettered in the end.
    template <class Event>
    void none_lost() {
        promise<Event>(own::PromiseTerms::Wants::none_lost);
    }
    /// Messages with the same key have their first such event in the order of their publication.
    /// Messages that the system names itself all have the same key.
    template <class Event>
    void in_order() {
        promise<Event>(own::PromiseTerms::Wants::in_order);
    }
    /// The same in the order in which the messages arrived, so a sender must not reorder them
    /// either. Stories call it by the same name as `in_order`.
    template <class Event>
    void in_sent_order() {
        promise<Event>(own::PromiseTerms::Wants::in_sent_order);
    }
    /// Every message has such an event or is dead-lettered within this time after it was sent.
    template <class Event>
    void done_within(Duration limit) {
        promise<Event>(own::PromiseTerms::Wants::in_time, limit);
    }
    /// No message is acknowledged or committed before it has such an event or is dead-lettered,
    /// unless a broker holds another copy of it, as in a retry topic.
    template <class Event>
    void settled_after() {
        promise<Event>(own::PromiseTerms::Wants::before_settling);
    }
    /// Only poison messages of the workload, and those that kill their worker, are dead-lettered.
    void dead_letters_are_deserved() {
        promise({.wants = own::PromiseTerms::Wants::deserved_dead_letters});
    }

    /// Each row that is committed to this table counts as such an event of the row's message. If
    /// the database loses the row, the event is taken back. A DELETE does not take it back.
    template <class Event>
    void counts_as(std::string_view table) {
        static_assert(std::is_empty_v<Event>, "a row can only count as an event without fields");
        static const Event event{};
        count_rows(table, own::event_kind<Event>(), &event);
    }

    /// A row that is committed to this table means that the system has accepted the row's message.
    /// `none_lost` then needs an effect for it, even if no broker ever gets the message.
    void counts_as_accepted(std::string_view table);

    /// The same of the rows that a table of the database holds.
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

    /// Any other promise about events: `found` sees each as it is recorded, and says what is wrong
    /// or nothing. It can keep state in members. Calls with the same name make up one promise.
    template <class Event>
    void at_every(std::string name, std::string sentence,
                  std::function<std::optional<std::string>(const Event&)> found) {
        meet(own::event_kind<Event>());
        promise(std::move(name), std::move(sentence), own::type_name<Event>(),
                [found = std::move(found)](const void* event) {
                    return found(*static_cast<const Event*>(event));
                });
    }
    /// Anything else, looked at when all is over: `found` says what is wrong, or nothing.
    void in_the_end(std::string name, std::string sentence,
                    std::function<std::optional<std::string>()> found);
    /// The same, but the promise is vacuous unless `was_tested` finds that there was anything to
    /// check.
    void in_the_end(std::string name, std::string sentence,
                    std::function<std::optional<std::string>()> found,
                    std::function<bool()> was_tested);
    /// The same for each message of the trial, so that an explanation can follow the message.
    /// `found` returns words that follow the message's name, such as "has no receipt".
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
    /// Throws std::logic_error where another type has the same name, without its scope.
    void meet(const own::EventKind& kind);
    own::Moment note(std::string_view event, const std::optional<std::string>& about,
                     const std::string& says);
    void tell(const own::EventKind& kind, const own::Moment& moment, const void* value);
    void record_stored(const own::EventKind& kind, MessageId about, const model::Stored& stored,
                       const void* value);
    void count_rows(std::string_view table, const own::EventKind& kind, const void* value);

    own::Backstage& backstage_;
};

}  // namespace redeliver
