#!/usr/bin/env bash
# Tests consumers on the common Kafka clients, and the situations that invite false alarms. It needs Python,
# Node, Go, Maven and a JDK, and builds the workers in build/workers. The arguments select tests, as
# tests/judges/unittests.py describes.
#
#   tests/workers/kafka_clients.sh REDELIVER NAME... [--without NAME...]

# shellcheck disable=SC1091,SC2154  # The sourced file sets installed.
set -euo pipefail
[[ $# -ge 2 ]] || { echo "usage: $0 REDELIVER NAME... [--without NAME...]" >&2; exit 64; }

REDELIVER=$(realpath "$1")
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
source "$here/install_once.sh"
need node npm go mvn javac

build_clients() {
    cp --recursive "$here/kafka_clients/." . &&
        (cd python && python3 -m venv venv && venv/bin/pip install --requirement requirements.txt) &&
        (cd node && npm ci --no-audit --no-fund) &&
        (cd go && go build -buildvcs=false -o worker .) &&
        (cd java && mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=jars) &&
        (cd java && javac -classpath 'jars/*' Worker.java)
}
install_requirements() { python3 -m venv . && bin/pip install --requirement "$here/requirements.txt"; }
install_once python "$(<"$here/requirements.txt")" install_requirements
export WORKERS_PYTHON=$installed/bin/python3
install_once kafka-clients "$(find "$here/kafka_clients" -type f -exec sha256sum {} + | sort)" build_clients

export REDELIVER KAFKA_CLIENTS=$installed
python3 -B "$here/../judges/unittests.py" "$here" "${@:2}"
