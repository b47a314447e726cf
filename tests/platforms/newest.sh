#!/usr/bin/env bash
# Builds with the newest GCC, CMake and libraries of conda-forge, with warnings as errors. Then runs all tests, and
# compares the fingerprints with those of PROGRAM.
#
#   tests/platforms/newest.sh PROGRAM
set -euo pipefail
program=$(realpath "${1:?usage: $0 PROGRAM}")
cd "${BASH_SOURCE[0]%/*}/../.."

readonly exit_skipped=77
readonly tools=$PWD/build/newest-tools
readonly packages=(
    gxx_linux-64 cmake ninja fmt libboost-devel cli11 nlohmann_json xxhash zlib snappy lz4-c zstd pcre2 yaml openssl
    gtest gmock rapidcheck)

command -v micromamba >/dev/null || {
    echo "$0: skipped, because micromamba is not installed" >&2
    exit "$exit_skipped"
}

# No version is pinned, so a new release of any package is tried at the next run.
action=update
[[ -d $tools/conda-meta ]] || action=create
micromamba "$action" --yes --quiet --prefix "$tools" --override-channels --channel conda-forge "${packages[@]}"
# conda-forge has no Valijson. It consists of headers, so Debian's will do.
ln --symbolic --force --no-dereference /usr/include/valijson "$tools/include/valijson"
versions=$(micromamba list --prefix "$tools" | awk '{ print $1, $2 }')
grep --extended-regexp '^(gxx_linux-64|cmake|fmt|libboost-devel|cli11) ' <<<"$versions"

# The environment is not activated, because that would add conda's compiler flags and programs to ours.
compiler=$tools/bin/$(uname -m)-conda-linux-gnu
CC=$compiler-gcc CXX=$compiler-g++ "$tools/bin/cmake" --fresh --preset newest -Werror=author -Werror=deprecated \
    -D CMAKE_PREFIX_PATH="$tools" -D CMAKE_MAKE_PROGRAM="$tools/bin/ninja" >/dev/null
"$tools/bin/ninja" -C build/newest -k 0 -j "$(nproc)" --quiet redeliver tests_all
"$tools/bin/ctest" --test-dir build/newest --output-on-failure --no-tests=error -j "$(nproc)"
tests/fingerprints_agree.sh --seeds 5 "$program" build/newest/redeliver
