#include "reports/steps/repeats.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <tuple>

#include "model/actor_steps.h"
#include "model/step_info.h"
#include "model/subjects.h"
#include "reports/steps/handler_lines.h"
#include "reports/steps/step_causes.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using model::Recording;
using sim::Step;
using sim::StepNumber;
using Access = Recording::Remark::Access;

constexpr std::size_t fewest_to_fold = 3;

/// Removes digits, such as process numbers and times. Keeps those of a value, as in `counter=2`.
std::string without_counters(const std::string& text) {
    std::string rest;
    bool is_value = false;
    for (const char each : text) {
        is_value = each == '=' || (is_value && each != ' ');
        if (is_value || std::isdigit(static_cast<unsigned char>(each)) == 0) rest += each;
    }
    return rest;
}

/// Two steps are repeats of each other if their Identity is equal.
struct Identity {
    sim::StepKind kind = 0;
    sim::Subject message = sim::Subject::none;
    const model::HandlerLine* line = nullptr;
    std::string words;
    std::vector<sim::Subject> found = {};

    bool operator<(const Identity& other) const {
        return std::tie(kind, message, line, words, found) <
               std::tie(other.kind, other.message, other.line, other.words, other.found);
    }
};

Identity identity_of(const Recording& recording, const Step& step) {
    const model::StepContext context{recording, step};
    const model::Line line = context.line();
    const model::StepInfo& info = info_of(recording, step);
    // Deliveries and starts of work are worded differently when repeated, so ignore their details.
    const bool has_varying_words =
        info.meaning == model::Meaning::delivered || step.kind == model::WorkStarted::kind;
    Identity identity{
        .kind = step.kind,
        .line = line_of(recording, step),
        .words = without_counters(has_varying_words ? line.who + line.what : context.sentence())};
    // A crash has no message of its own, so take the message from its cause.
    const Step* const cause = recording.find(step.cause);
    if (const sim::Subject owner = recording.owner_of(step); model::is_run(owner))
        identity.message = owner;
    else if (step.as<sim::Crashed>() != nullptr && cause != nullptr &&
             model::is_run(cause->subject))
        identity.message = cause->subject;
    if (const auto remark = recording.remarks.find(step.number);
        remark != recording.remarks.end()) {
        identity.words += remark->second.finding;
        identity.found = remark->second.found;
    }
    return identity;
}

std::vector<ChainLink> fold(const Recording& recording, const std::set<StepNumber>& steps,
                            const std::set<StepNumber>& kept_apart) {
    std::vector<ChainLink> chain;
    std::map<Identity, std::vector<StepNumber>> alike;
    for (const StepNumber number : steps)
        if (kept_apart.contains(number))
            chain.push_back({number});
        else
            alike[identity_of(recording, *recording.find(number))].push_back(number);
    for (const auto& [identity, numbers] : alike)
        if (numbers.size() >= fewest_to_fold)
            chain.push_back({numbers.front(), {numbers.begin() + 1, numbers.end()}});
        else
            for (const StepNumber number : numbers) chain.push_back({number});
    std::ranges::sort(chain, {}, [&](const ChainLink& link) {
        return std::pair(executed_at(recording, *recording.find(link.step)).number, link.step);
    });
    return chain;
}

/// The write that determined what this step reads, or `no_step` if none is found.
StepNumber write_behind(const Recording& recording, const Step& read) {
    const StepNumber execution = executed_at(recording, read).number;
    const auto own = recording.remarks.find(read.number);
    if (execution == read.number || own == recording.remarks.end()) return sim::no_step;
    if (own->second.depends_on != sim::no_step) return own->second.depends_on;
    const auto reply =
        read.as<sim::Arrived>() != nullptr ? own : recording.remarks.find(read.cause);
    if (reply == recording.remarks.end()) return sim::no_step;
    for (const Step* step = recording.find(execution); step != nullptr;
         step = recording.find(step->previous))
        if (const auto remark = recording.remarks.find(step->number);
            remark != recording.remarks.end() && remark->second.table == reply->second.table &&
            (remark->second.access == Access::committed_write ||
             remark->second.access == Access::removal))
            return step->number;
    return sim::no_step;
}

}  // namespace

std::vector<ChainLink> fold_repeats(const Recording& recording, const std::set<StepNumber>& steps,
                                    std::set<StepNumber> kept_apart) {
    while (true) {
        std::vector<ChainLink> chain = fold(recording, steps, kept_apart);
        std::set<StepNumber> hidden;
        for (const ChainLink& link : chain) hidden.insert(link.repeats.begin(), link.repeats.end());
        const std::size_t before = kept_apart.size();
        for (const ChainLink& link : chain)
            if (const StepNumber write = write_behind(recording, *recording.find(link.step));
                hidden.contains(write))
                kept_apart.insert(write);
        if (kept_apart.size() == before) return chain;
    }
}

}  // namespace redeliver::reports
