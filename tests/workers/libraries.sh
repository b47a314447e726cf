#!/usr/bin/env bash
# Runs the workers in examples/workers, with pinned versions of their libraries and with the old versions that
# have public bugs. The arguments select tests, as tests/judges/unittests.py describes.
#
#   tests/workers/libraries.sh REDELIVER test_libraries[.Libraries.TEST]...

set -euo pipefail
[[ $# -ge 2 ]] || { echo "usage: $0 REDELIVER test_libraries[.Libraries.TEST]..." >&2; exit 64; }

REDELIVER=$(realpath "$1")
export REDELIVER
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
exec python3 -B "$here/../judges/unittests.py" "$here" "${@:2}"
