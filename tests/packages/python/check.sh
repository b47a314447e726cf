#!/usr/bin/env bash
# Installs the wheel into a new virtual environment, and tests the program and the helper there.
#
#   tests/packages/python/check.sh PACKAGE_FOLDER [--short]
#
# Without --short, it also runs the slow tests, type-checks a use of the helper, and checks examples/ci.
set -euo pipefail
[[ $# == 1 || ($# == 2 && $2 == --short) ]] || { echo "usage: $0 PACKAGE_FOLDER [--short]" >&2; exit 64; }
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
PACKAGE_FOLDER=$(realpath "$1")
export PACKAGE_FOLDER CI_EXAMPLES=$here/../../../examples/ci
wheels=("$PACKAGE_FOLDER"/redeliver-*_"$(uname -m)".whl)
[[ ${#wheels[@]} == 1 && -f ${wheels[0]} ]] || { echo "$1 must have one wheel for this machine" >&2; exit 64; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp "$here"/test_*.py "$here/pytest.ini" "$here/../without_namespaces.sh" .
python3 -m venv venv
install() { venv/bin/pip install --quiet --disable-pip-version-check "$@"; }
install --requirement "$here/requirements.txt" "${wheels[0]}"

# The environment is not activated: the helper must find the program without the PATH.
if [[ $# == 2 ]]; then
    venv/bin/pytest --quiet -m "not slow" test_helper.py
else
    install --constraint "$here/../../lint/requirements.txt" mypy check-jsonschema==0.40.0
    venv/bin/pytest --quiet
fi
