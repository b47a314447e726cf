#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace redeliver::tester {

/// The ids of the jobs that the request of one trial has caused.
///
/// If periodic jobs share a queue with those jobs, an idle service sends the same fetches and
/// acknowledgements. Only the id in such a request, or in its reply, says whose it is.
class JobIds {
public:
    /// `texts` are those of a step that adds to a broker. `common` ids belong to no single job.
    void learn(const std::vector<std::string>& texts, const std::set<std::string>& common);
    /// The same for the broker's own ids of the messages that a step has delivered.
    void add(const std::vector<std::string>& item_ids);

    bool are_in(const std::vector<std::string>& texts) const { return !known_in(texts).empty(); }
    /// Call for each step that only these ids have shown to be one. An id that keeps coming is that
    /// of a process, and is forgotten.
    void count_use(const std::vector<std::string>& texts);

private:
    std::set<std::string> known_in(const std::vector<std::string>& texts) const;

    std::map<std::string, std::uint32_t> uses_;
};

}  // namespace redeliver::tester
