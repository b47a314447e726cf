#!/usr/bin/env bash
# Builds and runs examples/own-worker and examples/payments in a project that sets no build type and gets the last
# commit of redeliver with FetchContent. This compiles all libraries.
#
# With --short, it uses the work tree and builds no library. It checks that the examples compile, and which
# optimisation level each target gets.
#
#   tests/packages/fetch_content.sh [--short]
set -euo pipefail
[[ $# == 0 || $* == --short ]] || { echo "usage: $0 [--short]" >&2; exit 64; }
clone=$(realpath "${BASH_SOURCE[0]%/*}/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset CMAKE_BUILD_TYPE CXXFLAGS

fail() {
    echo "$0: $1" >&2
    exit 1
}

configure() { cmake -G Ninja -S "$work" -B "$work/build" --log-level=WARNING "$@" >/dev/null; }

# compile_command TARGET: prints the command that compiles the last source of TARGET.
compile_command() {
    python3 -c 'import json, sys
print([each["command"] for each in json.load(sys.stdin) if f"/{sys.argv[1]}.dir/" in each["command"].split(" -o ")[1]][-1])
' "$1" <"$work/build/compile_commands.json"
}

# expect_levels LEVELS [CMAKE_ARGUMENT...]: checks the last -O flag of hot code, cold code and the user's code.
expect_levels() {
    configure -D CMAKE_BUILD_TYPE= -D CMAKE_CXX_FLAGS= -D SHOP_OPTIONS= "${@:2}"
    local target command levels=()
    for target in redeliver_sim redeliver_cold_headers payments; do
        command=$(compile_command "$target")
        if [[ $command =~ .*\ (-O[^ ]*) ]]; then levels+=("${BASH_REMATCH[1]}"); else levels+=(none); fi
    done
    [[ ${levels[*]} == "$1" ]] || fail "with the arguments '${*:2}', expected the levels '$1' but got '${levels[*]}'"
}

if [[ $# == 0 ]]; then
    git -C "$clone" archive HEAD:examples own-worker payments | tar --extract --directory "$work"
    origin="GIT_REPOSITORY [==[file://$clone]==] GIT_TAG $(git -C "$clone" rev-parse HEAD)"
else
    cp -r "$clone"/examples/{own-worker,payments} "$work"
    origin="SOURCE_DIR [==[$clone]==]"
fi
cat >"$work/fetch.cmake" <<CMAKE
include(FetchContent)
FetchContent_Declare(redeliver $origin)
FetchContent_MakeAvailable(redeliver)
CMAKE
sed --in-place 's|^find_package(redeliver .*|include(../fetch.cmake)|' "$work"/{own-worker,payments}/CMakeLists.txt
# Both examples are in one project, so the libraries are built once.
cat >"$work/CMakeLists.txt" <<'CMAKE'
cmake_minimum_required(VERSION 4.4)
project(shop LANGUAGES CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# With the scan, a compile command cannot run by itself.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
add_compile_options(${SHOP_OPTIONS})
add_subdirectory(own-worker)
add_subdirectory(payments)
set_target_properties(own-worker payments payments_test PROPERTIES EXCLUDE_FROM_ALL ON)
CMAKE

if [[ $# == 0 ]]; then
    configure
    [[ -d $work/build/_deps/redeliver-src ]] || fail "the project did not fetch redeliver"
    cd "$work/build"
    cmake --build . --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" --target own-worker payments payments_test
    own-worker/own-worker
    payments/payments_test --gtest_brief=1
    payments/payments run
    exit
fi

expect_levels "-O2 -Os none"
grep --quiet '^CMAKE_BUILD_TYPE:[A-Z]*=$' "$work/build/CMakeCache.txt" || fail "redeliver changed the build type"
expect_levels "none none none" -D CMAKE_BUILD_TYPE=Debug
expect_levels "-O3 -Os -O3" -D CMAKE_BUILD_TYPE=Release
expect_levels "-O0 -O0 -O0" -D CMAKE_CXX_FLAGS=-O0
expect_levels "-Og -Og -Og" -D SHOP_OPTIONS=-Og

# A user's folder that has the name of one of ours must not hide our headers.
mkdir -p "$work/theirs/model"
echo '#error "that is no header of redeliver"' | tee "$work"/theirs/model/{steps,part}.h >/dev/null
configure -D CMAKE_CXX_FLAGS="-I$work/theirs" -D SHOP_OPTIONS=
cd "$work/build"
[[ -z $(ninja -t commands all) ]] || fail "redeliver adds targets to the project's default build"
for example in own-worker payments; do
    command=$(compile_command "$example")
    eval "$command -fsyntax-only"
done
