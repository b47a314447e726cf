#!/usr/bin/env bash
# Lets `redeliver test --postgres` judge the workers of database_worker.py, on a PostgreSQL of their own: what is
# wrong with each must be found, and nothing in the right ones.
#
#   tests/workers/databases.sh REDELIVER [--short]
#
# Where PostgreSQL is missing, it exits with 77, as skipped. psycopg comes from PyPI, and stays out of the tree.
set -euo pipefail
[[ $# == 1 || ${2-} == --short ]] || { echo "usage: $0 REDELIVER [--short]" >&2; exit 64; }
shopt -s nullglob

redeliver=$(realpath "$1")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
source "$root/tests/conformance/servers.sh"
source "$root/tests/workers/start_postgres.sh"

python3 -m venv "$scratch/python"
"$scratch/python/bin/pip" install --quiet --disable-pip-version-check 'psycopg[binary]==3.3.*' >"$scratch/pip.log" 2>&1 ||
    fail "pip: $(<"$scratch/pip.log")"
start_postgres
psql --quiet "$postgres/postgres" --command 'create table paid (order_id text)' \
    --command 'create table paid_once (order_id text primary key)'
cd "$scratch"

# judge MISTAKE TABLE ENDS SAYS [option...]: the test of workers with this mistake must end so, with a line that
# begins so.
judge() {
    local ended=0 began=$SECONDS said line
    said=$("$redeliver" test --postgres "$postgres/postgres" --effects "select order_id from $2" "${@:5}" -- \
        "$scratch/python/bin/python3" "$root/tests/workers/database_worker.py" "$1" '{name}' 2>&1) || ended=$?
    line=$(grep --max-count=1 "^$4" <<<"$said") && [[ $ended == "$3" ]] ||
        fail "the test of '$1' ended with $ended, not with $3 and '$4': $said"
    echo "databases: $1, $((SECONDS - began)) s: $line"
}

judge no_unique_key paid 1 TWICE --first
judge gives_up paid_once 1 'first .*LOST.*PostgreSQL is down for a minute' --first --only long-outage --messages 1
[[ ${2-} != --short ]] || exit 0
judge gives_up paid_once 0 faults --only short-outage --messages 1
judge looks_first paid 1 TWICE --first --only paused
judge commits_last paid 1 LOST --first
judge none paid_once 0 faults
judge commits_itself paid_once 0 faults --only killed-after --only request-lost --only answer-lost
