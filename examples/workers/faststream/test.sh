#!/usr/bin/env bash
set -euo pipefail
[[ ${1-} =~ ^(right|wrong)$ ]] || { echo "usage: $0 right|wrong [redeliver options]" >&2; exit 64; }
cd "$(dirname "$0")"
export FORM=$1
shift
exec redeliver test --message 'order=o-{n}' --effects-in 'paid:{}' "$@" -- \
    env 'CONSUMER={name}' faststream run shop:app
