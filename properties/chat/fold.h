#pragma once

#include "properties/chat/heeding.h"
#include "properties/checking/promise.h"

namespace redeliver::properties {

/// A promise that says by its functions `on` which kinds of step it observes, and has every loss
/// noted before it sees it.
template <class Self>
class Fold : public Promise {
public:
    void observe(const sim::Step& step) final {
        note_loss(step);
        JudgedKinds::show(static_cast<Self&>(*this), step);
    }
    /// The same for who knows its kind.
    template <sim::Payload P>
    void observe_as(const sim::Step& step, const P& what) {
        if constexpr (sim::contains(losses, P::kind)) note_loss(step);
        show(static_cast<Self&>(*this), step, what);
    }

private:
    friend Self;

    Fold(const PromiseCard& card, const Terms& terms) : Promise(completed(card), terms) {}

    static PromiseCard completed(PromiseCard card) {
        card.observes = JudgedKinds::heeded_by<Self>;
        return card;
    }
};

}  // namespace redeliver::properties
