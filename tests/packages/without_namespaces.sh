#!/usr/bin/env bash
# Runs a command as an ordinary user to whom the kernel denies user namespaces. The limit is set inside a new user
# namespace, so the machine's own settings stay as they are.
#
#   tests/packages/without_namespaces.sh COMMAND...
set -euo pipefail
# shellcheck disable=SC2016 # The inner shell expands this.
exec unshare --user --map-user=1000 --map-group=1000 --keep-caps sh -ec '
    echo 0 >/proc/sys/user/max_user_namespaces
    exec setpriv --inh-caps=-all --ambient-caps=-all "$@"' sh "$@"
