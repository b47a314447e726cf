#!/usr/bin/env bash
# check.sh puts this on the PATH as `redeliver`. It runs the real program, and kills the first attempt
# of shard 2 as soon as its journal has an entry. It leaves the evidence in $CHECK_FOLDER.
set -u

readonly program=$CHECK_FOLDER/../program
[[ " $* " =~ \ --shard\ 2/([0-9]+)\  ]] || exec "$program" "$@"
readonly journal=shards/shard-2-of-${BASH_REMATCH[1]}.journal

echo "${SSH_CONNECTION:-local}" >>"$CHECK_FOLDER/attempts"
[[ ! -e $CHECK_FOLDER/killed.journal ]] || exec "$program" "$@" 2>"$CHECK_FOLDER/retry.log"

# On many cores, the shard would be done before it can be paused.
[[ " $* " == *" --jobs "* ]] || set -- "$@" --jobs 1
"$program" "$@" &
readonly shard=$!
# An entry is due after 200 ms of real time. Pausing the shard lets that time pass without much work,
# so that even a short shard on a fast machine is killed midway.
while kill -STOP "$shard"; do
    [[ -f $journal && $(wc --lines <"$journal") -ge 2 ]] && break
    sleep 0.1
    kill -CONT "$shard"
    sleep 0.01
done
kill -KILL "$shard"
wait "$shard"
readonly status=$?
cp "$journal" "$CHECK_FOLDER/killed.journal"
exit "$status"
