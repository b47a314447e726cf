#include "tester/evidence/messages/job_ids.h"

#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

/// Enough for a fetch, a receipt, a result and an acknowledgement in each of three deliveries.
constexpr std::uint32_t most_uses_of_id = 12;
constexpr std::size_t most_job_ids = 1000;

}  // namespace

void JobIds::learn(const std::vector<std::string>& texts, const std::set<std::string>& common) {
    for (const std::string& text : texts)
        for (const std::string& id : ids_in(text))
            if (!common.contains(id)) add({id});
}

void JobIds::add(const std::vector<std::string>& item_ids) {
    for (const std::string& id : item_ids)
        if (uses_.size() < most_job_ids) uses_.emplace(id, 0);
}

void JobIds::count_use(const std::vector<std::string>& texts) {
    for (const std::string& id : known_in(texts)) ++uses_.at(id);
}

std::set<std::string> JobIds::known_in(const std::vector<std::string>& texts) const {
    std::set<std::string> known;
    const auto look_up = [&](const std::string& id) {
        if (const auto found = uses_.find(id);
            found != uses_.end() && found->second < most_uses_of_id)
            known.insert(id);
    };
    if (uses_.empty()) return known;
    for (const std::string& text : texts) {
        look_up(text);
        for (const std::string& id : ids_in(text)) look_up(id);
    }
    return known;
}

}  // namespace redeliver::tester
