#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Install first: npm ci
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
tables="node_modules/.bin/graphile-worker --schema-only && psql -c 'create table payments (order_id text, key text unique)'"
add_job="select graphile_worker.add_job('pay', json_build_object('order', '{key}'))"
# The library unlocks the job of a dead worker after four hours.
exec redeliver test --postgres empty --set-up "$tables" --request "psql -c \"$add_job\"" \
    --service 'worker: node worker.mjs' --restart --horizon 5h "$@"
