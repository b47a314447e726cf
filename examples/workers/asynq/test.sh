#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Build first: ./build.sh
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --publish './worker publish {keys}' --effects-in 'paid:{}' --real-time "$@" -- ./worker
