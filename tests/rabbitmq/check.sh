#!/usr/bin/env bash
# Tests `redeliver serve rabbitmq` with pika and with bad input, on a free loopback port. It needs no
# real RabbitMQ: the comparison with one is in conformance/.
#
#   tests/rabbitmq/check.sh REDELIVER
set -euo pipefail
redeliver=$(realpath "${1:?usage: $0 REDELIVER}")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

readonly requirements=tests/rabbitmq/conformance/requirements.txt environment=build/rabbitmq/serve
if ! cmp --silent "$requirements" "$environment/installed"; then
    python3 -m venv --clear "$environment"
    "$environment/bin/pip" install --quiet --requirement "$requirements"
    cp "$requirements" "$environment/installed"
fi

REDELIVER=$redeliver "$environment/bin/python" -B -W ignore::DeprecationWarning tests/rabbitmq/test_serve.py
