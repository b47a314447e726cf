#!/usr/bin/env bash
# Runs the workers in examples/workers, with pinned versions of their libraries and with the old versions that
# have public bugs. --short runs two of them. NAME picks tests, such as test_celery.
#
#   tests/workers/libraries.sh REDELIVER [--short | NAME...]

set -euo pipefail
[[ $# -ge 1 ]] || { echo "usage: $0 REDELIVER [--short | NAME...]" >&2; exit 64; }

REDELIVER=$(realpath "$1")
export REDELIVER
shift
[[ ${1-} != --short ]] || set -- test_bullmq test_sidekiq
exec python3 -B "$(dirname "${BASH_SOURCE[0]}")/test_libraries.py" "${@/#/Libraries.}"
