#!/usr/bin/env bash
# Tests writes through the common PostgreSQL clients. It needs Python, Node, Go, Maven and a JDK, and builds the
# clients in build/workers. The arguments select tests, as tests/judges/unittests.py describes.
#
#   tests/workers/postgres_clients.sh REDELIVER NAME... [--without NAME...]

# shellcheck disable=SC1091,SC2154  # The sourced file sets installed.
set -euo pipefail
[[ $# -ge 2 ]] || { echo "usage: $0 REDELIVER NAME... [--without NAME...]" >&2; exit 64; }

here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
source "$here/install_once.sh"
need node npm go mvn javac

build_clients() {
    cp --recursive "$here/postgres_clients/." . &&
        (cd python && python3 -m venv venv && venv/bin/pip install --requirement requirements.txt) &&
        (cd node && npm ci --no-audit --no-fund) &&
        (cd go && go build -buildvcs=false -o client .) &&
        (cd java && mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=jars) &&
        (cd java && javac -classpath 'jars/*' Client.java)
}
install_once postgres-clients "$(find "$here/postgres_clients" -type f -exec sha256sum {} + | sort)" build_clients
POSTGRES_CLIENTS=$installed "$here/verdicts.sh" "$@"
