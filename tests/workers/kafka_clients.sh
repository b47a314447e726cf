#!/usr/bin/env bash
# Tests consumers on the common Kafka clients, and the situations that invite false alarms. It needs Python,
# Node, Go, Maven and a JDK, and builds the workers in a temporary folder. --short runs nothing.
#
#   tests/workers/kafka_clients.sh REDELIVER [--short]

# shellcheck disable=SC1091,SC2154  # The sourced file sets scratch.
set -euo pipefail
[[ $# == 1 || ${2-} == --short ]] || { echo "usage: $0 REDELIVER [--short]" >&2; exit 64; }
[[ ${2-} != --short ]] || exit 0

REDELIVER=$(realpath "$1")
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
export REDELIVER KAFKA_CLIENTS=$scratch/clients

# build FOLDER COMMAND...
build() {
    (cd "$KAFKA_CLIENTS/$1" && "${@:2}") >"$scratch/build.log" 2>&1 || fail "$2: $(<"$scratch/build.log")"
}

cp --recursive "$here/kafka_clients" "$KAFKA_CLIENTS"
build python python3 -m venv venv
build python venv/bin/pip install --requirement requirements.txt
build node npm ci --no-audit --no-fund
build go go build -o worker .
build java mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=jars
build java javac -classpath 'jars/*' Worker.java

cd "$here"
python3 -B -m unittest test_kafka_clients test_kafka_alarms
