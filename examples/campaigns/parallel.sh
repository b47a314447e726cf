#!/usr/bin/env bash
# Runs a campaign with GNU parallel, and merges it. The exit code is that of the merge,
# or 70 if a shard has failed three times.
#
#   HOSTS=hosts.txt parallel.sh 32 run standard --seeds 10000000
#
# hosts.txt has one ssh login on each line. Every host needs rsync and the same build of redeliver.
# Without HOSTS, the shards run on this machine. Run the same command again to continue a campaign.
set -euo pipefail

if [[ $# -lt 2 || ! $1 =~ ^[1-9][0-9]*$ ]]; then
    echo "usage: [HOSTS=FILE] $0 SHARDS run|explore ARGUMENTS..." >&2
    exit 64
fi
shards=$1
shift

remote=()
if [[ -n ${HOSTS-} ]]; then
    # The journal travels with its shard, so that a retry on another host continues it.
    mkdir -p shards
    for shard in $(seq "$shards"); do touch "shards/shard-$shard-of-$shards.journal"; done
    journal="shards/shard-{}-of-$shards.journal"
    remote=(--sshloginfile "$HOSTS" --workdir ... --transferfile "$journal" --return "$journal" --cleanup)
    # So do the story files in the current folder that the command names.
    for word in "$@"; do
        if [[ -f $word && ${word#./} != */* ]]; then remote+=(--transferfile "${word#./}"); fi
    done
fi

# A shard uses all cores of its host, so each host runs one at a time.
if ! seq "$shards" | parallel --jobs 1 --retries 3 "${remote[@]}" \
    "redeliver $(printf '%q ' "$@") --shard {}/$shards --out shards"; then
    # Do not merge: a shard that never started may have left the journal of an earlier command.
    echo "$0: some shards failed; fix the cause, and run the same command again" >&2
    exit 70
fi
redeliver merge shards --out report
