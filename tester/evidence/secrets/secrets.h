#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "tester/evidence/secrets/secret_names.h"
#include "tester/evidence/secrets/text_replacer.h"

namespace redeliver::tester {

struct Record;

/// The secrets of a run, and what stands for each of them in its output.
///
/// A secret that the user has given becomes a mark with its name, `{secret-API_KEY}`, so a later
/// run can put it back. One that only shows in the data becomes a keyed checksum. Either way, equal
/// secrets stay equal and different ones stay different, so a verdict stays the same.
///
/// Show it all texts before you mask the first, because a secret that has a name in one text may
/// have none in another.
class Secrets {
public:
    /// `own_text` has every word that redeliver itself prints, and must outlive this. A secret such
    /// as `postgres` that occurs in it is masked only after its name, so that reports stay intact.
    /// `own_paths` has the paths that the user must be able to copy from the output.
    explicit Secrets(std::string_view own_text = {}, std::string own_paths = {});

    /// Add the variables first, because a secret keeps its first name.
    void add_variable(std::string_view name, std::string_view value);
    void add_command(std::string_view command);
    /// The values of the secrets that have a name.
    const std::map<std::string, std::string>& by_name() const { return by_name_; }

    /// The `{key}` of the trial whose texts follow.
    void set_request_key(std::string key) { request_key_ = std::move(key); }
    /// From a program's data. `name` is that of its column or header, if it has one.
    void learn(std::string_view name, std::string_view text);
    /// From all that a report may show of a trial.
    void learn_from(const Record& record);

    /// Masks the known secrets in any text, also in a finished page or document.
    std::string masked(std::string_view text) const { return everywhere_.applied_to(text); }
    /// Masks a value of a program's data, in which any word may be replaced.
    std::string masked_data(std::string_view name, std::string_view text) const;

private:
    void add_given(const FoundSecret& secret);
    void add_seen(const FoundSecret& secret);
    void add(const FoundSecret& secret, const std::string& mark);
    void add_leads(const FoundSecret& secret, const std::string& mark);
    void learn_from_path(std::string_view request, const Record& record);
    void learn_from_column(const std::string& place, const std::string& column,
                           const std::string& value);
    bool is_distinctive(std::string_view secret) const;
    std::string mark_of(std::string_view secret) const;

    std::string_view own_text_;
    std::string own_paths_;
    /// For the checksums. It is never stored.
    std::string key_;
    std::string request_key_;
    std::string commands_;
    std::map<std::string, std::string, std::less<>> marks_;
    std::map<std::string, std::string> by_name_;
    /// The name, the lead and the value of each secret that was added.
    using Sighting = std::tuple<std::string, std::string, std::string>;
    std::set<Sighting> sightings_;
    /// By place and column.
    std::set<std::pair<std::string, std::string>> secret_columns_;
    TextReplacer everywhere_;
    TextReplacer in_data_;
};

/// `{secret-API_KEY}`
std::string mark_with_name(std::string_view name);
/// The names in the marks of a text: `API_KEY` for `{secret-API_KEY}`.
std::set<std::string> secret_names_in(std::string_view text);
/// The text with the value of each mark whose name is there.
std::string with_secrets(std::string text, const std::map<std::string, std::string>& by_name);
/// The text with `*` for each mark and checksum.
std::string with_secrets_as_stars(std::string_view text);
/// Whether masking may have made the second text from the first.
bool may_be_masked_as(const std::string& plain, std::string_view masked);

}  // namespace redeliver::tester
