#!/usr/bin/env bash
# Installs a build into a folder of its own, then builds and runs the examples against nothing
# but what find_package(redeliver) finds there. What is installed must also do all that was released.
#
#   tests/package_works.sh BUILD_FOLDER
set -euo pipefail
[[ $# == 1 ]] || { echo "usage: $0 BUILD_FOLDER" >&2; exit 64; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
build=$(realpath "$1")
tests=$(realpath "${BASH_SOURCE[0]%/*}")

# As in the manual, nothing has been built but the program.
cmake --build "$build" --target redeliver
cmake --install "$build" --prefix "$work/prefix" >/dev/null
"$work/prefix/bin/redeliver" version

# A folder of theirs that is called like one of ours is theirs.
mkdir -p "$work/theirs/model"
echo '#error "that is no header of redeliver"' >"$work/theirs/model/steps.h"

for example in own-worker payments; do
    cp -r "$tests/../examples/$example" "$work/$example"
    cmake -G Ninja -S "$work/$example" -B "$work/$example/build" -D CMAKE_CXX_FLAGS="-I$work/theirs" \
        -D CMAKE_PREFIX_PATH="$work/prefix" -D CMAKE_BUILD_TYPE=Release
    cmake --build "$work/$example/build"
done
(cd "$work/own-worker/build" && ./own-worker)
(cd "$work/payments/build" && ./payments_test && ./payments run && ./payments explore --only crash &&
    ./payments list --settings)

"$tests/packages/fetch_content.sh" --short

"$tests/released/check.py" "$work/prefix/bin/redeliver" --prefix "$work/prefix"
