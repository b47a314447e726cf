#!/usr/bin/env bash
# Types the README's two commands in a Debian 13 root that has only the toolchain: first as a user, who installs the
# packages that ./dev prints, and then as root. Then compares the fingerprints with those of PROGRAM.
# It needs root and micromamba.
#
#   tests/platforms/debian_13.sh PROGRAM
set -euo pipefail
program=$(realpath "${1:?usage: $0 PROGRAM}")
# shellcheck source=tests/packages/throwaway_root.sh
source "${BASH_SOURCE[0]%/*}/../packages/throwaway_root.sh"

readonly exit_usage=64 home=$root/home/user

bare_root() {
    DEBIAN_RELEASE=trixie copy_root debian-13 --variant=apt
    lend_toolchain
}

# as_new_user ARGUMENT: ./dev must stop with a command that installs what is missing, and then work.
as_new_user() {
    local said status=0 began
    said=$(as_user ./dev "$1" 2>&1) || status=$?
    [[ $status == "$exit_usage" && $said == *"install them with: sudo "* ]] ||
        fail "./dev $1 exits with $status and prints no command that installs its packages: $said"
    said=${said#*install them with: }
    quietly as_root sh -c "${said//sudo /} --yes --no-install-recommends"
    began=$SECONDS
    quietly as_user ./dev "$1"
    echo "./dev $1 as a user: $((SECONDS - began)) s"
}

bare_root
git -C "$clone" ls-files -z --cached --others --exclude-standard |
    tar --create --directory "$clone" --null --files-from - --ignore-failed-read | tar --extract --directory "$home"
chown --recursive nobody:nogroup "$home"
as_new_user run
cp --archive "$home" "$work/home"
as_new_user test

printf '#!/bin/sh\nexec chroot "%s" /home/user/build/release/redeliver "$@"\n' "$root" >"$work/redeliver"
chmod +x "$work/redeliver"
"$clone/tests/fingerprints_agree.sh" --seeds 5 "$program" "$work/redeliver"

# Root gets the user's build of the program, which would take ten minutes to repeat.
bare_root
mv --no-target-directory "$work/home" "$home"
chown --recursive root:root "$home"
for command in run test; do
    quietly as_root ./dev "$command"
    echo "./dev $command as root: passed"
done
