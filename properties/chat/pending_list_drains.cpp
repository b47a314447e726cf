#include "properties/chat/pending_list_drains.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard pending_list_drains_card = {
    .name = "pending_list_drains",
    .sentence = "Once the faults are over the pending list drains: at the end nothing is pending.",
    .about = PromiseCard::About::the_end,
    .broken_by = "a pending row at the end"};

}  // namespace

PendingListDrains::PendingListDrains(const Terms& terms)
    : Fold(pending_list_drains_card, terms), streams_(terms) {}

void PendingListDrains::settle() {
    if (streams_->pending_rows() == 0) return;
    streams_->for_each_run([this](sim::Subject run) {
        if (!streams_->is_pending(run)) return;
        const auto count = streams_->delivery_count(run);
        owed(run, fmt::format("is on the pending list after {} {}", count,
                              count == 1 ? "delivery" : "deliveries"));
    });
}

}  // namespace redeliver::properties
