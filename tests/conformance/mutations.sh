#!/usr/bin/env bash
# Is a judge worth anything? For each wrong model of a list: build it from a copy of the one source
# that is changed, and let the judge, with the budget it has in CI, find out.
#
#   mutations.sh [--shard I/N] BUILD_FOLDER LIST [arguments of the judge, such as --seed]
#
# --shard tries every Nth wrong model, starting with the Ith.
#
# LIST, such as mutations.txt, begins with the judge, what in its answer tells how the mutant was
# caught, and a line for each attempt: arguments for the judge, which are
# tried in turn until one catches the mutant. A judge keeps little more than one core busy, so that as many
# mutants are judged at a time as there are cores.
set -euo pipefail

readonly usage_error=64
shard=1 shards=1
if [[ ${1-} == --shard ]]; then
    shard=${2%/*} shards=${2#*/}
    shift 2
fi
if [[ $# -lt 2 || ! -e $1/build.ninja || ! -e $2 ]]; then
    echo "mutations.sh: give the build folder, with the judge built in it, and a list of mutations" >&2
    exit "$usage_error"
fi
build=$(realpath "$1")
readonly build list=$2 judge_arguments=("${@:3}")
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
readonly here
root=$(realpath "$here/../..")
readonly root
readonly exit_differs=1 not_caught=1

# command_for TARGET: the last command that makes it.
command_for() { ninja -C "$build" -t commands "$1" | tail -n 1; }

# mutate FILE FROM TO OUT: the file with its one FROM replaced.
mutate() {
    local text rest
    text=$(<"$1")
    rest=${text/"$2"/}
    if [[ $rest == "$text" || ${rest/"$2"/} != "$rest" ]]; then
        echo "mutations.sh: not exactly once in $1:" >&2
        echo "$2" >&2
        return "$usage_error"
    fi
    printf '%s\n' "${text/"$2"/"$3"}" >"$4"
}

# build_mutant FILE SOURCE FOLDER: FOLDER/judge, with SOURCE in place of FILE. All sources that are compiled as
# one with it are compiled anew, for they may have inlined it. They are linked first, and of two definitions the
# linker takes the first.
build_mutant() {
    local merged object compile link
    merged=$(grep --files-with-matches --fixed-strings "\"$root/$1\"" \
        "$build"/model/*/CMakeFiles/*.dir/Unity/*.cxx)
    object=${merged#"$build/"}.o
    compile=$(command_for "$object")
    mutate "$merged" "\"$root/$1\"" "\"$2\"" "$3/merged.cpp"
    compile=${compile/"-c $merged"/"-c $3/merged.cpp"}
    compile=${compile/"-o $object"/"-g0 -Og -Wno-error -o $3/mutant.o"}
    compile=$(sed -E 's/ -MD -MT [^ ]+ -MF [^ ]+//' <<<"$compile")
    link=$(command_for "$judge")
    link=$(sed -E "s| [^ ]+\.o | $3/mutant.o&|" <<<"$link")
    link=${link/"-o $judge"/"-Wl,--allow-multiple-definition -Wl,--strip-debug -o $3/judge"}
    (cd "$build" && eval "$compile" && eval "$link")
}

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# judge_with FOLDER ARGUMENTS...
judge_with() { timeout 900 "$1/judge" "${judge_arguments[@]}" "${@:2}" >"$1/out" 2>&1; }

# judge_mutant NAME WHAT FILE FROM TO: returns $not_caught if nothing tells it from the right model.
judge_mutant() {
    local work=$folder/$1 status=0 how attempt arguments
    mkdir -p "$work"
    mutate "$root/$3" "$4" "$5" "$work/$(basename "$3")"
    if ! build_mutant "$3" "$work/$(basename "$3")" "$work" >"$work/log" 2>&1; then
        cat "$work/log" >&2
        echo "mutations.sh: $1 does not build" >&2
        return "$usage_error"
    fi
    for attempt in "${attempts[@]}"; do
        status=0
        read -ra arguments <<<"$attempt"
        judge_with "$work" "${arguments[@]}" || status=$?
        [[ $status != "$exit_differs" ]] || break
    done
    rm "$work/judge"
    how=$(sed -nE "s/$tells/\\1/p" "$work/out" | paste --serial --delimiters=, | sed 's/,/, /g')
    if [[ $status == "$exit_differs" ]]; then
        printf '%-16s %s: caught by %s\n' "$1" "$2" "$how"
    else
        printf '%-16s %s: NOT CAUGHT (exit %s)\n' "$1" "$2" "$status"
        tail -n 3 "$work/out"
        return "$not_caught"
    fi
}

judged=() # The processes that judge a mutant each, in the order of the list.
caught=0
told=0

# tell_next: waits for the next one of the list, and says what came of it.
tell_next() {
    local status=0
    wait "${judged[told]}" || status=$?
    cat "$folder/said-$told"
    told=$((told + 1))
    case $status in
    0) caught=$((caught + 1)) ;;
    "$not_caught") ;;
    *) exit "$status" ;;
    esac
}

name='' what='' file='' from='' to='' judge='' tells='^caught by (.*)$' attempts=()
listed=0
flush() {
    if [[ -n $name ]] && ((listed++ % shards + 1 == shard)); then
        [[ $((${#judged[@]} - told)) -lt $(nproc) ]] || tell_next
        judge_mutant "$name" "$what" "$file" "${from%$'\n'}" "${to%$'\n'}" >"$folder/said-${#judged[@]}" 2>&1 &
        judged+=($!)
    fi
    name='' from='' to=''
}
while IFS= read -r line <&3 || [[ -n $line ]]; do
    case $line in
    'judge '*) judge=${line#judge } ;;
    'tells '*) tells=${line#tells } ;;
    'attempt '*) attempts+=("${line#attempt }") ;;
    '= '*)
        flush
        name=${line#= } what=${line#*: }
        name=${name%%:*}
        ;;
    '@ '*) file=${line#@ } ;;
    '- '*) from+=${line#- }$'\n' ;;
    '+ '*) to+=${line#+ }$'\n' ;;
    esac
done 3<"$list"
flush
while [[ $told -lt ${#judged[@]} ]]; do tell_next; done

echo "mutations: $judge told $caught of $told wrong models from the right one"
echo "listed: $listed"
[[ $told -gt 0 && $caught == "$told" ]]
