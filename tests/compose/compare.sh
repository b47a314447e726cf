#!/usr/bin/env bash
# Runs compare.py with Compose from conda-forge, which needs micromamba but no Docker engine.
#
#   tests/compose/compare.sh RESOLVED_PROJECT [FILE...]

# shellcheck disable=SC1091,SC2154  # The sourced files set installed.
set -euo pipefail
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
source "$here/../workers/install_once.sh"

readonly compose=docker-compose=5.5.1 generated=1000
install_compose() { micromamba create --quiet --yes --prefix "$PWD/compose" --channel conda-forge "$compose"; }

need micromamba
install_once compose "$compose" install_compose
python3 -B "$here/compare.py" "$(realpath "$1")" "$installed/compose/bin/docker-compose" "$generated" "${@:2}"
