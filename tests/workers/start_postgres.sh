# shellcheck shell=bash disable=SC2034,SC2154
# Sourced behind tests/conformance/servers.sh, which stops what is started here.

# start_postgres: PostgreSQL, which refuses to be run by root. Its address is in $postgres, and goes before the
# name of a database.
start_postgres() {
    local versions=(/usr/lib/postgresql/*/bin)
    local as=() data=$scratch/postgres binaries=${versions[*]: -1} port
    need psql "$binaries/initdb"
    mkdir "$data"
    if [[ $(id -u) == 0 ]]; then
        as=(setpriv --reuid postgres --regid postgres --init-groups)
        chown postgres "$data"
        chmod a+x "$scratch"
    fi
    "${as[@]}" "$binaries/initdb" --username chat --auth trust --no-sync "$data" >"$scratch/postgres.log" 2>&1 ||
        fail "initdb: $(tail -3 "$scratch/postgres.log")"
    port=$(free_port)
    "${as[@]}" "$binaries/postgres" -D "$data" -p "$port" -F \
        -c listen_addresses=127.0.0.1 -c unix_socket_directories= >"$scratch/postgres.log" 2>&1 &
    server_pids+=($!)
    await postgres "$port"
    # It listens before it accepts logins. Until then, pg_isready exits with 1.
    until "$binaries/pg_isready" --quiet --host 127.0.0.1 --port "$port" || [[ $? != 1 ]]; do sleep 0.05; done
    postgres=postgres://chat@127.0.0.1:$port
}
