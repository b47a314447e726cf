#include "scenarios/chat/lives.h"

#include "properties/chat/ledger.h"

namespace redeliver::scenarios {

namespace {

std::string_view life_word(model::Content content) {
    switch (content) {
    case model::Content::healthy: return "healthy";
    case model::Content::poison: return "poison";
    case model::Content::killer: return "killer";
    case model::Content::flaky: return "flaky";
    }
    return "";
}

std::string_view life_word(model::Status status) {
    switch (status) {
    case model::Status::none: return "none";
    case model::Status::pending: return "pending";
    case model::Status::running: return "running";
    case model::Status::done: return "done";
    case model::Status::failed: return "failed";
    }
    return "";
}

MessageLife life_of(const Recording& recording, const properties::Ledger& ledger, sim::Subject run,
                    const properties::Biography& life) {
    const properties::Intention* const intention = ledger.find_intention(run);
    MessageLife result{
        .name = recording.text(run),
        .first_name = recording.text(life.intention),
        .key = life.session,
        .content = intention == nullptr ? "" : std::string(life_word(intention->content)),
        .status = std::string(life_word(life.status)),
        .reason = std::string(recording.text(life.reason)),
        .accepted = life.was_accepted,
        .told = life.was_told,
        .forgotten = life.was_forgotten,
        .counts = {}};
    result.counts = {{"attempts", intention == nullptr ? 0 : intention->attempts},
                     {"replies", life.replies},
                     {"effects", life.effects},
                     {"absorbed", life.absorbed},
                     {"executions", life.executions},
                     {"failures", life.failures},
                     {"publications", life.publications},
                     {"deliveries", life.deliveries},
                     {"claims", life.claims},
                     {"acknowledgements", life.acknowledgements},
                     {"dead_letters", life.dead_letters},
                     {"removals", life.removals},
                     {"dropped", life.dropped}};
    return result;
}

}  // namespace

std::vector<MessageLife> lives_of_runs(const Recording& recording) {
    std::vector<MessageLife> lives;
    properties::Ledger ledger;
    for (const sim::Step& step : recording.steps) ledger.observe(step);
    ledger.for_each([&](sim::Subject run, const properties::Biography& life) {
        // The ledger also visits gaps in the run numbers. Skip these blank records.
        const properties::Intention* const intention = ledger.find_intention(run);
        const bool is_blank = !life.was_accepted && life.publications + life.deliveries == 0 &&
                              (intention == nullptr || intention->attempts == 0);
        if (!is_blank) lives.push_back(life_of(recording, ledger, run, life));
    });
    return lives;
}

}  // namespace redeliver::scenarios
