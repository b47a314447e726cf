#include "tester/verdict/endings/best_effort.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "model/redis/wire/step_names.h"
#include "sim/ascii.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/verdict/endings/reference.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view redis_prefix = "Redis ";

std::string without_schema(std::string_view table) {
    return sim::lower_case(table.substr(table.rfind('.') + 1));
}

bool takes_or_reads_keys(const Event& event, std::string_view verb) {
    return event.kind == Event::Kind::delivered || model::redis::wire::is_read_only(verb) ||
           verb.starts_with("XREAD") || verb.ends_with("POP") || verb.ends_with("MOVE") ||
           verb.ends_with("POPLPUSH");
}

/// Redis keys as places, and tables without their schemas.
void add_reads(const Event& event, std::set<std::string>& names) {
    const std::vector<std::string_view> name = words_in(event.what, "_.");
    if (name.empty()) return;
    if (event.server == "Redis") {
        if (!takes_or_reads_keys(event, name.front())) return;
        names.insert(std::string(redis_prefix) + event.what.substr(event.what.find(' ') + 1));
        for (const std::string_view word : words_in(event.request, "-_.:{}/"))
            names.insert(std::string(redis_prefix) + masked(word));
        return;
    }
    constexpr std::array verbs = {"select", "find", "findandmodify", "aggregate", "count"};
    if (name.size() > 1 && std::ranges::count(verbs, sim::lower_case(name.front())) > 0)
        names.insert(without_schema(name[1]));
    // A step's name has only one table of a join.
    const std::string sql = sim::lower_case(event.request);
    const std::vector<std::string_view> words = words_in(sql, "_.\"`");
    for (std::size_t i = 1; i + 1 < words.size(); ++i)
        if (words[i] == "join" || (words[i] == "from" && words[i - 1] != "delete")) {
            std::string table = without_schema(words[i + 1]);
            std::erase_if(table, [](char c) { return c == '"' || c == '`'; });
            names.insert(std::move(table));
        }
}

/// The work of such a request is its answer.
bool only_asks(const ApplicationResult& result) {
    const std::vector<std::string>& names = result.request_names;
    return !names.empty() &&
           (names.front().starts_with("GET ") || names.front().starts_with("HEAD "));
}

bool is_by_product(const Reference& reference, const std::string& place, bool has_other_work) {
    for (const RowPattern& row : reference.required()) {
        if (row.place == place) continue;
        has_other_work |= !only_stamps(row) && !is_named_like_bookkeeping(row.place);
        for (const auto& [column, cell] : row.cells)
            if (cell.example().is_reference && cell.example().parent == place &&
                !is_named_like_bookkeeping(row.place))
                return false;
    }
    return has_other_work;
}

/// A table of runs may be all that shows whether the schedule goes on.
bool shows_stopped_schedule(const std::string& place, const TrialWrites& usual,
                            const TrialWrites& trial) {
    const auto half = (trial.ended - trial.began) / 2;
    const auto is_written_after = [&](const TrialWrites& each, TimeOfDay::duration time) {
        return std::ranges::any_of(each.writes, [&](const Write& write) {
            return write.place == place && write.clock > each.began + time;
        });
    };
    const auto is_in_trial = [&](const Write& write) {
        return write.place == place && write.clock > usual.began + half &&
               write.clock < usual.began + 2 * half;
    };
    return std::ranges::any_of(usual.writes, is_in_trial) && !is_written_after(trial, half / 2);
}

}  // namespace

BestEffort best_effort_places(const Reference& reference, const Record& baseline,
                              const Record& trial, const UserAnswers& answers) {
    const ApplicationResult& result = trial.application.value();
    std::set<std::string> places;
    for (const RowPattern& row : reference.required()) places.insert(row.place);
    for (const Write& write : result.writes->writes) places.insert(write.place);
    BestEffort found;
    std::optional<std::set<std::string>> read;
    const auto is_read = [&](const std::string& place) {
        if (!read) {
            read.emplace();
            for (const Record* const record : {&baseline, &trial})
                for (const Event& event : record->events)
                    if (event.connection != 0) add_reads(event, *read);
        }
        return read->contains(place.starts_with(redis_prefix) ? place : without_schema(place));
    };
    for (const std::string& place : places) {
        const std::optional<Assumption> answer = best_effort_question(answers, place);
        if (!answer ||
            (result.is_scheduled &&
             shows_stopped_schedule(place, reference.evidence().baselines.front(), *result.writes)))
            continue;
        if (best_effort_answer(answers, place) ||
            (is_by_product(reference, place, only_asks(result)) && !is_read(place)))
            found.emplace(place, *answer);
    }
    return found;
}

std::optional<std::string> only_differing_place(const Ending& ending) {
    using How = RowDifference::How;
    std::optional<std::string> found;
    for (const How other : {How::same, ending.has_failed ? How::missing : How::same}) {
        std::set<std::string> places;
        for (const RowDifference& row : ending.rows)
            if (row.how != other) places.insert(row.table);
        if (places.size() != 1) continue;
        // A failed request may have left one place and missed another, and only one is harmless.
        if (const std::string& place = *places.begin();
            !detail_of(place) && place != outcomes_name &&
            (!found || is_named_like_bookkeeping(place)))
            found = place;
    }
    return found;
}

}  // namespace redeliver::tester
