#!/usr/bin/env bash
# Runs inside a clean root, and uses the `redeliver` on the PATH: for stories, a Redis worker and a Kafka consumer.
#
#   use.sh VERSION EXAMPLES_FOLDER [--long]
set -euo pipefail
readonly version=$1 examples=$2 extent=${3-}
cd "$(mktemp -d)"

fail() {
    echo "use.sh: $*" >&2
    exit 1
}

# expect STATUS PATTERN COMMAND...
expect() {
    local status=0
    "${@:3}" >output.txt 2>&1 || status=$?
    [[ $status == "$1" ]] && grep --quiet --extended-regexp "$2" output.txt && return
    fail "expected exit code $1 and '$2' from '${*:3}', and got $status:"$'\n'"$(tail -n 40 output.txt)"
}

# How far the workers' clock got ahead of the machine's. Only the preloaded clock can make this positive.
seconds_skipped() { echo $(($(sort --numeric-sort clock.txt | tail -n 1) - $(date +%s))); }

# expect_finding FINDING OPTIONS... -- WORKER...: both examples recover only after a long timeout, which is skipped.
expect_finding() {
    rm -rf out
    : >clock.txt
    expect 1 "^$1 " redeliver test --first --allow-path clock.txt "${@:2}"
    compgen -G 'out/*/report.html' >/dev/null || fail "the finding $1 has no page"
    (($(seconds_skipped) > 10)) || fail "the worker's clock did not skip ahead:"$'\n'"$(<output.txt)"
    echo "$1 found; the worker's clock skipped $(seconds_skipped) s"
}

expect 0 "^redeliver $version " redeliver --version
expect 0 'as expected' redeliver run ack-after-work crash-before-xack --seeds 20
expect 1 '^FAIL' redeliver run ack-after-work --set worker.acknowledge=before_work --seeds 1 --out found
expect 1 'same fingerprint as recorded' redeliver replay found/ack-after-work/1/case.json

redis_worker=(python3 /record_clock.py "$examples/quickstart/worker.py" wrong)
expect_finding TWICE --only killed-before -- "${redis_worker[@]}"
expect_finding LOST --only killed-late -- python3 /record_clock.py "$examples/quickstart/consumer.py"

# Where namespaces are denied, stories still run. A worker does not start, unless you choose to do without a sandbox.
: >clock.txt
expect 0 'as expected' /without_namespaces.sh redeliver run ack-after-work --seeds 1
expect 64 'user.max_user_namespaces=' /without_namespaces.sh redeliver test -- "${redis_worker[@]}"
[[ ! -s clock.txt ]] || fail "the worker ran although namespaces are denied"
expect 1 '^TWICE ' /without_namespaces.sh redeliver test --no-isolation --first --only killed-before -- \
    "${redis_worker[@]}"

# Host names, TLS and SCRAM need neither root nor the system's OpenSSL.
REDELIVER_SCRAM_PASSWORD=for-the-test expect_finding TWICE --only killed-before --topic orders \
    --host kafka.test:9093 --host api.payments.test:443 -- python3 /record_clock.py /secure_worker.py \
    kafka://SCRAM-SHA-512:for-the-test@kafka.test:9093 https://api.payments.test/charges

if [[ $extent == --long ]]; then
    expect 0 'as expected' redeliver run
    # Without the preloaded clock, the measurement above must show no skipped time.
    : >clock.txt
    expect 1 '^TWICE ' redeliver test --first --only killed-before --real-time --allow-path clock.txt -- \
        "${redis_worker[@]}"
    (($(seconds_skipped) <= 0)) || fail "the worker's clock skipped ahead in spite of --real-time"
fi
