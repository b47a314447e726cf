#include "cli/syntax/shell_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <vector>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/syntax/man_pages.h"
#include "scenarios/json/nearest.h"

namespace redeliver::cli::shell {
namespace {

// completion.h describes the answer that these scripts read.

constexpr std::string_view bash_script = R"sh(# bash completion for @NAME@
_@NAME@() {
    local words=() lines=() rest=${COMP_LINE:0:COMP_POINT} dashes=0 i word line
    # Bash also splits words at = and :, so join the parts that have no space between them.
    for ((i = 0; i <= COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        if ((i == 0)) || [[ $rest == [[:space:]]* ]]; then words+=(""); fi
        rest=${rest#"${rest%%[![:space:]]*}"}
        if ((i == COMP_CWORD)); then word=$rest; fi
        rest=${rest:${#word}}
        words[${#words[@]} - 1]+=$word
        if [[ $word == -- ]] && ((dashes == 0)); then dashes=$i; fi
    done
    word=${words[${#words[@]} - 1]}
    # Bash replaces only $2, the end of the word.
    local kept=$((${#word} - ${#2}))
    words[${#words[@]} - 1]=${word#[\"\']}
    if [[ $word == [\"\']* ]]; then kept=$((kept - 1)); fi

    COMPREPLY=()
    mapfile -t lines < <("${1/#\~\//$HOME/}" __complete "${words[@]:1}" 2>/dev/null)
    for line in "${lines[@]:1}"; do
        line=${line%%$'\t'*}
        COMPREPLY+=("${line:kept}")
    done
    case ${lines[0]-} in
    nothing) if [[ ${COMPREPLY[0]-} == *= ]]; then compopt -o nospace; fi ;;
    folders) compopt -o dirnames ;;
    files)
        if ((${#COMPREPLY[@]} == 0)); then
            compopt -o default
        else
            compopt -o filenames
            mapfile -t -O "${#COMPREPLY[@]}" COMPREPLY < <(compgen -f -- "$2")
        fi
        ;;
    command)
        if declare -F _command_offset >/dev/null; then
            _command_offset $((dashes + 1))
        elif ((COMP_CWORD == dashes + 1)) && [[ $2 != */* ]]; then
            mapfile -t COMPREPLY < <(compgen -c -- "$2")
        else
            compopt -o default
        fi
        ;;
    esac
    return 0
}
complete -F _@NAME@ @NAME@
)sh";

constexpr std::string_view zsh_script = R"sh(#compdef @NAME@
_@NAME@() {
    local -a lines names settings
    local line word program=${(Q)words[1]} result=1
    lines=("${(@f)$(${program/#\~\//$HOME/} __complete "${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)}")
    for line in "${(@)lines[2,-1]}"; do
        word=${line%%$'\t'*}
        line=${line#*$'\t'}
        if [[ $word == *= ]]; then settings+=("$word"); else names+=("$word${line:+:$line}"); fi
    done
    (($#names)) && _describe -t values value names && result=0
    (($#settings)) && compadd -S '' -a settings && result=0
    case $lines[1] in
    files) compset -P 1 '--*='; _files && result=0 ;;
    folders) compset -P 1 '--*='; _files -/ && result=0 ;;
    command)
        local dashes=${words[(ie)--]}
        shift $dashes words
        ((CURRENT -= dashes))
        _normal && result=0
        ;;
    esac
    return result
}
# Zsh either loads this file from $fpath as the function, or it is sourced.
if [[ $funcstack[1] == _@NAME@ && $zsh_eval_context[-1] == loadautofunc ]]; then
    _@NAME@ "$@"
else
    compdef _@NAME@ @NAME@
fi
)sh";

constexpr std::string_view fish_script = R"sh(# fish completion for @NAME@
function __@NAME@_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~/' "$HOME/" -- $words[1])
    type -q -- $program; or return
    set -l unquoted (string unescape -- "$current")
    set -l lines ($program __complete $words[2..-1] "$unquoted" 2>/dev/null)
    string join \n -- $lines[2..-1]
    switch "$lines[1]"
        case files
            # For a command that it does not know, fish completes files.
            complete -C "__@NAME@_files $current"
        case folders
            complete -C "__@NAME@_files $current" | string match -- '*/'
        case command
            set -e words[1..(contains -i -- -- $words)]
            complete -C (string join ' ' -- (string escape -- $words) "$current")
    end
end
complete -c @NAME@ -f -a '(__@NAME@_complete)'
)sh";

constexpr std::array<Shell, 3> all_shells = {
    {{"bash", "bash-completion/completions/@NAME@", bash_script},
     {"zsh", "zsh/vendor-completions/_@NAME@", zsh_script},
     {"fish", "fish/vendor_completions.d/@NAME@.fish", fish_script}}};

/// Replaces `@NAME@` in `pattern` with `name`. Throws UsageError for a name that would need
/// quoting, because it becomes part of shell function names.
std::string with_name(std::string_view pattern, const std::string& name) {
    const auto is_plain = [](unsigned char each) {
        return std::isalnum(each) != 0 || each == '-' || each == '_' || each == '.' || each == '+';
    };
    if (name.starts_with('-') || !std::ranges::all_of(name, is_plain))
        throw UsageError(fmt::format(
            "cannot complete a program named '{}'; rename it with letters, digits and . _ + -",
            name));
    constexpr std::string_view place = "@NAME@";
    std::string text(pattern);
    for (std::size_t at = text.find(place); at != std::string::npos; at = text.find(place, at))
        text.replace(at, place.size(), name);
    return text;
}

}  // namespace

std::span<const Shell> shells() { return all_shells; }

std::string completion_script(const ProgramInfo& program, std::string_view shell) {
    std::vector<std::string_view> names;
    for (const Shell& each : all_shells) {
        if (each.name == shell) return with_name(each.script, program.name);
        names.push_back(each.name);
    }
    throw UsageError(
        fmt::format("completion: found '{}'{}", shell, scenarios::json::advice(shell, names)));
}

void write_shell_files(const ProgramInfo& program, const std::filesystem::path& folder) {
    if (folder.empty()) throw UsageError("shell-files: found '', expected a folder");
    for (const Shell& each : all_shells)
        write_file(folder / with_name(each.path, program.name),
                   with_name(each.script, program.name));
    const std::filesystem::path pages = folder / "man" / "man1";
    write_file(pages / (program.name + ".1"), man_page(program));
    for (const CommandInfo& command : program.commands)
        write_file(pages / fmt::format("{}-{}.1", program.name, command.name),
                   man_page(program, command));
}

}  // namespace redeliver::cli::shell
