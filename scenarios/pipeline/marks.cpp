// The steps `mark` and `unmark`, which set and delete a Redis key. Designs use such a mark as a
// lock or to filter duplicates.

#include <fmt/format.h>

#include "scenarios/pipeline/interpreter.h"

namespace redeliver::pipeline {

namespace {

/// Sends the Redis command for a `mark` or `unmark`. The result is true if it set or deleted the
/// key.
Outcome<bool> send_mark(RedisClient& redis, const Step& step, const std::string& key,
                        const std::string& owner) {
    using enum RedisClient::Unlock;
    if (step.verb == Verb::mark)
        return step.is_for_session ? redis.lock(key, owner, step.after)
                                   : redis.set_if_absent(key, "1", step.after);
    return step.is_for_session ? redis.unlock(key, owner, step.checks_owner ? if_owned : always)
                               : redis.del(key);
}

}  // namespace

Interpreter::Outcome Interpreter::run_mark(const Step& step, std::uint32_t child) {
    if (!redis_) redis_.emplace(system_.redis->client());
    std::string owner = system_.name_of(message_);
    if (child > 0) owner += ':' + std::to_string(child);
    const std::string key =
        step.name + ':' +
        (step.is_for_session ? fmt::format("session-{}", system_.key_of(message_)) : owner);
    // Forget the mark before sending `unmark`, because another handler can set it again before the
    // reply arrives.
    auto released = system_.held_marks.extract(step.verb == Verb::unmark ? key : "");
    const auto answer = send_mark(*redis_, step, key, owner);
    if (!answer.arrived()) return {answer.refused() ? Result::refused : Result::no_answer};
    if (step.verb == Verb::unmark) {
        if (!answer.value()) {
            system_.held_marks.insert(std::move(released));
            note_finding(step.checks_owner ? "finds no mark of its own" : "finds no mark");
        } else if (model::Recording::Remark* const remark = system_.last_remark(message_)) {
            note_result(step, "deletes the mark");
            const sim::Step* const set =
                released ? system_.system_context().annotated()->find(released.mapped()) : nullptr;
            if (set != nullptr && set->subject != message_) {
                remark->depends_on = set->number;
                remark->text = " of " + system_.name_of(set->subject);
            }
        }
        return {};
    }
    if (answer.value()) {
        note_new_mark(step, key);
        return {};
    }
    if (step.is_for_session)
        note_finding("finds that the mark of its session is set already");
    else
        note_duplicate(step);
    if (const auto held = system_.held_marks.find(key); held != system_.held_marks.end())
        system_.last_remark(message_)->depends_on = held->second;
    return {.branch = &step.if_exists};
}

void Interpreter::note_new_mark(const Step& step, const std::string& key) {
    if (system_.system_context().annotated() == nullptr) return;
    const sim::StepNumber reply = system_.world().recorder().last_about(message_).number;
    const auto earlier = system_.held_marks.find(key);
    if (earlier != system_.held_marks.end()) {
        const sim::Instant set_at = system_.system_context().annotated()->find(earlier->second)->at;
        note_finding(system_.world().now() - set_at >= step.after
                         ? "sets the mark, because the earlier one has expired"
                         : "sets the mark, because the earlier one is gone",
                     earlier->second);
    } else if (step.is_for_session) {
        note_finding("sets the mark");
    } else {
        note_result(step, "sets the mark");
    }
    system_.held_marks.insert_or_assign(key, reply);
}

}  // namespace redeliver::pipeline
