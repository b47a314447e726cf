#!/usr/bin/env bash
# Tries the playground in browsers. `./dev judge playground` builds what this needs.
#
#   check.sh REDELIVER page | chromium | firefox
set -euo pipefail
redeliver=$(realpath "${1:?check.sh needs the program}")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
readonly page=build/playground/playground.html

case ${2-} in
page)
    size=$(gzip --best --stdout build/playground/simulator.wasm | wc --bytes)
    ((size <= 8000000)) || { echo "playground: the compressed module has $size bytes" >&2; exit 1; }
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    cp tests/page/{package.json,package-lock.json} "$work"
    npm ci --prefix "$work" --silent --no-audit --no-fund
    "$redeliver" course --playground "$page" --out "$work/course" >/dev/null
    node tests/playground/page_test.mjs chromium "$redeliver" "$work/node_modules/axe-core/axe.min.js" "$work/course"
    ;;
chromium) node tests/playground/fingerprints.mjs chromium "$redeliver" "$page" ;;
firefox) node tests/playground/fingerprints.mjs firefox-esr "$redeliver" "$page" ;;
*)
    echo "usage: $0 REDELIVER page | chromium | firefox" >&2
    exit 64
    ;;
esac
