#!/usr/bin/env bash
# Builds the consumers in examples/orders and checks the verdicts that their README gives, on a private PostgreSQL.
#
#   tests/workers/orders.sh REDELIVER go | go-retries | spring | spring-retries
set -euo pipefail
[[ $# == 2 && $2 =~ ^(go|spring)(-retries)?$ ]] ||
    { echo "usage: $0 REDELIVER go | go-retries | spring | spring-retries" >&2; exit 64; }
shopt -s nullglob

redeliver=$(realpath "$1")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
PATH=$PATH:/usr/local/go/bin
source "$root/tests/conformance/servers.sh"
source "$root/tests/workers/start_postgres.sh"

# The copy keeps build products and results out of the tree.
mkdir "$scratch/orders" "$scratch/bin"
tar --create --directory "$root/examples/orders" --exclude ./out --exclude ./go/bin --exclude ./spring/target . |
    tar --extract --directory "$scratch/orders"
ln --symbolic "$redeliver" "$scratch/bin/redeliver"
PATH=$scratch/bin:$PATH
cd "$scratch/orders"
start_postgres
if [[ $2 == go* ]]; then
    need go
    (cd go && go build -o bin/ ./...) >"$scratch/build.log" 2>&1 || fail "go build: $(<"$scratch/build.log")"
else
    need mvn javac
    (cd spring && mvn --quiet --batch-mode package) >"$scratch/build.log" 2>&1 || fail "mvn: $(<"$scratch/build.log")"
fi
export DATABASE_URL=$postgres/postgres
psql --quiet --set ON_ERROR_STOP=1 "$DATABASE_URL" --file schema.sql

# run EXIT_CODE LANGUAGE FORM [option...]: runs a test, and keeps its summary as one line in $summary.
run() {
    local code=0 began=$SECONDS
    output=$("$2/test.sh" "${@:3}" 2>&1) || code=$?
    [[ $code == "$1" ]] || fail "${*:2} exited with $code, not with $1: $output"
    summary=$(tr --squeeze-repeats ' \n' ' ' <<<"$output")
    echo "orders: ${*:2}: exit code $code, $((SECONDS - began)) s"
}

# expect REGEX: the summary of the last run must match.
expect() { [[ $summary =~ $1 ]] || fail "the summary does not match '$1': $output"; }

poison=(--poison 'order=o-{n} cents=0' --workers 1 --only published-twice)
case $2 in
go)
    run 1 go tutorial
    expect 'TWICE A \(repeat[a-z, ]*\): the work can be repeated if the worker stops after POST /charges'
    expect 'ENDED . \(stall\): the worker exits if'
    run 0 go repaired
    expect 'passed: no violation in [0-9]{2,} trials'
    ;;
go-retries)
    run 1 go tutorial --restart --faults 2 --only failed --only request-lost
    expect 'the work can be lost if [^:]*Produce orders.retry.1m'
    run 0 go repaired --verbose --faults 2 --only failed --only request-lost
    expect 'then Produce orders.retry.1m'

    run 0 go repaired "${poison[@]}"
    expect "'orders.retry.1m' is retried after about 6[0-9] s"
    expect "'orders.retry.10m' is retried after about 10 minutes"
    ;;
spring)
    run 1 spring tutorial --first --only answer-lost
    expect 'the work can be repeated if the worker gets no reply to POST /charges'
    run 0 spring repaired
    expect 'passed: no violation in [0-9]{2,} trials'
    ;;
spring-retries)
    run 0 spring tutorial "${poison[@]}"
    expect "'orders-retry' is retried after about 3[0-9] s"
    run 0 spring repaired "${poison[@]}"
    expect "'orders-retry-60000' is retried after about 6[0-9] s"
    expect "'orders-retry-600000' is retried after about 10 minutes"
    ;;
esac
