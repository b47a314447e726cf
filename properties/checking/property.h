#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "properties/checking/verdict.h"
#include "sim/happenings.h"
#include "sim/recorder.h"
#include "sim/step.h"

namespace redeliver::properties {

class RunPlaces;
class Streams;

/// What a promise needs to know of the system besides the steps.
struct Terms {
    /// Deliveries after which a message counts as poison.
    std::uint32_t poison_threshold = 3;
    /// Longest that the stream may become.
    std::uint64_t stream_bound = 10'000;
    /// Whether breaches about runs that a BrokerForgot or DatabaseForgot step names are excused:
    /// counted, but no violation.
    enum class Excuse : std::uint8_t { nothing, forgotten } excuse = Excuse::nothing;
    /// The broker's streams up to the step that is shown, by whoever follows them in any case; a
    /// promise that needs them follows them itself where there are none.
    const Streams* streams = nullptr;
    /// For its tables, where others watch the same trial.
    RunPlaces* places = nullptr;
};

/// A promise about every message: a fold over the steps of a trial that ends in a verdict.
///
/// Steps come in order, on a stream of any length. `conclude` is called once, after the last step.
/// A property knows nothing but the steps and its terms.
class Property : public sim::StepSink {
public:
    virtual ~Property() = default;

    /// In the catalogue and on the command line, such as `exactly_one_reply`.
    virtual std::string_view name() const = 0;
    /// One English sentence.
    virtual std::string_view promise() const = 0;
    /// What breaks it, more exactly; empty where the sentence says it all.
    virtual std::string_view broken_by() const { return {}; }
    /// The kinds of step that it wants to see; it must not mind being shown others.
    virtual sim::KindMask observes() const = 0;
    /// The verdict. When something is owed (Breach::owed), `step` and `at` may be left out: whoever
    /// shows the steps, a Jury or `judge`, knows the last one on the subject.
    virtual Verdict conclude(sim::Ending ending) = 0;
    /// Forgets every step, but not the terms: a campaign keeps its properties from trial to trial.
    virtual void reset() = 0;
};

/// A history written by hand or recorded.
using History = std::vector<sim::Step>;

/// Folds a property over a history, from its beginning, as a trial would.
Verdict judge(Property& property, const History& history, sim::Ending ending = sim::Ending::quiet);
/// The same for a property made on the spot: `judge(NoRunLost{terms}, history)`.
inline Verdict judge(Property&& property, const History& history,
                     sim::Ending ending = sim::Ending::quiet) {
    return judge(property, history, ending);
}

/// The name and the sentence of every promise there is, in the order in which they are shown.
struct PromiseInfo {
    std::string_view name;
    std::string_view promise;
    std::string_view broken_by = {};
    /// A violation is the price of at-least-once delivery, unless a story says otherwise.
    bool is_cost = false;
    /// As a default promise it need not be put to the test.
    bool may_be_vacuous = false;
    /// The time within which a message must be done. Zero if there is none.
    sim::Duration deadline = {};
    /// It is about a share of the load, so a case with fewer messages would show something else.
    bool needs_whole_load = false;
    /// When it excuses something in any story, as a clause. Empty if only Terms::excuse can.
    std::string_view excused_if = {};
    /// What must happen in some trial for the promise to count as tested, and how a story can bring
    /// that about. Empty if any trial tests it.
    std::string_view challenge = {};
};

/// The PromiseInfo::challenge of every promise about order.
inline constexpr std::string_view challenge_of_order =
    "two messages of one key must be under way together, so shorten workload.span, lower "
    "workload.sessions, or let the work take longer";

const std::vector<PromiseInfo>& promises();

struct RarePathInfo {
    std::string_view name;
    std::string_view meaning;  ///< One English sentence.
};

/// A fresh fold for the promise of this name; nullptr when there is none.
std::unique_ptr<Property> make_property(std::string_view name, const Terms& terms);

}  // namespace redeliver::properties
