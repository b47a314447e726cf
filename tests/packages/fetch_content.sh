#!/usr/bin/env bash
# Builds and runs examples/payments in a project that gets the last commit of redeliver with FetchContent.
# This compiles all libraries, without optimisation.
set -euo pipefail
clone=$(realpath "${BASH_SOURCE[0]%/*}/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

git -C "$clone" archive HEAD:examples/payments | tar --extract --directory "$work"
cat >"$work/fetch.cmake" <<CMAKE
include(FetchContent)
FetchContent_Declare(redeliver GIT_REPOSITORY [==[file://$clone]==] GIT_TAG $(git -C "$clone" rev-parse HEAD))
FetchContent_MakeAvailable(redeliver)
CMAKE
sed --in-place 's/^find_package(redeliver .*/include(fetch.cmake)/' "$work/CMakeLists.txt"

cmake -G Ninja -S "$work" -B "$work/build" --log-level=WARNING
[[ -d $work/build/_deps/redeliver-src ]] || { echo "$0: the project did not fetch redeliver" >&2; exit 1; }
cmake --build "$work/build" --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}"
cd "$work/build"
./payments_test --gtest_brief=1
./payments run
