#include "sim/fault_table.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"

namespace redeliver::sim {

Duration length_of(const What& what) {
    return std::visit(
        [](const auto& fault) {
            if constexpr (requires { fault.lasts; })
                return fault.lasts;
            else if constexpr (requires { fault.restart_after; })
                return fault.restart_after;
            else
                return Duration{};
        },
        what);
}

bool names_node(const Fault& fault, std::string_view node) {
    if (fault.target == node) return true;
    const auto* const step = std::get_if<AtStep>(&fault.when);
    if (step != nullptr && (step->subject == node || step->node == node)) return true;
    const auto* const partition = std::get_if<Partition>(&fault.what);
    return partition != nullptr && partition->to == node;
}

void FaultTable::add(Armed fault) {
    ensure(fault.number == armed_.size(), "faults are armed in the order of their plan");
    if (fault.at) {
        ++timed_left_;
    } else {
        addresses_ |= bit_of(fault.address);
    }
    armed_.push_back(std::move(fault));
}

void FaultTable::replace_last(const Armed& fault) {
    ensure(!fault.at && !armed_.back().at && !armed_.back().is_spent,
           "only a fault that waits for its step is replaced, and by another such");
    armed_.pop_back();
    add(fault);
}

bool FaultTable::has_fault_at(const Address& address) const {
    return std::ranges::any_of(
        armed_, [&](const Armed& fault) { return fault.address == address && !fault.is_spent; });
}

FaultTable::Armed* FaultTable::search(const Address& address, NodeId performer, Point point) {
    for (Armed& fault : armed_) {
        if (fault.is_spent || fault.at || fault.point != point) continue;
        if (fault.address != address) continue;
        if (fault.performer != NodeId::none && fault.performer != performer) continue;
        fault.is_spent = fault.has_fired = true;
        return &fault;
    }
    return nullptr;
}

void FaultTable::introduce(std::string_view text, Subject subject) {
    for (Armed& fault : armed_) {
        if (fault.awaited.empty() || fault.awaited != text) continue;
        fault.address.subject = subject;
        addresses_ |= bit_of(fault.address);
    }
}

void FaultTable::redirect_drops(const Address& from, const Address& to) {
    for (Armed& fault : armed_) {
        if (fault.address != from || !std::holds_alternative<Drop>(fault.what)) continue;
        fault.address = to;
        addresses_ |= bit_of(to);
    }
}

bool FaultTable::fire(std::size_t index) {
    Armed& fault = armed_[index];
    if (fault.is_spent) return false;
    ensure(fault.at.has_value(), "only faults at an instant are fired by the clock");
    fault.is_spent = fault.has_fired = true;
    --timed_left_;
    return true;
}

std::uint32_t FaultTable::lapse() {
    std::uint32_t lapsed = 0;
    for (Armed& fault : armed_) {
        if (fault.is_spent) continue;
        fault.is_spent = true;
        ++lapsed;
    }
    addresses_ = 0;
    timed_left_ = 0;
    return lapsed;
}

std::vector<std::uint32_t> FaultTable::inert() const {
    std::vector<std::uint32_t> numbers;
    for (const Armed& fault : armed_)
        if (!fault.has_fired) numbers.push_back(fault.number);
    return numbers;
}

std::vector<std::uint32_t> FaultTable::effective() const {
    std::vector<std::uint32_t> numbers;
    for (const Armed& fault : armed_)
        if (fault.had_effect) numbers.push_back(fault.number);
    return numbers;
}

}  // namespace redeliver::sim
