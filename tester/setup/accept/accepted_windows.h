#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "tester/evidence/shapes.h"

namespace redeliver::tester {

/// One line of an accept file:
///
///     window  gap error  LOST "mail"  in "relay"  after "UPDATE alarms"  before "send mail"
///
/// It covers that damage under any fault of those shapes between the two effects.
struct AcceptedWindow {
    std::set<Shape> shapes = {};
    /// Each with a `Harm::name`.
    std::set<std::pair<Promise, std::string>> damage = {};
    std::string service = {};
    std::string after = {};
    std::string before = {};
    /// A trial must have them all, because its damage may be much worse without them.
    std::set<std::string> companions = {};
    /// Empty if the test has only one.
    std::string operation = {};
    /// Where a file has it.
    scenarios::Place place = {};

    void add(const Harm& harm);
    /// Whether it names this harm, or a worse one in the same place.
    bool lists(const Harm& harm) const;
    bool covers(const Breach& breach, const Harm& harm) const;
    std::string text() const;
};

class AcceptedWindows {
public:
    /// Returns false if the line is no window. Throws scenarios::BadInput.
    bool read(std::string_view line, const scenarios::Place& place);
    void add(AcceptedWindow window) { all_.push_back(std::move(window)); }

    /// The damage of a located violation that no window covers.
    Damage open_damage(const Breach& breach) const;
    /// Whether the windows of its operation have all of its damage, wherever they lie.
    bool have_damage_of(const Breach& breach) const;
    std::size_t size() const { return all_.size(); }
    /// Names the windows that have none of these trials.
    std::set<std::string> unmatched(const std::vector<std::pair<Breach, TrialPlan>>& seen) const;
    std::string text() const;

private:
    std::vector<AcceptedWindow> all_;
};

}  // namespace redeliver::tester
