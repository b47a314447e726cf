#!/bin/sh
# Usage: DATABASE_URL=postgres://USER@localhost/DATABASE ./test.sh tutorial|repaired [redeliver options]
# Build first: go build -o bin/ ./...
set -eu
# Both languages share one out/ folder, so that they never reuse an order number in the database.
cd "$(dirname "$0")/.."
form=${1:?pass tutorial or repaired}
shift
# No worker reads the dead-letter topic, and kafka-go's Writer does not create it.
exec redeliver test --topic orders --topic orders.dlq --postgres "${DATABASE_URL:?name a database with schema.sql}" \
    --message 'order=o-{n} cents=999' --effects-in 'POST /charges' --messages 1 "$@" -- \
    env 'PAYMENTS_URL={service}' "go/bin/$form"
