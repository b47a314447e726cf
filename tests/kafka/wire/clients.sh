#!/usr/bin/env bash
# Runs real clients against `redeliver serve kafka`.
#
#   tests/kafka/wire/clients.sh REDELIVER [unittest's arguments]
set -euo pipefail
REDELIVER=$(realpath "${1:?usage: $0 REDELIVER}")
export REDELIVER
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

exec tests/kafka/wire/python.sh tests/kafka/wire/test_clients.py "${@:2}"
