#!/usr/bin/env bash
# Runs tests of this folder with the packages of requirements.txt and a private PostgreSQL. The names select
# tests, as tests/judges/unittests.py describes.
#
#   tests/workers/verdicts.sh REDELIVER [--arq] [--newer-servers] [--mongodb] [--mysql] [--postgresql-18] NAME... [--without NAME...]
#
# --arq also installs arq. --newer-servers installs Redis 8 and Valkey from conda-forge, --mongodb MongoDB,
# --mysql two versions of MySQL, and --postgresql-18 that server for the private copies. These four need micromamba.

# shellcheck disable=SC1091,SC2154  # The sourced files set installed and postgres.
set -euo pipefail
[[ $# -ge 2 ]] || { echo "usage: $0 REDELIVER [--arq] [--newer-servers] [--mongodb] [--mysql] [--postgresql-18] NAME... [--without NAME...]" >&2; exit 64; }

REDELIVER=$(realpath "$1")
shift
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
source "$here/../conformance/servers.sh"
source "$here/start_postgres.sh"
source "$here/install_once.sh"

readonly arq=arq==0.28.0 redis8='redis-server>=8.4' valkey='valkey-server>=9.1' mongodb='mongodb>=8'
install_requirements() { python3 -m venv . && bin/pip install --requirement "$here/requirements.txt"; }
install_arq() { python3 -m venv . && bin/pip install "$arq"; }
install_mongodb() { micromamba create --quiet --yes --prefix "$PWD/server" --channel conda-forge "$mongodb"; }
install_postgresql() { micromamba create --quiet --yes --prefix "$PWD/server" --channel conda-forge postgresql=18; }
install_mysql() {
    for version in 8.4 9; do
        micromamba create --quiet --yes --prefix "$PWD/$version" --channel conda-forge mysql-{server,client}="$version" || return
    done
}
install_servers() {
    micromamba create --quiet --yes --prefix "$PWD/redis8" --channel conda-forge "$redis8" &&
        micromamba create --quiet --yes --prefix "$PWD/valkey" --channel conda-forge "$valkey"
}

while true; do
    case ${1-} in
    --arq)
        install_once arq "$arq" install_arq
        export ARQ_BIN=$installed/bin
        ;;
    --newer-servers)
        need micromamba
        install_once servers "$redis8 $valkey" install_servers
        export NEWER_SERVERS=$installed
        ;;
    --mongodb)
        need micromamba
        install_once mongodb "$mongodb" install_mongodb
        ln --symbolic --force "$installed/server/bin/mongod" "$scratch/mongod"
        PATH=$PATH:$scratch
        ;;
    --mysql)
        need micromamba
        install_once mysql "8.4 9" install_mysql
        export MYSQL_SERVERS=$installed
        ;;
    --postgresql-18)
        need micromamba
        install_once postgresql 18 install_postgresql
        newer_postgresql=$installed/server/bin
        ;;
    *) break ;;
    esac
    shift
done
install_once python "$(<"$here/requirements.txt")" install_requirements

start_postgres
PATH=${newer_postgresql:+$newer_postgresql:}$PATH
export REDELIVER PG=$postgres/postgres
psql --quiet "$PG" --command 'create table paid (order_id text); create table paid_uuid (order_id uuid);
    create table paid_once (order_id text primary key)'
"$installed/bin/python3" -B "$here/../judges/unittests.py" "$here" "$@"
