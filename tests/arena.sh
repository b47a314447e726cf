#!/usr/bin/env bash
# Trials that run from checkpoints in an arena give the same fingerprints in all the given builds, and no
# build gives its arena up. A build with the undefined-behaviour sanitizer ends at its first finding.
#
#   tests/arena.sh REDELIVER...
set -euo pipefail
[[ $# -ge 1 ]] || { echo "usage: $0 REDELIVER..." >&2; exit 64; }

errors=$(mktemp)
trap 'rm -f "$errors"' EXIT

fingerprints() {
    "$1" run --seeds 20 --json
    "$1" explore tiny --json
    "$1" explore tiny --faults 2 --only crash --only lose_reply --json
}

expected=
for program in "$@"; do
    # Twenty seeds leave some stories unproven, which is exit code 2.
    found=$({ fingerprints "$program" || true; } 2>"$errors" | grep '"fingerprint"')
    if grep --extended-regexp 'run from scratch|runtime error' "$errors"; then exit 1; fi
    [[ $(wc -l <<<"$found") -gt 150 ]] || { cat "$errors"; exit 1; }
    [[ $found == "${expected:=$found}" ]] || { echo "$program has other fingerprints than $1"; exit 1; }
done
echo "arena: $(wc -l <<<"$expected") fingerprints agree in $# builds"
