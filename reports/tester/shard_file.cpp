#include "reports/tester/shard_file.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

#include "reports/tester/promise_words.h"
#include "reports/tester/worker_document.h"
#include "reports/text/json_text.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/parse.h"

namespace redeliver::reports {
namespace {

constexpr std::uint32_t shard_file_version = 8;

/// The serialization of shard files. Each type has one members() function, which is used both for
/// writing and for reading.
namespace shard_format {

using scenarios::json::Value;

struct ShardFile {
    StoredShard& shard;
};
struct TextFile {
    StoredShard& shard;
};
/// The members of a trial that may hold private data, and so go into the file of texts.
struct TrialTexts {
    std::string why;
    std::set<std::string> tolerated;
    std::set<tester::Excuse> excused;
    std::set<tester::Assumption> assumptions;
    std::optional<tester::Limit> limit;
};

/// One entry of `Sources::lines`.
struct StepLine {
    tester::Step step;
    StepSource line;
};

void members(auto& io, tester::Step& step) {
    io("command", step.command);
    io("service", step.service);
    io("message", step.message);
    io("occurrence", step.occurrence);
    io("inferred", step.is_inferred);
    io("request", step.request);
}

void members(auto& io, tester::PlannedFault& fault) {
    io("kind", fault.fault);
    members(io, fault.at);
    io("cause", fault.cause);
    io("rival", fault.rival);
}

void members(auto& io, tester::Harm& harm) {
    io("rank", harm.rank);
    io("what", harm.kind);
    io("place", harm.place);
    io("column", harm.column);
}

/// The file of texts has each course once, and the merge links a site to it by its key.
void members(auto& io, tester::FaultSite& site) {
    // NOLINTNEXTLINE(misc-const-correctness): a reader fills it.
    std::string key = site.course ? site.course->key : "";
    io("course", key);
    if (!site.course && !key.empty()) site.course = std::make_shared<tester::Course>(key);
    io("family", site.family);
    io("position", site.position);
    io("step", site.step);
    io("out_of_order", site.out_of_order);
}

void members(auto& io, tester::Breach& breach) {
    io("what", breach.promise);
    io("message", breach.message);
    io("service", breach.service);
    io("site", breach.site);
    io("damage", breach.damage);
    io("new_damage", breach.new_damage);
}

void members(auto& io, tester::Tried& tried) {
    io("fault", tried.fault);
    io("then", tried.then);
    io("outcome", tried.outcome);
    io("covered", tried.is_covered);
    io("retried", tried.was_retried);
    io("site", tried.site);
    io("server", tried.server);
    io("sentence", tried.sentence);
    io("operation", tried.operation);
    io("breaches", tried.breaches);
}

void members(auto& io, tester::Finding& finding) {
    io("breach", finding.breach);
    io("fault", finding.plan.fault);
    io("then", finding.plan.then);
    io("extent", finding.extent);
    io("tries", finding.tries);
    io("hits", finding.hits);
}

void members(auto& io, ShardFile& file) {
    auto& [shard, campaign, summary] = file.shard.result;
    std::uint32_t version = shard_file_version;
    io("worker_shard", version);
    io("shard", shard.index);
    io("shards", shard.count);
    io("build", file.shard.build);
    io("options", file.shard.options);
    io("files", file.shard.files);
    io("passed", summary.passes);
    io("has_plan", campaign.is_planned);
    io("plan", campaign.whole_plan);
    io("tried", campaign.tried);
    io("starts_tried", campaign.starts.tried);
    io("pairs_planned", campaign.pairs.planned);
    io("pairs_left_out", campaign.pairs.left_out);
    io("pairs_tried", campaign.pairs.tried);
    io("findings", campaign.findings);
    io("examples", campaign.examples);
}

void members(auto& io, tester::Excuse& excuse) {
    io("rule", excuse.rule);
    io("what", excuse.what);
}

void members(auto& io, tester::Assumption& assumption) {
    io("place", assumption.table);
    io("claim", assumption.claim);
}

void members(auto& io, tester::Limit& limit) {
    io("fault", limit.fault);
    io("text", limit.text);
    io("seconds", limit.seconds);
    io("limit_reached", limit.is_reached);
}

void members(auto& io, TrialTexts& texts) {
    io("limit", texts.limit);
    io("why", texts.why);
    io("tolerated", texts.tolerated);
    io("excused", texts.excused);
    io("assumptions", texts.assumptions);
}

void members(auto& io, tester::Gap& gap) {
    io("kind", gap.kind);
    io("text", gap.text);
    io("prevents_pass", gap.prevents_pass);
    io("limits_result", gap.limits_result);
    io("names", gap.names);
    io("is_general", gap.is_general);
}

void members(auto& io, tester::PromiseRow& row) {
    io("promise", row.subject);
    io("state", row.state);
    io("trials", row.trials);
    io("places", row.places);
    io("reasons", row.reasons);
}

void members(auto& io, tester::RowDifference& row) {
    io("how", row.how);
    io("operation", row.operation);
    io("table", row.table);
    io("cells", row.cells);
    io("baseline", row.baseline);
    io("needs_cells", row.needs_cells);
    io("real_cells", row.real.cells);
    io("expected", row.real.expected);
    io("identity", row.real.identity);
}

void members(auto& io, tester::EndingGroup& group) {
    io("request_failed", group.ending.has_failed);
    io("rows", group.ending.rows);
    io("trials", group.trials);
    io("accepted", group.is_accepted);
}

void members(auto& io, tester::Question& question) {
    io("table", question.table);
    io("claims", question.claims);
    io("trials", question.trials);
    io("example", question.example);
}

void members(auto& io, RecordFacts::Delay& delay) {
    io("seconds", delay.seconds);
    io("text", delay.text);
    io("faults", delay.faults);
}

void members(auto& io, StepSource& source) {
    io("step", source.step);
    io("file", source.origin.file);
    io("line", source.origin.line);
    io("code", source.origin.code);
    io("library", source.origin.library);
    io("library_file", source.origin.library_file);
}

void members(auto& io, StepLine& entry) {
    io("step", entry.step);
    io("line", entry.line);
}

void members(auto& io, tester::Sources& sources) {
    std::vector<StepLine> lines;
    lines.reserve(sources.lines.size());
    for (const auto& [step, line] : sources.lines) lines.push_back({step, {.origin = line}});
    io("lines", lines);
    for (const auto& [step, line] : lines) sources.lines[step] = line.origin;
    io("libraries", sources.libraries);
    io("error", sources.error);
}

void members(auto& io, tester::CourseStep& step) {
    io("step", step.step);
    io("name", step.name);
    io("target", step.target);
    io("server", step.server);
    io("position", step.position);
    io("is_effect", step.is_effect);
    io("reads", step.reads);
}

void members(auto& io, tester::Effect& effect) {
    io("name", effect.name);
    io("steps", effect.steps);
    io("is_job", effect.is_job);
}

void members(auto& io, std::shared_ptr<const tester::Course>& stored) {
    tester::Course course = stored ? *stored : tester::Course();
    io("key", course.key);
    io("operation", course.operation);
    io("service", course.service);
    io("request", course.request);
    io("number", course.number);
    io("error", course.error);
    io("steps", course.steps);
    io("effects", course.effects);
    stored = std::make_shared<const tester::Course>(std::move(course));
}

void members(auto& io, tester::EffectTable& table) {
    io("courses", table.courses);
    io("errors", table.errors);
    io("kills", table.kills);
    io("sources", table.sources);
}

void members(auto& io, FindingReport& told) {
    io("key", told.key);
    io("other_keys", told.other_keys);
    io("case", told.case_file);
    io("page", told.page);
    io("logs", told.logs);
    io("files", told.files);
    io("sentence", told.sentence);
    io("damage", told.damage);
    io("horizon_warning", told.horizon_warning);
    io("when", told.when);
    io("source", told.source);
    io("statements", told.statements);
    io("in_library", told.is_in_library);
    io("why_no_source", told.why_no_source);
    io("next", told.next_attempt);
    io("seen", told.observations);
    io("facts", told.facts);
    io("short_rows", told.short_rows);
    io("rows", told.rows);
    io("overlap_steps", told.race_steps);
    io("overlap_endings", told.race_endings);
    io("questions", told.questions);
    io("output", told.output);
    io("names_place", told.names_place);
}

void members(auto& io, TextFile& file) {
    StoredShard& shard = file.shard;
    auto& [part, campaign, summary] = shard.result;
    io("typed", shard.typed);
    io("command", shard.command);
    io("worker", shard.worker);
    io("folder", shard.folder);
    io("failure", shard.failure);
    io("stopped", summary.stopped);
    io("steps", shard.facts.steps);
    io("effects", shard.facts.effects);
    io("effects_in", summary.effects_from);
    io("delay", shard.facts.delay);
    io("seconds", summary.seconds);
    io("singles_s", summary.on_singles);
    io("starts_s", summary.on_starts);
    io("pairs_s", summary.on_pairs);
    io("notes", summary.notes);
    io("not_tested", summary.gaps);
    io("promises", summary.promises);
    io("endings", summary.endings);
    io("questions", summary.questions);
    io("answered", summary.answered);
    io("ignored", summary.ignored);
    io("table", campaign.tables.front());
    io("findings", shard.findings);
    io("examples", shard.examples);

    for (const auto& [key, trials] :
         {std::pair("tried", &campaign.tried), std::pair("starts_tried", &campaign.starts.tried),
          std::pair("pairs_tried", &campaign.pairs.tried)}) {
        std::vector<TrialTexts> texts;
        for (const tester::Tried& tried : *trials)
            texts.push_back(
                {tried.why, tried.tolerated, tried.excused, tried.assumptions, tried.limit});
        io(key, texts);
        for (std::size_t i = 0; i < std::min(texts.size(), trials->size()); ++i) {
            (*trials)[i].why = texts[i].why;
            (*trials)[i].tolerated = texts[i].tolerated;
            (*trials)[i].excused = texts[i].excused;
            (*trials)[i].assumptions = texts[i].assumptions;
            (*trials)[i].limit = texts[i].limit;
        }
    }
}

// The JSON names of each enum's values, in declaration order.

auto words_for(tester::Tried::Outcome /*type*/) { return trial_outcome_names; }
auto words_for(tester::Rival /*type*/) { return tester::rival_names; }
auto words_for(tester::Harm::Rank /*type*/) {
    return std::array{"sent", "read_again", "only_written"};
}
auto words_for(tester::FaultFamily /*type*/) {
    return std::array{"stop", "lost_reply", "error", "overlap", "pause", "other"};
}
auto words_for(tester::Gap::Kind /*type*/) { return gap_kind_names; }
auto words_for(tester::PromiseRow::Subject /*type*/) { return promise_subjects; }
auto words_for(tester::PromiseRow::State /*type*/) { return promise_states; }
auto words_for(tester::Operation /*type*/) { return std::array{"insert", "update", "remove"}; }
auto words_for(tester::RowDifference::How /*type*/) {
    return std::array{"missing", "extra", "different", "same"};
}
auto words_for(tester::Promise /*type*/) {
    std::vector<std::string_view> words(tester::every_promise().size());
    for (const tester::PromiseInfo& info : tester::every_promise())
        words.at(static_cast<std::size_t>(info.promise)) = info.breach;
    return words;
}

template <class Type>
constexpr bool is_optional = requires(Type item) {
    item.has_value();
};
template <class Type>
constexpr bool is_map = requires {
    typename Type::mapped_type;
};

template <class Type>
Json encoded(const Type& item) {
    if constexpr (std::is_arithmetic_v<Type> || std::is_same_v<Type, std::string>) {
        return item;
    } else if constexpr (std::is_enum_v<Type>) {
        return words_for(item).at(static_cast<std::size_t>(item));
    } else if constexpr (std::is_same_v<Type, tester::Fault>) {
        return item.name;
    } else if constexpr (is_optional<Type>) {
        return item ? encoded(*item) : Json();
    } else if constexpr (std::ranges::range<Type> && !is_map<Type>) {
        return json_list(item, [](const auto& each) { return encoded(each); });
    } else {
        Json object = Json::object();
        const auto add = [&](std::string_view key, const auto& member) {
            object.add(key, encoded(member));
        };
        if constexpr (is_map<Type>) {
            for (const auto& [key, member] : item) add(key, member);
        } else {
            // Copy the item: members() is also used for reading, so it takes a non-const reference.
            Type copy = item;
            members(add, copy);
        }
        return object;
    }
}

struct Decoder {
    const std::string& file;

    void expect(bool holds, const Value& value, std::string_view wanted) const {
        if (!holds)
            throw scenarios::BadInput({file, value.line, 0}, fmt::format("found {}, expected {}",
                                                                         describe(value), wanted));
    }

    template <class Type>
    void read_member(const Value& object, std::string_view key, Type& item) const {
        const Value* const member = object.find(key);
        if (member == nullptr) return expect(false, object, fmt::format("the key '{}'", key));
        read(*member, item);
    }

    void read(const Value& value, bool& flag) const {
        expect(value.kind == Value::Kind::boolean, value, "true or false");
        flag = value.text == "true";
    }

    void read(const Value& value, std::string& text) const {
        expect(value.kind == Value::Kind::text, value, "a text");
        text = value.text;
    }

    void read(const Value& value, tester::Fault& fault) const {
        const std::vector<tester::Fault> named = tester::faults_named(value.text);
        expect(named.size() == 1, value, "a kind of fault");
        fault = named.front();
    }

    template <class Type>
    void read(const Value& value, Type& item) const {
        if constexpr (std::is_arithmetic_v<Type>) {
            const char* const end = value.text.data() + value.text.size();
            const auto [stop, error] = std::from_chars(value.text.data(), end, item);
            expect(stop == end && error == std::errc(), value, "a number");
        } else if constexpr (std::is_enum_v<Type>) {
            const auto words = words_for(item);
            const auto word = std::find(words.begin(), words.end(), value.text);
            expect(word != words.end(), value, "a word that this build knows");
            item = static_cast<Type>(word - words.begin());
        } else if constexpr (is_optional<Type>) {
            if (value.kind != Value::Kind::null)
                read(value, item.emplace(typename Type::value_type()));
        } else if constexpr (is_map<Type>) {
            expect(value.kind == Value::Kind::object, value, "an object");
            for (const Value& member : value.children) read(member, item[member.key]);
        } else if constexpr (std::ranges::range<Type>) {
            expect(value.kind == Value::Kind::list, value, "a list");
            item.clear();
            for (const Value& child : value.children) {
                typename Type::value_type each;
                read(child, each);
                item.insert(item.end(), std::move(each));
            }
        } else {
            const auto take = [&](std::string_view key, auto& member) {
                read_member(value, key, member);
            };
            members(take, item);
        }
    }
};

}  // namespace shard_format
}  // namespace

std::string shard_checksum(std::string_view bytes) {
    return fmt::format("{:08x}",
                       ::crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

std::string write_shard_file(StoredShard shard,
                             const std::function<std::string(std::string_view)>& mask) {
    Json document = encoded(shard_format::ShardFile{shard});
    document.add(
        "checksum",
        shard_checksum(print(scenarios::json::parse(mask(document.text()), "the shard file"))));
    return mask(json_text(document));
}

std::string write_shard_texts(StoredShard shard) {
    return json_text(encoded(shard_format::TextFile{shard}));
}

StoredShard read_shard_file(std::string_view text, const std::string& file) {
    scenarios::json::Value document = scenarios::json::parse(text, file);
    const shard_format::Decoder in{file};
    const auto refuse = [&](const std::string& why) {
        throw scenarios::BadInput({file, 0, 0}, why);
    };
    std::uint32_t version = 0;
    in.read_member(document, "worker_shard", version);
    if (version != shard_file_version)
        refuse(fmt::format("found version {}, but this program reads version {}", version,
                           shard_file_version));
    std::string checksum;
    in.read_member(document, "checksum", checksum);
    std::erase_if(document.children, [](const auto& member) { return member.key == "checksum"; });
    if (checksum != shard_checksum(print(document))) refuse("its checksum does not match");

    StoredShard stored;
    shard_format::ShardFile view{stored};
    in.read(document, view);
    const tester::Shard shard = stored.result.shard;
    if (shard.index == 0 || shard.index > shard.count || shard.count > tester::most_shards)
        refuse(fmt::format("found shard {}, which no run has", shard.text()));
    for (const tester::Finding& example : stored.result.campaign.examples)
        if (!example.plan.fault) refuse("found an example without a fault");
    for (const tester::Tried& pair : stored.result.campaign.pairs.tried)
        if (pair.then.empty()) refuse("found a pair with one fault");
    return stored;
}

void read_shard_texts(std::string_view text, const std::string& file, StoredShard& shard) {
    shard_format::TextFile view{shard};
    shard_format::Decoder{file}.read(scenarios::json::parse(text, file), view);
    const tester::CampaignResult& campaign = shard.result.campaign;
    if (shard.findings.size() != campaign.findings.size() ||
        shard.examples.size() != campaign.examples.size())
        throw scenarios::BadInput({file, 0, 0}, "its findings are not those of the shard file");
}

}  // namespace redeliver::reports
