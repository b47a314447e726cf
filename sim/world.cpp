#include "sim/world.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/stack_overflow.h"

namespace redeliver::sim {

World::World(Configuration configuration, StackPool& stacks)
    : operations_(std::move(configuration.operations)),
      series_(std::move(configuration.series)),
      choices_(configuration.seed),
      subjects_(operations_.size()),
      recorder_(subjects_),
      network_(*this, configuration.network),
      loop_(*this, configuration.budget),
      fast_path_(loop_),
      injector_(*this, std::move(configuration.absent)),
      processes_(*this, stacks) {
    ensure(operations_.size() <= 256, "a world has at most 256 kinds of operation");
    ensure(series_.size() <= max_series - first_free_series + 1, "a world has at most 30 series");
    name_stack_overflows();
    loop_.update_horizon();
    for (std::size_t which = 0; which < series_.size(); ++which)
        if (series_[which].written == Series::Written::by_text)
            text_series_ = first_free_series + static_cast<std::uint32_t>(which);
}

void World::stop() {
    recorder_.fall_silent();
    fast_path_.allow_until(0);
    for (const auto& node : nodes_) {
        processes_.close_idle(*node);
        // The trial has its result, and this may run in a destructor, so a failure is not thrown.
        std::ignore = processes_.kill_all(*node);
    }
}

NodeId World::add_node(NodeSpec spec) {
    ensure(!find_node(spec.name), "no two nodes have one name");
    ensure(nodes_.size() < static_cast<std::size_t>(NodeId::none), "nodes fit 16 bits");
    const NodeId id{static_cast<std::uint16_t>(nodes_.size())};
    Node& node = *nodes_.emplace_back(std::make_unique<Node>());
    node.id = id;
    node.processes.reserve(4);
    node.key = SubjectKey{text_hash(spec.draws_as.empty() ? spec.name : spec.draws_as)};
    recorder_.include(text_hash(spec.name));
    node.spec = std::move(spec);
    loop_.schedule(make_event(now(), EventKind::boot, id));
    return id;
}

void World::boot(NodeId id) {
    cause_ = at(id).trouble;
    if (at(id).spec.boot) at(id).spec.boot(*this, id);
}

std::optional<NodeId> World::find_node(std::string_view name) const {
    for (std::size_t index = 0; index < nodes_.size(); ++index)
        if (nodes_[index]->spec.name == name) return NodeId{static_cast<std::uint16_t>(index)};
    return {};
}

void World::add_selector(std::string name, std::function<NodeId()> select) {
    injector_.resolver().add_selector(std::move(name), std::move(select));
}

std::uint32_t World::add_series(std::string prefix) {
    const auto series = static_cast<std::uint32_t>(first_free_series + series_.size());
    ensure(series <= max_series, "a world has at most 30 series");
    series_.push_back({.prefix = std::move(prefix)});
    return series;
}

OperationKind World::operation(std::string_view name) {
    auto found = std::ranges::find(operations_, name);
    if (found == operations_.end()) {
        ensure(operations_.size() < 256, "a world has at most 256 kinds of operation");
        found = operations_.emplace(operations_.end(), name);
        subjects_.widen(operations_.size());
    }
    return static_cast<OperationKind>(found - operations_.begin());
}

Subject World::subject(std::string_view text) {
    ensure(text_series_ != 0, "subjects are written by text in worlds that have a series for them");
    if (const auto known = subjects_by_text_.find(text); known != subjects_by_text_.end())
        return known->second;
    // A name such as `order-6` belongs to a numbered series, and must not get a second subject.
    for (std::uint32_t which = text_series_ + 1; which - first_free_series < series().size();
         ++which)
        if (const auto number = number_in(series()[which - first_free_series], text))
            return subject_of(which, number);
    std::vector<std::string>& texts = series_[text_series_ - first_free_series].texts;
    ensure(texts.size() < max_subject_number,
           "a world has at most 134 million subjects with texts");
    texts.push_back(readable_key(text));
    const Subject subject = subject_of(text_series_, static_cast<std::uint32_t>(texts.size()));
    subjects_by_text_.emplace(text, subject);
    recorder_.include(text_hash(text));
    injector_.table().introduce(texts.back(), subject);
    return subject;
}

void World::preallocate() {
    subjects_.last_step(Subject::none);
    for (const auto& node : nodes_) subjects_.last_step(subject_of(node->id));
    processes_.reserve(nodes_.size());
}

void World::reseed(std::uint64_t seed) {
    choices_ = Choices(seed);
    network_.draw_anew();
}

void World::branch(std::uint64_t seed) {
    injector_.table().lapse();
    if (Scheduler* const scheduler = loop_.scheduler()) scheduler->lapse();
    reseed(seed);
}

Duration World::drift_so_far(const NodeSpec& spec) const {
    const std::int64_t scaled = now().time_since_epoch().count() * spec.clock_drift_ppm;
    return Duration{scaled >= 0 ? scaled / 1'000'000 : -((999'999 - scaled) / 1'000'000)};
}

Instant World::instant_with_drift(const NodeSpec& spec, Duration shown) {
    const std::int64_t rate = 1'000'000 + spec.clock_drift_ppm;
    // The division is split so that nothing overflows. It rounds up, so a timer never rings early.
    const std::int64_t whole = shown.count() / rate;
    const std::int64_t rest = (shown.count() % rate * 1'000'000 + rate - 1) / rate;
    return Instant{Duration{whole * 1'000'000 + rest}};
}

// Texts are numbered in the order of their first use, which changes when a plan is shrunk.
SubjectKey World::key_of_text(Subject subject) const {
    return SubjectKey{text_hash(text(subject))};
}

std::string World::text(Subject subject) const {
    if (subject == Subject::none) return {};
    if (series_of(subject) == node_series) return nodes_[number_of(subject)]->spec.name;
    auto written = subject_text(series_, subject);
    ensure(written.has_value(), "every subject belongs to a series of the world");
    return *std::move(written);
}

Name World::intern(std::string_view text) {
    const std::size_t known = names_.size();
    const Name name = names_.intern(text);
    if (names_.size() != known) recorder_.include(text_hash(text));
    return name;
}

}  // namespace redeliver::sim
