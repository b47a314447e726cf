// The repairs that rewrite the steps of handlers.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "scenarios/json/parse.h"
#include "scenarios/pipeline/reading.h"
#include "scenarios/pipeline/repairs.h"
#include "scenarios/pipeline/step_lists.h"

namespace redeliver::pipeline {

namespace {

using json::text_value;

/// Whether the branch does nothing but report success.
bool only_answers(const std::optional<Steps>& branch) {
    return branch && !branch->empty() && is_answer(branch->back()) &&
           (branch->size() == 1 || (branch->size() == 2 && branch->front().verb == Verb::rollback));
}

WrittenSteps inbox_guard(WrittenSteps if_exists) {
    return guarded(text_value(fmt::format("insert {}", inbox_table)), std::move(if_exists));
}

/// Removes the step's branches whose name starts with `key`. Returns the step as a string, such as
/// `"publish orders"`, if no options remain.
json::Value without_error_branches(json::Value step, std::string_view key = "on_") {
    std::erase_if(step.children,
                  [&](const json::Value& each) { return each.key.starts_with(key); });
    if (step.children.size() == 1 && step.children.front().kind == json::Value::Kind::boolean)
        return text_value(step.children.front().key);
    if (step.children.size() == 1 && step.children.front().kind == json::Value::Kind::text)
        return text_value(step.children.front().key + " " + step.children.front().text);
    return step;
}

/// Removes the error branches that only report success. `of_work` selects either the `work` steps
/// or all other steps. Returns nullopt if there is no such branch.
std::optional<WrittenSteps> without_false_success(const StepList& list, bool of_work) {
    std::optional<WrittenSteps> changed;
    for (std::size_t at = 0; at < list.steps.size(); ++at) {
        const Step& step = list.steps[at];
        for (const auto& [key, branch] : {std::pair{"on_error", &step.errors.on_error},
                                          {"on_no_answer", &step.errors.on_no_answer}}) {
            if ((step.verb == Verb::work) != of_work || !only_answers(*branch)) continue;
            if (!changed) changed = list.written;
            (*changed)[at] = without_error_branches((*changed)[at], key);
        }
    }
    return changed;
}

template <class Wanted>
std::size_t count_steps(const Design& design, const Wanted& is_wanted) {
    std::size_t count = 0;
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) { count += is_wanted(step) ? 1 : 0; });
    return count;
}

/// Proposes repairs for one list of steps. A position equal to `end_`, the number of steps, means
/// "not found".
class StepRepairs {
public:
    StepRepairs(const Design& design, const StepList& list, std::vector<scenarios::Redesign>& all)
        : design_(design),
          list_(list),
          handler_(list.handler),
          steps_(list.steps),
          written_(list.written),
          end_(written_.size()),
          all_(all) {}

    void acknowledge_last() {
        // A poller acknowledges by deleting or updating its row. With `if_missing`, that step
        // claims the row instead, and must not move.
        const std::size_t at = find([&](const Step& step) {
            return is_answer(step) || (step.name == handler_.poll.table && !has_branch(step) &&
                                       (step.verb == Verb::remove || step.verb == Verb::update));
        });
        if (at + 1 >= end_ || (!is_answer(steps_[at]) && find(Verb::begin) < at)) return;
        WrittenSteps later = part(at + 1, end_);
        end_all_with(later, written_[at]);
        add(part(0, at) + later, steps_[at].verb == Verb::ack
                                     ? "acknowledge last"
                                     : fmt::format("do '{}' last", words_of(steps_[at])));
    }

    /// Repairs a handler that reads a row and deletes it at the end: a missing row then means that
    /// the work is done, so the handler should ack. Acknowledging before the delete is not enough,
    /// because a second copy of the message can still arrive.
    void accept_deleted_row() {
        if (end_ < 3 || steps_.back().verb != Verb::ack) return;
        const Step& last = steps_[end_ - 2];
        // Skip tables that a promise is about. There the delete may be a compensation, which must
        // wait for the row to appear.
        const bool is_promised = std::ranges::any_of(design_.promises, [&](const Promise& each) {
            return each.effect.name == last.name || each.other.name == last.name;
        });
        if (last.verb != Verb::remove || is_promised || !last.where.empty()) return;
        const std::size_t at = find([&](const Step& step) {
            return step.verb == Verb::read && step.name == last.name && step.where.empty() &&
                   step.if_missing && !only_answers(step.if_missing);
        });
        if (at + 3 >= end_ || list_.is_in_transaction(at)) return;
        WrittenSteps changed = written_;
        set_option(changed[at], "if_missing", json::list_value(one_step("ack")));
        add(changed, fmt::format("acknowledge a message whose row in {} is gone, because '{}' "
                                 "comes only after its work",
                                 last.name, words_of(last)));
        all_.back().drops_messages = true;
    }

    /// Removes error branches that ack after failed `work`. This is separate from report_failures,
    /// because such an ack may drop an invalid message on purpose.
    void retry_failed_work() {
        if (handler_.trigger != Trigger::queue) return;
        if (const auto changed = without_false_success(list_, true))
            add(*changed, "try failed work again, and do not drop its message");
    }

    /// Stops the handler from reporting success after a failure. One repair covers all its
    /// branches.
    void report_failures() {
        if (!list_.is_main()) return;
        scenarios::Redesign repair{
            rewrite_lists(design_, handler_,
                          [](const StepList& each) { return without_false_success(each, false); }),
            "do not report success after a failure in " + handler_.name};
        const WrittenSteps failure =
            handler_.trigger == Trigger::queue ? one_step("nack") : WrittenSteps{};
        if (only_answers(handler_.errors.on_error))
            repair.settings.push_back(steps_setting(handler_, failure, "on_error"));
        if (only_answers(handler_.errors.on_no_answer))
            repair.settings.push_back(steps_setting(handler_, failure, "on_no_answer"));
        if (!repair.settings.empty()) all_.push_back(std::move(repair));
    }

    /// Retries later instead of acknowledging when a lock is taken. The lock's holder may have
    /// crashed, so a taken lock does not prove that the work is done.
    void wait_for_lock() {
        const std::size_t at = find([](const Step& step) {
            return step.verb == Verb::mark && only_answers(step.if_exists);
        });
        if (at == end_ || handler_.trigger != Trigger::queue) return;
        if (find([&](const Step& step) {
                return step.verb == Verb::unmark && step.name == steps_[at].name;
            }) < end_)
            add(part(0, at) + guarded(written_[at], one_step("pause 5s") + one_step("nack")) +
                    part(at + 1, end_),
                "try again later if the lock is taken");
    }

    /// Moves `unmark` to the front, for designs in which senders skip their message while a mark
    /// says that one is already queued. A change made after the handler has read its data needs a
    /// new message, so the mark must be deleted before the work.
    void unmark_first() {
        if (handler_.trigger != Trigger::queue || !list_.is_main()) return;
        const std::size_t at = find(Verb::unmark);
        if (at == 0 || at == end_) return;
        const auto takes_it = [&](const Step& step) {
            return step.verb == Verb::mark && step.name == steps_[at].name;
        };
        const auto skips_a_message = [&](const Step& step) {
            return takes_it(step) && step.is_for_session && only_answers(step.if_exists);
        };
        if (find(takes_it) < end_ || count_steps(design_, skips_a_message) == 0) return;
        add(part(at, at + 1) + part(0, at) + part(at + 1, end_),
            fmt::format("do '{}' first, before the work", words_of(steps_[at])));
    }

    void one_transaction() {
        const std::size_t first = find(is_write);
        if (first == end_ || find(Verb::begin) < end_) return;
        const std::size_t last = end_of_transaction(first + 1, has_branch(steps_[first]));
        std::vector<std::string> inside;
        bool leaves_some = false;
        for (std::size_t at = first; at < end_; ++at) {
            if (is_write(steps_[at]) && at < last)
                inside.push_back("'" + words_of(steps_[at]) + "'");
            leaves_some |= is_write(steps_[at]) && at >= last;
        }
        if (last > first + 1 && (inside.size() > 1 || !leaves_some))
            add(part(0, first) + begun_at(first) + part(first + 1, last) + one_step("commit") +
                    part(last, end_),
                leaves_some ? fmt::format("make {} one transaction", fmt::join(inside, " and "))
                            : "make the writes one transaction");
    }

    void inbox() {
        if (handler_.trigger == Trigger::rows || uses_inbox()) return;
        const std::string says =
            fmt::format("add an inbox: a row in {}, in the transaction of the writes", inbox_table);
        const std::size_t mark = find([&](const Step& step) { return is_duplicate_filter(step); });
        const std::size_t begin = find(Verb::begin);
        const std::size_t first = begin < end_  ? begin + 1
                                  : mark < end_ ? mark + 1
                                                : find(is_write);
        // An update whose condition fails has changed nothing, so its branch can roll back.
        const bool is_conditional = begin == end_ && first < end_ && is_write(steps_[first]) &&
                                    design_.tables[steps_[first].target].is_keyed;
        const std::size_t last =
            begin < end_ ? find(Verb::commit)
                         : end_of_transaction(is_conditional ? first + 1 : first, mark < end_);
        if (last <= first) return;
        WrittenSteps writes = part(first, last);
        if (is_conditional) writes.front() = rolling_back(writes.front());
        // A duplicate still runs the later steps, because a crash may have come before them.
        const WrittenSteps rest = part(begin < end_ ? last + 1 : last, end_);
        const std::size_t start = begin < end_ ? begin : first;
        // The inbox can replace a mark only if its transaction covers all steps that the mark
        // guarded.
        const bool replaces = mark + 1 == start && rest.size() == 1;
        if (mark < end_ && !replaces) return;
        add(part(0, replaces ? mark : start) +
                (begin < end_ ? part(begin, first) : one_step("begin")) +
                inbox_guard(one_step("rollback") + rest) + writes +
                (begin < end_ ? part(last, last + 1) : one_step("commit")) + rest,
            replaces ? says + ", in place of the mark" : says);
    }

    /// Replaces a deduplication mark with idempotency keys, because a crash after the mark makes
    /// the next attempt skip the work. Applies only if every step after the mark is safe to repeat.
    void keys_in_place_of_mark() {
        const std::size_t mark = find([&](const Step& step) { return is_duplicate_filter(step); });
        WrittenSteps changed = written_;
        bool has_call = false;
        for (std::size_t at = mark + 1; at < end_; ++at) {
            if (!can_be_repeated_with_key(steps_[at])) return;
            if (steps_[at].verb != Verb::call) continue;
            set_option(changed[at], "key", text_value("message"));
            has_call = true;
        }
        if (has_call)
            add(part(0, mark) + slice(changed, mark + 1, end_),
                "send the message's id as an idempotency key, in place of the mark " +
                    steps_[mark].name);
    }

    void outbox() {
        if (handler_.trigger == Trigger::rows) return;
        for (std::size_t at = 0; at < end_; ++at) {
            const Step& publish = steps_[at];
            if (publish.verb != Verb::publish ||
                (has_error_branch(publish) && !only_answers(publish.errors.on_error)))
                continue;
            const std::string table = free_name(design_, "outbox");
            WrittenSteps row = one_step("insert " + table);
            json::Value sent = without_error_branches(written_[at]);
            if (publish.children > 0) {
                set_option(row.front(), "children", json::number_value(publish.children));
                std::erase_if(sent.children,
                              [](const json::Value& each) { return each.key == "children"; });
            }
            const WrittenSteps changed = with_row_for(at, row);
            if (changed.empty()) continue;
            const WrittenSteps relay = {without_error_branches(sent),
                                        text_value("delete " + table)};
            all_.push_back(
                {{"tables." + table + "=plain",
                  fmt::format(
                      R"(handlers.{}={{"on":{{"rows":"{}"}},"rest_of_batch":"give_back","steps":{}}})",
                      free_name(design_, "relay"), table, setting_text(json::list_value(relay))),
                  list_setting(design_, list_, changed)},
                 fmt::format("use an outbox: {} writes the message for {} in its transaction, and "
                             "a relay publishes it",
                             list_.name, publish.name)});
        }
    }

    void record_before_acting() {
        const std::size_t at = find([&](const Step& step) {
            // Skip calls that can fail. After this repair, a retry skips the call, so the later
            // steps would run although the service returned an error.
            return step.verb == Verb::call &&
                   promises(design_, step.name, {Promise::Kind::at_most_once}) &&
                   !has_error_branch(step) &&
                   design_.services[step.target].performance.failures_per_million == 0;
        });
        if (at + 1 >= end_ || find(Verb::begin) < at || handler_.poll.locks) return;
        const std::string says = fmt::format(
            "record before acting; a failure can then skip the call to {}", steps_[at].name);
        const Step& next = steps_[at + 1];
        const bool is_record =
            next.verb == Verb::insert && (!has_branch(next) || only_answers(next.if_exists)) &&
            std::ranges::find(design_.tables, next.name, &Table::name)->is_unique;
        const WrittenSteps rest = part(at + (is_record ? 2 : 1), end_);
        if (is_record || !uses_inbox())
            add(part(0, at) + (is_record ? guarded(written_[at + 1], rest) : inbox_guard(rest)) +
                    part(at, at + 1) + rest,
                says);
    }

private:
    template <class Wanted>
    std::size_t find(const Wanted& is_wanted) const {
        return std::min(end_, static_cast<std::size_t>(std::ranges::find_if(steps_, is_wanted) -
                                                       steps_.begin()));
    }
    std::size_t find(Verb verb) const {
        return find([=](const Step& step) { return step.verb == verb; });
    }
    /// Whether any step or branch of the handler uses the inbox. A handler has only one inbox row
    /// per message, so a repair must not add a second use.
    bool uses_inbox() const {
        bool does = false;
        for_each_step(handler_, [&](const Step& step) { does |= step.name == inbox_table; });
        return does;
    }

    WrittenSteps part(std::size_t first, std::size_t last) const {
        return slice(written_, first, last);
    }

    void add(const WrittenSteps& changed, const std::string& says) {
        all_.push_back(
            {{list_setting(design_, list_, changed)}, fmt::format("in {}, {}", list_.name, says)});
    }

    static void end_all_with(WrittenSteps& steps, const json::Value& last) {
        for (json::Value& step : steps)
            for (json::Value& member : step.children)
                if (member.kind == json::Value::Kind::list) end_all_with(member.children, last);
        steps.push_back(last);
    }

    /// Whether the mark only filters duplicates. If another step sets or deletes the same mark, it
    /// serves as a lock or a join instead.
    bool is_duplicate_filter(const Step& mark) const {
        return mark.verb == Verb::mark && !mark.is_for_session && only_answers(mark.if_exists) &&
               count_steps(design_, [&](const Step& step) {
                   return step.name == mark.name &&
                          (step.verb == Verb::mark || step.verb == Verb::unmark);
               }) == 1;
    }

    bool can_be_repeated_with_key(const Step& step) const {
        if (has_error_branch(step) || (has_branch(step) && !only_answers(step.if_exists)))
            return false;
        if (step.verb == Verb::call) return design_.services[step.target].honours_keys;
        if (step.verb == Verb::insert) return design_.tables[step.target].is_unique;
        return step.verb == Verb::work || is_answer(step);
    }

    /// The position after the last step, from `first` on, that can be part of one transaction. A
    /// step with a branch cannot, because the branch would leave the earlier writes uncommitted.
    /// `is_guarded` says that duplicates skip these steps.
    std::size_t end_of_transaction(std::size_t first, bool is_guarded) const {
        std::size_t last = first;
        for (std::size_t at = first; at < end_; ++at) {
            const Step& step = steps_[at];
            // After a rollback, the retry repeats the call. Only an idempotency key makes that
            // harmless.
            const bool is_repeatable =
                step.verb == Verb::work ||
                (step.verb == Verb::call &&
                 (!is_guarded ||
                  (step.key == Key::message && design_.services[step.target].honours_keys)));
            if (has_branch(step) || has_error_branch(step) || !(is_write(step) || is_repeatable))
                break;
            if (is_write(step) || is_guarded) last = at + 1;
        }
        return last;
    }

    /// Returns `begin`, followed by the step at `at` with a `rollback` at the start of its
    /// branches.
    WrittenSteps begun_at(std::size_t at) const {
        return {text_value("begin"), rolling_back(written_[at])};
    }

    /// Returns the steps with the publish replaced by the outbox insert `row`, in one transaction
    /// with the neighboring writes. Empty if there are no such writes.
    WrittenSteps with_row_for(std::size_t publish, const WrittenSteps& row) const {
        const std::size_t begin = find(Verb::begin);
        const std::size_t commit = find(Verb::commit);
        const WrittenSteps after = part(publish + 1, end_);
        if (begin < publish && publish < commit) return part(0, publish) + row + after;
        if (commit + 1 == publish) return part(0, commit) + row + part(commit, publish) + after;
        if (begin < end_ && publish + 1 == begin)
            return part(0, publish) + part(begin, commit) + row + part(commit, end_);
        for (std::size_t first = 0; first < publish; ++first)
            if (is_write(steps_[first]) && end_of_transaction(first + 1, true) == publish)
                return part(0, first) + begun_at(first) + part(first + 1, publish) + row +
                       one_step("commit") + after;
        if (publish + 1 == end_ || !is_write(steps_[publish + 1])) return {};
        return part(0, publish) + begun_at(publish + 1) + row + one_step("commit") +
               part(publish + 2, end_);
    }

    const Design& design_;
    const StepList& list_;
    const Handler& handler_;
    const Steps& steps_;
    WrittenSteps written_;
    std::size_t end_;
    std::vector<scenarios::Redesign>& all_;
};

/// Replaces a one-time `mark` followed by a `publish` with an insert into a unique outbox table. As
/// with the mark, only one handler wins the insert. Unlike the mark, the row still shows after a
/// crash that the message must be sent.
void add_outbox_for_mark(const Design& design, const Step& mark, const Step& publish,
                         std::vector<scenarios::Redesign>& all) {
    const std::string table = free_name(design, mark.name);
    scenarios::Redesign repair{{"tables." + table + "=unique", ""},
                               fmt::format("use an outbox: a unique row takes the place of the "
                                           "mark {}, and a relay publishes it to {}",
                                           mark.name, publish.name)};
    for (const Handler& handler : design.handlers) {
        WrittenSteps steps = written_steps(design, handler);
        for (std::size_t at = 0; at + 1 < steps.size(); ++at) {
            if (words_of(handler.steps[at]) != words_of(mark) ||
                !only_answers(handler.steps[at].if_exists) ||
                words_of(handler.steps[at + 1]) != words_of(publish))
                continue;
            repair.settings[1] =
                fmt::format(R"(handlers.{0}={{"on":{{"rows":"{1}","where":"new"}},"steps":{2}}})",
                            free_name(design, "relay"), table,
                            setting_text(json::list_value(
                                {without_error_branches(steps[at + 1]),
                                 json::parse(fmt::format(R"({{"update":"{}","to":"sent"}})", table),
                                             "a step")})));
            steps[at + 1] =
                guarded(text_value("insert " + table), steps[at].find("if_exists")->children)
                    .front();
            steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(at));
            repair.settings.push_back(steps_setting(handler, steps));
            break;
        }
    }
    const std::size_t uses = count_steps(design, [&](const Step& step) {
        return step.name == mark.name && (step.verb == Verb::mark || step.verb == Verb::unmark);
    });
    if (repair.settings.size() == 2 + uses &&
        std::ranges::count(all, repair.says, &scenarios::Redesign::says) == 0)
        all.push_back(std::move(repair));
}

}  // namespace

std::vector<scenarios::Redesign> step_repairs(const Design& design) {
    std::vector<scenarios::Redesign> all;
    const std::vector<StepList> lists = step_lists(design);
    for (const auto repair :
         {&StepRepairs::acknowledge_last, &StepRepairs::accept_deleted_row,
          &StepRepairs::wait_for_lock, &StepRepairs::unmark_first, &StepRepairs::one_transaction,
          &StepRepairs::inbox, &StepRepairs::keys_in_place_of_mark, &StepRepairs::outbox,
          &StepRepairs::report_failures, &StepRepairs::retry_failed_work,
          &StepRepairs::record_before_acting})
        for (const StepList& list : lists) (StepRepairs(design, list, all).*repair)();
    for (const Handler& handler : design.handlers)
        for (std::size_t at = 0; at + 1 < handler.steps.size(); ++at)
            if (handler.steps[at].verb == Verb::mark && !handler.steps[at].is_for_session &&
                handler.steps[at + 1].verb == Verb::publish)
                add_outbox_for_mark(design, handler.steps[at], handler.steps[at + 1], all);
    return all;
}

}  // namespace redeliver::pipeline
