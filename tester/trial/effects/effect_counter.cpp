#include "tester/trial/effects/effect_counter.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/durations.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/messages/statements.h"
#include "tester/trial/effects/increments.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

std::regex compile_pattern(const std::string& pattern) {
    auto syntax = std::regex::ECMAScript;
#ifdef __GLIBCXX__
    // Without backtracking, no pattern can hang the run or overflow the stack.
    syntax |= std::regex_constants::__polynomial;
#endif
    try {
        return std::regex(pattern, syntax);
    } catch (const std::regex_error& error) {
        throw NotTestable(fmt::format(
            "--effects-output: found '{}', expected a regular expression such as '^charged ' ({})",
            pattern, error.what()));
    }
}

std::vector<std::string> lines_of(std::string_view text) {
    std::vector<std::string> lines;
    while (!text.empty()) {
        const auto end = std::min(text.find('\n'), text.size());
        lines.emplace_back(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return lines;
}

std::vector<MessageTemplate> templates_of(const Setup& setup) {
    std::vector<MessageTemplate> templates = {MessageTemplate(setup.message, setup.key)};
    for (const std::string& input : setup.inputs) templates.push_back(input_template(input));
    return templates;
}

}  // namespace

EffectCounter::EffectCounter(Setup setup, std::optional<ShellCommand> command,
                             std::vector<model::Server*> servers)
    : setup_(std::move(setup)),
      command_(std::move(command)),
      servers_(std::move(servers)),
      counter_(templates_of(setup_)) {
    if (setup_.effects_output) pattern_ = compile_pattern(*setup_.effects_output);
    if (setup_.effects_in) setup_.effects_in = without_path_ids(*setup_.effects_in);
    // Questions and --ignore write the same keys as `Redis paid:*`.
    if (constexpr std::string_view redis = "Redis ";
        setup_.effects_in && setup_.effects_in->starts_with(redis))
        setup_.effects_in = replaced(setup_.effects_in->substr(redis.size()), "*", "{}");
    if (!command_ && !pattern_ && !setup_.compares_data()) increments_ = Increments::in(servers_);
}

std::string EffectCounter::existing_effects(const std::function<void()>& attend) {
    if (!command_) return {};
    Record ignored;
    count(ignored, attend);
    constexpr int not_found = 127;
    // A worker may create its tables when it starts. If it does not, the baseline says so.
    static const std::regex missing_table(R"(relation "[^"]*" does not exist)");
    const std::string& errors = last_printed_.errors;
    const std::string first_error = errors.substr(0, std::min(errors.find('\n'), std::size_t{500}));
    if (is_query(*setup_.effects) && last_printed_.exit_code != 0 &&
        !std::regex_search(first_error, missing_table))
        throw NotTestable(
            last_printed_.exit_code == not_found
                ? "--effects: a query needs psql, which is in Debian's package postgresql-client"
                : "--effects: " + first_error);
    for (std::string& line : lines_of(last_printed_.text)) old_lines_.insert(std::move(line));
    return last_printed_.text;
}

void EffectCounter::copy_choice(const EffectCounter& other) {
    std::vector<model::Server*> own = std::move(servers_);
    std::optional<ShellCommand> own_command = std::move(command_);
    *this = other;
    command_ = std::move(own_command);
    servers_ = std::move(own);
    if (increments_) increments_ = Increments::in(servers_);
}

void EffectCounter::next_trial() {
    if (increments_) increments_->clear();
    keys_.clear();
    expected_.clear();
    inputs_.clear();
    output_lines_.clear();
    expired_.clear();
    last_value_.next_trial();
}

void EffectCounter::add_message(std::string key, bool is_expected, std::size_t input) {
    keys_.push_back(std::move(key));
    if (!is_expected) return;
    expected_.insert(static_cast<std::uint32_t>(keys_.size()));
    inputs_[input].insert(static_cast<std::uint32_t>(keys_.size()));
}

void EffectCounter::add_output_line(std::string_view line) {
    constexpr std::size_t max_lines = 100'000;
    constexpr std::size_t longest_searched = 4096;
    if (output_lines_.size() > max_lines)
        throw NotTestable(fmt::format(
            "--effects-output matched more than {} lines in one trial, which is the limit",
            max_lines));
    const std::string plain = without_colours(line);
    if (tally_lines({plain}, keys_).effects.empty()) return;
    const std::string searched = plain.substr(0, longest_searched);
    std::smatch match;
    if (!std::regex_search(searched, match, *pattern_)) return;
    // A group that holds a key says which of several keys in the line is meant.
    for (std::size_t group = 1; group < match.size(); ++group)
        if (!tally_lines({match.str(group)}, keys_).effects.empty())
            return output_lines_.push_back(match.str(group));
    output_lines_.push_back(plain);
}

void EffectCounter::run_command(const std::function<void()>& attend) {
    if (!command_) return;
    const auto start = std::chrono::steady_clock::now();
    last_printed_ = run_shell(*command_, std::max(setup_.patience, timing::count_timeout), attend);
    is_slow_ = std::chrono::steady_clock::now() - start > timing::slow_count;
}

std::optional<double> EffectCounter::present_total() {
    if (command_) return only_number_in(last_printed_.text);
    for (model::Server* const server : servers_)
        for (const model::Place& place : server->places())
            if (place.name == setup_.effects_in) return sum_of(place);
    return {};
}

void EffectCounter::read_total(const std::function<void()>& attend) {
    if (!total_) return;
    run_command(attend);
    total_->begin(present_total().value_or(0));
}

std::string EffectCounter::count_total(Record& record) {
    SharedTotal& total = total_.value();
    total.set(present_total().value_or(0));
    // The trial may have published further messages, to wake a worker or to see if it is deaf.
    Group others;
    for (const Step& step : record.steps)
        if (step.message > 0 && !expected_.contains(step.message)) others.insert(step.message);
    const std::optional<std::uint32_t> additions = total.additions();
    record.effects.clear();
    if (additions > others.size() && !expected_.empty())
        record.effects[*expected_.begin()] = *additions - static_cast<std::uint32_t>(others.size());
    if (additions) return {};
    return fmt::format("the total has grown by {}, which is no multiple of the baseline's {}",
                       total.growth(), total.amount().value());
}

void EffectCounter::check_total(const Record& baseline) const {
    if (!total_ || !is_chosen_ || baseline.ending == Record::Ending::undecided ||
        expected_.empty() || baseline.effects == Effects{{*expected_.begin(), 1}})
        return;
    throw NotTestable(fmt::format(
        "without any fault, {} grew by {} for one message and by {} for another: give all messages "
        "the same amount with --message, or name an effect that shows their keys",
        source(), total_->amount().value(), total_->growth()));
}

std::string EffectCounter::count(Record& record, const std::function<void()>& attend) {
    run_command(attend);
    return count_again(record);
}

std::string EffectCounter::count_again(Record& record) {
    if (total_) return count_total(record);
    if (!command_ && !pattern_) {
        const Tallies tallies = tally_places();
        fill_in(tallies, is_chosen_ ? chosen_ : candidates(tallies), record);
        follow_last_value(record);
        return {};
    }
    Tally tally = tally_lines(command_ ? new_lines() : output_lines_, keys_);
    record.effects = std::move(tally.effects);
    record.order = std::move(*tally.order);
    follow_last_value(record);
    // Commands such as grep also fail, silently, when there is nothing to print.
    if (!is_chosen_ || last_printed_.exit_code == 0 || last_printed_.errors.empty()) return {};
    return "the --effects command failed: " + lines_of(last_printed_.errors).front();
}

void EffectCounter::follow_last_value(Record& record) {
    if (!needs_every_count() || pattern_) return;
    Effects shown = command_ ? record.effects : Effects();
    for (model::Server* const server : command_ ? std::vector<model::Server*>() : servers_)
        for (const auto& [place, values] : values_named_after(shared_word_, server->places())) {
            Effects own = tally_lines(values, keys_).effects;
            if (!is_chosen_ && !own.empty()) overwritten_.insert(place);
            if (overwritten_.contains(place)) shown.merge(own);
        }
    last_value_.note(shown, expected_);
    if (!overwrites_) return;
    if (chosen_.empty()) {
        for (const std::uint32_t message : expected_) shown[message] = 1;
        record.effects = shown;
    }
    last_value_.check(expected_, record);
}

/// A table may have many old rows. Lines that were there before the first trial name no new key.
std::vector<std::string> EffectCounter::new_lines() const {
    std::vector<std::string> lines = lines_of(last_printed_.text);
    std::erase_if(lines, [&](const std::string& line) { return old_lines_.contains(line); });
    return lines;
}

Tallies EffectCounter::tally_places() {
    Tallies tallies;
    for (model::Server* const server : servers_) {
        const std::vector<model::Place>& places = server->places();
        counter_.count(places, keys_, tallies, increments_.get());
        for (const model::Place& place : places)
            if (place.is_internal) queues_.insert(masked(place.name));
        if (expected_.size() != 1 || !setup_.effects_in) continue;
        // With a single message, calls that show no key can only be about that message.
        for (const model::Place& place : places) {
            const EffectPlace name = {EffectPlace::Kind::call, place_name(place.name)};
            if (place.kind == model::Place::Kind::calls && is_named_by_user(name.name) &&
                !tallies.contains(name))
                tallies[name].effects[*expected_.begin()] =
                    static_cast<std::uint32_t>(place.items.size());
        }
    }
    for (const auto& [place, effects] : expired_)
        for (const auto& [message, times] : effects) tallies[place].effects[message] += times;
    return tallies;
}

void EffectCounter::keep_expiring(const std::function<void()>& skip) {
    if (!setup_.effects_in || !may_expire_) return skip();
    const Tallies before = tally_places();
    skip();
    Tallies after = tally_places();
    for (const auto& [place, tally] : before)
        for (const auto& [message, times] : tally.effects)
            if (const std::uint32_t now = after[place].effects[message];
                tally.expires && now < times)
                expired_[place][message] += times - now;
}

void EffectCounter::fill_in(const Tallies& tallies, const Places& places, Record& record) {
    record.effects.clear();
    record.effects_by_place.clear();
    record.order.clear();
    shows_order_ = false;
    for (const EffectPlace& place : places) {
        Tally tally = tallies.contains(place) ? tallies.at(place) : Tally();
        if (const auto unit = units_.find(place); unit != units_.end())
            for (auto& [message, times] : tally.effects)
                times = unit->second == 0 ? 1 : std::max(times / unit->second, 1U);
        for (const auto& [message, times] : tally.effects)
            record.effects[message] = std::max(record.effects[message], times);
        for (const auto& [input, messages] : inputs_)
            if (optional_.contains({place, input}))
                for (const std::uint32_t message : messages) tally.effects.emplace(message, 1);
        if (places.size() > 1) record.effects_by_place[text(place)] = tally.effects;
        if (tally.order && !std::exchange(shows_order_, true)) record.order = *tally.order;
    }
}

}  // namespace redeliver::tester
