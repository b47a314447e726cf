#!/usr/bin/env bash
# Runs real clients against `redeliver serve kafka`. Their pinned versions are installed in build/kafka.
#
#   tests/kafka/wire/clients.sh REDELIVER [unittest's arguments]
set -euo pipefail
REDELIVER=$(realpath "${1:?usage: $0 REDELIVER}")
export REDELIVER
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

readonly here=tests/kafka/wire environment=build/kafka/clients
if ! cmp --silent "$here/requirements.txt" "$environment/installed"; then
    python3 -m venv --clear "$environment"
    "$environment/bin/pip" install --quiet --requirement "$here/requirements.txt"
    cp "$here/requirements.txt" "$environment/installed"
fi
exec "$environment/bin/python" -B "$here/test_clients.py" "${@:2}"
