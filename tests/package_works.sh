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
"$work/own-worker/build/own-worker"
(cd "$work/payments/build" && ./payments_test && ./payments run && ./payments explore --only crash &&
    ./payments list --settings)

# The same sources in a project that has this one as a part of it, as FetchContent gives it. Building all
# libraries once more takes minutes, so only the sources are compiled. packages/fetch_content.sh builds them.
cat >"$work/payments/CMakeLists.txt" <<PROJECT
cmake_minimum_required(VERSION 3.25)
project(shop LANGUAGES CXX)
add_subdirectory([==[$(realpath "$tests/..")]==] redeliver)
add_executable(shop EXCLUDE_FROM_ALL main.cpp)
target_link_libraries(shop PRIVATE redeliver::own)
add_custom_target(nothing ALL)
PROJECT
cmake -G Ninja -S "$work/payments" -B "$work/part" -D CMAKE_CXX_FLAGS="-I$work/theirs" \
    -D CMAKE_EXPORT_COMPILE_COMMANDS=ON
cmake --build "$work/part"
[[ -z $(find "$work/part" -name '*.a') ]]  # None of ours is part of their `all`.
compile=$(python3 -c 'import json, sys
print(next(each["command"] for each in json.load(open(sys.argv[1])) if "/shop.dir/" in each["command"]))' \
    "$work/part/compile_commands.json")
(cd "$work/part" && mkdir -p CMakeFiles/shop.dir && eval "$compile")

"$tests/released/check.py" "$work/prefix/bin/redeliver" --prefix "$work/prefix"
