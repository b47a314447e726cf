#include "model/recording.h"

#include <algorithm>

#include "model/subjects.h"

namespace redeliver::model {

std::string_view Recording::text(sim::Name name) const {
    const auto index = static_cast<std::size_t>(name);
    return index < names.size() ? std::string_view{names[index]} : std::string_view{};
}

std::string_view Recording::text(sim::NodeId node) const {
    const auto index = static_cast<std::size_t>(node);
    return index < nodes.size() ? std::string_view{nodes[index]} : "the world";
}

std::string Recording::text(sim::Subject subject) const {
    if (subject == sim::Subject::none) return {};
    if (sim::series_of(subject) == sim::node_series)
        return std::string{text(sim::NodeId{static_cast<std::uint16_t>(sim::number_of(subject))})};
    return sim::subject_text(series, subject).value_or("");
}

Role Recording::role(sim::NodeId node) const {
    const auto index = static_cast<std::size_t>(node);
    return index < roles.size() ? roles[index] : Role::nobody;
}

const PartInfo* Recording::part(sim::NodeId node) const {
    const auto index = static_cast<std::size_t>(node);
    return index < parts.size() ? parts[index] : nullptr;
}

sim::NodeId Recording::first(Role wanted) const {
    const auto found = std::ranges::find(roles, wanted);
    return found == roles.end() ? sim::NodeId::none
                                : sim::NodeId{static_cast<std::uint16_t>(found - roles.begin())};
}

sim::Subject Recording::message_of(sim::Subject subject) const {
    const std::size_t which = sim::series_of(subject) - sim::first_free_series;
    const bool is_another_id =
        is_run(subject) && which < series.size() && !series[which].suffix.empty();
    return is_another_id ? intention_of(subject) : subject;
}

const sim::Step* Recording::find(sim::StepNumber number) const {
    if (number == sim::no_step || number > steps.size()) return nullptr;
    return &steps[number - 1];
}

sim::Subject Recording::owner_of(const sim::Step& step) const {
    const auto remark = remarks.find(step.number);
    const bool is_known = remark != remarks.end() && remark->second.handles != sim::Subject::none;
    return is_known ? remark->second.handles : step.subject;
}

}  // namespace redeliver::model
