#!/usr/bin/env bash
# Lets `redeliver test` judge the workers of examples/chat-backend, on a PostgreSQL of their own: the naive one
# must leave a message pending, and nothing may be found in the repaired one.
#
#   tests/chat_backend.sh REDELIVER
#
# Where node, npm or PostgreSQL is missing, it exits with 77, as skipped. The packages come from npm, in
# the versions that package-lock.json names, and stay out of the tree.
set -euo pipefail
[[ $# == 1 ]] || { echo "usage: $0 REDELIVER" >&2; exit 64; }
shopt -s nullglob

redeliver=$(realpath "$1")
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
source "$root/tests/conformance/servers.sh"
source "$root/tests/workers/start_postgres.sh"
need node npm

# make_database FORM: with its tables, and with messages, which the gateway would have stored.
make_database() {
    psql --quiet --command "create database $1" "$postgres/postgres"
    export DATABASE_URL=$postgres/$1
    cat schema.sql "$1"/*.sql - <<'SQL' | psql --quiet --set ON_ERROR_STOP=1 "$DATABASE_URL"
        insert into messages (id, conversation, text, queued) overriding system value
        select ('1000' || n)::bigint, 'test', 'hello', true from generate_series(1, 1000) n;
SQL
}

# judge FORM ENDS SAYS [option...]: the test of its workers must end so, with a line that begins so.
judge() {
    local ended=0 began=$SECONDS said line
    make_database "$1"
    said=$("$redeliver" test "${@:4}" -- node "$1/worker.mjs" 2>&1) || ended=$?
    line=$(grep --max-count=1 "^$3" <<<"$said") && [[ $ended == "$2" ]] ||
        fail "the test of the $1 worker ended with $ended, not with $2 and '$3': $said"
    echo "chat back end: $1 worker, $((SECONDS - began)) s: $line"
}

cp -r "$root/examples/chat-backend" "$scratch/backend"
cd "$scratch/backend"
npm ci --silent --no-audit --no-fund >npm.log 2>&1 || fail "npm ci: $(<npm.log)"
start_postgres

# The case reads the database by itself, so it gets no private copy.
judge naive 1 STUCK --case killed-worker.json --allow-port "${postgres##*:}"
judge repaired 0 faults --only killed-after --message 'id=1000{n} text=hello' \
    --postgres "$postgres/repaired" --effects 'select message_id from replies'
