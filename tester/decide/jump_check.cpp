#include "tester/decide/jump_check.h"

#include <algorithm>

#include <fmt/format.h>

namespace redeliver::tester {

std::string JumpCheck::note() const {
    if (!is_done() || !limit_) return {};
    return fmt::format(
        "the clock skips at most {} s of polls at a time, because after longer jumps {}; that "
        "makes "
        "trials slower, and a shorter --horizon speeds them up",
        std::chrono::ceil<std::chrono::seconds>(*limit_).count(), suspects_.begin()->second.text);
}

bool JumpCheck::needs_new_watch(const Symptoms& seen, bool is_complete) {
    const auto is_seen = [&](const auto& suspect) { return seen.contains(suspect.first); };
    switch (stage_) {
    case Stage::unlimited:
        if (!is_complete) return false;
        suspects_ = seen;
        std::erase_if(suspects_, [](const auto& each) { return !each.second.is_suspect; });
        if (suspects_.empty()) break;
        stage_ = Stage::control;
        limit_ = timing::harmless_jump;
        return true;
    case Stage::control:
        std::erase_if(suspects_, is_seen);
        if (suspects_.empty()) {
            limit_.reset();
            break;
        }
        if (!is_complete) return false;
        stage_ = Stage::moderate;
        limit_ = timing::moderate_jump;
        return true;
    case Stage::moderate:
        if (std::ranges::any_of(suspects_, is_seen)) {
            stage_ = Stage::done;
            limit_ = timing::harmless_jump;
            return true;
        }
        if (!is_complete) return false;
        break;
    case Stage::done: break;
    }
    stage_ = Stage::done;
    return false;
}

}  // namespace redeliver::tester
