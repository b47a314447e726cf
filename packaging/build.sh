#!/usr/bin/env bash
# Packs programs that are already built into build/package. `./dev package` builds them and runs this.
#
#   packaging/build.sh BUILD [AARCH64_BUILD]
#
# Each argument is a build folder with redeliver_static. The libraries of the -dev package always come from
# build/release, because those of a profile-tuned build can be linked only by the same compiler.
set -euo pipefail
[[ $# == 1 || $# == 2 ]] || { echo "usage: $0 BUILD [AARCH64_BUILD]" >&2; exit 64; }
build=$(realpath "$1")
cross_build=${2:+$(realpath "$2")}
cd "$(dirname "${BASH_SOURCE[0]}")/.."
umask 022

readonly program=$build/redeliver_static
# The program has its version from cmake/version.txt.
version=$("$program" --version | awk 'NR == 1 { print $2 }')
architecture=$(dpkg --print-architecture)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
export SOURCE_DATE_EPOCH

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
readonly out=$work/packages
mkdir "$out" "$work/manual"

# The files keep their paths, so that the manual's links and commands work outside the clone.
git ls-files -z README.md docs examples tests/workers/{worker,database_worker,group,redis_client}.py |
    xargs --null cp --parents --target-directory "$work/manual"
cp packaging/mine.json "$work/manual"
"$program" shell-files "$work/share" >/dev/null

# pack_portable MACHINE PROGRAM NOTICES: the archive, the wheel and the npm package.
pack_portable() {
    local name=redeliver-$version-linux-$1 kind
    cp -r "$work/manual" "$work/$name"
    cp -r "$work/share" "$work/$name/share"
    install "$2" "$work/$name/redeliver"
    cp "$3" "$work/$name/NOTICES"
    tar --create --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
        --gzip --file "$out/$name.tar.gz" --directory "$work" "$name"
    for kind in python npm; do
        python3 -B "packaging/$kind/build.py" --program "$2" --version "$version" --machine "$1" \
            --notices "$3" --examples "$work/manual/examples" --out "$out" >/dev/null
    done
}

# pack_deb NAME: packs the folder $work/NAME. Reads the control fields that differ from standard input.
pack_deb() {
    local tree=$work/$1 size
    install -D --mode=644 "$work/NOTICES" "$tree/usr/share/doc/$1/copyright"
    size=$(du --summarize --block-size=1K --apparent-size "$tree" | cut --fields=1)
    mkdir "$tree/DEBIAN"
    (cd "$tree" && find usr -type f -print0 | LC_ALL=C sort --zero-terminated | xargs --null md5sum) \
        >"$tree/DEBIAN/md5sums"
    {
        printf '%s\n' "Package: $1" "Version: $version" "Architecture: $architecture" "Priority: optional" \
            "Maintainer: the developers of redeliver" "Installed-Size: $size"
        cat
    } >"$tree/DEBIAN/control"
    dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$out" >/dev/null
}

pack_program_deb() {
    local usr=$work/redeliver/usr
    install -D "$program" "$usr/bin/redeliver"
    cp -r "$work/share" "$usr/share"
    gzip --no-name --best "$usr"/share/man/man1/*.1
    # Not in /usr/share/doc, where slim container images install nothing but the copyright file.
    cp -r "$work/manual" "$usr/share/redeliver"
    pack_deb redeliver <<CONTROL
Section: devel
Suggests: redis-server, redeliver-dev
Description: fault injection and simulation for message-driven systems
 redeliver tests whether a queue worker loses a message, or processes it twice,
 when something goes wrong. The manual and the examples are in
 /usr/share/redeliver.
CONTROL
}

# same_release PACKAGE: a dependency on the upstream release that is installed here. Our static libraries
# contain inline code of these packages, which must match the headers that a user compiles with.
same_release() {
    local release
    release=$(dpkg-query --show --showformat '${source:Upstream-Version}' "$1")
    echo "$1 (>= $release), $1 (<< $release.1)"
}

pack_dev_deb() {
    local tree=$work/redeliver-dev
    DESTDIR=$tree cmake --install build/release --prefix /usr >/dev/null
    rm -r "${tree:?}/usr/bin"
    pack_deb redeliver-dev <<CONTROL
Section: libdevel
Depends: libc6-dev, $(same_release libboost-dev), $(same_release libboost-context-dev),
 $(same_release libfmt-dev), $(same_release nlohmann-json3-dev),
 libxxhash-dev, zlib1g-dev, libsnappy-dev, liblz4-dev, libzstd-dev, libpcre2-dev, libyaml-dev
Recommends: make, libgtest-dev
Suggests: redeliver (= $version)
Description: libraries and headers to simulate your own system with redeliver
 Runs your C++ workers and services on a simulated clock and broker. In CMake,
 use find_package(redeliver) and link redeliver::own. You need GCC 16 and
 CMake 4.4, which Debian 12 does not have.
CONTROL
}

packaging/notices.py "$build" >"$work/NOTICES"
pack_portable "$(uname -m)" "$program" "$work/NOTICES"
pack_program_deb
pack_dev_deb
if [[ -n $cross_build ]]; then
    packaging/notices.py "$cross_build" --sysroot build/aarch64-libraries >"$work/NOTICES-aarch64"
    pack_portable aarch64 "$cross_build/redeliver_static" "$work/NOTICES-aarch64"
fi

# Packages of another version or an earlier commit must not stay beside these.
rm -rf build/package
mv "$out" build/package
