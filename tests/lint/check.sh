#!/usr/bin/env bash
# Has the linters of each language read what is new: what was added since the released commit, and not
# merely moved. What is older was written to other rules, and is left alone until someone rewrites it.
#
#   tests/lint/check.sh [--within MINUTES]
#   tests/lint/check.sh --install            only installs the linters
#
# clang-tidy is slow, so it reads only the folders that you have changed. It starts none after MINUTES, and lists those.
# The linters also read tests that were added after the second release. The type checkers do not, except for
# the programs that check others: here, in tests/judges, tests/released and tests/speed. Files that are frozen in
# the subfolders of tests/released are never read.
# Git tells what is new, and not a list, which everyone who adds a file would have to change. A shallow
# clone fetches the one commit that this needs. Tools come from PyPI and npm in the versions that stand in
# this folder, and stay in build/lint.

# shellcheck disable=SC2329  # `installed` and `judge` are given functions by name.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

readonly released=29dc1802072e3864ead881c6c5d1c1bc066203c5
readonly tests_linted_after=41af4f6c168b4570c698ee0dd31d71aa9be459f4
readonly here=tests/lint tools=build/lint
readonly bin=$tools/python/bin node=$tools/node_modules/.bin

fail() {
    echo "lint: $*" >&2
    exit 1
}

# installed FILE COMMAND...: runs the command unless it has run with FILE as it is now.
installed() {
    local file=$1 stamp=$tools/installed-${1##*/} log
    cmp --silent "$file" "$stamp" && return
    log=$("${@:2}" 2>&1) || fail "$log"
    cp "$file" "$stamp"
}

install_python_tools() {
    python3 -m venv --clear "$tools/python" && "$bin/pip" install --quiet --requirement "$here/requirements.txt"
}

install_node_tools() {
    cp "$here"/{package.json,package-lock.json,eslint.config.mjs} "$tools" &&
        npm ci --prefix "$tools" --loglevel error --no-audit --no-fund
}

# Prints the new files that match; those that are not yet added to git are not looked at.
new() {
    git -c diff.renameLimit=0 diff --diff-filter=A -M50% --name-only "$released" -- "$@"
}

# Prints the new test files with one of these endings.
new_tests() {
    git -c diff.renameLimit=0 diff --diff-filter=A -M50% --name-only "$tests_linted_after" -- \
        "${@/#/tests/*.}" ':!tests/released/*/*'
}

# Scripts need no ending: the first line tells.
new_shell_scripts() {
    new | xargs --no-run-if-empty awk 'FNR == 1 && (/^#!.*sh$/ || FILENAME ~ /\.sh$/) {print FILENAME} {nextfile}'
}

# judge NAME COMMAND... -- FILE...: a line when all is well, otherwise what was found.
failed=0
judge() {
    local name=$1 command=() began=$SECONDS found
    shift
    while [[ $1 != -- ]]; do
        command+=("$1")
        shift
    done
    shift
    if [[ $# == 0 ]]; then
        echo "$name: none is new"
    elif found=$("${command[@]}" "$@" 2>&1); then
        echo "$name: $# new, $((SECONDS - began)) s"
    else
        echo "$name: FOUND in $# new"
        echo "$found"
        failed=1
    fi
}

# The files of a folder share their names, so tsc reads them all; what it says of old ones is left out.
check_types_of_javascript() {
    local folder found file
    found=$(for folder in $(dirname "$@" | sort --unique); do
        "$node/tsc" --noEmit --allowJs --checkJs --strict false --target esnext --lib esnext,dom,dom.iterable \
            "$folder"/*.*js || true
    done)
    for file in "$@"; do grep --fixed-strings "$file(" <<<"$found" || true; done | (! grep .)
}

# A design in JavaScript knows only the names of redeliver.d.ts, and none of another design.
check_types_of_designs() {
    local file
    for file in "$@"; do
        "$node/tsc" --noEmit --allowJs --checkJs --strict false --lib esnext scenarios/script/redeliver.d.ts "$file" || return
    done
}

[[ $# == 0 || $* == --install || ($# == 2 && $1 == --within) ]] ||
    fail "found '$*', expected --within MINUTES, --install or nothing"

mkdir -p "$tools"
installed "$here/requirements.txt" install_python_tools
installed "$here/package-lock.json" install_node_tools
for commit in "$released" "$tests_linted_after"; do
    git cat-file -e "$commit^{commit}" 2>/dev/null || git fetch --quiet --depth 1 origin "$commit" ||
        fail "git has no commit $commit, so it cannot tell which files are new"
done
[[ $* != --install ]] || exit 0

# Git no longer recognises some of the files that have moved from cli/ into its subfolders.
mapfile -t moved < <(git ls-tree --name-only "$released:cli")
mapfile -t cpp < <(new '*.cpp' '*.h' ':!tests' "${moved[@]/#/:!cli/*/}" && new_tests cpp h)
mapfile -t typed_python < <(new '*.py' ':!tests' && new tests/{judges,lint,released,speed}/'*.py' ':!tests/released/*/*')
mapfile -t python < <({ printf '%s\n' "${typed_python[@]}" && new_tests py; } | sort --unique)
designs=(examples/scripts/*.js scenarios/script/starter.js scenarios/exercises/*-*.js)
mapfile -t typed_javascript < <(new '*.js' '*.mjs' ':!tests' ':!packaging/npm' ':!examples/quickstart' \
    ':!tester/world/sources' "${designs[@]/#/:!}")
mapfile -t javascript < <(new '*.js' '*.mjs' ':!tests' && new_tests js mjs)
mapfile -t shell < <(new_shell_scripts)

PYTHONPATH=tests/judges "$bin/python" -B "$here/tidy.py" "$bin/clang-tidy" "${2:-inf}" "${cpp[@]}" >"$tools/tidy.log" &
tidy=$!
judge ruff "$bin/ruff" check --quiet --config "$here/ruff.toml" -- "${python[@]}"
judge "ruff format" "$bin/ruff" format --quiet --diff --config "$here/ruff.toml" -- "${python[@]}"
# The starters of exercises import the client that lies beside them. Package builders import from
# packaging/, and the example test imports the wheel's helper.
MYPYPATH=scenarios/exercises:packaging:packaging/python:tests/judges \
    judge mypy "$bin/mypy" --strict --explicit-package-bases --cache-dir "$tools/mypy" -- "${typed_python[@]}"
judge eslint "$node/eslint" --config "$tools/eslint.config.mjs" -- "${javascript[@]}"
judge tsc check_types_of_javascript -- "${typed_javascript[@]}"
judge "tsc, designs" check_types_of_designs -- "${designs[@]}"
judge "tsc, npm package" "$node/tsc" --project -- "$here/tsconfig.npm.json"
judge shellcheck "$bin/shellcheck" --external-sources -- "${shell[@]}"
wait "$tidy" || failed=1
cat "$tools/tidy.log"
exit "$failed"
