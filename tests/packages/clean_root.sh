# shellcheck shell=bash
# What the tests of the packages share: throwaway Debian 12 roots that contain the packages and not the clone.
# Set `packages` to the folder of the packages before you source this file.

# shellcheck source=tests/packages/throwaway_root.sh
source "${BASH_SOURCE[0]%/*}/throwaway_root.sh"
machine=$(uname -m)
version=$(<"$clone/cmake/version.txt")
architecture=$(dpkg --print-architecture)
# shellcheck disable=SC2034 # The scripts that source this file use them.
readonly archive=redeliver-$version-linux-$machine deb=redeliver_${version}_$architecture.deb \
    dev_deb=redeliver-dev_${version}_$architecture.deb

[[ -e ${packages:?}/$deb ]] || fail "$packages/$deb is missing; run ./dev package first"

# new_root bare|python: replaces $root. `bare` has only apt. `python` adds the clients of the example workers.
new_root() {
    local options=(--variant=apt)
    [[ $1 == bare ]] || options+=("--include=python3-redis,python3-confluent-kafka")
    copy_root "$1" "${options[@]}"
    cp --recursive "$packages" "$root/packages"
    cp "$clone"/tests/{packages/{use.sh,record_clock.py,without_namespaces.sh},workers/secure_worker.py} "$root"
    chmod -R a+rX "$root"/{packages,use.sh,record_clock.py,without_namespaces.sh,secure_worker.py}
}

# use_package PROGRAM_FOLDER EXAMPLES_FOLDER [OPTION]: see use.sh.
use_package() { as_user env PATH="$1:/usr/bin" /use.sh "$version" "${@:2}"; }

# check_notices FILE: packaging/notices.py finds the libraries by itself. This list catches it if it misses one.
check_notices() {
    local name
    for name in libc6-dev libstdc++ libgcc libboost1 libboost-context libfmt nlohmann-json libcli11 libxxhash \
        libjemalloc zlib1g libsnappy liblz4 libzstd libpcre2 libyaml libssl; do
        grep --quiet "^Packages:.* $name" "$1" || fail "$1 has no notice for $name"
    done
    for name in 'Apache Kafka' QuickJS /usr/share/common-licenses/{LGPL-2.1,GPL-3,Apache-2.0}; do
        grep --quiet --line-regexp "$name" "$1" || fail "$1 has no section $name"
    done
}
