#!/usr/bin/env bash
# Carries out the Containerfile in a bare Debian 12 root, for machines without a container engine. It needs root
# and micromamba.
#
# It knows only the instructions that the file uses. As in a container build, the commands cannot create user
# namespaces: the kernel refuses them in a chroot. Afterwards the quick tests run with namespaces allowed.
set -euo pipefail
# shellcheck source=tests/packages/throwaway_root.sh
source "${BASH_SOURCE[0]%/*}/../packages/throwaway_root.sh"

folder=/

in_container() {
    unshare --mount --pid --fork --kill-child --mount-proc="$root/proc" \
        env --ignore-environment HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin \
        chroot "$root" env --chdir="$folder" "$@"
}

copy_clone() {
    git -C "$clone" ls-files -z --cached --others --exclude-standard |
        tar --create --directory "$clone" --null --files-from - --ignore-failed-read |
        tar --extract --directory "$root$folder"
}

# This machine's compiler cache only saves time. The compiler and every header must still be in the root.
lend_compiler_cache() {
    local cache
    cache=$(ccache --get-config cache_dir 2>/dev/null) && [[ -d $cache ]] || return 0
    mkdir -p "$root/root/.cache"
    cp --archive "$cache" "$root/root/.cache/ccache"
}

while read -r instruction rest; do
    began=$SECONDS
    case "$instruction $rest" in
    ' ' | '#'*) continue ;;
    'FROM docker.io/library/debian:12')
        copy_root debian-12-container --variant=minbase
        lend_compiler_cache
        ;;
    'COPY --from='*' /bin/micromamba /usr/local/bin/')
        cp "$(command -v micromamba)" "$root/usr/local/bin"
        # This machine may reach conda-forge only through a proxy with its own certificate authority.
        cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs"
        ;;
    'WORKDIR /'*)
        folder=$rest
        mkdir -p "$root$folder"
        ;;
    'COPY . .') copy_clone ;;
    'RUN '*) quietly in_container sh -c "$rest" ;;
    'CMD ['*)
        read -ra words <<<"${rest//[\[\]\",]/}"
        quietly in_container "${words[@]}"
        ;;
    *) fail "this test does not know the instruction: $instruction $rest" ;;
    esac
    echo "$instruction $rest: $((SECONDS - began)) s"
done <"$clone/Containerfile"

quietly as_root env --chdir="$folder" HOME=/root ./dev test
echo "./dev test with namespaces allowed: passed"
