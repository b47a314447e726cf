#!/usr/bin/env bash
set -euo pipefail
[[ ${1-} =~ ^(right|wrong)$ ]] || { echo "usage: $0 right|wrong [redeliver options]" >&2; exit 64; }
cd "$(dirname "$0")"
export FORM=$1
shift
# With several messages, a fault also loses whichever one Huey is fetching at that moment.
exec redeliver test --publish 'python3 shop.py {keys}' --effects-in 'paid:{}' \
    --accept library-faults.txt --messages 1 "$@" -- huey_consumer shop.huey --workers 1
