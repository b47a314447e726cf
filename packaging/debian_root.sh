#!/usr/bin/env bash
# Creates a Debian root folder with mmdebstrap, from the mirror that apt uses on this machine.
# Does nothing if FOLDER was already created with the same options.
#
#   [DEBIAN_RELEASE=NAME] packaging/debian_root.sh FOLDER [MMDEBSTRAP_OPTION...]
#
# The default release is bookworm (Debian 12).
set -euo pipefail
[[ $# -gt 0 ]] || { echo "usage: $0 FOLDER [MMDEBSTRAP_OPTION...]" >&2; exit 64; }
folder=$1
shift
release=${DEBIAN_RELEASE:-bookworm}
stamp=$folder.options
if [[ -d $folder && -e $stamp && $(<"$stamp") == "$release $*" ]]; then exit 0; fi

mirror() {
    # shellcheck disable=SC2016 # apt expands the field.
    apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Codename: bookworm' | sed -n 1p
}
[[ -n $(mirror) ]] || apt-get update >/dev/null
[[ -n $(mirror) ]] || { echo "$0: apt has no source for Debian 12 (bookworm) on this machine" >&2; exit 1; }

rm -rf --one-file-system "$folder" "$stamp"
mkdir -p "$(dirname "$folder")"
# mmdebstrap mounts /proc, /sys and /dev. In a mount namespace, none of them outlives an interrupted run.
isolated=()
[[ $(id -u) != 0 ]] || isolated=(unshare --mount)
# The folder is a cache, so dpkg need not flush each file to disk.
"${isolated[@]}" mmdebstrap --dpkgopt=force-unsafe-io "$@" "$release" "$folder" "deb $(mirror) $release main"
echo "$release $*" >"$stamp"
