#!/usr/bin/env bash
# Compiles each C++ source and header alone, as an editor does. The build merges the sources of a folder and
# precompiles common headers, so it does not notice a missing include.
#
#   tests/lint/alone.sh FOLDER...
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

[[ $# -gt 0 ]] || { echo "usage: tests/lint/alone.sh FOLDER..." >&2 && exit 64; }
# The files for WebAssembly need Emscripten's headers.
mapfile -t files < <(git ls-files -- "$@" ':!*/wasm/*' | grep --extended-regexp '\.(cpp|h)$')
[[ ${#files[@]} -gt 0 ]] || { echo "alone: found no C++ file in $*" >&2 && exit 64; }
printf '%s\0' "${files[@]}" |
    xargs --null --max-args 1 --max-procs "$(nproc)" g++ @compile_flags.txt -fsyntax-only -w -x c++
echo "alone: ${#files[@]} files compile"
