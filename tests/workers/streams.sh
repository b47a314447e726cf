#!/usr/bin/env bash
# Lets `redeliver test` judge workers that read a stream, in Python and in Node. Each has one mistake that people make,
# which must be found; nothing may be found in their right twins, whatever is tried.
#
#   tests/workers/streams.sh REDELIVER python | node | --short
#
# ioredis comes from npm, in the version that package-lock.json names, and stays out of the tree.
set -euo pipefail
[[ $# == 2 && $2 =~ ^(python|node|--short)$ ]] || { echo "usage: $0 REDELIVER python | node | --short" >&2; exit 64; }

redeliver=$(realpath "$1")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
source "$root/tests/conformance/servers.sh"

readonly mistakes=(
    'acknowledges_first LOST'
    'no_unique_key      TWICE'
    'marks_first        LOST'
    'swallows_errors    LOST'
    'reads_only_new     STUCK'
    'short_threshold    TAKEN'
    'deletes_consumer   LOST'
    'keeps_dead_letters STUCK'
    'ends_when_cut      ENDED'
)

# judge MISTAKE ENDS SAYS OPTION...: the test of workers with this mistake must end so, with a line that begins so.
judge() {
    local ended=0 began=$SECONDS said line
    rm -rf folder && mkdir folder
    said=$("$redeliver" test "${options[@]}" "${@:4}" -- "${worker[@]}" "$1" '{name}' folder 2>&1) || ended=$?
    line=$(grep --max-count=1 "^$3" <<<"$said") && [[ $ended == "$2" ]] ||
        fail "the test of '${worker[*]} $1' ended with $ended, not with $2 and '$3': $said"
    echo "streams: ${worker[0]}, $1, $((SECONDS - began)) s: $line"
}

judge_all() {
    local mistake finding
    for each in "${mistakes[@]}"; do
        read -r mistake finding <<<"$each"
        if [[ $mistake == keeps_dead_letters ]]; then
            judge "$mistake" 1 "$finding" --first "${poison[@]}"
        else
            judge "$mistake" 1 "$finding" --first
        fi
    done
    judge none 0 faults "${poison[@]}"
}

cd "$scratch"
options=(--effects 'cat folder/done.txt')
poison=(--poison 'order=x-{n} poison=yes')
worker=(python3 "$root/tests/workers/worker.py")
if [[ ${2-} == --short ]]; then
    judge no_unique_key 1 TWICE --first
    judge none 0 faults --without outage --without published-twice
    exit 0
fi
if [[ $2 == node ]]; then
    need node npm
    cp "$root"/tests/workers/ioredis/* .
    npm ci --silent --no-audit --no-fund >npm.log 2>&1 || fail "npm ci: $(<npm.log)"
    options=(--message 'order=o-{n} cents=999')
    poison=(--poison 'order=x-{n} cents=none')
    worker=(node worker.mjs)
else
    # The case has the poison too, and its replay must still show what only a single message shows.
    judge steals_when_quiet 1 TAKEN --first "${poison[@]}"
    usual=("${options[@]}")
    options=(--case out/taken-o-2.json)
    judge steals_when_quiet 1 TAKEN
    options=("${usual[@]}")
fi
judge_all
