#pragma once

#include "properties/chat/heeding.h"
#include "properties/checking/promise.h"

namespace redeliver::properties {

/// Base class of the chat system's promises. `Self` defines an overload `on(step, payload)` for
/// each kind of step that it observes. When a server loses data, the loss is recorded before `on`
/// is called, so that a story with `expect.excuse` can ignore a violation that the loss causes.
template <class Self>
class Fold : public Promise {
public:
    void observe(const sim::Step& step) final {
        note_loss(step);
        JudgedKinds::show(static_cast<Self&>(*this), step);
    }
    /// Like `observe`, for a caller that knows the kind of the step at compile time.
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
