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
readonly newest=(gxx_linux-64 cmake fmt libboost-devel cli11)
readonly others=(ninja nlohmann_json xxhash zlib snappy lz4-c zstd pcre2 yaml openssl gtest gmock rapidcheck)
readonly channel=(--override-channels --channel conda-forge)

command -v micromamba >/dev/null || {
    echo "$0: skipped, because micromamba is not installed" >&2
    exit "$exit_skipped"
}

# Without exact versions, the solver may choose an old one to satisfy another package.
exact=()
for name in "${newest[@]}"; do
    exact+=("$name=$(micromamba search "${channel[@]}" "$name" | awk '$1 == "Version" && !seen++ { print $2 }')")
done
echo "${exact[*]}"
rm -rf "$tools"
micromamba create --yes --quiet --prefix "$tools" "${channel[@]}" "${exact[@]}" "${others[@]}"
# conda-forge has no Valijson. It consists of headers, so Debian's will do.
ln --symbolic /usr/include/valijson "$tools/include/valijson"

# The environment is not activated, because that would add conda's compiler flags and programs to ours.
compiler=$tools/bin/$(uname -m)-conda-linux-gnu
CC=$compiler-gcc CXX=$compiler-g++ "$tools/bin/cmake" --fresh --preset newest -Werror=author -Werror=deprecated \
    -D CMAKE_PREFIX_PATH="$tools" -D CMAKE_MAKE_PROGRAM="$tools/bin/ninja" >/dev/null
"$tools/bin/ninja" -C build/newest -k 0 -j "$(nproc)" --quiet redeliver tests_all
"$tools/bin/ctest" --test-dir build/newest --output-on-failure --no-tests=error -j "$(nproc)"
tests/fingerprints_agree.sh --seeds 5 "$program" build/newest/redeliver
