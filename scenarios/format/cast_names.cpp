#include "scenarios/format/cast_names.h"

#include <algorithm>

#include "model/subjects.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios::json {

namespace {

Vocabulary servers_of(const Scenario& scenario) {
    std::vector<std::string> servers;
    for (Member& member : system_of(scenario).members(scenario))
        if (model::is_server(member.role)) servers.push_back(std::move(member.name));
    return {"server", std::move(servers)};
}

Vocabulary operations_of(const Scenario& scenario) {
    std::vector<std::string> texts = system_of(scenario).operations(scenario);
    texts.erase(texts.begin());  // Drop the placeholder `none`, which is not a real operation.
    return {"operation", std::move(texts)};
}

Vocabulary with(const Vocabulary& nodes, const std::vector<std::string>& more) {
    std::vector<std::string> all = nodes.words();
    all.insert(all.end(), more.begin(), more.end());
    return {"node", std::move(all)};
}

}  // namespace

FaultTargetNames::FaultTargetNames(const Scenario& scenario, std::uint64_t last_message)
    : kind_(scenario.kind),
      members_(system_of(scenario).members(scenario)),
      selectors_(system_of(scenario).selectors(scenario)),
      nodes_("node", node_names(scenario)),
      targets_(with(nodes_, selectors_)),
      far_ends_(with(nodes_, {std::string(sim::all_other_nodes)})),
      servers_(servers_of(scenario)),
      operations_(operations_of(scenario)),
      handler_steps_(outline_of(scenario).handler_steps),
      last_message_(last_message) {}

void FaultTargetNames::add_absent(const std::vector<std::string>& nodes) {
    if (nodes.empty()) return;
    std::vector<std::string> all = nodes_.words();
    std::ranges::copy_if(nodes, std::back_inserter(all),
                         [&](const std::string& node) { return !nodes_.contains(node); });
    nodes_ = Vocabulary("node", std::move(all));
    targets_ = with(nodes_, selectors_);
    far_ends_ = with(nodes_, {std::string(sim::all_other_nodes)});
}

const model::OrderInfo* FaultTargetNames::orders_of(std::string_view target) const {
    const bool is_selector = std::ranges::count(selectors_, target) > 0;
    // A node that a setting has removed, such as `worker-3`, accepts the same admin commands as the
    // remaining nodes with its prefix.
    const auto stem = [](std::string_view node) { return node.substr(0, node.rfind('-')); };
    for (const Member& member : members_)
        if (member.name == target) return member.orders;
    for (const Member& member : members_)
        if (member.orders != nullptr &&
            (is_selector ? member.role == Role::broker : stem(member.name) == stem(target)))
            return member.orders;
    return nullptr;
}

bool FaultTargetNames::is_subject(std::string_view text) const {
    if (kind_ != nullptr || nodes_.contains(text)) return true;
    const auto subject = sim::parse_subject(model::run_series(), text);
    return subject && sim::number_of(*subject) <= last_message_;
}

}  // namespace redeliver::scenarios::json
