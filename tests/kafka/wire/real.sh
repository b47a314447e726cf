#!/usr/bin/env bash
# Compares our Kafka broker with a real one: the answers to scripted requests, and the verdicts of ten trials.
#
#   tests/kafka/wire/real.sh REDELIVER [--only answers|trials]
set -euo pipefail
redeliver=$(realpath "${1:?usage: $0 REDELIVER [--only answers|trials]}")
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

exec tests/kafka/wire/python.sh -u tests/kafka/wire/real.py "$redeliver" "${@:2}"
