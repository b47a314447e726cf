#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Install first: npm ci
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --postgres empty --set-up 'node shop.mjs set-up' --request 'node shop.mjs send {key}' \
    --service 'worker: node shop.mjs work' --restart "$@"
