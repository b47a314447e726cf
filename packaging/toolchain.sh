#!/usr/bin/env bash
# Installs GCC, CMake, Python and Node.js from conda-forge, for a Debian whose own versions are too old. It needs
# micromamba. Afterwards, put FOLDER/bin first in your PATH. The compiler uses Debian's headers and libraries.
#
#   packaging/toolchain.sh FOLDER
set -euo pipefail
[[ $# == 1 && $1 != -* ]] || { echo "usage: $0 FOLDER" >&2; exit 64; }
folder=$(realpath --canonicalize-missing "$1")
machine=$(uname -m)
platform=linux-${machine/x86_64/64}

readonly gcc=16
readonly tools=(cmake=4.4 "python=$(<"$(dirname "${BASH_SOURCE[0]}")/../.python-version")" pip nodejs=26)
readonly stamp=$folder/versions
if [[ -e $stamp && $(<"$stamp") == "gcc=$gcc ${tools[*]}" ]]; then exit 0; fi
command -v micromamba >/dev/null || { echo "$0: micromamba is missing; install it first" >&2; exit 64; }

create() { micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$folder/$1" "${@:2}"; }
# The dependencies include conda-forge's C library, zlib and zstd, which would hide Debian's.
create gcc --no-deps {gcc_impl,gxx_impl,libgcc-devel,libstdcxx-devel}_"$platform=$gcc" \
    {libgcc,libstdcxx,libsanitizer}="$gcc" {binutils_impl,ld_impl}_"$platform"
create tools "${tools[@]}"

mkdir -p "$folder/bin"
for name in gcc g++ cc c++; do
    printf '#!/usr/bin/env bash\nexec %q --sysroot=/ -B/usr/lib/%s "$@"\n' \
        "$folder/gcc/bin/$machine-conda-linux-gnu-$name" "$machine-linux-gnu" >"$folder/bin/$name"
    chmod +x "$folder/bin/$name"
done
# Only these are linked, because the environment also has programs such as openssl and ncurses's.
ln --symbolic --force "$folder"/tools/bin/{cmake,ctest,python3,node,npm,npx} "$folder/bin"
echo "gcc=$gcc ${tools[*]}" >"$stamp"
