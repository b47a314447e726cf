#include "properties/chat/one_run_per_intention.h"

#include <fmt/format.h>

namespace redeliver::properties {

namespace {

constexpr PromiseCard one_run_per_intention_card = {
    .name = "one_run_per_intention",
    .sentence = "One message makes one accepted run, however often it is submitted.",
    .broken_by = "a second row for one message"};

}  // namespace

OneRunPerIntention::OneRunPerIntention(const Terms& terms)
    : Fold(one_run_per_intention_card, terms) {}

void OneRunPerIntention::on(const sim::Step& step, const model::Submitted&) {
    if (++intentions_[model::intention_of(step.subject)].submissions > 1) matters();
}

void OneRunPerIntention::on(const sim::Step& step, const model::Accepted& accepted) {
    Intention& intention = intentions_[accepted.intention];
    if (++intention.runs == 1) {
        intention.first = step.subject;
        return;
    }
    // The message now has a second row (a run). If a server lost the first run, that is the correct
    // recovery. A story with `expect.excuse` ignores violations about lost runs, so attribute the
    // violation to the first run in that case.
    const bool is_cure = is_excused(intention.first);
    breach(step, is_cure ? intention.first : step.subject, [&] {
        return fmt::format("was accepted for the same message as {}", run_text(intention.first));
    });
}

}  // namespace redeliver::properties
