// The targets for what users write, and for files that the program writes and reads again.

#include <algorithm>
#include <array>
#include <optional>
#include <sstream>
#include <string>
#include <typeinfo>

#include "model/database/statements/sql.h"
#include "model/database/statements/statement_check.h"
#include "reports/exports/exports.h"
#include "reports/trace/trace.h"
#include "scenarios/format/codec.h"
#include "scenarios/own/sql.h"
#include "scenarios/tables/column.h"
#include "tester/campaign/result/review.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/evidence/messages/cells.h"
#include "tester/evidence/messages/statements.h"
#include "tester/setup/accept/known.h"
#include "tester/setup/case.h"
#include "tests/fuzz/target.h"

namespace redeliver::fuzz {
namespace {

/// Nothing if the reader refuses the input.
template <typename Read>
auto unless_refused(const Read& read) -> std::optional<decltype(read())> {
    try {
        return read();
    } catch (const scenarios::BadInput& refusal) {
        require(std::ranges::none_of(std::string_view(refusal.what()),
                                     [](unsigned char c) { return c < ' '; }),
                "a refusal is one line without control characters");
        return {};
    }
}

template <typename Read, typename Write>
auto round_trip(std::string_view input, const Read& read, const Write& write) {
    auto value = unless_refused([&] { return read(input); });
    if (value) {
        const std::string written = write(*value);
        require(write(read(written)) == written, "what was written is read as the same value");
    }
    return value;
}

bool fuzz_story(std::string_view input) {
    const auto any_table = [](const std::string&) { return "seconds\n1\n2.5\n"; };
    const auto read = [&](std::string_view text) {
        return scenarios::read_scenario(text, "story.json", any_table);
    };
    return round_trip(input, read, scenarios::write_scenario).has_value();
}

bool fuzz_case(std::string_view input) {
    const auto read = [](std::string_view text) { return scenarios::read_case(text, "case.json"); };
    return round_trip(input, read, scenarios::write_case).has_value();
}

/// The two kinds of file that `redeliver test` writes: cases and `--accept` files.
bool fuzz_worker_case(std::string_view input) {
    const auto read = [](std::string_view text) { return tester::read_case(text, "case.json"); };
    const auto read_accepted = [](std::string_view text) {
        return tester::KnownBreaches(text, "accept.txt");
    };
    const auto write_accepted = [](const tester::KnownBreaches& known) { return known.text(); };
    return round_trip(input, read, tester::write_case) ||
           round_trip(input, read_accepted, write_accepted);
}

tester::AcceptedEndings read_endings(std::string_view text) {
    tester::AcceptedEndings endings;
    std::istringstream lines{std::string(text)};
    for (std::string line; std::getline(lines, line);) endings.read(line, {"accept.txt", 1, 0});
    return endings;
}

/// An `--accept` file with endings. Its first lines also serve as the data of a trial: a table, a
/// column, a value, and a value to compare with that.
bool fuzz_ending(std::string_view input) {
    std::array<std::string, 4> texts;
    std::istringstream lines{std::string(input)};
    for (std::string& text : texts) std::getline(lines, text);
    const auto ending_with = [&](const std::string& value) {
        tester::Ending ending;
        ending.rows.push_back({.how = tester::RowDifference::How::extra,
                               .table = texts[0],
                               .cells = {{texts[1], value}}});
        return ending;
    };
    covers(ending_with(texts[2]), ending_with(texts[3]));
    tester::AcceptedEndings found;
    found.add(ending_with(texts[2]), {});
    require(read_endings(found.text()).has(ending_with(texts[2])),
            "the file that a run writes accepts that run's ending");

    const auto endings =
        round_trip(input, read_endings, [](const auto& all) { return all.text(); });
    return endings && endings->size() > 0;
}

/// A mail. After a status line, it is also the answer to a --request command.
bool fuzz_mime(std::string_view input) {
    const std::vector<tester::MimePart> parts =
        tester::mime_parts(input, [](std::string text, const std::string&) { return text; });
    std::size_t size = 0;
    for (const tester::MimePart& part : parts) size += part.body.size();
    require(size <= input.size(), "the bodies are no longer than their message");
    searchable_text(parts);
    const tester::Row cells = cells_of_mail(parts);
    tester::Row again;
    tester::add_cell(again, "", tester::json_of(cells));
    require(again.size() == cells.size(), "a mail keeps its cells on the way from the stub");
    // A reply of HTTP has the same form.
    const std::string reply = "HTTP/1.1 200 OK\r\n" + std::string(input);
    model::http::ReplyParser parser("GET");
    for (std::size_t at = 0, used = 1; used > 0 && at < reply.size() && !parser.is_done();
         at += used)
        used = parser.put(std::string_view(reply).substr(at));
    if (parser.reply()) tester::cells_of_answer(*parser.reply());
    return !parts.front().headers.empty();
}

/// The verdict trusts the reader, so it runs too.
bool fuzz_evidence(std::string_view input) {
    const auto run = unless_refused([&] { return tester::read_evidence(input, "evidence.jsonl"); });
    try {
        if (run) review(*run, {});
        return run.has_value();
    } catch (const std::out_of_range&) {
        // `redeliver review` reports that as a damaged file.
        return false;
    }
}

bool fuzz_trace(std::string_view input) {
    const auto read = [](std::string_view text) {
        return reports::read_trace(text, "trace.jsonl");
    };
    const auto trace = round_trip(input, read, reports::write_trace);
    if (!trace) return false;
    // The exports trust the reader to have checked the references between steps, nodes and rows.
    for (const reports::Export& format : reports::exports()) format.render(*trace);
    return true;
}

/// The first line is the story's choice of a column and a unit: `duration,ms`.
bool fuzz_csv(std::string_view input) {
    namespace tables = scenarios::tables;
    const std::string choice(input.substr(0, input.find('\n')));
    const std::size_t comma = std::min(choice.find(','), choice.size());
    const tables::Column column{choice.substr(0, comma),
                                choice.substr(std::min(comma + 1, choice.size()))};
    const std::string text(input.substr(std::min(choice.size() + 1, input.size())));
    const std::string file = "table.csv";
    // Far below the program's limit, so that a column of counts does not slow the fuzzer down.
    constexpr std::size_t most_rows = 10'000;
    const auto lengths =
        unless_refused([&] { return lengths_in(tables::Csv(text, file), column, file); });
    const auto instants = unless_refused(
        [&] { return instants_in(tables::Csv(text, file, most_rows), column, file, most_rows); });
    const auto is_negative = [](sim::Duration each) { return each.count() < 0; };
    if (lengths) require(std::ranges::none_of(*lengths, is_negative), "no length is negative");
    if (instants)
        require(std::ranges::is_sorted(*instants) && std::ranges::none_of(*instants, is_negative),
                "instants ascend from the first");
    return lengths || instants;
}

constexpr std::string_view default_tables = R"(
    CREATE TABLE orders (
        id text PRIMARY KEY, customer bigint NOT NULL, state varchar(20) DEFAULT 'new',
        attempts integer DEFAULT 0, changed_at timestamptz DEFAULT now(), note text);
    CREATE TABLE outbox (order_id text, number int, UNIQUE (order_id, number)))";

/// One statement. CREATE statements and an empty line before it replace the default tables.
bool fuzz_sql(std::string_view input) try {
    tester::statement_name(input);
    tester::is_query(input);
    const std::size_t gap = input.find("\n\n");
    const bool has_tables = gap != std::string_view::npos;
    const std::string_view statement = has_tables ? input.substr(gap) : input;
    static const own::Tables defaults = own::read_tables(default_tables);
    const own::Tables tables = has_tables ? own::read_tables(input.substr(0, gap)) : defaults;
    const std::array<model::database::Value, 5> parameters = {"o-1", 7, "12", nullptr, "1 day"};
    own::parameter_count(statement);
    own::Query query = own::read_query(tables, statement, parameters);
    ensure_fits(tables.schema, query.statement);
    const std::string written = sql(tables.schema, query.statement);
    own::rebind(query, tables, parameters);
    require(sql(tables.schema, query.statement) == written,
            "binding the same parameters again changes nothing");
    return true;
} catch (const std::logic_error& error) {
    // Its subclasses, such as std::out_of_range, are bugs.
    if (typeid(error) != typeid(std::logic_error) ||
        !std::string_view(error.what()).starts_with("SQL: "))
        throw;
    return false;
}

}  // namespace

std::vector<Target> file_targets() {
    return {{"sql", Input::text, fuzz_sql},
            {"csv", Input::text, fuzz_csv},
            {"story", Input::text, fuzz_story},
            {"case", Input::text, fuzz_case},
            {"worker-case", Input::text, fuzz_worker_case},
            {"ending", Input::text, fuzz_ending},
            {"evidence", Input::text, fuzz_evidence},
            {"mime", Input::text, fuzz_mime},
            {"trace", Input::text, fuzz_trace}};
}

}  // namespace redeliver::fuzz
