#include "cli/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "cli/course/lesson_files.h"
#include "cli/inputs/inputs.h"
#include "cli/search/explore.h"
#include "cli/syntax/shell_files.h"
#include "exercises/exercise.h"
#include "explore/bugs/hunters.h"
#include "explore/bugs/planted_bug.h"
#include "properties/checking/property.h"
#include "reports/exports/exports.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/system_kind.h"
#include "tester/evidence/fault.h"

namespace redeliver::cli::shell {
namespace {

template <class Info>
const Info* find_named(const std::vector<Info>& all, std::string_view name) {
    const auto found = std::ranges::find(all, name, &Info::name);
    return found == all.end() ? nullptr : &*found;
}

/// Collects the words that begin like the one under the cursor.
class Completer {
public:
    Completer(const ProgramInfo& program, std::span<const std::string> words) : program_(program) {
        if (words.empty()) return;
        before_ = words.first(words.size() - 1);
        current_ = words.back();
    }

    std::string answer() {
        if (before_.empty())
            offer_commands();
        else if (const CommandInfo* const command = find_named(program_.commands, before_[0]))
            offer_after(*command, before_.subspan(1));
        else if (is_file(before_[0]))
            offer_after(*find_named(program_.commands, "run"), before_);
        return fmt::format("{}\n{}", shell_adds_, lines_);
    }

private:
    void offer(std::string_view name, std::string_view description = "") {
        const std::string word = prefix_ + std::string(name);
        if (word.starts_with(current_) && offered_.insert(word).second)
            lines_ += fmt::format("{}\t{}\n", word, description);
    }

    template <class Range>
    void offer_names(const Range& all) {
        for (const auto& each : all) offer(each.name);
    }

    void offer_words(const std::vector<std::string_view>& words) {
        for (const std::string_view word : words) offer(word);
    }

    void offer_commands() {
        for (const CommandInfo& command : program_.commands) offer(command.name, command.summary);
        if (current_.starts_with('-')) {
            offer("--help", "print the help");
            offer("--version", "print the version");
        } else if (offered_.empty()) {
            shell_adds_ = "files";  // `redeliver mine.json` runs the story.
        }
    }

    void offer_after(const CommandInfo& command, std::span<const std::string> words) {
        const CommandInfo* const test = find_named(program_.commands, "test");
        if (command.name == "init" && test != nullptr && !words.empty() && words[0] == "worker")
            return offer_after(*test, words.subspan(1));
        if (&command == test && std::ranges::count(words, "--") > 0) {
            shell_adds_ = "command";
            return;
        }
        const OptionInfo* needs_value = nullptr;
        for (const std::string& word : words) {
            const OptionInfo* const option = find_named(command.options, word);
            if (needs_value == nullptr && !word.starts_with('-')) ++arguments_;
            needs_value = option != nullptr && !option->placeholder.empty() ? option : nullptr;
        }
        if (needs_value != nullptr && !needs_value->placeholder.starts_with('['))
            return offer_values(command.name, *needs_value);
        if (const std::size_t equals = current_.find('=');
            current_.starts_with("--") && equals != std::string::npos) {
            prefix_ = current_.substr(0, equals + 1);
            if (const auto* const option = find_named(command.options, current_.substr(0, equals)))
                offer_values(command.name, *option);
            return;
        }
        if (!current_.starts_with('-') && !command.arguments.empty() &&
            (arguments_ == 0 || command.arguments.front().is_repeatable))
            return offer_values(command.name, command.arguments.front());
        for (const OptionInfo& option : command.options) offer(option.name, option.description);
        offer("--help", "print the help");
        if (&command == test) offer("--", "the command that starts your worker follows");
    }

    /// Offers the values that `option` takes. Its placeholder (DIR, FILE, ...) selects them. For
    /// NAME and KIND, the command or the option's name matters too.
    void offer_values(std::string_view command, const OptionInfo& option) {
        const std::string_view value = option.placeholder;
        const auto has = [value](std::string_view part) { return value.contains(part); };
        if (const std::size_t last = current_.rfind(option.delimiter); last != std::string::npos)
            prefix_ = current_.substr(0, last + 1);
        if (value == "DIR") shell_adds_ = "folders";
        // `merge` also takes the journals themselves.
        if (has("FILE") || has("STORY") || option.name == "journals") shell_adds_ = "files";

        if (has("STORY")) offer_words(scenarios::story_names());
        if ((has("SYSTEM") && arguments_ == 0) || option.name == "stories")
            for (const auto* const system : scenarios::listed_systems()) offer(system->name());
        if (command == "init" && arguments_ == 0 && scenarios::user_systems().empty())
            offer("worker");
        if (value.starts_with("PATH=")) offer_settings();
        if (value == "KIND" && command == "test") offer_worker_faults();
        if (value == "KIND" && command != "test") offer_names(scenarios::fault_variants());
        if (value == "FORMAT") offer_names(reports::exports());
        if (value == "SHELL") offer_names(shells());
        if (value == "BROKER" || option.name == "--broker")
            offer_words({"redis", "kafka", "rabbitmq", "sqs"});
        if (option.name == "--redis") offer(value);
        if (option.name == "--redis-version") offer_words({"6.2", "7.0", "7.2", "7.4"});
        if (value.starts_with("NAME")) offer_names_for(command, option.name);
    }

    void offer_names_for(std::string_view command, std::string_view option) {
        using Strategy = ExploreOptions::Strategy;
        if (command == "explore" && option == "--strategy")
            for (const Strategy each : {Strategy::enumerate, Strategy::random, Strategy::swarm,
                                        Strategy::priority, Strategy::mutate, Strategy::exhaustive})
                offer(cli::text(each));
        if (command == "bench" && option == "--strategy") offer_names(explore::hunters());
        if (command == "bench" && option == "--only") offer_names(explore::planted_bugs());
        if (option == "lesson") offer_names(read_course({}).lessons);
        if (option == "lesson" || option == "--exercise") offer_names(exercises::all_exercises());
        if (option == "--language") offer_names(exercises::languages());
        if (option == "--promise")
            for (const auto* const system : systems_in_use()) offer_names(system->promises());
    }

    /// Offers the fault names of `redeliver test`. Spaces become hyphens (`killed-before`), so that
    /// the shell needs no quotes.
    void offer_worker_faults() {
        for (const std::string_view each : tester::fault_names()) {
            std::string name(each);
            std::ranges::replace(name, ' ', '-');
            offer(name);
        }
    }

    void offer_settings() {
        for (const auto* const system : systems_in_use())
            for (const scenarios::Setting& setting :
                 system->settings(system->story().value_or(scenarios::Scenario())))
                offer(fmt::format("{}=", setting.path));
    }

    /// The systems of the built-in stories on the command line, or all if it has none.
    std::vector<const scenarios::SystemKind*> systems_in_use() const {
        std::vector<const scenarios::SystemKind*> systems;
        for (const auto* const system : scenarios::listed_systems()) {
            std::vector<std::string_view> names = scenarios::story_names(*system);
            names.push_back(system->name());
            if (std::ranges::find_first_of(before_, names) != before_.end())
                systems.push_back(system);
        }
        return systems.empty() ? scenarios::listed_systems() : systems;
    }

    const ProgramInfo& program_;
    std::span<const std::string> before_;
    std::string current_;
    /// The part of the current word before the value being completed, such as `--format=html,`.
    std::string prefix_;
    /// How many words before the current one are neither options nor their values.
    std::size_t arguments_ = 0;
    std::string_view shell_adds_ = "nothing";
    std::set<std::string> offered_;
    std::string lines_;
};

}  // namespace

std::string completions(const ProgramInfo& program, std::span<const std::string> words) {
    return Completer(program, words).answer();
}

}  // namespace redeliver::cli::shell
