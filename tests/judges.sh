#!/usr/bin/env bash
# The judges that take long: whole, or of those whose folders have not changed since they last said yes a
# short form. `./dev judge` builds what they need.
#
#   judges.sh [--plan] [--changed] [--within MINUTES] [NAME...]
#
# --plan only says who will judge, and whether whole or in short, so that `dev` can build what they need.
# --within asks wholly only those that fit into so many minutes, the quick ones first.
# A judge that was content with all it has is written down in judged.txt, with a hash of the files that it
# judges and judges with. So a clone without history knows as well what is still to be judged.
# The short forms in `short_inputs` are recorded too, and --changed skips them until an input changes.
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
readonly redeliver=$PWD/build/release/redeliver record=tests/judged.txt
readonly all=(redis postgresql kafka queues rocketmq pages exports advice arena audit bugs backend workers campaigns
    packages)

# How long each takes on two cores that nobody else uses, rounded up.
declare -rA minutes=([exports]=1 [backend]=1 [workers]=90 [advice]=10 [bugs]=6 [arena]=8 [pages]=15 [audit]=15 [postgresql]=25
    [redis]=25 [kafka]=25 [queues]=8 [rocketmq]=3 [campaigns]=2 [packages]=30)
readonly quick_first=(exports backend campaigns rocketmq advice bugs arena queues kafka pages audit postgresql redis
    packages workers)

# The simulator, and the chat back end: systems that somebody writes in C++ change nothing about it.
readonly simulator="sim model properties explore scenarios/catalog scenarios/chat scenarios/format
    scenarios/json scenarios/built_in scenarios/story"

readonly systems="scenarios/own scenarios/orders scenarios/jobs scenarios/delays scenarios/checkout
    scenarios/shards scenarios/streams"

# What each of them is about, and its judge.
declare -rA folders=(
    [redis]="model/redis bridge/redis_server.cpp bridge/redis_server.h tests/conformance"
    [postgresql]="model/database tests/conformance"
    [kafka]="model/kafka/core model/kafka/part model/kafka/wire scenarios/orders tests/kafka"
    [queues]="model/queue/core model/http model/rabbitmq/core model/rabbitmq/wire model/sqs/core model/sqs/wire
        tests/rabbitmq tests/sqs"
    [rocketmq]="model/rocketmq model/queue/part tests/rocketmq"
    [pages]="reports scenarios/lessons tests/page"
    [exports]="reports tests/exports"
    [advice]="$simulator $systems tests/advice"
    [arena]="$simulator $systems tests/arena.sh"
    [audit]="$simulator tests/audit"
    [bugs]="$simulator tests/results"
    [campaigns]="cli/shard.cpp cli/merge.cpp cli/journal_file.cpp explore/search examples/campaigns
        tests/campaigns"
    [packages]="cmake packaging examples/quickstart tests/packages tests/package_runs.sh"
    [backend]="bridge explore/processes examples/chat-backend tests/chat_backend.sh"
    [workers]="model/protocol.h model/redis/wire model/kafka/wire model/rabbitmq/wire model/sqs/wire
        bridge explore/processes examples/workers
        examples/orders tests/workers"
)

# Every file that these short forms compile or read, as pathspecs of git. Each builds a program of its own,
# which takes longer than the comparison. The other short forms run redeliver, so any change can affect them.
readonly conformance="sim :(glob)model/* :!model/protocol.* tests/conformance cmake CMakeLists.txt CMakePresets.json"
declare -rA short_inputs=(
    [redis]="$conformance model/redis :!model/redis/wire"
    [postgresql]="$conformance model/database"
    [kafka]="sim model/kafka/core :(glob)tests/kafka/*.py tests/kafka/pom.xml tests/kafka/model tests/kafka/real
        tests/kafka/suites"
)

redis() { tests/conformance/judge.sh --only redis "$@"; }
postgresql() { tests/conformance/judge.sh --only postgresql "$@"; }
kafka() {
    python3 -B tests/kafka/wire/tables.py
    python3 -B tests/kafka/judge.py "$@"
    [[ ${1-} == --short ]] || tests/kafka/wire/clients.sh "$redeliver"
    [[ ${1-} == --short ]] || tests/kafka/wire/real.sh "$redeliver"
    [[ ${1-} == --short ]] || python3 -B tests/kafka/cluster/check.py "$redeliver"
}
queues() {
    tests/rabbitmq/check.sh "$redeliver"
    tests/sqs/check.sh "$redeliver" "$@"
    [[ ${1-} == --short ]] || tests/rabbitmq/conformance/check.sh "$redeliver"
}
# The tests compare the model with the outcomes that this has recorded, so it needs no short form.
rocketmq() { [[ ${1-} == --short ]] || tests/rocketmq/check.sh "$redeliver"; }
campaigns() { tests/campaigns/check.sh "$redeliver" "$@"; }
# CI tests the quick packages in a stage of its own, so this needs no short form.
packages() { [[ ${1-} == --short ]] || tests/packages/judge.sh; }
pages() { tests/page/check.sh "$redeliver" "$@"; }
exports() { tests/exports/check.sh "$redeliver" "$@"; }
advice() { python3 tests/advice/advice.py "$redeliver" "$@"; }
arena() {
    if [[ ${1-} == --short ]]; then
        tests/arena.sh "$redeliver"
    else
        tests/arena.sh "$redeliver" build/undefined/redeliver
    fi
}
audit() {
    python3 tests/audit/audit.py --binary "$redeliver" --check docs/results.md --cases tests/cases \
        --log tests/audit/million.txt "$@"
}
bugs() {
    local found
    if [[ ${1-} == --short ]]; then
        "$redeliver" bench --bugs --repeats 1
    else
        found=$("$redeliver" bench --bugs --repeats 5 --json)
        python3 tests/results/planted_bugs.py --check docs/results.md <<<"$found"
    fi
}

# As quick as a short form of it would be.
backend() { tests/chat_backend.sh "$redeliver"; }
workers() {
    tests/workers/streams.sh "$redeliver" "$@"
    tests/workers/databases.sh "$redeliver" "$@"
    tests/workers/libraries.sh "$redeliver" "$@"
    tests/workers/verdicts.sh "$redeliver" "$@"
    tests/workers/kafka_clients.sh "$redeliver" "$@"
    tests/workers/orders.sh "$redeliver" "$@"
}

usage() {
    echo "judges.sh: $1; known are --changed, --within MINUTES and ${all[*]}" >&2
    exit 64
}

# hash_of PATHSPECS: of the files as they are, committed or not.
hash_of() {
    local paths
    read -r -d '' -a paths <<<"$1" || true
    git ls-files -z --cached --others --exclude-standard -- "${paths[@]}" | LC_ALL=C sort --zero-terminated |
        xargs --null sha256sum -- 2>/dev/null | sha256sum | cut --characters=-16
}

# has_passed KEY PATHSPECS: whether the record says so for these files as they are now.
has_passed() { grep --quiet --line-regexp "$1 $(hash_of "$2")" "$record" 2>/dev/null; }

# run_and_record KEY PATHSPECS COMMAND...
run_and_record() {
    local hash
    hash=$(hash_of "$2")
    "${@:3}"
    { grep --invert-match "^$1 " "$record" 2>/dev/null || true; echo "$1 $hash"; } | LC_ALL=C sort >"$record.new"
    mv "$record.new" "$record"
}

run_short() {
    if [[ -v short_inputs[$1] ]]; then
        run_and_record "$1-short" "${short_inputs[$1]}" "$1" --short
    else
        "$1" --short
    fi
}

changed=false plan=false within=1000000
names=()
while [[ $# -gt 0 ]]; do
    case $1 in
    --changed) changed=true ;;
    --plan) plan=true ;;
    --within)
        [[ ${2-} =~ ^[0-9]+$ ]] || usage "--within needs a number of minutes, not '${2-}'"
        within=$2
        shift
        ;;
    *) [[ -n ${folders[$1]-} ]] || usage "unknown argument '$1'" && names+=("$1") ;;
    esac
    shift
done
[[ ${#names[@]} -gt 0 ]] || names=("${all[@]}")

declare -A extent_of
for name in "${quick_first[@]}"; do
    [[ " ${names[*]} " == *" $name "* ]] || continue
    if $changed && has_passed "$name" "${folders[$name]}"; then
        extent_of[$name]=unchanged
    elif ((minutes[$name] <= within)); then
        extent_of[$name]=whole
        within=$((within - minutes[$name]))
    else
        extent_of[$name]=late
    fi
    if $changed && [[ ${extent_of[$name]} != whole && -v short_inputs[$name] ]] &&
        has_passed "$name-short" "${short_inputs[$name]}"; then
        extent_of[$name]=skipped
    fi
done

for name in "${names[@]}"; do
    began=$SECONDS
    extent=${extent_of[$name]}
    if [[ $extent == skipped ]]; then
        $plan || echo "--- $name: skipped, because its short form has passed on the same files"
        continue
    elif $plan; then
        [[ $extent == whole ]] && echo "$name whole" || echo "$name short"
    elif [[ $extent == unchanged ]]; then
        echo "--- $name: nothing it is about has changed, so in short"
        run_short "$name"
    elif [[ $extent == late ]]; then
        echo "--- $name: there is no time for its ${minutes[$name]} minutes, so in short: ./dev judge $name"
        run_short "$name"
    else
        echo "--- $name"
        run_and_record "$name" "${folders[$name]}" "$name"
    fi
    $plan || echo "--- $name took $((SECONDS - began)) s"
done
