#!/usr/bin/env bash
# Plays the same scenarios against a real RocketMQ and against the model, and compares both with outcomes.txt.
#
#   tests/rocketmq/check.sh REDELIVER [--record]
#
# REDELIVER only locates the build folder, in which the model's side is built. --record first replaces
# outcomes.txt with the real broker's outcomes. It needs Maven, a JDK, `unshare` and `ip`.
set -euo pipefail
[[ $# == 1 || ($# == 2 && $2 == --record) ]] || { echo "usage: $0 REDELIVER [--record]" >&2; exit 64; }
build=$(dirname "$(realpath "$1")")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
readonly here=$PWD/tests/rocketmq cache=$PWD/build/rocketmq

if ! cmp --silent "$here/pom.xml" "$cache/pom.xml"; then
    rm -rf "$cache/jars"
    mvn --quiet --batch-mode --file "$here/pom.xml" dependency:copy-dependencies -DoutputDirectory="$cache/jars"
    cp "$here/pom.xml" "$cache/pom.xml"
fi

data=$(mktemp -d)
trap 'rm -rf "$data"' EXIT

# The broker's replication port listens on every interface, so it gets a network that has only loopback.
# Without tls.server.mode it spends a minute on an RSA key.
unshare --map-root-user --net --uts sh -ec 'ip link set lo up; hostname localhost; exec "$@"' - \
    timeout 170 java -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -classpath "$cache/jars/*" \
    -Dtls.server.mode=disabled -Duser.home="$data" -Drocketmq.home.dir="$data" \
    -Drocketmq.client.rebalance.waitInterval=2000 "$here/Scenarios.java" >"$data/output" 2>&1 ||
    { tail -n 40 "$data/output" >&2; echo "The scenarios failed on the real RocketMQ." >&2; exit 1; }
grep -E '^[a-z0-9_]+: ' "$data/output" >"$data/real"

[[ ${2-} != --record ]] || cp "$data/real" "$here/outcomes.txt"
diff --unified=0 --label recorded --label "real RocketMQ" "$here/outcomes.txt" "$data/real"

cmake --build "$build" --target rocketmq_scenarios >"$data/output" || { cat "$data/output" >&2; exit 1; }
"$build/rocketmq_scenarios" | diff --unified=0 --label "real RocketMQ" --label model "$data/real" -
echo "The model and the real RocketMQ agree on all $(wc -l <"$data/real") scenarios."
