#!/usr/bin/env bash
# Installs the npm package into a new project, and tests the program and the helper there.
#
#   tests/packages/npm/check.sh PACKAGE_FOLDER [--short]
#
# Without --short, it also runs the slow tests, Jest and Vitest, and type-checks a use of the helper.
set -euo pipefail
[[ $# == 1 || ($# == 2 && $2 == --short) ]] || { echo "usage: $0 PACKAGE_FOLDER [--short]" >&2; exit 64; }
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
tarballs=("$(realpath "$1")"/redeliver-*-linux-"$(node --print process.arch)".tgz)
[[ ${#tarballs[@]} == 1 && -f ${tarballs[0]} ]] ||
    { echo "$1 must have one npm package for this machine" >&2; exit 64; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cp "$here"/{package.json,package-lock.json,helper.test.mjs,../without_namespaces.sh} .
options=(--loglevel=error --no-audit --no-fund --ignore-scripts --prefer-offline --no-save)
[[ $# == 1 ]] || options+=(--omit=dev)
npm install "${options[@]}" "${tarballs[0]}"
SHORT=${2-} node --test --test-reporter=spec helper.test.mjs
