#!/usr/bin/env bash
# Runs Python with the pinned Kafka clients, which it first installs in build/kafka if they are missing.
#
#   tests/kafka/wire/python.sh [Python's arguments]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

readonly requirements=tests/kafka/wire/requirements.txt environment=build/kafka/clients
mkdir -p build/kafka
# Several suites may start at once, and only one of them may install.
{
    flock 9
    if ! cmp --silent "$requirements" "$environment/installed"; then
        python3 -m venv --clear "$environment"
        "$environment/bin/pip" install --quiet --requirement "$requirements"
        cp "$requirements" "$environment/installed"
    fi
} 9>"$environment.lock"
exec "$environment/bin/python" -B "$@"
