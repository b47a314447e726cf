#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "reports/tester/promise_words.h"
#include "reports/tester/shard_file.h"
#include "reports/tester/worker_document.h"
#include "scenarios/json/members.h"

/// The members of a shard's two files, declared as scenarios/json/members.h describes. Each member
/// is always written, and is required.
namespace redeliver::reports::shard_format {

using scenarios::json::Reads;

inline constexpr std::uint32_t shard_file_version = 8;

template <class Type>
struct Of {};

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

void members(Of<tester::Step> /*type*/, auto& io, auto& step) {
    io("command", step.command);
    io("service", step.service);
    io("message", step.message);
    io("occurrence", step.occurrence);
    io("inferred", step.is_inferred);
    io("request", step.request);
}

void members(Of<tester::PlannedFault> /*type*/, auto& io, auto& fault) {
    io("kind", fault.fault);
    members(Of<tester::Step>(), io, fault.at);
    io("cause", fault.cause);
    io("rival", fault.rival);
}

void members(Of<tester::Harm> /*type*/, auto& io, auto& harm) {
    io("rank", harm.rank);
    io("what", harm.kind);
    io("place", harm.place);
    io("column", harm.column);
}

/// The file of texts has each course once, and the merge links a site to it by its key.
void members(Of<tester::FaultSite> /*type*/, auto& io, auto& site) {
    // NOLINTNEXTLINE(misc-const-correctness): a reader fills it.
    std::string key = site.course ? site.course->key : "";
    io("course", key);
    if constexpr (Reads<decltype(io)>)
        if (!key.empty()) site.course = std::make_shared<tester::Course>(key);
    io("family", site.family);
    io("position", site.position);
    io("step", site.step);
    io("out_of_order", site.out_of_order);
}

void members(Of<tester::Breach> /*type*/, auto& io, auto& breach) {
    io("what", breach.promise);
    io("message", breach.message);
    io("service", breach.service);
    io("site", breach.site);
    io("damage", breach.damage);
    io("new_damage", breach.new_damage);
}

void members(Of<tester::Tried> /*type*/, auto& io, auto& tried) {
    io("fault", tried.fault);
    io("then", tried.then);
    io("outcome", tried.outcome);
    io("covered", tried.is_covered);
    io("retried", tried.was_retried);
    io("added_replica", tried.has_added_replica);
    io("site", tried.site);
    io("server", tried.server);
    io("sentence", tried.sentence);
    io("operation", tried.operation);
    io("breaches", tried.breaches);
}

void members(Of<tester::Finding> /*type*/, auto& io, auto& finding) {
    io("breach", finding.breach);
    io("fault", finding.plan.fault);
    io("then", finding.plan.then);
    io("extent", finding.extent);
    io("tries", finding.tries);
    io("hits", finding.hits);
}

void members(Of<ShardFile> /*type*/, auto& io, auto& file) {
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

void members(Of<tester::Excuse> /*type*/, auto& io, auto& excuse) {
    io("rule", excuse.rule);
    io("what", excuse.what);
}

void members(Of<tester::Assumption> /*type*/, auto& io, auto& assumption) {
    io("place", assumption.table);
    io("claim", assumption.claim);
}

void members(Of<tester::Limit> /*type*/, auto& io, auto& limit) {
    io("fault", limit.fault);
    io("text", limit.text);
    io("seconds", limit.seconds);
    io("limit_reached", limit.is_reached);
}

void members(Of<TrialTexts> /*type*/, auto& io, auto& texts) {
    io("limit", texts.limit);
    io("why", texts.why);
    io("tolerated", texts.tolerated);
    io("excused", texts.excused);
    io("assumptions", texts.assumptions);
}

void members(Of<tester::Gap> /*type*/, auto& io, auto& gap) {
    io("kind", gap.kind);
    io("text", gap.text);
    io("prevents_pass", gap.prevents_pass);
    io("limits_result", gap.limits_result);
    io("names", gap.names);
    io("is_general", gap.is_general);
}

void members(Of<tester::PromiseRow> /*type*/, auto& io, auto& row) {
    io("promise", row.subject);
    io("state", row.state);
    io("trials", row.trials);
    io("places", row.places);
    io("reasons", row.reasons);
}

void members(Of<tester::RowDifference> /*type*/, auto& io, auto& row) {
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

void members(Of<tester::EndingGroup> /*type*/, auto& io, auto& group) {
    io("request_failed", group.ending.has_failed);
    io("rows", group.ending.rows);
    io("trials", group.trials);
    io("accepted", group.is_accepted);
}

void members(Of<tester::Question> /*type*/, auto& io, auto& question) {
    io("table", question.table);
    io("claims", question.claims);
    io("trials", question.trials);
    io("example", question.example);
}

void members(Of<RecordFacts::Delay> /*type*/, auto& io, auto& delay) {
    io("seconds", delay.seconds);
    io("text", delay.text);
    io("faults", delay.faults);
}

void members(Of<StepSource> /*type*/, auto& io, auto& source) {
    io("step", source.step);
    io("file", source.origin.file);
    io("line", source.origin.line);
    io("code", source.origin.code);
    io("library", source.origin.library);
    io("library_file", source.origin.library_file);
}

void members(Of<StepLine> /*type*/, auto& io, auto& entry) {
    io("step", entry.step);
    io("line", entry.line);
}

void members(Of<tester::Sources> /*type*/, auto& io, auto& sources) {
    std::vector<StepLine> lines;
    lines.reserve(sources.lines.size());
    for (const auto& [step, line] : sources.lines) lines.push_back({step, {.origin = line}});
    io("lines", lines);
    if constexpr (Reads<decltype(io)>)
        for (const auto& [step, line] : lines) sources.lines[step] = line.origin;
    io("libraries", sources.libraries);
    io("error", sources.error);
}

void members(Of<tester::CourseStep> /*type*/, auto& io, auto& step) {
    io("step", step.step);
    io("name", step.name);
    io("target", step.target);
    io("server", step.server);
    io("position", step.position);
    io("is_effect", step.is_effect);
    io("reads", step.reads);
}

void members(Of<tester::Effect> /*type*/, auto& io, auto& effect) {
    io("name", effect.name);
    io("steps", effect.steps);
    io("is_job", effect.is_job);
}

void members(Of<std::shared_ptr<const tester::Course>> /*type*/, auto& io, auto& stored) {
    // NOLINTNEXTLINE(misc-const-correctness): a reader fills it.
    tester::Course course = stored ? *stored : tester::Course();
    io("key", course.key);
    io("operation", course.operation);
    io("service", course.service);
    io("request", course.request);
    io("number", course.number);
    io("error", course.error);
    io("steps", course.steps);
    io("effects", course.effects);
    if constexpr (Reads<decltype(io)>)
        stored = std::make_shared<const tester::Course>(std::move(course));
}

void members(Of<tester::EffectTable> /*type*/, auto& io, auto& table) {
    io("courses", table.courses);
    io("errors", table.errors);
    io("kills", table.kills);
    io("sources", table.sources);
}

void members(Of<FindingReport> /*type*/, auto& io, auto& told) {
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

void members(Of<TextFile> /*type*/, auto& io, auto& file) {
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

inline auto words_for(Of<tester::Tried::Outcome> /*type*/) { return trial_outcome_names; }
inline auto words_for(Of<tester::Rival> /*type*/) { return tester::rival_names; }
inline auto words_for(Of<tester::Harm::Rank> /*type*/) {
    return std::array{"sent", "read_again", "only_written"};
}
inline auto words_for(Of<tester::FaultFamily> /*type*/) {
    return std::array{"stop", "lost_reply", "error", "overlap", "pause", "other"};
}
inline auto words_for(Of<tester::Gap::Kind> /*type*/) { return gap_kind_names; }
inline auto words_for(Of<tester::PromiseRow::Subject> /*type*/) { return promise_subjects; }
inline auto words_for(Of<tester::PromiseRow::State> /*type*/) { return promise_states; }
inline auto words_for(Of<tester::Operation> /*type*/) {
    return std::array{"insert", "update", "remove"};
}
inline auto words_for(Of<tester::RowDifference::How> /*type*/) {
    return std::array{"missing", "extra", "different", "same"};
}
inline auto words_for(Of<tester::Promise> /*type*/) {
    std::vector<std::string_view> words(tester::every_promise().size());
    for (const tester::PromiseInfo& info : tester::every_promise())
        words.at(static_cast<std::size_t>(info.promise)) = info.breach;
    return words;
}

}  // namespace redeliver::reports::shard_format
