#!/bin/sh
# Usage: DATABASE_URL=postgres://USER@localhost/DATABASE ./test.sh tutorial|repaired [redeliver options]
# Build first: mvn -q package
set -eu
# Both languages share one out/ folder, so that they never reuse an order number in the database.
cd "$(dirname "$0")/.."
form=${1:?pass tutorial or repaired}
shift
exec redeliver test --postgres "${DATABASE_URL:?name a database with schema.sql}" \
    --message 'order=o-{n} cents=999' --effects-in 'POST /charges' --messages 1 "$@" -- \
    java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx192m \
    -cp 'spring/target/classes:spring/target/dependency/*' "$form.Payments" '--payments.url={service}'
