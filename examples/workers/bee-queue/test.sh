#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Install first: npm ci
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --publish 'node publish.mjs {keys}' --effects-in 'paid:{}' "$@" -- node worker.mjs
