// Reads lists of steps, and rejects a step that is invalid in its position, such as `commit`
// without `begin`.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "scenarios/json/nearest.h"
#include "scenarios/pipeline/reading.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;

/// The name of each step in a story, in the order of the enum Verb.
constexpr auto verbs = std::to_array<std::string_view>(
    {"work", "begin", "commit", "rollback", "read", "insert", "update", "delete", "mark", "unmark",
     "call", "publish", "ack", "nack", "reply", "pause", "write", "join"});
constexpr std::size_t most_steps = 50;
constexpr std::uint32_t most_children = 100;

/// The state that the earlier steps of a handler leave behind, used to validate the next step.
struct Path {
    /// `failed` means that a failure has rolled the transaction back, so the error branch may have
    /// `rollback` but not `commit`. `of_poll` is the transaction of a poll that locks its rows.
    enum class Transaction : std::uint8_t { none, open, failed, of_poll };
    Transaction transaction = Transaction::none;
    bool has_answered = false;
    /// The keyed tables that were read.
    std::set<std::string> read_tables = {};

    bool is_in_transaction() const {
        return transaction == Transaction::open || transaction == Transaction::of_poll;
    }
    Path after_failure() const {
        return {is_in_transaction() ? Transaction::failed : transaction, has_answered, read_tables};
    }
};

class StepReader {
public:
    StepReader(Design& design, const Handler& handler) : design_(design), handler_(handler) {}

    /// Reads the list of steps at `key`, or returns nullopt if the key is absent. Updates `path` to
    /// the state after the last step.
    std::optional<Steps> list(Section& in, std::string_view key, Path& path) {
        const json::Value* const found = in.take(key);
        if (found == nullptr) return {};
        if (found->kind != json::Value::Kind::list)
            in.reject(key,
                      fmt::format("found {}, wanted is a list of steps", json::describe(*found)));
        if (found->children.size() > most_steps)
            in.reject(key, fmt::format("found {} steps, allowed are {}", found->children.size(),
                                       most_steps));
        Steps steps;
        for (const json::Value& item : found->children) {
            const json::Value object = as_object(item);
            in.stand_in(fmt::format("{}/{}", key, steps.size()), object,
                        item.kind == json::Value::Kind::object,
                        [&](Section& inner) { steps.push_back(step(inner, object, path)); });
        }
        return steps;
    }

    ErrorBranches error_branches(Section& in, const Path& before) {
        return {branch(in, "on_error", before.after_failure()),
                branch(in, "on_no_answer", before.after_failure())};
    }

private:
    std::optional<Steps> branch(Section& in, std::string_view key, Path path) {
        return list(in, key, path);
    }

    static Verb verb_of(Section& in, const json::Value& object) {
        for (const json::Value& member : object.children)
            if (const auto verb = std::ranges::find(verbs, member.key) - verbs.begin();
                verb < std::ssize(verbs))
                return static_cast<Verb>(verb);
        const std::string first = object.children.empty() ? "" : object.children.front().key;
        in.reject(
            "", fmt::format("found {}, which is no step{}", json::describe(json::text_value(first)),
                            json::advice(first, verbs)));
    }

    Step step(Section& in, const json::Value& object, Path& path) {
        using enum Verb;
        Step step{.verb = verb_of(in, object)};
        const std::string_view word = verbs[static_cast<std::size_t>(step.verb)];
        const json::Value& argument = *in.take(word);
        const bool is_bare = argument.kind == json::Value::Kind::boolean;
        const bool takes_nothing = step.verb == begin || step.verb == commit ||
                                   step.verb == rollback || step.verb == nack || step.verb == reply;
        if (takes_nothing && !is_bare)
            in.reject("", fmt::format("found {} after '{}', which takes nothing",
                                      json::describe(argument), word));
        if (is_bare && !takes_nothing && step.verb != ack)
            in.reject("",
                      fmt::format("found '{0}' alone; write, for example, \"{0} {1}\"", word,
                                  step.verb == work || step.verb == pause ? "200ms" : "orders"));
        const Path before = path;
        switch (step.verb) {
        case work: step.time = in.distribution(word, {}, "how long the work takes"); break;
        case pause:
            step.after = in.duration(word, {}, 1ms, "how long the handler takes no message");
            return step;
        case begin:
        case commit:
        case rollback: follow_transaction(in, step.verb, path); break;
        case read:
        case insert:
        case update:
        case remove:
        case write:
        case join: read_statement(in, word, step, path); break;
        case mark:
        case unmark: read_mark(in, word, step, path); break;
        case call: read_call(in, step); break;
        case publish: read_publish(in, step); break;
        case ack:
            step.covers_batch = !is_bare && in.word(word, 0, {"each", "batch"},
                                                    "whether the ack waits for the end of the "
                                                    "batch") == 1;
            [[fallthrough]];
        case nack:
        case reply: follow_answer(in, word, step.verb, path); return step;
        }
        if (step.verb == rollback) return step;
        if (step.verb != begin && step.verb != commit) read_tries(in, step, path);
        step.errors = error_branches(in, step.verb == begin ? path : before);
        return step;
    }

    static void follow_transaction(Section& in, Verb verb, Path& path) {
        using enum Path::Transaction;
        if (path.transaction == of_poll)
            in.reject("",
                      "found a transaction's step, but with \"lock\" all steps already run in "
                      "one transaction");
        if (verb == Verb::begin && path.transaction == open)
            in.reject("", "found 'begin' inside a transaction; put 'commit' before it");
        if (verb == Verb::commit && path.transaction == failed)
            in.reject("", "found 'commit' after a failure, which has rolled the transaction back");
        if (verb != Verb::begin && path.transaction == none)
            in.reject("", fmt::format("found '{}' without 'begin' before it",
                                      verb == Verb::commit ? "commit" : "rollback"));
        path.transaction = verb == Verb::begin ? open : none;
    }

    void follow_answer(Section& in, std::string_view word, Verb verb, Path& path) const {
        if (verb == Verb::reply && handler_.trigger != Trigger::request)
            in.reject("", "found 'reply', which needs a handler with \"on\": \"request\"");
        if (verb != Verb::reply && handler_.trigger != Trigger::queue)
            in.reject("", fmt::format("found '{}', which needs a handler of a queue", word));
        if (std::exchange(path.has_answered, true))
            in.reject("",
                      fmt::format("found '{}', but an earlier step has answered already", word));
    }

    void read_statement(Section& in, std::string_view word, Step& step, Path& path) {
        step.name = in.name(word);
        step.target = table_named(in, word, step.name, design_);
        if (step.verb == Verb::read) {
            step.locks = in.flag("lock", false, "whether it locks the row with FOR UPDATE");
            if (step.locks && !path.is_in_transaction())
                in.reject("lock",
                          "found a lock outside a transaction, which would end at once; "
                          "put 'begin' before it");
        }
        if (design_.tables[step.target].is_keyed) return read_keyed(in, word, step, path);
        if (step.verb == Verb::write)
            in.reject("", fmt::format("found 'write', which needs a keyed table, and {} has a row "
                                      "for each message; use 'update'",
                                      step.name));
        if (step.verb == Verb::join) {
            step.where = in.name("where");
            step.joins_rows =
                in.word("of", 0, {"children", "rows"},
                        "whether it waits for all children, or for the rows that exist so far",
                        {"rows"}) == 1;
            if (step.joins_rows && step.where.empty())
                in.reject(
                    "of",
                    R"(found "rows" without "where", so the join would always go on; write, for example, "where": "done")");
            step.if_missing = branch(in, "else", path);
            if (!step.if_missing)
                in.reject("", R"(found 'join' without "else", the steps of a child that is not )"
                              R"(the last; write, for example, "else": ["ack"])");
            return;
        }
        read_for_message(in, step, path);
    }

    void read_for_message(Section& in, Step& step, const Path& path) {
        const bool is_unique = design_.tables[step.target].is_unique;
        const bool is_inbox = step.name == inbox_table;
        if (step.verb == Verb::insert) {
            step.status = is_inbox ? handler_.name : in.name("status");
            if (step.status.empty()) step.status = "new";
            step.after = in.duration("after", {}, {}, "how long the row is hidden from polls");
            step.children = read_children(in);
        } else if (step.verb == Verb::update) {
            step.status = in.name("to");
            if (step.status.empty())
                in.reject("",
                          "found 'update' without \"to\", the new status; for a counter or a "
                          "version, make the table \"keyed\"");
            if (is_inbox) in.reject("", "found 'update', but this table has no status");
            step.where = in.name("from");
        } else {
            step.where = is_inbox && step.verb == Verb::read ? handler_.name : in.name("where");
        }
        if (step.verb == Verb::remove) {
            in.set_role(Section::Role::load);
            step.undoes = in.flag("undo", step.name != handler_.poll.table,
                                  "whether it takes the row's effect back, or only cleans up");
            in.set_role(Section::Role::choice);
        }
        if (step.verb == Verb::read || step.verb == Verb::insert)
            step.if_exists = branch(in, "if_exists", path);
        if (step.verb != Verb::insert) step.if_missing = branch(in, "if_missing", path);
        if (step.verb == Verb::insert && step.if_exists && !is_unique)
            in.reject("if_exists", fmt::format("found \"if_exists\", but only a unique table "
                                               "notices a second row, and {} is plain",
                                               step.name));
    }

    void read_keyed(Section& in, std::string_view word, Step& step, Path& path) {
        if (step.verb != Verb::read && step.verb != Verb::update && step.verb != Verb::write)
            in.reject("", fmt::format("found '{}', but the rows of the keyed table {} always "
                                      "exist; allowed are read, update and write",
                                      word, step.name));
        if (step.verb == Verb::write && !path.read_tables.contains(step.name))
            in.reject("", fmt::format("found 'write' without 'read {}' before it; use 'update' to "
                                      "change the row in one statement",
                                      step.name));
        if (step.verb == Verb::read) {
            path.read_tables.insert(step.name);
        } else {
            step.status = in.name("to");
            step.add = in.amount("add", "what it adds to the counter");
        }
        step.where = in.name(step.verb == Verb::read ? "where" : "from");
        step.condition = read_condition(in, step.verb);
        step.if_missing = branch(in, "else", path);
        const bool checks = step.condition.kind != Condition::Kind::none || !step.where.empty();
        if (step.if_missing && !checks)
            in.reject("else", R"(found "else" without a condition, such as "if": "at least 1")");
        if (checks && !step.if_missing && step.verb == Verb::read)
            in.reject("", R"(found a condition without "else", so it would change nothing)");
    }

    static Condition read_condition(Section& in, Verb verb) {
        using enum Condition::Kind;
        const std::optional<std::string> text = in.reader().text("if");
        if (!text) return {};
        if (text == "newer") return {newer};
        if (text == "unchanged" && verb != Verb::write)
            in.reject("if", R"(found "unchanged", which needs a 'write' after a 'read')");
        if (text == "unchanged") return {unchanged};
        for (const auto& [start, kind] :
             {std::pair{std::string_view("at least "), at_least}, {"below ", below}})
            if (const auto amount = text->starts_with(start)
                                        ? amount_in(std::string_view(*text).substr(start.size()))
                                        : std::nullopt)
                return {kind, *amount};
        in.reject("if", fmt::format(R"(found {}, allowed are "newer", "at least N", "below N", )"
                                    R"(and "unchanged" in a 'write')",
                                    json::describe(json::text_value(*text))));
    }

    static std::uint32_t read_children(Section& in) {
        in.set_role(Section::Role::load);
        const std::uint32_t children =
            in.number("children", 0, {0, most_children}, "the children that it fans out to");
        in.set_role(Section::Role::choice);
        return children;
    }

    void read_mark(Section& in, std::string_view word, Step& step, const Path& path) {
        design_.has_marks = true;
        step.name = in.name(word);
        if (step.verb == Verb::unmark) {
            step.checks_owner =
                in.word("if", 0, {"any", "mine"}, "whose mark it deletes", {"any"}) == 1;
            return;
        }
        in.set_role(Section::Role::load);
        step.is_for_session = in.word("key", 0, {"message", "session"},
                                      "whether the messages of a session share the mark") == 1;
        in.set_role(Section::Role::choice);
        if (step.is_for_session && in.take("expires") == nullptr)
            in.reject(
                "",
                R"(found a session's mark without an expiry; write, for example, "expires": "30s")");
        step.after = in.duration("expires", 24h, 1ms, "how long Redis keeps the mark");
        step.if_exists = branch(in, "if_exists", path);
    }

    void read_call(Section& in, Step& step) const {
        step.name = in.name("call");
        step.target = index_named(in, "call", step.name, design_.services, "service");
        step.key = static_cast<Key>(in.word("key", 0, {"none", "message", "fresh"},
                                            "the idempotency key of the call", {"none", "fresh"}));
        step.timeout = in.duration("timeout", 30s, 1ms, "how long the handler waits for an answer");
    }

    void read_publish(Section& in, Step& step) {
        step.name = in.name("publish");
        step.target = queue_named(in, "publish", step.name, design_);
        step.children = read_children(in);
        const BrokerKind broker = design_.broker.kind;
        in.set_applies(broker != BrokerKind::redis && broker != BrokerKind::rabbitmq);
        if (in.word("key", 0, {"session", "message"}, "what chooses its partition or group") == 1)
            step.key = Key::message;
        in.set_applies(true);
        in.set_role(Section::Role::load);
        step.after = in.duration("after", {}, {}, "how long the broker holds the message back");
        step.can_reject =
            in.flag("can_reject", false, "whether poison and flaky messages fail here");
        in.set_role(Section::Role::choice);
        Queue& queue = design_.queues[step.target];
        if (step.after > 0s) queue.delays.insert(step.after);
        if (step.after > 0s && queue.is_dead_letter_queue)
            in.reject("after", "found a delay, but a dead-letter queue takes its messages at once");
        if (broker == BrokerKind::sqs && step.after > (queue.is_ordered ? 0min : 15min))
            in.reject("after",
                      "found a delay that SQS refuses; allowed are up to 15m, and none on a FIFO "
                      "queue; insert a row with \"after\" and poll its table");
        in.set_applies(broker == BrokerKind::kafka);
        step.waits =
            in.word("wait", 1, {"false", "true"},
                    "Kafka: whether the step waits for the acknowledgement", {"false"}) == 1;
        in.set_applies(true);
    }

    static void read_tries(Section& in, Step& step, const Path& path) {
        step.tries = in.number("tries", 1, {1, 100}, "how often the step is tried");
        step.backoff = in.duration("backoff", 1s, {}, "the wait before a second try; it doubles");
        if (step.tries > 1 && is_statement(step) && path.is_in_transaction())
            in.reject("tries",
                      "found a statement that is tried again in a transaction, which its "
                      "first failure ends");
    }

    Design& design_;
    const Handler& handler_;
};

}  // namespace

std::string words_of(const Step& step) {
    return std::string(verbs[static_cast<std::size_t>(step.verb)]) +
           (step.name.empty() ? "" : " " + step.name);
}

json::Value as_object(const json::Value& step) {
    if (step.kind != json::Value::Kind::text) return step;
    const std::size_t blank = step.text.find(' ');
    json::Value member{.kind = json::Value::Kind::boolean, .text = "true"};
    if (const std::size_t argument = step.text.find_first_not_of(' ', blank);
        argument != std::string::npos)
        member = json::text_value(step.text.substr(argument));
    member.key = step.text.substr(0, blank);
    member.line = step.line;
    return {.kind = json::Value::Kind::object, .line = step.line, .children = {std::move(member)}};
}

std::size_t table_named(Section& in, std::string_view key, const std::string& name,
                        Design& design) {
    if (name == inbox_table && std::ranges::count(design.tables, name, &Table::name) == 0)
        design.tables.push_back({name, true});
    return index_named(in, key, name, design.tables, "table");
}

std::size_t queue_named(Section& in, std::string_view key, const std::string& name,
                        Design& design) {
    if (const Queue* const unused = find_named(design.unused_queues, name)) {
        design.queues.push_back(*unused);
        std::erase_if(design.unused_queues, [&](const Queue& each) { return each.name == name; });
    }
    return index_named(in, key, name, design.queues, "queue");
}

void match_marks(Section& in, Design& design) {
    std::set<std::string> shared;
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            if (step.is_for_session) shared.insert(step.name);
        });
    for (Handler& handler : design.handlers)
        for_each_step(handler, [&](Step& step) {
            if (step.verb == Verb::unmark) step.is_for_session = shared.contains(step.name);
            if (step.verb == Verb::mark && !step.is_for_session && shared.contains(step.name))
                in.reject(
                    "handlers",
                    fmt::format(
                        R"(found '{}' in {} without "key": "session", which another step gives this mark; add it, or use a second name)",
                        words_of(step), handler.name));
            if (step.checks_owner && !step.is_for_session)
                in.reject(
                    "handlers",
                    fmt::format(
                        R"(found "if": "mine" at '{}' in {}, which needs a mark with "key": "session")",
                        words_of(step), handler.name));
        });
}

void read_steps(Section& in, Design& design, Handler& handler) {
    StepReader reader(design, handler);
    Path path;
    if (handler.poll.locks) path.transaction = Path::Transaction::of_poll;
    in.list_setting("steps", "a list of steps", "what the handler does with each message");
    handler.steps = reader.list(in, "steps", path).value_or(Steps{});
    if (handler.steps.empty()) in.reject("steps", "found no steps; a handler needs at least one");
    if (path.transaction == Path::Transaction::open)
        in.reject("steps", "found 'begin' without 'commit' after it");
    if (!path.has_answered && handler.trigger != Trigger::rows)
        in.reject("steps", handler.trigger == Trigger::request
                               ? "found no 'reply', so the user would never get an answer"
                               : "found no 'ack', so no message would ever leave the queue");
    in.list_setting("on_error", "a list of steps", "what follows a step that fails");
    handler.errors = reader.error_branches(in, {.transaction = Path::Transaction::open});
    if (!handler.errors.on_error && handler.trigger == Trigger::queue)
        handler.errors.on_error = Steps{{.verb = Verb::nack}};
    if (handler.trigger != Trigger::queue) return;
    handler.gives_up_after = in.number("give_up_after", 0, {0, 1000},
                                       "the attempt whose failure runs on_give_up; 0 means none");
    in.list_setting("on_give_up", "a list of steps", "what follows the last failure");
    Path failed{.transaction = Path::Transaction::failed};
    handler.on_give_up = reader.list(in, "on_give_up", failed);
    if (handler.gives_up_after > 0 && !handler.on_give_up)
        in.reject("give_up_after", R"(found no "on_give_up", the steps after the last failure)");
    if (handler.gives_up_after == 0 && handler.on_give_up)
        in.reject("on_give_up", R"(found no "give_up_after", the number of attempts)");
}

}  // namespace redeliver::pipeline
