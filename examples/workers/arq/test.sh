#!/usr/bin/env bash
set -euo pipefail
[[ ${1-} =~ ^(right|wrong)$ ]] || { echo "usage: $0 right|wrong [redeliver options]" >&2; exit 64; }
cd "$(dirname "$0")"
export FORM=$1
shift
# arq exits when its connection breaks, and expects a supervisor to restart it.
exec redeliver test --publish 'python3 shop.py {keys}' --effects-in 'paid:{}' --restart --messages 1 \
    --accept answers.txt "$@" -- arq shop.WorkerSettings
