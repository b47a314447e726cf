#include "reports/tester/window_words.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/text/words.h"

namespace redeliver::reports {
namespace {

using tester::Damage;
using tester::Harm;
using tester::Promise;
using tester::Shape;
using tester::Window;

/// Wrong values mostly follow from other damage, which says more.
Promise leading_kind(const Damage& damage) {
    const auto other = std::ranges::find_if(
        damage, [](const Harm& each) { return each.kind != Promise::none_different; });
    return other == damage.end() ? Promise::none_different : other->kind;
}

/// `the mail, POST /hook and the writes to orders and stock`
std::string places_text(const Damage& damage, Promise kind) {
    constexpr std::size_t most_places = 3;
    std::vector<std::string> places;
    for (const Harm& harm : damage)
        if (harm.kind == kind && !std::ranges::contains(places, harm.place))
            places.push_back(harm.place);
    std::vector<std::string> parts;
    bool has_write = false;
    for (const std::string& place : places | std::views::take(most_places)) {
        // A list or a topic is not lost as a whole.
        const bool is_container = place.ends_with('\'') && !place.starts_with("the calls ");
        const bool is_whole =
            tester::holds_calls(place) || (place.starts_with("the ") && !is_container);
        if (place == "mail" || tester::detail_of(place))
            parts.push_back("the " + place);
        else if (tester::holds_messages(place))
            parts.push_back("the message to " + place);
        else if (is_whole || kind == Promise::none_different || std::exchange(has_write, true))
            parts.push_back(place);
        else
            parts.push_back("writes to " + place);
    }
    if (places.size() > most_places)
        parts.push_back(fmt::format("{} more", places.size() - most_places));
    const std::string last = parts.back();
    parts.pop_back();
    return parts.empty() ? last : fmt::format("{} and {}", fmt::join(parts, ", "), last);
}

std::string harm_clause(const Damage& damage) {
    const Promise kind = leading_kind(damage);
    const std::string places = places_text(damage, kind);
    const std::string& who = std::ranges::find(damage, kind, &Harm::kind)->place;
    switch (kind) {
    case Promise::none_lost: return places + " can be lost";
    case Promise::none_half_done: return "a failed request can lack " + places;
    case Promise::none_twice: return places + " can be repeated";
    case Promise::none_different: return places + " can differ from the baseline";
    case Promise::none_stuck:
        return places.starts_with("writes") ? "a job in " + who + " can stay unfinished"
                                            : places + " can stay unfinished";
    case Promise::none_late: return places + " can be late";
    case Promise::none_taken: return "a message can be taken from a worker that still works on it";
    case Promise::none_overtaken: return "a message can take effect after a later one";
    case Promise::all_at_work: return who + " exits";
    case Promise::none_deaf: return who + " stops taking work";
    default: return "a --check can fail";
    }
}

std::string service_name(const Window& window) {
    return window.course && !window.course->service.empty() ? window.course->service : "the worker";
}

/// Those of a race may be reads.
std::pair<std::string, std::string> bounds_of(const Window& window) {
    const std::set<std::uint32_t> holds = window.steps();
    if (window.lane.kind != Window::Lane::Kind::overlaps || holds.empty())
        return {window.after(), window.before()};
    const std::vector<tester::CourseStep>& steps = window.course->steps;
    return {window.read ? steps[*window.read].name : std::string(tester::start_name),
            steps[*holds.rbegin()].name};
}

std::string stretch_text(const Window& window) {
    const auto [after, before] = bounds_of(window);
    if (after == tester::start_name)
        return before == tester::end_name ? "during its work" : "before " + before;
    return "after " + after + (before == tester::end_name ? "" : " and before " + before);
}

/// Whether the window and both of its bounds are effects on one database. A request and its job
/// cannot share a transaction.
bool fits_one_transaction(const Window& window) {
    if (!window.course || window.first == 0 || window.last >= window.course->effects.size() ||
        window.course->effects[window.first - 1].is_job !=
            window.course->effects[window.last].is_job)
        return false;
    constexpr std::array<std::string_view, 4> databases = {"PostgreSQL", "MySQL", "MongoDB",
                                                           "Redis"};
    const auto server_at = [&](std::uint32_t position) {
        return window.course->steps[window.course->effects[position].steps.back()].server;
    };
    return std::ranges::contains(databases, server_at(window.last)) &&
           std::ranges::all_of(
               std::views::iota(window.first - 1, window.last),
               [&](auto position) { return server_at(position) == server_at(window.last); }) &&
           !std::ranges::contains(window.damage, tester::the_work, &Harm::place);
}

/// Whether the effects before the window's last bound write all that is damaged.
bool writes_all_of(const Window& window, const Damage& damage) {
    const tester::Course& course = *window.course;
    auto steps =
        std::span(course.effects).subspan(window.first - 1, window.last - window.first + 1) |
        std::views::transform(&tester::Effect::steps) | std::views::join;
    return std::ranges::all_of(damage, [&](const Harm& harm) {
        return std::ranges::any_of(
            steps, [&](std::uint32_t step) { return course.steps[step].touches(harm.place); });
    });
}

std::string error_clause(const Window& window) {
    constexpr std::size_t most_steps = 2;
    std::vector<const tester::CourseStep*> steps;
    for (const std::uint32_t index : window.steps())
        if (const tester::CourseStep& step = window.course->steps[index];
            !std::ranges::contains(steps, step.name, &tester::CourseStep::name))
            steps.push_back(&step);
    // The first one opens the window. Of the others, a call or a mail fails most often.
    std::ranges::stable_sort(steps | std::views::drop(1), {}, [](const tester::CourseStep* each) {
        return std::pair(each->server != "HTTP" && each->server != "SMTP", !each->is_effect);
    });
    const bool is_only_reply = std::ranges::all_of(window.trials, [](const tester::Tried& each) {
        return each.site.family == tester::FaultFamily::lost_reply;
    });
    const auto names =
        steps | std::views::take(most_steps) | std::views::transform(&tester::CourseStep::name);
    const bool has_more = steps.size() > most_steps;
    return fmt::format("{} gets {} {}{}", service_name(window),
                       is_only_reply ? "no reply to" : "an error at",
                       fmt::join(names, has_more ? ", " : " or "),
                       has_more ? " or " + counted(steps.size() - most_steps, "other step") : "");
}

std::string overlap_clause(const Window& window) {
    const auto [after, before] = bounds_of(window);
    if (after == tester::start_name)
        return fmt::format("another request overtakes {} in {}", before, service_name(window));
    return fmt::format("another request runs while {} is between {} and {}", service_name(window),
                       after, before);
}

}  // namespace

std::string fault_clause(const Window& window, const std::string& fault) {
    using Kind = Window::Lane::Kind;
    std::string text;
    switch (window.lane.kind) {
    case Kind::kills:
        text = fmt::format("{} stops {}", service_name(window), stretch_text(window));
        break;
    case Kind::errors: text = error_clause(window); break;
    case Kind::overlaps: text = overlap_clause(window); break;
    default: return fault;
    }
    if (window.course && window.course->error)
        text = fmt::format("{} fails, and {}", window.course->error->at.command, text);
    const bool was_retried = std::ranges::any_of(window.trials, &tester::Tried::was_retried);
    return text + (was_retried ? ", and the failed request is retried" : "");
}

std::string window_title(const Window& window, const Damage& damage, const std::string& fault) {
    return fmt::format("{} if {}", harm_clause(damage), fault_clause(window, fault));
}

std::string requirement_of(const Window& window, const Damage& damage) {
    const Promise kind = leading_kind(damage);
    std::optional<Shape> shape;
    for (const tester::Tried& tried : window.trials)
        for (const tester::Breach& breach : tried.breaches)
            if (const auto own = shape_of(breach.site, kind); own && (!shape || own < shape))
                shape = own;
    if (!shape) return {};
    const std::string places = places_text(damage, kind);
    const auto [after, before] = bounds_of(window);
    if (shape == Shape::stall)
        return fmt::format(
            "The process must recover, and the work must be finished{} or be kept "
            "where it can be run again.",
            kind == Promise::none_late ? " in time" : "");
    const bool is_stop = window.lane.kind == Window::Lane::Kind::kills;
    if (shape == Shape::gap && is_stop && fits_one_transaction(window))
        return fmt::format(
            "{} must be committed together with {}, or something durable must say that the rest is "
            "due, and be acted on.",
            after, before);
    if (shape == Shape::gap)
        return fmt::format(
            "{}, something durable must still say that the rest is due, and something must act on "
            "it.",
            after == tester::start_name   ? "Once the work is accepted"
            : after == tester::error_name ? "After the error"
                                          : fmt::format("Once {} is done", after));
    if (shape == Shape::race)
        return after == tester::start_name || before == tester::end_name
                   ? "Nothing may get in between a check and the work, or the work must find out "
                     "whether the check still holds."
                   : fmt::format(
                         "Nothing may get in between {0} and {1}, or the second must check "
                         "that the first still holds.",
                         after, before);
    if (kind != Promise::none_twice)
        return "After the error, the work must be tried again, and what came before must be safe "
               "to repeat. Work that keeps failing must be kept where it can be run again.";
    const bool has_partner =
        is_stop && fits_one_transaction(window) && writes_all_of(window, damage);
    return fmt::format(
        "It must be safe to repeat {}{}.", places,
        has_partner ? fmt::format(", or {} must be committed together with {}", after, before)
                    : "");
}

std::string damage_list(const Damage& damage) {
    std::vector<std::pair<Promise, std::vector<std::string>>> kinds;
    for (const Harm& harm : damage) {
        auto own = std::ranges::find(kinds, harm.kind, &decltype(kinds)::value_type::first);
        if (own == kinds.end()) own = kinds.insert(own, {harm.kind, {}});
        if (harm.place != tester::the_work && !std::ranges::contains(own->second, harm.place))
            own->second.push_back(harm.place);
    }
    std::string text;
    for (const auto& [kind, places] : kinds)
        text += fmt::format("{}{}{}{}", text.empty() ? "" : "; ", info_of(kind).breach,
                            places.empty() ? "" : " ", fmt::join(places, ", "));
    return text;
}

std::vector<std::string> shape_names(const std::vector<Window>& windows) {
    std::vector<std::string> names;
    const auto add = [&](Shape shape) {
        if (!std::ranges::contains(names, info_of(shape).name))
            names.emplace_back(info_of(shape).name);
    };
    for (const Window& window : windows) {
        if (const std::optional<Shape> first = window.shape()) add(*first);
        for (const Shape shape : window.shapes()) add(shape);
    }
    return names;
}

}  // namespace redeliver::reports
