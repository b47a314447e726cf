# shellcheck shell=bash disable=SC2154  # servers.sh sets scratch.
# Source this after tests/conformance/servers.sh.

# install_once NAME VERSION FUNCTION: calls FUNCTION in a new folder under build/workers, unless that has been done
# for this VERSION, which is any text. The folder is in $installed. Several parts share it, also at the same time.
install_once() {
    local lock
    installed=$(realpath "${BASH_SOURCE[0]%/*}/../..")/build/workers/$1-$(sha256sum <<<"$2" | cut --characters=-12)
    mkdir -p "${installed%/*}"
    exec {lock}>"$installed.lock"
    flock "$lock"
    if [[ ! -e $installed/complete ]]; then
        rm -rf "$installed"
        mkdir "$installed"
        (cd "$installed" && "$3") >"$scratch/install.log" 2>&1 || fail "cannot install $1: $(<"$scratch/install.log")"
        touch "$installed/complete"
    fi
    exec {lock}>&-
}
