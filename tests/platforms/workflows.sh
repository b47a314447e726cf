#!/usr/bin/env bash
# Checks our workflow for GitHub, and those that users copy, with actionlint from conda-forge.
set -euo pipefail
cd "${BASH_SOURCE[0]%/*}/../.."

readonly exit_skipped=77 tools=$PWD/build/actionlint

command -v micromamba >/dev/null || {
    echo "$0: skipped, because micromamba is not installed" >&2
    exit "$exit_skipped"
}
# With ShellCheck on the path, actionlint also checks the scripts of the steps.
[[ -x $tools/bin/actionlint ]] || micromamba create --yes --quiet --prefix "$tools" \
    --override-channels --channel conda-forge 'actionlint>=1.7.8' shellcheck
PATH=$tools/bin:$PATH actionlint .github/workflows/*.yml examples/ci/github*.yml
