#!/usr/bin/env bash
# Opens pages in a browser, does what readers do, and compares what they see with the trials that the
# pages are of. `./dev page` builds what this needs.
#
#   check.sh REDELIVER [--short | trials | course | overviews | mutations]
#
# --short reads fewer pages, and leaves nothing out of them to see whether a reader notices. A name runs
# only that group of tests. mutations.mjs says how to divide its group further.
#
# axe, which judges how accessible a page is, comes from npm in the version that package-lock.json names,
# and stays out of the tree.
set -euo pipefail
readonly group=${2-}
[[ $group =~ ^(|--short|trials|course|overviews|mutations)$ ]] || { echo "pages: unknown group $group" >&2; exit 64; }
wanted() { [[ -z $group || $group == --short || $group == "$1" ]]; }

readonly here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
readonly root=$(realpath "$here/../..")
readonly redeliver=$(realpath "${1:?check.sh needs the program}")
readonly chromium=$(command -v chromium || command -v chromium-browser || command -v google-chrome)
readonly judge=$root/build/page

mkdir -p "$judge"
cp "$here"/{package.json,package-lock.json} "$judge"
if ! cmp --silent "$judge/package-lock.json" "$judge/installed"; then
    (cd "$judge" && npm ci --silent --no-audit --no-fund >npm.log 2>&1) || {
        echo "pages: npm ci: $(<"$judge/npm.log")" >&2
        exit 1
    }
    cp "$judge/package-lock.json" "$judge/installed"
fi

pages=$(mktemp -d)
trap 'rm -rf "$pages"' EXIT
cd "$pages"

# Deliveries and claims, every kind of fault, a lost tail, dead letters, clocks, orders, and a calm day.
stories=(crash-before-xack everything-at-once failover-forgets poison-copied-twice
    clock-jumps-ahead operator-trims ack-after-each)
[[ ${2-} != --short ]] || stories=(crash-before-xack everything-at-once ack-after-each)
for story in "${stories[@]}"; do "$redeliver" report "$story" --out "$story" >/dev/null; done
size=$(stat --format %s crash-before-xack/report.html)
((size < 1000000)) || {
    echo "pages: that of a small trial takes $size bytes" >&2
    exit 1
}

# One that fails, as `run` leaves it behind.
"$redeliver" run ack-after-work --set worker.acknowledge=before_work --seeds 3 --out found >/dev/null || true
found=$(echo found/ack-after-work/*/report.html)

mkdir hostile
python3 "$root/tests/exports/hostile.py" crash-before-xack/trace.jsonl hostile/trace.jsonl
"$redeliver" report hostile/trace.jsonl --out hostile >/dev/null

short=()
[[ $group != --short ]] || short=(--short)
readonly main=(crash-before-xack/report.html everything-at-once/report.html "$found"
    ack-after-each/report.html)
if wanted trials; then
    node "$here/page_test.mjs" "$chromium" "${main[@]}"
    node "$here/hostile_test.mjs" "$chromium" hostile
    node "$here/paper_test.mjs" "$chromium" "${main[@]}"
    node "$here/axe_test.mjs" "$chromium" "$judge/node_modules/axe-core/axe.min.js" "${main[@]}"
    node "$here/tables_test.mjs" "$chromium" "$redeliver" "${stories[@]}"
    node "$here/brokers_test.mjs" "$chromium" "$redeliver" brokers
    node "$here/lag_test.mjs" "$chromium" "$redeliver" lag
    node "$here/worker_test.mjs" "$chromium" "$redeliver" worker
    node "$here/script_test.mjs" "$chromium" "$redeliver" "$judge/node_modules/axe-core/axe.min.js" script
    node "$here/finding_test.mjs" "$chromium" "$redeliver" findings
    node "$here/reports_test.mjs" "$chromium" "$redeliver" "$judge/node_modules/axe-core/axe.min.js" reports
fi
if wanted course; then
    node "$here/course_test.mjs" "$chromium" "$redeliver" "$judge/node_modules/axe-core/axe.min.js" course "${short[@]}"
    node "$here/course_kill_test.mjs" "$chromium" "$redeliver" "$judge/node_modules/axe-core/axe.min.js" kills "${short[@]}"
    firefox=()
    [[ $group == --short ]] || firefox=("$(command -v firefox-esr || command -v firefox)")
    node "$here/progress_test.mjs" "$chromium" "$redeliver" progress "${firefox[@]}"
    [[ ${2-} == --short ]] || node "$here/picture_view_test.mjs" "$chromium" "$redeliver" picture
fi
if wanted overviews; then
    # The page of all stories, green and red, and that of an exploration.
    "$redeliver" run crash-before-xack lab-check --out green >/dev/null
    "$redeliver" explore four-promises --only crash --out explored >/dev/null
    node "$here/suite_test.mjs" "$chromium" green found explored
    "$redeliver" sweep everything-at-once --vary worker.idle_threshold=5s..2m --vary worker.batch=1,10 --seeds 20 \
        --out swept >/dev/null
    # More values than colours, a setting that is no curve, and labels where curves meet.
    "$redeliver" sweep everything-at-once --vary worker.idle_threshold=5s..10m --vary worker.batch=1..50 \
        --vary worker.count=2,3 --seeds 2 --out crowded >/dev/null
    # Without a crash there is no recovery to show.
    "$redeliver" sweep ack-after-work --vary worker.claim=abandoned_first,fresh_first,never \
        --set 'faults={}' --out calm >/dev/null
    # A backlog that takes minutes to drain.
    "$redeliver" sweep ack-after-work --vary worker.count=1,2,4 --set workload.runs=300 --set worker.work_time=1s \
        --set republisher.republish=never --seeds 2 --out busy >/dev/null
    node "$here/sweep_test.mjs" "$chromium" swept crowded calm busy
fi
if wanted mutations; then
    [[ ${2-} == --short ]] || node "$here/mutations.mjs" "$chromium" "${main[0]}" ack-after-each/report.html
fi
echo "pages: all as their trials"
