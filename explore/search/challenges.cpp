#include "explore/search/challenges.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

#include "explore/trial/judgement.h"

namespace redeliver::explore {

namespace {

/// The time between two messages that are sent together. It keeps their order.
constexpr Duration moment = 1ms;

bool is_healthy(const Message& message) { return message.content == model::Content::healthy; }

/// Adds a message just after the last one of the session that has the most.
std::optional<Challenge> with_one_more(std::vector<Message> messages) {
    std::map<std::uint32_t, std::size_t> sizes;
    const Message* last = nullptr;
    std::size_t most = 0;
    for (const Message& each : messages)
        if (is_healthy(each) && ++sizes[each.session] >= most) {
            most = sizes[each.session];
            last = &each;
        }
    if (last == nullptr) return {};
    messages.push_back({.number = std::ranges::max(messages, {}, &Message::number).number + 1,
                        .user = last->user,
                        .session = last->session,
                        .at = last->at + moment});
    return Challenge{std::move(messages), "one more message"};
}

/// Sends the first message that has a predecessor in its session just after that one.
std::optional<Challenge> with_a_close_pair(std::vector<Message> messages) {
    std::map<std::uint32_t, sim::Instant> first;
    for (Message& each : messages) {
        if (!is_healthy(each)) continue;
        const auto [earlier, is_new] = first.try_emplace(each.session, each.at);
        if (is_new) continue;
        each.at = earlier->second + moment;
        return Challenge{std::move(messages), "two messages of a session sent together"};
    }
    return {};
}

}  // namespace

std::optional<Challenge> find_challenge(const Scenario& story, const BaseTrial& base) {
    std::vector<std::size_t> untested;
    for (std::size_t index = 0; index < base.result().verdicts.size(); ++index)
        if (const auto& [name, verdict] = base.result().verdicts[index];
            !verdict.is_a_test() && expected_of(story, name) != Expected::nothing)
            untested.push_back(index);
    if (untested.empty()) return {};

    std::vector<Message> messages = base.messages();
    std::ranges::stable_sort(messages, {}, &Message::at);
    // The promises of other systems may count on the messages that their authors have written.
    const bool is_pipeline = !outline_of(story).handler_steps.empty();
    TrialRunner runner;
    std::optional<Challenge> best;
    std::size_t most = 0;
    for (auto each :
         {is_pipeline ? with_one_more(messages) : std::nullopt, with_a_close_pair(messages)}) {
        if (!each) continue;
        std::ranges::stable_sort(each->messages, {}, &Message::at);
        const TrialResult result =
            runner.run(base.scenario(), {.messages = each->messages, .faults = {}}, base.seed(),
                       Level::verdicts);
        std::vector<std::string_view> tested;
        for (const std::size_t index : untested)
            if (result.verdicts[index].verdict.is_a_test())
                tested.push_back(result.verdicts[index].name);
        if (tested.size() <= most) continue;
        most = tested.size();
        each->says += fmt::format(", to test {}", fmt::join(tested, " and "));
        best = std::move(each);
    }
    return best;
}

}  // namespace redeliver::explore
