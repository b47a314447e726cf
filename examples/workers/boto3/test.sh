#!/usr/bin/env bash
set -euo pipefail
[[ ${1-} =~ ^(right|wrong)$ ]] || { echo "usage: $0 right|wrong [redeliver options]" >&2; exit 64; }
cd "$(dirname "${BASH_SOURCE[0]}")"
exec redeliver test --broker sqs "${@:2}" -- python3 shop.py "$1"
