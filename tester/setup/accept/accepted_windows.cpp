#include "tester/setup/accept/accepted_windows.h"

#include <algorithm>
#include <array>
#include <functional>
#include <iomanip>
#include <sstream>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "sim/ascii.h"
#include "tester/setup/accept/accept_line.h"

namespace redeliver::tester {
namespace {

constexpr std::array<std::pair<std::string_view, std::string AcceptedWindow::*>, 4> single_names = {
    {{"in", &AcceptedWindow::service},
     {"after", &AcceptedWindow::after},
     {"before", &AcceptedWindow::before},
     {"of", &AcceptedWindow::operation}}};

std::string in_quotes(const std::string& name) {
    return (std::ostringstream() << std::quoted(on_one_line(name))).str();
}

bool is_same_name(const std::string& written, const std::string& name) {
    return written == name || written == on_one_line(name);
}

/// A bound that the course no longer has covers nothing, so changed code is looked at again.
bool is_between(const AcceptedWindow& window, const FaultSite& site) {
    if (!site.course || !is_same_name(window.service, site.course->service)) return false;
    bool is_after = false;
    bool is_before = false;
    for (std::uint32_t i = 0; i <= site.course->effects.size(); ++i) {
        if (i <= site.position || site.out_of_order.contains(i - 1))
            is_after |= is_same_name(window.after, site.course->name_before(i));
        if (i >= site.position || site.out_of_order.contains(i))
            is_before |= is_same_name(window.before, site.course->name_after(i));
    }
    return is_after && is_before;
}

/// Reads the words and the quoted names of one line.
class WindowReader {
public:
    WindowReader(std::string_view line, const scenarios::Place& place)
        : rest_(line), window_{.place = place} {}

    AcceptedWindow read() && {
        while (!rest_.empty() && !rest_.starts_with('#')) read_word();
        if (window_.shapes.empty() || window_.damage.empty() || window_.after.empty() ||
            window_.before.empty())
            throw scenarios::BadInput(
                window_.place,
                R"(found an incomplete window, expected a shape, a damage and two bounds, as in )"
                R"('window  repeat  TWICE "mail"  after "send mail"  before "XACK"')");
        return std::move(window_);
    }

private:
    void read_word() {
        for (const ShapeInfo& info : every_shape())
            if (take_words(rest_, info.name)) {
                window_.shapes.insert(info.shape);
                return;
            }
        for (const auto& [word, member] : single_names)
            if (take_words(rest_, word)) {
                window_.*member = name();
                return;
            }
        if (take_words(rest_, "with"))
            return read_names(
                [&](std::string each) { window_.companions.insert(std::move(each)); });
        std::string_view after_label = rest_;
        const auto label = std::ranges::find_if(every_promise(), [&](const auto& each) {
            return take_words(after_label, each.breach);
        });
        if (label == every_promise().end())
            refuse("a shape such as gap, a damage such as LOST, or in, after, before, with or of");
        rest_ = after_label;
        read_names(
            [&](std::string each) { window_.damage.emplace(label->promise, std::move(each)); });
    }

    void read_names(const std::function<void(std::string)>& keep) {
        keep(name());
        while (rest_.starts_with('"')) keep(name());
    }

    std::string name() {
        std::istringstream text{std::string(rest_)};
        std::string found;
        if (!rest_.starts_with('"') || !(text >> std::quoted(found)))
            refuse("a name in double quotes");
        rest_ = sim::trimmed(rest_.substr(static_cast<std::size_t>(text.tellg())));
        return on_one_line(found);
    }

    [[noreturn]] void refuse(std::string_view expected) const {
        throw scenarios::BadInput(
            window_.place,
            fmt::format("found '{}', expected {}", scenarios::printable(rest_, 80), expected));
    }

    std::string_view rest_;
    AcceptedWindow window_;
};

}  // namespace

void AcceptedWindow::add(const Harm& harm) {
    if (!lists(harm)) damage.emplace(harm.kind, harm.name());
}

bool AcceptedWindow::lists(const Harm& harm) const {
    return std::ranges::any_of(damage, [&](const auto& each) {
        const auto& [kind, name] = each;
        // A wrong mail or call has reached somebody, which is other harm than a missing one.
        const bool comes_with_it = harm.kind == Promise::none_different && is_about_data(kind) &&
                                   harm.rank != Harm::Rank::sent;
        return (kind == harm.kind || comes_with_it) &&
               (is_same_name(name, harm.name()) || is_same_name(name, harm.place));
    });
}

bool AcceptedWindow::covers(const Breach& breach, const Harm& harm) const {
    const auto is_there = [&](const std::string& written) {
        return std::ranges::any_of(breach.companions, std::bind_front(is_same_name, written));
    };
    if (!is_same_name(operation, breach.operation) || !lists(harm) ||
        !std::ranges::all_of(companions, is_there))
        return false;
    // A wrong value has no shape, and comes with the lost or repeated work that has one.
    const std::optional<Shape> shape = shape_of(breach.site, harm.kind);
    if (shape ? !shapes.contains(*shape)
              : std::ranges::none_of(shapes, std::bind_front(can_give, breach.site.family)))
        return false;
    const bool is_at_any_time = service.empty() && after == start_name && before == end_name;
    return (shape == Shape::stall && is_at_any_time) || is_between(*this, breach.site);
}

std::string AcceptedWindow::text() const {
    std::string text = "window ";
    for (const Shape shape : shapes) text += fmt::format(" {}", info_of(shape).name);
    std::optional<Promise> label;
    for (const auto& [kind, name] : damage) {
        if (std::exchange(label, kind) != kind) text += fmt::format("  {}", info_of(kind).breach);
        text += " " + in_quotes(name);
    }
    for (const std::string& each : companions)
        text += (each == *companions.begin() ? "  with " : " ") + in_quotes(each);
    for (const auto& [word, member] : single_names)
        if (!(this->*member).empty())
            text += fmt::format("  {} {}", word, in_quotes(this->*member));
    return text + "\n";
}

bool AcceptedWindows::read(std::string_view line, const scenarios::Place& place) {
    if (!take_words(line, "window")) return false;
    add(WindowReader(line, place).read());
    return true;
}

Damage AcceptedWindows::open_damage(const Breach& breach) const {
    Damage open = breach.damage;
    std::set<std::string> unknown = breach.companions;
    for (const AcceptedWindow& window : all_)
        for (const Harm& harm : breach.damage) {
            if (!window.covers(breach, harm)) continue;
            open.erase(harm);
            for (const std::string& written : window.companions)
                std::erase_if(unknown, std::bind_front(is_same_name, written));
        }
    return unknown.empty() ? open : breach.damage;
}

bool AcceptedWindows::have_damage_of(const Breach& breach) const {
    return !breach.damage.empty() && std::ranges::all_of(breach.damage, [&](const Harm& harm) {
        return std::ranges::any_of(all_, [&](const AcceptedWindow& each) {
            return is_same_name(each.operation, breach.operation) && each.lists(harm);
        });
    });
}

std::set<std::string> AcceptedWindows::unmatched(
    const std::vector<std::pair<Breach, TrialPlan>>& seen) const {
    std::set<std::string> names;
    for (const AcceptedWindow& window : all_) {
        const auto matches = [&](const auto& each) {
            return std::ranges::any_of(each.first.damage, [&](const Harm& harm) {
                return window.covers(each.first, harm);
            });
        };
        if (std::ranges::none_of(seen, matches))
            names.insert(fmt::format("the window in line {}", window.place.line));
    }
    return names;
}

std::string AcceptedWindows::text() const {
    std::string text;
    for (const AcceptedWindow& window : all_) text += window.text();
    return text;
}

}  // namespace redeliver::tester
