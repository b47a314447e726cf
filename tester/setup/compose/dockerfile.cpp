#include "tester/setup/compose/dockerfile.h"

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include "scenarios/json/parse.h"
#include "scenarios/json/printable.h"
#include "sim/ascii.h"

namespace redeliver::tester::compose {
namespace {

struct Instruction {
    scenarios::Place place;
    std::string name;  ///< In capitals.
    std::string rest;
};

std::string without_blanks(const std::string& text) {
    return std::string(sim::trimmed(text, " \t"));
}

/// `EOF` for `RUN cat <<-"EOF"`, and empty without a here-document.
std::string heredoc_end(const Instruction& instruction) {
    if (instruction.name != "RUN" && instruction.name != "COPY") return {};
    for (const std::string& word : fields_of(instruction.rest, " \t"))
        if (word.starts_with("<<") && !word.starts_with("<<<"))
            if (const auto names = fields_of(word, "<>-'\""); !names.empty()) return names.front();
    return {};
}

std::vector<Instruction> instructions_of(const Build& build) {
    const Path& file = build.dockerfile;
    std::vector<Instruction> instructions;
    std::istringstream lines(build.inline_text ? *build.inline_text : read_text(file));
    std::string joined;
    std::string skips_until;
    std::uint32_t number = 0;
    for (std::string line; std::getline(lines, line);) {
        ++number;
        const std::string bare = without_blanks(line);
        if (!skips_until.empty()) {
            if (bare == skips_until) skips_until.clear();
        } else if (bare.empty() || bare.starts_with('#')) {
            continue;
        } else if (bare.ends_with('\\')) {
            joined += line.substr(0, line.rfind('\\'));
        } else {
            const std::string whole = without_blanks(std::exchange(joined, {}) + line);
            const std::string name = whole.substr(0, whole.find_first_of(" \t"));
            instructions.push_back(
                {{file, number}, sim::upper_case(name), without_blanks(whole.substr(name.size()))});
            skips_until = heredoc_end(instructions.back());
        }
    }
    return instructions;
}

/// Docker takes anything but a JSON list for the shell form.
std::optional<std::vector<Text>> exec_form(const std::string& text) try {
    if (!text.starts_with('[')) return {};
    const scenarios::json::Value list = scenarios::json::parse(text, "");
    std::vector<Text> words;
    words.reserve(list.children.size());
    for (const auto& item : list.children) words.emplace_back(item.text);
    return words;
} catch (const scenarios::BadInput&) {
    return {};
}

std::vector<Text> process_of(const Instruction& instruction, std::vector<Text> shell) {
    shell.emplace_back(instruction.rest);
    return exec_form(instruction.rest).value_or(shell);
}

/// In a Dockerfile, `\$` and a `$` in single quotes start no variable. This doubles them.
std::string with_literal_dollars(std::string_view text) {
    std::string result;
    char quote = 0;
    bool is_escaped = false;
    for (const char c : text) {
        result += c;
        if (c == '$' && (is_escaped || quote == '\'')) result += c;
        if (!is_escaped && c == quote)
            quote = 0;
        else if (!is_escaped && quote == 0 && (c == '\'' || c == '"'))
            quote = c;
        is_escaped = !is_escaped && c == '\\' && quote != '\'';
    }
    return result;
}

class StageReader {
public:
    explicit StageReader(const Build& build) : build_(build) {}

    Stage read() {
        const std::string target = sim::upper_case(build_.target);
        for (const Instruction& instruction : instructions_of(build_)) {
            if (instruction.name == "FROM" && !target.empty() && name_ == target) break;
            apply(instruction);
        }
        if (!target.empty() && name_ != target)
            throw scenarios::BadInput(
                {build_.dockerfile},
                fmt::format("found no stage '{}', expected the target that the compose file names",
                            scenarios::printable(build_.target, 60)));
        return stage_;
    }

private:
    void apply(const Instruction& instruction) {
        // RUN builds the service, which every draft leaves to the user.
        static const std::set<std::string> harmless = {"HEALTHCHECK", "LABEL", "MAINTAINER",
                                                       "RUN",         "USER",  "VOLUME"};
        using Reader = void (StageReader::*)(const Instruction&);
        static const std::map<std::string, Reader> readers = {
            {"ADD", &StageReader::add_copies},
            {"ARG", &StageReader::add_arguments},
            {"CMD", &StageReader::set_command},
            {"COPY", &StageReader::add_copies},
            {"ENTRYPOINT", &StageReader::set_entrypoint},
            {"ENV", &StageReader::add_environment},
            {"EXPOSE", &StageReader::add_ports},
            {"FROM", &StageReader::start_stage},
            {"SHELL", &StageReader::set_shell},
            {"WORKDIR", &StageReader::set_workdir}};
        const std::string& name = instruction.name;
        if (harmless.contains(name)) return;
        const auto reader = readers.find(name);
        if (reader != readers.end()) (this->*reader->second)(instruction);
        const bool is_command = name == "CMD" || name == "ENTRYPOINT";
        if (reader == readers.end() || (!is_command && words_of(instruction).empty()))
            stage_.unused.push_back(fmt::format("{} in line {}", scenarios::printable(name, 20),
                                                instruction.place.line));
    }

    void set_workdir(const Instruction& instruction) {
        stage_.workdir =
            normal(stage_.workdir / fmt::to_string(fmt::join(operands_of(instruction), " ")));
    }

    void add_ports(const Instruction& instruction) {
        for (const std::string& port : operands_of(instruction)) stage_.exposed.push_back(port);
    }

    void set_shell(const Instruction& instruction) {
        stage_.shell = exec_form(instruction.rest).value_or(stage_.shell);
    }

    void set_command(const Instruction& instruction) {
        stage_.command = process_of(instruction, stage_.shell);
        has_own_command_ = true;
    }

    void set_entrypoint(const Instruction& instruction) {
        stage_.entrypoint = process_of(instruction, stage_.shell);
        if (!has_own_command_) stage_.command.clear();
    }

    /// Empty for a form that only Docker expands, such as `${VERSION%.*}`.
    std::vector<Text> words_of(const Instruction& instruction) const try {
        if (auto words = exec_form(instruction.rest)) return *words;
        const bool is_from = instruction.name == "FROM";
        Values known = is_from ? global_arguments_ : stage_.environment;
        if (!is_from) known.insert(stage_.arguments.begin(), stage_.arguments.end());
        const Text text =
            Variables(known).interpolate(with_literal_dollars(instruction.rest), instruction.place);
        if (text.value().size() > most_file_bytes) return {};
        return text.split(Text::Escapes::shell).value_or(std::vector<Text>());
    } catch (const scenarios::BadInput&) {
        return {};
    }

    std::vector<std::string> operands_of(const Instruction& instruction) const {
        std::vector<std::string> operands;
        for (const Text& word : words_of(instruction))
            if (!word.value().starts_with("--")) operands.push_back(word.value());
        return operands;
    }

    void start_stage(const Instruction& instruction) {
        if (stages_ == 0) global_arguments_ = stage_.arguments;
        if (stages_ > 0) earlier_[std::to_string(stages_ - 1)] = stage_;
        if (!name_.empty()) earlier_[name_] = stage_;
        if (++stages_ > most_stages)
            throw scenarios::BadInput(instruction.place,
                                      "found more than the 100 stages that are allowed");
        const std::vector<std::string> words = operands_of(instruction);
        const std::string image = words.empty() ? "" : words.front();
        const auto parent = earlier_.find(sim::upper_case(image));
        stage_ = parent == earlier_.end() ? Stage{image} : parent->second;
        name_ = words.size() == 3 ? sim::upper_case(words.back()) : "";
        has_own_command_ = false;
    }

    /// A stage sees an argument from before the first FROM only if it names that again.
    void add_arguments(const Instruction& instruction) {
        for (const std::string& word : operands_of(instruction)) {
            const std::string name = word.substr(0, word.find('='));
            if (build_.arguments.contains(name))
                stage_.arguments[name] = build_.arguments.at(name);
            else if (name != word)
                stage_.arguments[name] = word.substr(name.size() + 1);
            else if (global_arguments_.contains(name))
                stage_.arguments[name] = global_arguments_.at(name);
        }
    }

    void add_environment(const Instruction& instruction) {
        std::vector<Text> words = words_of(instruction);
        // The old form, `ENV NAME some words`, sets one variable.
        if (words.size() > 1 && !words.front().value().contains('=')) {
            for (std::size_t at = 1; at < words.size(); ++at)
                words.front().append(at == 1 ? "=" : " ").append(words[at]);
            words.resize(1);
        }
        for (const Text& word : words) {
            const std::string text = word.value();
            const std::size_t equals = text.find('=');
            if (equals == std::string::npos) continue;
            stage_.environment[text.substr(0, equals)] = text.substr(equals + 1);
        }
    }

    /// Where a source of COPY is on this machine. What an earlier stage has built need not exist.
    std::optional<Path> source_of(const std::string& source,
                                  const std::optional<std::string>& from) const {
        if (!from) return normal(build_.context / Path(source).relative_path());
        const auto stage = earlier_.find(sim::upper_case(*from));
        if (stage == earlier_.end()) return {};
        return mounted_path(stage->second.mounts, Path("/") / source);
    }

    void add_copies(const Instruction& instruction) {
        constexpr std::string_view option = "--from=";
        std::optional<std::string> from;
        for (const Text& word : words_of(instruction))
            if (word.value().starts_with(option)) from = word.value().substr(option.size());
        std::vector<std::string> sources = operands_of(instruction);
        if (sources.size() < 2 || stage_.mounts.size() > most_mounts) return;
        const Path target = normal(stage_.workdir / sources.back());
        const bool is_into_folder =
            sources.back().ends_with('/') || target == stage_.workdir || target.extension() == ".d";
        const auto add_file = [&](const Path& file) {
            stage_.mounts.push_back({file, is_into_folder ? target / file.filename() : target});
        };
        sources.pop_back();
        for (const std::string& source : sources) {
            const std::optional<Path> pattern = source_of(source, from);
            if (!pattern) continue;
            if (is_folder(*pattern))
                stage_.mounts.push_back({*pattern, target});
            else if (from && !is_file(*pattern))
                add_file(*pattern);
            for (const Path& file : entries_of(pattern->parent_path()))
                if (is_file(file) &&
                    ::fnmatch(pattern->filename().c_str(), file.filename().c_str(), 0) == 0)
                    add_file(file);
        }
    }

    static constexpr std::size_t most_stages = 100;
    static constexpr std::size_t most_mounts = 10'000;

    const Build& build_;
    Stage stage_;
    std::string name_;
    std::size_t stages_ = 0;
    bool has_own_command_ = false;
    Values global_arguments_;
    /// By their names, and by their numbers.
    std::map<std::string, Stage> earlier_;
};

}  // namespace

std::optional<Path> mounted_path(const std::vector<Mount>& mounts, const Path& inside) {
    std::optional<Path> existing;
    const Mount* nearest = nullptr;
    for (const Mount& mount : mounts) {
        const Path below = normal(inside).lexically_relative(mount.inside);
        if (below.empty() || *below.begin() == "..") continue;
        if (const Path local = normal(mount.local / below); is_file(local) || is_folder(local))
            existing = local;
        // Under the root, any path of the image would count.
        if (mount.inside != "/" &&
            (nearest == nullptr || mount.inside.native().size() >= nearest->inside.native().size()))
            nearest = &mount;
    }
    if (existing || nearest == nullptr) return existing;
    return normal(nearest->local / normal(inside).lexically_relative(nearest->inside));
}

Stage read_dockerfile(const Build& build) { return StageReader(build).read(); }

}  // namespace redeliver::tester::compose
