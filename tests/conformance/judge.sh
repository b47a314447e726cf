#!/usr/bin/env bash
# Lets everyone who is not us judge the models. The broker: Redis's own tests, a real redis-server
# compared byte for byte, real clients, and a fuzzer. The database: a real PostgreSQL compared answer
# by answer. `./dev test --conformance` builds what this needs.
#
#   judge.sh [--only redis|postgresql] [--short] [--commands N] [--interleavings N] [--seed N] [--fuzz N] [--write-page]
#   judge.sh --only MODEL --step NAME [--shard I/N]
#
#   --only MODEL        judge the model of that server alone
#   --short             only compare, and less: some seconds for each server
#   --commands N        commands to compare with redis-server (300000)
#   --interleavings N   of the statements of several sessions, to compare with PostgreSQL (20000)
#   --seed N            of the first of the scripts that are compared (1)
#   --fuzz N            inputs to try on the RESP endpoint (30000)
#   --write-page        write what came of it into docs/results.md, instead
#                       of checking that it says the same
#   --step NAME         run one step, such as differential, and check only its rows of that page
#   --shard I/N         with a step that tries wrong models: try every Nth, starting with the Ith
set -euo pipefail

readonly here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
readonly root=$(realpath "$here/../..")
readonly build=$root/build/release results=$root/build/conformance
readonly models=(redis postgresql)
only='' short=false commands=300000 interleavings=20000 seed=1 inputs=30000 page=--check step='' shard=1/1

usage() {
    echo "judge.sh: $1; known are --only MODEL, --short, --commands N, --interleavings N, --seed N, --fuzz N, --write-page, --step NAME and --shard I/N" >&2
    exit 64
}
while [[ $# -gt 0 ]]; do
    case $1 in
    --write-page) page=--write && shift && continue ;;
    --short) short=true && shift && continue ;;
    --only) [[ " ${models[*]} " == *" ${2-} "* ]] || usage "--only needs one of ${models[*]}, not '${2-}'" ;;
    --step) [[ -n ${2-} ]] || usage "--step needs a name" ;;
    --shard) [[ ${2-} =~ ^[1-9][0-9]*/[1-9][0-9]*$ ]] || usage "--shard needs I/N, not '${2-}'" ;;
    --commands | --interleavings | --seed | --fuzz) [[ ${2-} =~ ^[0-9]+$ ]] || usage "$1 needs a number, not '${2-}'" ;;
    *) usage "unknown argument '$1'" ;;
    esac
    case $1 in
    --only) only=$2 ;;
    --step) step=$2 ;;
    --shard) shard=$2 ;;
    --commands) commands=$2 ;;
    --interleavings) interleavings=$2 ;;
    --seed) seed=$2 ;;
    --fuzz) inputs=$2 ;;
    esac
    shift 2
done
[[ -z $step || -n $only ]] || usage "--step needs --only"
[[ $shard == 1/1 || -n $step ]] || usage "--shard needs --step"
[[ $page == --check || -z $step ]] || usage "--write-page needs all steps"
mkdir -p "$results"

# judge NAME COMMAND...: shows and keeps what it says.
judge() {
    [[ -z $step || $1 == "$step" || $1 == *page ]] || return 0
    local began=$SECONDS
    echo "--- $1"
    "${@:2}" 2>&1 | tee "$results/$1.txt"
    echo "--- $1 took $((SECONDS - began)) s"
}

# So little does not meet everything that there is to compare, which is no fault (exit code 2).
in_short() { "$@" || [[ $? == 2 ]]; }

fuzz() {
    local corpus
    corpus=$(mktemp -d)
    # What it finds on the way goes to a folder that nobody keeps.
    "$root/build/fuzz/resp_fuzz" "$corpus" "$here/fuzz/corpus" \
        -dict="$here/fuzz/words.dict" -runs="$inputs" -seed=1 -max_len=4096 -timeout=20 \
        -artifact_prefix="$results/" -print_final_stats=1 -print_funcs=0 -verbosity=0
    rm -rf "$corpus"
    echo "fuzz: $inputs inputs, nothing found"
}

judge_redis() {
    if $short; then
        judge differential in_short "$build/redis_conformance" --commands 30000 --restarts 6 --failovers 3 --seed "$seed"
        return
    fi
    judge suite "$here/redis_suite.sh" "$build/redeliver" "$build/corrupt_log_server"
    judge differential "$build/redis_conformance" --table --commands "$commands" --seed "$seed" \
        --json "$results/differential.json"
    judge mutations "$here/mutations.sh" --shard "$shard" "$build" "$here/mutations.txt" --no-shrink --seed "$seed"
    judge clients "$here/real_clients.sh" "$build/redeliver" "$build/hiredis_worker"
    judge lab-check "$build/lab_check"
    judge fuzz fuzz
    if [[ $commands == 300000 && $seed == 1 && $inputs == 30000 ]]; then
        judge page /usr/bin/python3 "$here/write_page.py" "$page" "$results" "$root/docs/results.md" ${step:+"$step"}
    fi
}

judge_postgresql() {
    if $short; then
        judge postgresql in_short "$build/postgresql_conformance" --interleavings 2000 --kills 2 --failovers 1 --seed "$seed"
        return
    fi
    judge postgresql "$build/postgresql_conformance" --interleavings "$interleavings" --seed "$seed" \
        --json "$results/postgresql.json"
    judge postgresql-stories "$build/postgresql_stories"
    judge postgresql-mutations "$here/mutations.sh" --shard "$shard" "$build" "$here/postgresql/mutations.txt" \
        --no-shrink --seed "$seed"
    judge postgresql-verdicts "$here/mutations.sh" --shard "$shard" "$build" "$here/postgresql/verdicts.txt"
    if [[ $interleavings == 20000 && $seed == 1 ]]; then
        judge postgresql-page /usr/bin/python3 "$here/postgresql/write_page.py" "$page" "$results" \
            "$root/docs/results.md" ${step:+"$step"}
    fi
}

for model in "${models[@]}"; do
    [[ -n $only && $only != "$model" ]] || "judge_$model"
done
