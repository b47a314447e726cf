#pragma once

#include <span>
#include <string>
#include <vector>

#include "properties/checking/property.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// What a story can expect of a system: promises, rare paths and totals.
class SystemPromises {
public:
    virtual ~SystemPromises() = default;

    virtual const std::vector<properties::PromiseInfo>& promises() const = 0;
    /// Like `promises`, but the descriptions contain the limits that this story sets.
    virtual const std::vector<properties::PromiseInfo>& promises_in(const Scenario&) const {
        return promises();
    }
    /// The promises that must hold if a story lists none.
    virtual const std::vector<std::string>& default_promises() const = 0;
    virtual std::span<const properties::RarePathInfo> rare_paths() const = 0;
    /// The names that are valid in `expect.totals`.
    virtual std::vector<std::string> totals() const = 0;
    /// The names of totals that are valid in `expect.checks`. Empty if the system supports no
    /// checks.
    virtual std::vector<std::string> check_totals() const { return {}; }
};

}  // namespace redeliver::scenarios
