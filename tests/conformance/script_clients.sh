#!/usr/bin/env bash
# Compares the `db` and `redis` of scripts with node-postgres and ioredis, on a real PostgreSQL and a real Redis.
set -euo pipefail
if [[ $# != 1 ]]; then
    echo "usage: script_clients.sh REDELIVER" >&2
    exit 64
fi
redeliver=$(realpath "$1")
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
# shellcheck source=tests/conformance/servers.sh
source "$here/servers.sh"
programs=$(find /usr/lib/postgresql -name initdb -printf '%h\n' | sort --version-sort | tail -1)
need node redis-server "$programs/postgres"

cp "$here"/scripts/* "$scratch"
cd "$scratch"
npm ci --silent --no-audit --no-fund >npm.log 2>&1 || fail "npm ci: $(<npm.log)"

# PostgreSQL refuses to run as root.
as_owner=()
mkdir postgres
if [[ $EUID == 0 ]]; then
    chmod a+x "$scratch"
    chown nobody postgres
    as_owner=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
fi
"${as_owner[@]}" "$programs/initdb" --no-sync --locale C --auth trust --username postgres postgres >postgres.log
postgres_port=$(free_port)
"${as_owner[@]}" "$programs/postgres" -D postgres -h 127.0.0.1 -p "$postgres_port" -k '' -F >postgres.log 2>&1 &
server_pids+=($!)
start_redis_server --appendonly no
await postgres "$postgres_port"
until "$programs/pg_isready" --quiet --host 127.0.0.1 --port "$postgres_port"; do sleep 0.05; done

node compare.mjs "$redeliver" "$postgres_port" "$redis_port"
