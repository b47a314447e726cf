#include "tester/setup/compose/assignments.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/messages/statements.h"
#include "tester/setup/options.h"

namespace redeliver::tester::compose {
namespace {

constexpr int deepest_script = 8;
constexpr std::string_view shell_name_letters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
constexpr std::string_view shell_word_ends = " \t\n;&|()<>";
/// In the script of `sh -c "..."`, this stands for each part that the outer shell expands.
constexpr char outer_part = '\x01';

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::count(words, word) > 0;
}

std::string_view program_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool is_shell_program(std::string_view path) {
    return is_one_of(program_name(path), {"sh", "bash", "dash", "ash", "zsh"});
}

/// `-c`, or a group of options such as `-ec`.
bool is_script_option(std::string_view word) {
    return word.starts_with('-') && !word.starts_with("--") && word.contains('c');
}

struct ShellWord {
    struct Part {
        /// A literal part has no quotes or escapes. Any other part is as it was written.
        std::string text;
        bool is_literal = true;
        /// The quotes around a part that is not literal, or 0.
        char quote = 0;

        std::string quoted() const { return quote == 0 ? text : quote + text + quote; }
    };

    std::string source = {};
    std::vector<Part> parts = {};

    void add_literal(char c) {
        if (parts.empty() || !parts.back().is_literal) parts.emplace_back();
        parts.back().text += c;
    }

    /// Has an `outer_part` for each part that is not literal.
    std::string text() const {
        std::string all;
        for (const Part& part : parts)
            all += part.is_literal ? part.text : std::string(1, outer_part);
        return all;
    }

    /// Empty unless the word is `NAME=value`. Unlike a shell, `env` takes names such as `a.b`.
    std::string assigned_name() const {
        const std::string all = text();
        const auto end = std::ranges::find_if_not(all, [](char c) {
            return shell_name_letters.contains(c) || std::string_view(".-[]").contains(c);
        });
        if (end == all.end() || *end != '=' || all.starts_with('-')) return {};
        return {all.begin(), end};
    }
};

/// What the earlier words of a simple command say about the next one.
struct CommandSoFar {
    std::string previous = {};
    bool takes_assignment = true;
    bool has_shell = false;
    /// After `env -i`, a script gets only the variables that are passed to it.
    bool clears_variables = false;
    /// Where the last program starts in the output, behind its assignments.
    std::size_t program_at = 0;

    bool is_assignment(const std::string& name) const {
        // `docker run -e NAME=value` sets a variable, and `node -e 'n=1'` does not.
        return !name.empty() && (takes_assignment || (is_one_of(previous, {"-e", "--env"}) &&
                                                      name == sim::upper_case(name)));
    }

    void add(const std::string& word, std::size_t at) {
        const bool is_prefix = word.contains('=') || word.starts_with('-') ||
                               is_one_of(previous, {"-u", "--unset", "-C", "--chdir"}) ||
                               is_one_of(word, {"!", "{", "if", "then", "elif", "else", "while",
                                                "until", "do", "time"});
        if (takes_assignment) {
            program_at = at;
            clears_variables |= is_one_of(word, {"-", "-i", "--ignore-environment"});
        }
        takes_assignment =
            (takes_assignment && is_prefix) ||
            is_one_of(program_name(word), {"env", "cross-env", "sudo", "export", "declare"});
        has_shell |= is_shell_program(word);
        previous = word;
    }
};

/// Copies a script byte for byte, except for the words that hold the value of a variable.
class AssignmentSaver {
public:
    AssignmentSaver(std::string_view script, SavedValues& values, int depth)
        : rest_(script), values_(values), depth_(depth) {}

    /// In a `$(...)`, stops at the closing parenthesis.
    std::string script(bool is_substitution = false) {
        if (depth_ > deepest_script) return take(rest_.size());
        std::string out;
        CommandSoFar command;
        for (int open = 0; !rest_.empty();) {
            const char c = rest_.front();
            if (c == ')' && is_substitution && open == 0) break;
            if (c == '#') {
                out += take(rest_.find('\n'));
            } else if (c == ' ' || c == '\t' || rest_.starts_with("\\\n")) {
                out += take(c == '\\' ? 2 : 1);
            } else if (c == '<' || c == '>') {
                out += take_redirection();
            } else if (shell_word_ends.contains(c)) {
                open += c == '(' ? 1 : c == ')' ? -1 : 0;
                out += take(1);
                if (c == '\n') out += take_here_documents();
                command = {};
            } else {
                add_word(take_word(), command, out);
            }
        }
        return out;
    }

private:
    std::string take(std::size_t size) {
        std::string start(rest_.substr(0, size));
        rest_.remove_prefix(start.size());
        return start;
    }

    void add_word(const ShellWord& word, CommandSoFar& command, std::string& out) {
        const std::size_t at = out.size();
        if (const std::string name = word.assigned_name(); command.is_assignment(name)) {
            out += saved_assignment(name, word);
        } else if (command.has_shell && is_script_option(command.previous)) {
            const std::string text = word.text();
            AssignmentSaver inner(text, values_, depth_ + 1);
            const std::string saved = inner.script();
            out += saved == text ? word.source : quoted_script(saved, word);
            for (const std::string& copy : inner.copies_)
                if (command.clears_variables)
                    out.insert(command.program_at, fmt::format("{0}=\"${{{0}}}\" ", copy));
            copies_.merge(inner.copies_);
        } else {
            out += word.source;
        }
        command.add(word.text(), at);
    }

    /// Returns the reference, without quotes.
    std::string save(const std::string& name, std::string_view value) {
        std::string reference = values_.save(name, Text(value)).shown();
        copies_.insert(reference.substr(2, reference.size() - 3));
        return reference;
    }

    std::string saved_assignment(const std::string& name, const ShellWord& word) {
        std::vector<ShellWord::Part> parts = word.parts;
        parts.front().text.erase(0, name.size() + 1);
        std::string out = Text(name).word() + "=";
        bool has_saved = false;
        for (ShellWord::Part& part : parts) {
            if (!part.is_literal) {
                has_saved |= save_default(part.text);
                out += part.quoted();
            } else if (part.text.find_first_not_of(":/@") == std::string::npos) {
                out += part.text;  // Such as the colon of `{host}:{port}`.
            } else {
                has_saved = true;
                out += '"' + save(name, part.text) + '"';
            }
        }
        return has_saved ? out : word.source;
    }

    /// Replaces the default of `${NAME:-default}`, if that is plain text.
    bool save_default(std::string& expansion) {
        if (!expansion.starts_with("${") || !expansion.ends_with('}')) return false;
        const std::size_t name_end = expansion.find_first_not_of(shell_name_letters, 2);
        const std::size_t sign = name_end + (expansion[name_end] == ':' ? 1 : 0);
        if (expansion[sign] != '-' && expansion[sign] != '=') return false;
        const std::string text = expansion.substr(sign + 1, expansion.size() - sign - 2);
        if (text.empty() || text.find_first_of("$`\\\"'{~") != std::string::npos ||
            text.contains(outer_part))
            return false;
        expansion.replace(sign + 1, text.size(), save(expansion.substr(2, name_end - 2), text));
        return true;
    }

    /// Makes one word of a changed script, and puts back the parts that the outer shell expands.
    static std::string quoted_script(std::string_view script, const ShellWord& original) {
        std::string out;
        const auto add_literal = [&] {
            const std::string_view literal = script.substr(0, script.find(outer_part));
            script.remove_prefix(std::min(literal.size() + 1, script.size()));
            if (literal.empty()) return;
            // Without quotes, the text would continue the name of a `$NAME` before it.
            const std::string word = Text(literal).word();
            out += word.starts_with('\'') ? word : "'" + word + "'";
        };
        add_literal();
        for (const ShellWord::Part& part : original.parts)
            if (!part.is_literal) {
                out += part.quoted();
                add_literal();
            }
        return out;
    }

    std::string take_redirection() {
        std::string out = take(rest_.find_first_not_of("<>"));
        const bool is_here_document = out == "<<";
        out += take(rest_.find_first_not_of("&|- \t"));
        const ShellWord target = take_word();
        if (is_here_document) delimiters_.push_back(target.text());
        return out + target.source;
    }

    std::string take_here_documents() {
        std::string out;
        for (const std::string& delimiter : std::exchange(delimiters_, {}))
            for (bool has_ended = false; !has_ended && !rest_.empty();) {
                const std::string line = take(rest_.find('\n'));
                has_ended = sim::trimmed(line) == delimiter;
                out += line + take(1);
            }
        return out;
    }

    ShellWord take_word() {
        ShellWord word;
        char quote = 0;
        while (!rest_.empty() && (quote != 0 || !shell_word_ends.contains(rest_.front()))) {
            const char c = rest_.front();
            if (std::string part = take_expansion(quote, word.source); !part.empty()) {
                word.source += part;
                word.parts.push_back({std::move(part), false, quote});
            } else if (c == '\\' && rest_.size() > 1 &&
                       (quote == 0 ||
                        (quote == '"' && std::string_view("\"\\$`\n").contains(rest_[1])))) {
                if (rest_[1] != '\n') word.add_literal(rest_[1]);
                word.source += take(2);
            } else {
                if (quote == 0 ? c == '"' || c == '\'' : c == quote)
                    quote = quote == 0 ? c : '\0';
                else
                    word.add_literal(c);
                word.source += take(1);
            }
        }
        return word;
    }

    /// Takes what redeliver or the shell will replace, or nothing. `before` is the word so far.
    std::string take_expansion(char quote, std::string_view before) {
        if (rest_.starts_with(outer_part)) return take(1);
        if (starts_placeholder(rest_)) return take(rest_.find('}') + 1);
        if (quote == '\'') return {};
        if (rest_.starts_with('\\') && rest_.substr(1).starts_with(outer_part)) return take(2);
        if (quote == 0 &&
            (rest_.starts_with(":~/") || (before.ends_with('=') && rest_.starts_with("~/"))))
            return take(rest_.find('/') + 1);
        if (quote == 0 && before.ends_with('=') && rest_.starts_with('~') &&
            (rest_.size() == 1 || shell_word_ends.contains(rest_[1])))
            return take(1);
        if (rest_.starts_with('`')) return take_through('`', 1);
        if (!rest_.starts_with('$') || rest_.size() == 1) return {};
        if (rest_.starts_with("${")) return take_nested('{', '}');
        if (rest_.starts_with("$((")) return take_nested('(', ')');
        if (rest_.starts_with("$(")) return take_substitution();
        if (quote == 0 && rest_.starts_with("$'")) return take_through('\'', 2);
        if (std::string_view("@*#?-$!0123456789").contains(rest_[1])) return take(2);
        if (!shell_name_letters.contains(rest_[1])) return {};
        return take(rest_.find_first_not_of(shell_name_letters, 1));
    }

    std::string take_through(char end, std::size_t at) {
        while (at < rest_.size() && rest_[at] != end) at += rest_[at] == '\\' ? 2U : 1U;
        return take(at + 1);
    }

    std::string take_nested(char opening, char closing) {
        std::size_t size = 2;
        for (int open = 1; open > 0 && size < rest_.size(); ++size)
            open += rest_[size] == opening ? 1 : rest_[size] == closing ? -1 : 0;
        return take(size);
    }

    std::string take_substitution() {
        std::string out = take(2);
        ++depth_;
        out += script(true);
        --depth_;
        return out + take(1);
    }

    std::string_view rest_;
    SavedValues& values_;
    int depth_;
    /// The names in the env file that the new script refers to.
    std::set<std::string> copies_;
    /// The ends of the here-documents that start after this line.
    std::vector<std::string> delimiters_;
};

/// Unlike `Text::word`, this leaves placeholders for redeliver to replace.
std::string word_with_placeholders(const std::string& text) {
    if (Text(text).word() == text) return text;
    return "'" + replaced(text, "'", "'\\''") + "'";
}

void save_in_words(std::vector<std::string>& words, SavedValues& values) {
    if (words.size() > 2 && is_shell_program(words[0]) && is_script_option(words[1]) &&
        !words[2].starts_with('-')) {
        words[2] = save_assignments(words[2], values);
        return;
    }
    std::string command;
    for (const std::string& word : words) command += " " + word_with_placeholders(word);
    if (const std::string saved = save_assignments(command, values); saved != command)
        words = {"/bin/sh", "-c", "exec" + saved};
}

}  // namespace

std::string save_assignments(std::string_view command, SavedValues& values) {
    return AssignmentSaver(command, values, 0).script();
}

void save_assignments(Options& options, SavedValues& values) {
    Setup& setup = options.setup;
    const auto save = [&](std::string& text, std::size_t start = 0) {
        text = text.substr(0, start) + save_assignments(text.substr(start), values);
    };
    save_in_words(options.command, values);
    for (std::string& service : setup.services) save(service, service.find(':') + 1);
    for (std::string& flow : setup.flows) save(flow, flow.size() - flow_command(flow).size());
    for (std::string& request : setup.requests) save(request);
    for (std::optional<std::string>* const command :
         {&setup.set_up, &setup.prepare, &setup.publish})
        if (*command) save(**command);
    if (setup.effects && !is_query(*setup.effects)) save(*setup.effects);
    for (std::string& check : setup.checks)
        if (!is_query(check)) save(check);
    values.save_secrets(options);
}

}  // namespace redeliver::tester::compose
