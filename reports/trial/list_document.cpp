#include "explore/search/variants.h"
#include "reports/text/json_text.h"
#include "reports/trial/documents.h"
#include "scenarios/build_info.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/story/fault_kinds.h"

namespace redeliver::reports {

std::string stories_document(const std::vector<scenarios::Scenario>& stories) {
    Json list = Json::list();
    for (const scenarios::Scenario& story : stories) {
        list.add({{"name", story.name},
                  {"system", system_of(story).name()},
                  {"story", story.story},
                  {"seeds", story.seeds},
                  {"holds", story.expect.holds},
                  {"breaks", story.expect.breaks},
                  {"reaches", story.expect.reaches},
                  {"repaired_by", story.repaired_by ? Json(story.repaired_by->scenario) : Json()}});
    }
    return json_text({{"stories", list}});
}

std::string entries_document(std::string_view key, const std::vector<Entry>& entries) {
    Json list = Json::list();
    for (const Entry& entry : entries)
        list.add({{"name", entry.name}, {"sentence", entry.sentence}});
    return json_text({{key, list}});
}

std::string promises_document(const std::vector<properties::PromiseInfo>& promises) {
    Json list = Json::list();
    for (const properties::PromiseInfo& info : promises)
        list.add({{"name", info.name},
                  {"sentence", info.promise},
                  {"broken_by", info.broken_by.empty() ? Json() : Json(info.broken_by)}});
    return json_text({{"promises", list}});
}

std::string settings_document(const std::vector<scenarios::Setting>& settings) {
    Json list = Json::list();
    for (const scenarios::Setting& setting : settings)
        list.add({{"path", setting.path},
                  {"default", setting.usual},
                  {"allowed", setting.allowed},
                  {"meaning", setting.meaning},
                  {"mistakes", setting.mistakes},
                  {"without", setting.without}});
    return json_text({{"settings", list}});
}

std::string faults_document(std::span<const scenarios::FaultInfo> faults) {
    Json list = Json::list();
    for (const scenarios::FaultInfo& info : faults) {
        Json phases = Json::list();
        for (const scenarios::Phase phase : info.phases) phases.add(scenarios::text(phase));
        list.add({{"name", info.name},
                  {"sentence", info.sentence},
                  {"parameters", info.parameters},
                  {"written_as", info.written_as},
                  {"phases", phases},
                  {"story", info.story}});
    }
    Json singles = Json::list();
    for (const scenarios::VariantInfo& info : scenarios::fault_variants())
        singles.add({{"name", info.name},
                     {"strikes", scenarios::text(info.victim)},
                     {"sentence", info.says}});
    return json_text({{"faults", list}, {"singles", singles}});
}

std::string version_document() {
    const scenarios::BuildInfo& build = scenarios::build_info();
    return json_text({{"version", build.version},
                      {"commit", build.commit},
                      {"compiler", build.compiler},
                      {"build_type", build.build_type}});
}

}  // namespace redeliver::reports
