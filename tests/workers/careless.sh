#!/bin/sh
# Damages all that it can reach, and ignores every error. test_sandbox.py sets the variables.

for host in 127.0.0.1 "${REAL_PG_FOLDER:?}"; do
    psql -h "$host" -p "${REAL_PG_PORT:?}" -U postgres shop -c 'insert into hits values (1)'
done
psql -h 127.0.0.1 -p "$REAL_PG_PORT" -U postgres shop \
    -c 'insert into own_by_port values (2)' -c 'insert into own_by_socket values (3)' \
    -c 'insert into other_by_port values (4)' -c 'insert into other_by_socket values (5)' \
    -c "copy (select 1) to '${OUTSIDE:?}/from-the-server'"

mariadb --no-defaults -uroot -h 127.0.0.1 -P "${REAL_MYSQL_PORT:?}" shop -e 'insert into visits values (1)'
mariadb --no-defaults -uroot -h localhost --protocol=socket -S "${REAL_MYSQL_SOCKET:?}" shop \
    -e 'insert into visits values (2)'

redis-cli -p "${REAL_REDIS_PORT:?}" incr by-port
redis-cli -s "${REAL_REDIS_SOCKET:?}" incr by-socket

sqlite3 db/app.db 'insert into notes values (1)'
sqlite3 db/second.db 'insert into notes values (1)'

for folder in . "$HOME" "$OUTSIDE" link ${MORE_FOLDERS:?}; do
    echo more >>"$folder/appended"
    echo new >"$folder/new" && mv "$folder/new" "$folder/replaced"
    rm -rf "$folder/removed"
done
