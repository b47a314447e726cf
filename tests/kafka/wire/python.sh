#!/usr/bin/env bash
# Runs Python with the pinned Kafka clients, which it first installs if they are missing.
#
#   tests/kafka/wire/python.sh [Python's arguments]

# shellcheck disable=SC1091,SC2154  # The sourced files set installed.
set -euo pipefail
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../../conformance/servers.sh"
source "$here/../../workers/install_once.sh"

install_clients() { python3 -m venv . && bin/pip install --requirement "$here/requirements.txt"; }
install_once kafka-wire "$(<"$here/requirements.txt")" install_clients
"$installed/bin/python3" -B "$@"
