#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/campaign/finding.h"

/// What pages about many trials are made of. Only for the .cpp files of this folder that make one.
/// Texts may come from anyone, unless a parameter is called `html`.
namespace redeliver::reports {

/// The whole file: one that needs neither a network nor a script to be read.
std::string overview_page(std::string_view title, std::string_view html);

/// A part of a page with its name in the address, and a way to it at the top.
struct Part {
    std::string id;
    std::string name;
};

/// What stands first: the outcome in a word and a sentence, what it is about, a few numbers with a
/// word each, and the command that repeats it.
struct Headline {
    Judgement::Outcome outcome;
    std::string sentence;
    std::string about;
    std::vector<std::string> found = {};  ///< Names of `findings_html`, to go there at once.
    std::vector<std::pair<std::string, std::string>> facts;
    std::string command;
};
std::string headline_html(const Headline& headline, const std::vector<Part>& parts);

/// `FAIL`, `UNPROVEN` or `as expected`; without an outcome, `not checked`.
std::string badge_html(std::optional<Judgement::Outcome> outcome);

/// As classes of elements have it.
std::string_view outcome_class(Judgement::Outcome outcome);

/// A line to copy.
std::string command_html(std::string_view command);

/// What was found under one name, at least one thing: the sentence, how it came about, the way to
/// its page, what would have helped, the commands. Folded up, it shows its first sentence.
enum class Folded : std::uint8_t { no, yes };
std::string findings_html(std::string_view name, std::optional<Judgement::Outcome> outcome,
                          const std::vector<Finding>& findings, Folded folded);

}  // namespace redeliver::reports
