# shellcheck shell=bash
# What the tests of the packages share: throwaway Debian 12 roots that contain the packages and not the clone.
# Set `packages` to the folder of the packages before you source this file.

clone=$(realpath "${BASH_SOURCE[0]%/*}/../..")
machine=$(uname -m)
version=$(sed -n 's/^ *VERSION \([0-9.]*\)$/\1/p' "$clone/CMakeLists.txt")
architecture=$(dpkg --print-architecture)
# shellcheck disable=SC2034 # The scripts that source this file use them.
readonly archive=redeliver-$version-linux-$machine deb=redeliver_${version}_$architecture.deb \
    dev_deb=redeliver-dev_${version}_$architecture.deb

fail() {
    echo "$0: $*" >&2
    exit 1
}

[[ $(id -u) == 0 ]] || fail "run this test as root: it installs packages in a chroot"
[[ -e ${packages:?}/$deb ]] || fail "$packages/$deb is missing; run ./dev package first"

# Not in /tmp, which may be mounted without devices.
mkdir -p "$clone/build/roots"
work=$(mktemp -d -p "$clone/build/roots")
trap 'wait; rm -rf --one-file-system "$work"' EXIT
readonly root=$work/root

# quietly COMMAND...: shows the command's output only if it fails.
quietly() {
    "$@" >"$work/log" 2>&1 </dev/null || fail "$* failed:"$'\n'"$(tail -n 40 "$work/log")"
}

# new_root bare|python: replaces $root. `bare` has only apt. `python` adds the clients of the example workers.
new_root() {
    local options=(--variant=apt)
    [[ $1 == bare ]] || options+=("--include=python3-redis,python3-confluent-kafka")
    quietly "$clone/packaging/debian_root.sh" "$clone/build/roots/$1" "${options[@]}"
    rm -rf --one-file-system "$root"
    cp --archive "$clone/build/roots/$1" "$root"
    cp --recursive "$packages" "$root/packages"
    cp "$clone"/tests/{packages/{use.sh,record_clock.py},workers/secure_worker.py} "$root"
    cp /etc/hosts /etc/resolv.conf "$root/etc"
    chmod -R a+rX "$root"/{packages,use.sh,record_clock.py,secure_worker.py}
    install --directory --owner=nobody "$root/home/user"
}

# in_root USER:GROUP COMMAND...: the namespaces remove the mount of /proc and end all processes afterwards.
# The root is moved over /, because the kernel allows no user namespace in a plain chroot.
in_root() {
    # shellcheck disable=SC2016 # The inner shell expands these.
    unshare --mount --pid --fork --kill-child --mount-proc="$root/proc" \
        sh -c 'mount --rbind "$0" "$0" && cd "$0" && mount --move . / && exec "$@"' "$root" \
        env --ignore-environment HOME=/home/user DEBIAN_FRONTEND=noninteractive PATH=/usr/sbin:/usr/bin \
        chroot --userspec="$1" . env --chdir=/home/user "${@:2}"
}
as_root() { in_root root:root "$@"; }
as_user() { in_root nobody:nogroup "$@"; }

# use_package PROGRAM_FOLDER EXAMPLES_FOLDER [OPTION]: see use.sh.
use_package() { as_user env PATH="$1:/usr/bin" /use.sh "$version" "${@:2}"; }

# check_notices FILE: packaging/notices.py finds the libraries by itself. This list catches it if it misses one.
check_notices() {
    local name
    for name in libc6-dev libstdc++ libgcc libboost1 libboost-context libfmt nlohmann-json libcli11 libxxhash \
        libjemalloc zlib1g libsnappy liblz4 libzstd libpcre2 libyaml libssl; do
        grep --quiet "^Packages:.* $name" "$1" || fail "$1 has no notice for $name"
    done
    for name in 'Apache Kafka' /usr/share/common-licenses/{LGPL-2.1,GPL-3,Apache-2.0}; do
        grep --quiet --line-regexp "$name" "$1" || fail "$1 has no section $name"
    done
}
