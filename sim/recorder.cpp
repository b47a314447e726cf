#include "sim/recorder.h"

#include <bit>

namespace redeliver::sim {

void Recorder::add_sink(StepSink& sink, KindMask kinds) {
    std::size_t count = 0;
    for (const std::uint64_t word : kinds.words)
        count += static_cast<std::size_t>(std::popcount(word));
    Subscription* fresh = by_sink_.emplace_back(count, Subscription{&sink}).data();
    for (std::size_t word = 0; word < kinds.words.size(); ++word) {
        for (std::uint64_t left = kinds.words[word]; left != 0; left &= left - 1) {
            Subscription** end =
                &by_kind_[word * 64 + static_cast<std::size_t>(std::countr_zero(left))];
            while (*end != nullptr) end = &(*end)->next;
            *end = fresh++;
        }
    }
}

bool Recorder::prepare(Subject subject) {
    if (last_allowed_ == no_step) return false;
    ensure(last_ < last_allowed_, "a trial has fewer than 2^32 steps");
    subjects_.last_step(subject);
    return true;
}

void Recorder::append(const Step& step) {
    if (!prepare(step.subject)) return;
    auto words = std::bit_cast<StepWords>(step);
    complete(words, step.at, step.cause, step.subject, words[3]);
    if (by_kind_[step.kind] != nullptr) show(words, step.kind);
}

void Recorder::show_to_all(const Subscription* first, const Step& step) {
    for (const Subscription* each = first; each != nullptr; each = each->next)
        each->sink->observe(step);
}

}  // namespace redeliver::sim
