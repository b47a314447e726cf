#!/usr/bin/env bash
# Compares our Kafka broker with a real one: the answers to scripted requests, and the verdicts of ten trials.
#
#   tests/kafka/wire/real.sh REDELIVER [--only answers|trials]
set -euo pipefail
redeliver=$(realpath "${1:?usage: $0 REDELIVER [--only answers|trials]}")
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

readonly here=tests/kafka/wire environment=build/kafka/clients
if ! cmp --silent "$here/requirements.txt" "$environment/installed"; then
    python3 -m venv --clear "$environment"
    "$environment/bin/pip" install --quiet --requirement "$here/requirements.txt"
    cp "$here/requirements.txt" "$environment/installed"
fi
exec "$environment/bin/python" -B -u "$here/real.py" "$redeliver" "${@:2}"
