#include "reports/course/chat_code.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string_view>
#include <utility>

#include "explore/course/trial_list.h"

namespace redeliver::reports {
namespace {

using model::HandlerLine;
/// Maps each value of one setting to the code lines to show. A line's path is its key in
/// course.json, without `code.`.
using PathsByValue = std::map<std::string, std::vector<std::string>>;

const PathsByValue& poison_paths() {
    static const PathsByValue by_poison_actions = {
        {"add_ack_mark", {"copy", "drop", "fail"}}, {"mark_add_ack", {"fail", "copy", "drop"}},
        {"ack_add_mark", {"drop", "copy", "fail"}}, {"atomic", {"fail", "move"}},
        {"add_without_ack", {"copy", "fail"}},      {"ack_without_add", {"drop", "fail"}}};
    return by_poison_actions;
}

/// The lines for the work and the duplicate checks around it, by the setting `deduplicate`.
const PathsByValue& work_paths() {
    static const PathsByValue by_deduplicate = {
        {"unique_reply", {"work"}},
        {"none", {"work"}},
        {"setnx_before_work", {"setnx", "work"}},
        {"processed_messages", {"work", "mark"}},
        {"lease", {"lease", "work", "fence"}},
        {"lease_without_fencing", {"lease", "work"}},
        {"lease_renewed_blindly", {"lease", "work", "renew"}}};
    return by_deduplicate;
}

const PathsByValue& gateway_paths() {
    static const PathsByValue by_publish = {{"after_insert", {"save", "publish", "answer"}},
                                            {"before_insert", {"publish", "save", "answer"}},
                                            {"outbox", {"save_both", "answer"}},
                                            {"outbox_apart", {"save", "outbox", "answer"}}};
    return by_publish;
}

const PathsByValue& relay_paths() {
    static const PathsByValue by_remove = {{"after_publish", {"poll", "forward", "delete"}},
                                           {"before_publish", {"poll", "delete", "forward"}}};
    return by_remove;
}

class ChatCode {
public:
    ChatCode(const explore::CourseWords& words, const scenarios::Scenario& scenario)
        : words_(words), system_(explore::story_member(scenario, "system")) {}

    std::vector<HandlerLine> take() && { return std::move(lines_); }

    void add_gateway() {
        begin("gateway", "gateway");
        add_all(gateway_paths().at(setting("publish")));
    }

    void add_relay() {
        begin("relay", "relay");
        if (relay_paths().contains(setting("remove"))) add_all(relay_paths().at(setting("remove")));
    }

    void add_worker(bool shows_poison) {
        process_ = "worker";
        if (!is_plain_worker()) return;
        begin("worker", "loop");
        if (is("on_start", {"own_history"})) add("own", words_.word("code.own_note"));
        const bool claims = !is("claim", {"never"});
        if (claims) add("claim", setting("idle_threshold"));
        add("read");
        if (claims) lines_.back().words = words_.word("code.or_read");
        if (is("acknowledge", {"before_work"})) add("early_ack");
        add(is("short_circuit", {"skip_done"}) ? "skip" : "load");
        for (const std::string& path : work_paths().at(setting("deduplicate"))) {
            add(path);
            if (path == "work" && shows_poison) add_poison_branch();
        }
        const bool has_key = value_of("database", "unique_reply") == "present";
        add("store", has_key ? words_.word("code.unique") : "");
        if (is("acknowledge", {"after_work"})) add("ack");
    }

private:
    std::string value_of(std::string_view part, std::string_view key) const {
        const auto* const settings = system_.find(part);
        const auto* const value = settings == nullptr ? nullptr : settings->find(key);
        return value == nullptr ? "" : value->text;
    }

    std::string setting(std::string_view key) const { return value_of(process_, key); }

    bool is(std::string_view key, std::initializer_list<std::string_view> values) const {
        return std::ranges::count(values, setting(key)) > 0;
    }

    bool is_plain_worker() const {
        return work_paths().contains(setting("deduplicate")) &&
               is("acknowledge", {"before_work", "after_work", "never"}) &&
               is("claim", {"abandoned_first", "never"}) &&
               is("on_start", {"nothing", "own_history"}) && is("mark_done", {"with_reply"}) &&
               is("commit", {"each"}) && is("on_failure", {"leave_pending"});
    }

    void begin(std::string process, const std::string& title) {
        process_ = std::move(process);
        add(title);
        lines_.back().kind = HandlerLine::Kind::handler;
    }

    void add(const std::string& path, std::string options = {}) {
        // A story leaves the name of its nodes out if it is the default.
        const std::string name = setting("name");
        lines_.push_back({.handler = name.empty() ? process_ : name,
                          .path = path,
                          .words = words_.word("code." + path),
                          .options = std::move(options)});
    }

    void add_all(const std::vector<std::string>& paths, std::uint32_t depth = 0) {
        for (const std::string& path : paths) {
            add(path);
            lines_.back().depth = depth;
        }
    }

    void add_poison_branch() {
        constexpr std::string_view placeholder = "{count}";
        add("poison");
        std::string& words = lines_.back().words;
        if (const std::size_t at = words.find(placeholder); at != std::string::npos)
            words.replace(at, placeholder.size(), setting("poison_threshold"));
        add_all(poison_paths().at(setting("poison_actions")), 1);
        add_all({"stop"}, 1);
    }

    const explore::CourseWords& words_;
    scenarios::json::Value system_;
    /// The member of `system_` that has the settings of the current listing.
    std::string process_;
    std::vector<HandlerLine> lines_;
};

}  // namespace

std::vector<HandlerLine> chat_code(const explore::CourseWords& words,
                                   const std::vector<std::string>& processes,
                                   const scenarios::Scenario& scenario, const Trace& trace) {
    // The branch for poison would only distract from a trial in which nothing fails.
    const bool shows_poison = std::ranges::count(trace.steps, "Judged", &TraceStep::kind) > 0;
    ChatCode code(words, scenario);
    for (const std::string& process : processes) {
        if (process == "worker") code.add_worker(shows_poison);
        if (process == "gateway") code.add_gateway();
        if (process == "relay") code.add_relay();
    }
    return std::move(code).take();
}

bool is_poison_branch(const HandlerLine& line) {
    // A pipeline's paths have dots, as in `handlers.pay.steps.0`.
    return line.path == "poison" || (line.depth > 0 && !line.path.contains('.'));
}

}  // namespace redeliver::reports
