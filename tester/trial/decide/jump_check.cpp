#include "tester/trial/decide/jump_check.h"

#include <algorithm>

#include <fmt/format.h>

namespace redeliver::tester {

std::string JumpCheck::note() const {
    if (!is_done() || !limit_) return {};
    return fmt::format(
        "the clock skips at most {} s of polls at a time, because after longer jumps {}; that "
        "makes trials slower, and a shorter --horizon speeds them up",
        std::chrono::ceil<std::chrono::seconds>(*limit_).count(), provoked_);
}

bool JumpCheck::needs_new_watch(const Symptoms& seen, bool is_complete) {
    if (is_done()) return false;
    if (stage_ == Stage::unlimited) {
        if (!is_complete) return false;
        suspects_ = seen;
        std::erase_if(suspects_, [](const auto& each) { return !each.second.is_suspect; });
        stage_ = suspects_.empty() ? Stage::done : Stage::moderate;
        if (!is_done()) limit_ = timing::moderate_jump;
        return !is_done();
    }

    const auto is_gone = [&](const auto& suspect) { return !seen.contains(suspect.first); };
    const auto gone = std::ranges::find_if(suspects_, is_gone);
    const bool has_helped = gone != suspects_.end();
    if (has_helped && !is_complete) return false;
    if (has_helped) provoked_ = gone->second.text;
    std::erase_if(suspects_, is_gone);
    if (stage_ == Stage::moderate && !suspects_.empty()) {
        stage_ = Stage::control;
        limit_ = timing::harmless_jump;
        return true;
    }
    stage_ = Stage::done;
    if (!has_helped)
        limit_ = provoked_.empty() ? std::nullopt : std::optional(timing::moderate_jump);
    return false;
}

}  // namespace redeliver::tester
