#!/bin/sh
# Usage: ./test.sh right|wrong [redeliver options]
# Build first: mvn -q package
set -eu
cd "$(dirname "$0")"
export FORM="${1:?pass right or wrong}"
shift
exec redeliver test --message 'order=o-{n} cents=999' --poison 'order=o-{n} cents=none' \
    --effects-in 'paid:{}' --messages 1 "$@" -- \
    java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx128m \
    -cp 'target/classes:target/dependency/*' Worker '{name}'
