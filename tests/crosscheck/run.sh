#!/usr/bin/env bash
# Compares `redeliver explore` with `redeliver test` on generated designs. See crosscheck.py.
#
#   tests/crosscheck/run.sh REDELIVER FIRST[-LAST]... [--jobs N] [--keep FOLDER]

# shellcheck disable=SC1091,SC2154  # The sourced files set installed.
set -euo pipefail
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
source "$here/../workers/install_once.sh"

requirements=$here/../workers/requirements.txt
install_requirements() { python3 -m venv . && bin/pip install --requirement "$requirements"; }
install_once python "$(<"$requirements")" install_requirements
"$installed/bin/python3" -B "$here/crosscheck.py" "$@"
