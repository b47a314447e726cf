#include "properties/chat/panel.h"

#include <array>
#include <tuple>
#include <type_traits>
#include <utility>

#include "properties/chat/heeding.h"
#include "properties/chat/promises.h"
#include "properties/checking/jury.h"
#include "sim/ensure.h"

namespace redeliver::properties {

namespace {

/// Returns a tuple in which every element is constructed from `from`.
template <class... Each, class From>
std::tuple<Each...> each_made_of(std::type_identity<std::tuple<Each...>>, From& from) {
    // The conditional type is always `From&`. It mentions `Each` only to repeat `from` per element.
    return std::tuple<Each...>(std::conditional_t<true, From&, Each>(from)...);
}

template <class... Each>
constexpr sim::KindMask heeded_besides_poison(std::type_identity<std::tuple<Each...>>) {
    return Ledger::kinds | RarePaths::kinds |
           ((std::is_same_v<Each, PoisonIsIsolated> ? 0 : JudgedKinds::heeded_by<Each>) | ...);
}

}  // namespace

/// Owns the promises, and the sinks that pass each kind of step to all observers.
class Panel::Dispatcher {
public:
    Dispatcher(Panel& panel, const Terms& terms)
        : panel_(panel),
          promises_(each_made_of(std::type_identity<Promises>{}, terms)),
          by_place_(std::apply([](auto&... each) { return ByPlace{&each...}; }, promises_)),
          ushers_(each_made_of(std::type_identity<Ushers>{}, *this)) {}

    void watch(sim::Recorder& recorder) {
        recorder_ = &recorder;
        sees_requests_ = false;
        for (Property* const promise : by_place_) promise->reset();
        static_assert((heeded_besides_poison(std::type_identity<Promises>{}) &
                       PoisonIsIsolated::requests) == 0,
                      "requests are shown only from when poison minds them");
        subscribe(~PoisonIsIsolated::requests);
    }

    Verdict conclude(std::size_t promise, sim::Ending ending) {
        sim::ensure(recorder_ != nullptr, "promises are judged by steps");
        return verdict_of(*by_place_.at(promise), *recorder_, ending);
    }

private:
    /// The sink for one kind of step. Each observer does little work per step, so all their
    /// handlers are inlined into this one `observe` function.
    template <class P>
    class KindSink final : public sim::StepSink {
    public:
        static constexpr sim::KindMask kind = sim::kinds_of<P>;

        explicit KindSink(Dispatcher& seats) : seats_(seats) {}
        [[gnu::flatten]] void observe(const sim::Step& step) override {
            seats_.show_all(step, *step.as<P>());
        }

    private:
        Dispatcher& seats_;
    };
    using Ushers = JudgedKinds::Tuple<KindSink>;
    using ByPlace = std::array<Property*, std::tuple_size_v<Promises>>;

    template <class P>
    void show_all(const sim::Step& step, const P& what) {
        // The order matters. The ledger updates the streams: rare paths need their state before the
        // step, and promises need their state after it.
        show(panel_.paths_, step, what);
        show(panel_.ledger_, step, what);
        std::apply([&](auto&... each) { (each.observe_as(step, what), ...); }, promises_);
        if constexpr (std::is_same_v<P, model::Judged>) {
            const bool are_minded = std::get<PoisonIsIsolated>(promises_).minds_requests();
            if (are_minded && !std::exchange(sees_requests_, true))
                subscribe(PoisonIsIsolated::requests);
        }
    }

    [[gnu::noinline]] void subscribe(sim::KindMask kinds) {
        const auto if_wanted = [&](sim::StepSink& usher, sim::KindMask kind) {
            if ((kinds & kind) != 0) recorder_->add_sink(usher, kind);
        };
        std::apply([&](auto&... each) { (if_wanted(each, each.kind), ...); }, ushers_);
    }

    Panel& panel_;
    Promises promises_;
    ByPlace by_place_;
    Ushers ushers_;
    sim::Recorder* recorder_ = nullptr;
    bool sees_requests_ = false;
};

Panel::Panel(const Terms& terms) {
    Terms shared = terms;
    shared.streams = &ledger_.streams();
    shared.places = &places_;
    seats_ = std::make_unique<Dispatcher>(*this, shared);
}

Panel::~Panel() = default;

void Panel::watch(sim::Recorder& recorder, const RarePaths::Servers& servers) {
    places_.clear();
    ledger_.clear();
    paths_.start(servers);
    seats_->watch(recorder);
}

void Panel::keep_ledger(sim::Recorder& recorder) {
    places_.clear();
    ledger_.clear();
    recorder.add_sink(ledger_, Ledger::kinds);
}

Verdict Panel::conclude(std::size_t promise, sim::Ending ending) {
    return seats_->conclude(promise, ending);
}

}  // namespace redeliver::properties
