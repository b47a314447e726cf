#!/usr/bin/env bash
# Builds the fuzzers in build/fuzzers, and runs them. They link the release build, which `./dev run` sets up.
#
#   tests/fuzz/run.sh [--seconds N] [--jobs N] [TARGET...]
#
# Without --seconds, each target tries a fixed list of inputs, so the result does not depend on luck. With it,
# each target runs that long with a new random seed, and continues from the inputs that earlier runs kept.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
readonly here=tests/fuzz build=build/fuzzers redeliver=build/release/redeliver

# How many inputs each target tries without --seconds, including its seeds. Each takes a few seconds.
declare -rA runs=([resp]=2000 [kafka]=1000 [kafka-batch]=20000 [amqp]=2000 [sqs]=1500 [http]=2000 [binlog]=5000
    [postgres]=5000 [sql]=10000 [csv]=10000 [story]=3000 [case]=1500 [worker-case]=10000 [trace]=1000
    [mysql]=10000 [bson]=10000 [smtp]=3000 [dns]=10000 [mime]=3000 [ending]=2000 [evidence]=400 [compose]=600)
mapfile -t all < <(printf '%s\n' "${!runs[@]}" | sort)

usage() {
    echo "fuzz: $1" >&2
    exit 64
}

seconds='' jobs=$(nproc) targets=()
while [[ $# -gt 0 ]]; do
    case $1 in
    --seconds | --jobs)
        [[ ${2-} =~ ^[1-9][0-9]*$ ]] || usage "$1 needs a number above 0, not '${2-}'"
        if [[ $1 == --jobs ]]; then jobs=$2; else seconds=$2; fi
        shift
        ;;
    *)
        [[ $1 && -n ${runs[$1]-} ]] || usage "'$1' is not --seconds, --jobs or one of the targets: ${all[*]}"
        [[ " ${targets[*]} " == *" $1 "* ]] || targets+=("$1")
        ;;
    esac
    shift
done
[[ ${#targets[@]} -gt 0 ]] || targets=("${all[@]}")
[[ -x $redeliver ]] || usage "there is no release build; run ./dev run first"

readonly packages=(clang-22 libclang-rt-22-dev)
if command -v dpkg-query >/dev/null && ! dpkg-query --status "${packages[@]}" >/dev/null 2>&1; then
    [[ $EUID == 0 ]] || usage "some packages are missing; install them with: sudo apt-get install ${packages[*]}"
    apt-get update >/dev/null
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "${packages[@]}" >/dev/null
fi

# Writes short traces of several systems, so that the seeds follow the format when it changes.
write_traces() {
    local story folder=$build/traces
    for story in crash-before-xack acks-1 job-crashes-its-worker; do
        "$redeliver" report "$story" --out "$folder/$story" --format json --steps 12 --explain-seconds 0 >/dev/null
        python3 "$here/shorten_trace.py" <"$folder/$story/trace.jsonl" >"$folder/$story.jsonl"
    done
}

seeds_of() {
    shopt -s nullglob
    local files=("$here/seeds/$1"/*)
    case $1 in
    resp) files+=(tests/conformance/fuzz/corpus/*) ;;
    story) files+=(scenarios/*/stories/*.json tests/released/stories/*.json) ;;
    case) files+=(tests/cases/*.json tests/released/cases/*.json "$build"/traces/*/case.json) ;;
    worker-case) files+=(tests/released/workers/{cases,accept}/*) ;;
    ending) files+=(tests/released/workers/accept/version-6.txt) ;;
    evidence)
        files+=("$build/evidence.jsonl")
        zcat tests/tester/corpus/lost-expiry.jsonl.gz >"${files[-1]}"
        ;;
    trace) files+=("$build"/traces/*.jsonl) ;;
    esac
    # The order of the seeds decides which inputs are tried, so it must not depend on the locale.
    printf '%s\n' "${files[@]}" | LC_ALL=C sort | paste --serial --delimiters , | tr --delete '\n'
}

# Prints one row of the table. The exit code says whether the target passed.
fuzz() {
    local target=$1 log=$build/$1.log options status=0 TIMEFORMAT='stat::cpu: %0U'
    seeds_of "$target" >"$build/$target.seeds"
    # The entropic schedule would take half of the time, and deeper mutations rarely leave an input valid.
    options=(-seed_inputs="@$build/$target.seeds" -artifact_prefix="$build/findings/$target-"
        -entropic=0 -mutate_depth=2 -timeout=60 -rss_limit_mb=2048 -reload=0 -print_funcs=0 -print_final_stats=1)
    # Inputs tend to grow to their limit, and long ones are slow. Longer seeds are cut off.
    case $target in
    case | trace) options+=(-max_len=16384) ;;
    resp) options+=(-max_len=1024 -dict=tests/conformance/fuzz/words.dict) ;;
    ending | mime) options+=(-max_len=1024) ;;
    evidence) options+=(-max_len=131072) ;;
    amqp) options+=(-max_len=2048) ;;
    *) options+=(-max_len=3584) ;;
    esac
    if [[ $seconds ]]; then
        mkdir -p "$build/corpus/$target"
        options+=(-max_total_time="$seconds" "$build/corpus/$target")
    else
        # With -use_cmp, mutations would copy addresses, which differ from run to run.
        options+=(-seed=1 -runs="${runs[$target]}" -use_cmp=0)
    fi
    { time "$build/fuzz" --target="$target" "${options[@]}"; } >"$log" 2>&1 || status=$?
    if [[ $status != 0 ]]; then
        grep --text --invert-match '^#[0-9]\|^stat::' "$log" | tail --lines 80 | cut --characters -200
        echo "fuzz: $target failed. To repeat it, run $build/fuzz --target=$target with the file that it wrote."
        return 1
    fi
    # A target that accepts nothing tests only the first check of its parser.
    awk -v target="$target" '
        $2 == "DONE" { edges = $4 }
        /^stat::/ { stat[substr($1, 7)] = $2 }
        END {
            printf "%-12s %10d %10d %7d %6d\n", target, stat["number_of_executed_units:"], stat["accepted:"],
                edges, stat["cpu:"]
            if (stat["accepted:"] == 0) { print "fuzz: " target " accepts no input: update its seeds"; exit 1 }
        }' "$log"
}

mkdir -p "$build/findings"
{
    # Libraries that were compiled with older headers would crash the fuzzers.
    ninja -C build/release -j "$jobs" redeliver &&
        { [[ -e $build/build.ninja ]] || cmake -S "$here" -B "$build" -G Ninja --toolchain "$PWD/cmake/clang.cmake"; } &&
        ninja -C "$build" -j "$jobs"
} >"$build/build.log" 2>&1 || { cat "$build/build.log" >&2 && exit 1; }
write_traces

printf '%-12s %10s %10s %7s %6s\n' target inputs accepted edges 'CPU s'
failures=$(mktemp)
trap 'rm "$failures"' EXIT
for target in "${targets[@]}"; do
    [[ $(jobs -rp | wc -l) -lt $jobs ]] || wait -n
    { fuzz "$target" || echo "$target" >>"$failures"; } &
done
wait
[[ ! -s $failures ]]
