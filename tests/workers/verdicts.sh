#!/usr/bin/env bash
# Runs the tests of verdicts with their packages from PyPI and a PostgreSQL of their own. --short leaves out the
# workers of public libraries, most consumers of Kafka, RabbitMQ and SQS, Redis 8 and Valkey. The two servers come from conda-forge,
# if micromamba is there.
#
#   tests/workers/verdicts.sh REDELIVER [--short]

# shellcheck disable=SC1091,SC2154  # The two sourced files set scratch and postgres.
set -euo pipefail
[[ $# == 1 || ${2-} == --short ]] || { echo "usage: $0 REDELIVER [--short]" >&2; exit 64; }

REDELIVER=$(realpath "$1")
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
source "$here/start_postgres.sh"

# install_packages FOLDER ARGUMENT...
install_packages() {
    python3 -m venv "$1"
    "$1/bin/pip" install --quiet --disable-pip-version-check "${@:2}" >"$scratch/pip.log" 2>&1 ||
        fail "pip: $(<"$scratch/pip.log")"
}

install_packages "$scratch/python" --requirement "$here/requirements.txt"
start_postgres
export REDELIVER PG=$postgres/postgres ARQ_BIN=$scratch/arq/bin
psql --quiet "$PG" --command 'create table paid (order_id text); create table paid_uuid (order_id uuid);
    create table paid_once (order_id text primary key)'

classes=(NoUntruePass NoFalseAlarm ClearRefusals)
kafka_classes=(Essentials)
queue_classes=(Essentials)
if [[ ${2-} != --short ]]; then
    classes+=(Libraries)
    kafka_classes+=(Verdicts Producers)
    queue_classes+=(RabbitMq Sqs Examples)
    install_packages "$scratch/arq" arq==0.28.0
    if command -v micromamba >/dev/null; then
        export NEWER_SERVERS=$scratch
        micromamba create --quiet --yes --prefix "$scratch/redis8" --channel conda-forge 'redis-server>=8.4'
        micromamba create --quiet --yes --prefix "$scratch/valkey" --channel conda-forge 'valkey-server>=9.1'
    fi
fi
"$scratch/python/bin/python3" "$here/test_verdicts.py" "${classes[@]}"
"$scratch/python/bin/python3" "$here/test_time_and_outages.py"
"$scratch/python/bin/python3" "$here/test_kafka.py" "${kafka_classes[@]}"
"$scratch/python/bin/python3" "$here/test_queues.py" "${queue_classes[@]}"
