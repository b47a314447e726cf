#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Build first: go build
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --message 'payload=o-{n} _watermill_message_uuid=00000000-0000-4000-8000-{n:12}' \
    --effects-in 'paid:{}' --real-time "$@" -- ./worker '{name}'
