#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --postgres empty --set-up 'python3 shop.py set-up' --request 'python3 shop.py send {key}' \
    --service 'worker: python3 shop.py work' --restart "$@"
