# shellcheck shell=bash
# A Debian root that lasts as long as the script that sources this file, and commands that run in it.

clone=$(realpath "${BASH_SOURCE[0]%/*}/../..")

fail() {
    echo "$0: $*" >&2
    exit 1
}

[[ $(id -u) == 0 ]] || fail "run this test as root: it installs packages in a chroot"

# Not in /tmp, which may be mounted without devices.
mkdir -p "$clone/build/roots"
work=$(mktemp -d -p "$clone/build/roots")
trap 'wait; rm -rf --one-file-system "$work"' EXIT
readonly root=$work/root

# quietly COMMAND...: shows the command's output only if it fails.
quietly() {
    "$@" >"$work/log" 2>&1 </dev/null || fail "$* failed:"$'\n'"$(tail -n 40 "$work/log")"
}

# copy_root NAME MMDEBSTRAP_OPTION...: replaces $root with a copy of build/roots/NAME, which is created once.
copy_root() {
    quietly "$clone/packaging/debian_root.sh" "$clone/build/roots/$1" "${@:2}"
    rm -rf --one-file-system "$root"
    cp --archive "$clone/build/roots/$1" "$root"
    cp /etc/hosts /etc/resolv.conf "$root/etc"
    install --directory --owner=nobody "$root/home/user"
}

# lend_toolchain: gives $root the compiler, CMake and Python that a user has. They work only at their original path.
lend_toolchain() {
    local tools=$clone/build/toolchain
    quietly "$clone/packaging/toolchain.sh" "$tools"
    mkdir -p "$root$clone/build"
    cp --archive "$tools" "$root$tools"
    ln --symbolic "$tools"/bin/* "$root/usr/local/bin"
    # The clone may be in a private folder that the root has too, such as /root.
    local folder=$tools
    while [[ $folder ]]; do
        chmod a+x "$root$folder"
        folder=${folder%/*}
    done
}

# in_root USER:GROUP COMMAND...: the namespaces remove the mount of /proc and end all processes afterwards.
# The root is moved over /, because the kernel allows no user namespace in a plain chroot.
in_root() {
    # shellcheck disable=SC2016 # The inner shell expands these.
    unshare --mount --pid --fork --kill-child --mount-proc="$root/proc" \
        sh -c 'mount --rbind "$0" "$0" && cd "$0" && mount --move . / && exec "$@"' "$root" \
        env --ignore-environment HOME=/home/user DEBIAN_FRONTEND=noninteractive PATH=/usr/local/bin:/usr/sbin:/usr/bin \
        chroot --userspec="$1" . env --chdir=/home/user "${@:2}"
}
as_root() { in_root root:root "$@"; }
as_user() { in_root nobody:nogroup "$@"; }
