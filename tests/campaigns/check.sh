#!/usr/bin/env bash
# Runs the recipes in examples/campaigns on real schedulers. In each, one shard is killed midway and
# retried by the scheduler, and the merged JSON must equal that of one machine.
#
#   check.sh PROGRAM [--short]
#
# --short runs GNU parallel on this machine. The full form also runs it over ssh, and runs Slurm. It needs
# root, because the servers run in namespaces of their own, where the only network is loopback. Their
# Debian packages are unpacked, not installed, so no service, user or file is left behind.
set -euo pipefail

here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
readonly here recipes=$here/../../examples/campaigns shards=3
# The name has what a shell or GNU parallel would expand, because arguments must arrive as typed.
# shellcheck disable=SC2016
readonly story='my story; $HOME.json'
readonly seeds=(run "./$story" --seeds 20000 --set 'faults.random={}')
readonly search=(explore standard --strategy swarm --trials 15000 --set workload.runs=2)
readonly violation=(run ack-after-work --set worker.acknowledge=before_work --seeds 5 --explain-seconds 0)

fail() {
    echo "campaigns: $*" >&2
    exit 1
}

# wait_for WHAT COMMAND...
wait_for() {
    local deadline=$((SECONDS + 45))
    until "${@:2}" >/dev/null 2>&1; do
        if ((SECONDS > deadline)); then
            tail --lines=20 "$work"/s*.log >&2
            fail "timed out waiting for $1"
        fi
        sleep 0.2
    done
}

# begin NAME: changes to a new folder for one recipe.
begin() {
    export CHECK_FOLDER=$work/$1
    mkdir "$CHECK_FOLDER"
    cd "$CHECK_FOLDER"
    echo '{"name": "mine", "story": "Two messages.", "workload": {"runs": 2},
        "expect": {"holds": ["exactly_one_reply"]}}' >"$story"
    began=$SECONDS
}

# verify COMMAND...: checks the kill, the retry and the result of the campaign in the current folder.
verify() {
    local name=${PWD##*/} journal=shards/shard-2-of-$shards.journal entries
    [[ $(wc --lines <attempts) == 2 ]] || fail "$name: shard 2 ran $(wc --lines <attempts) times, expected 2"
    # The first line of a journal is its header, and the last line of a complete one is its end mark.
    entries=$(($(wc --lines <killed.journal) - 1))
    ((entries > 0 && entries < $(wc --lines <"$journal") - 2)) || fail "$name: shard 2 was not killed midway"
    # Entries hold their duration, so a shard that started again would not write the same ones.
    if ! grep --quiet "continuing $journal" retry.log ||
        ! cmp <(head --lines=$((entries + 1)) killed.journal) <(head --lines=$((entries + 1)) "$journal"); then
        fail "$name: the retry did not continue the journal"
    fi
    [[ -n $(find report -name '*.html') ]] || fail "$name: the recipe wrote no page"
    redeliver merge shards --json >merged.json || fail "$name: the merge exited with $?"
    redeliver "$@" --json >alone.json || fail "$name: one machine exited with $?"
    diff alone.json merged.json >&2 || fail "$name: the merged result differs from that of one machine"
    echo "$name: shard 2 was killed midway and continued; the merge equals one machine ($((SECONDS - began)) s)"
}

# expect_exit CODE COMMAND...
expect_exit() {
    local status=0
    "${@:2}" >recipe.log 2>&1 || status=$?
    ((status == $1)) || fail "${*:2} exited with $status, expected $1: $(cat recipe.log)"
}

run_parallel() {
    expect_exit 0 "$recipes/parallel.sh" "$shards" "${seeds[@]}"
    verify "${seeds[@]}"
}

check_local() {
    begin parallel
    run_parallel
    # The journals of the campaign that passed are still there, and must not give this one its verdict.
    expect_exit 70 "$recipes/parallel.sh" "$shards" "${violation[@]}"
    rm -r shards
    expect_exit 1 "$recipes/parallel.sh" 1 "${violation[@]}"
}

check_ssh() {
    begin parallel-ssh
    mkdir -p "$HOME/.ssh" /run/sshd
    ssh-keygen -q -t ed25519 -N '' -f "$work/host-key"
    ssh-keygen -q -t ed25519 -N '' -f "$HOME/.ssh/id_ed25519"
    echo "* $(cat "$work/host-key.pub")" >"$HOME/.ssh/known_hosts"
    printf '%s\n' 'Port 2222' 'BatchMode yes' 'CheckHostIP no' >"$HOME/.ssh/config"
    cat >"$work/sshd_config" <<END
ListenAddress 127.0.0.1:2222
ListenAddress 127.0.0.2:2222
HostKey $work/host-key
AuthorizedKeysFile $HOME/.ssh/id_ed25519.pub
AuthenticationMethods publickey
StrictModes no
SetEnv "PATH=$PATH" "CHECK_FOLDER=$CHECK_FOLDER"
END
    /usr/sbin/sshd -f "$work/sshd_config" -E "$work/sshd.log"
    wait_for sshd ssh 127.0.0.2 true
    printf '%s\n' 127.0.0.1 127.0.0.2 >hosts.txt
    HOSTS=hosts.txt run_parallel
    # The third field of SSH_CONNECTION is the server's address.
    [[ $(cut --delimiter=' ' --fields=3 attempts | sort --unique | wc --lines) == 2 ]] ||
        fail "parallel-ssh: the retry did not move to the other host"
}

slurm_is_idle() { [[ $(sinfo --noheader --format=%T) == idle ]]; }
queue_is_empty() { [[ -z $(squeue --noheader) ]]; }

check_slurm() {
    begin slurm
    mkdir -p /run/munge /run/slurm
    mungekey --create --keyfile=/run/munge/key
    munged --key-file=/run/munge/key --seed-file=/run/munge/seed --log-file=/run/munge/log
    export SLURM_CONF=$work/slurm.conf
    # The node claims the 4 CPUs that the recipe asks for. A requeued job waits for cred_expire seconds.
    cat >"$SLURM_CONF" <<END
ClusterName=campaigns
SlurmctldHost=localhost
SlurmUser=root
AuthInfo=cred_expire=5
StateSaveLocation=/run/slurm/state
SlurmdSpoolDir=/run/slurm/spool
SlurmctldLogFile=$work/slurmctld.log
SlurmdLogFile=$work/slurmd.log
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SlurmdParameters=config_overrides
NodeName=localhost CPUs=4
PartitionName=all Nodes=localhost Default=YES
END
    slurmctld
    slurmd
    wait_for "the Slurm node" slurm_is_idle
    local job merge
    job=$(sbatch --parsable --array="1-$shards" "$recipes/slurm.sbatch" "${search[@]}")
    merge=$(sbatch --parsable --dependency="afterok:$job" --kill-on-invalid-dep=yes \
        --wrap 'redeliver merge shards --out report')
    wait_for "the Slurm jobs" queue_is_empty
    [[ $(scontrol show job "$merge") == *JobState=COMPLETED* ]] || fail "slurm: the merge failed: $(cat slurm-*.out)"
    [[ $(scontrol show job "${job}_2") == *Restarts=1* ]] || fail "slurm: shard 2 was not requeued"
    verify "${search[@]}"
}

unpack_servers() {
    local download=(apt-get install --yes --download-only --no-install-recommends -o "Dir::Cache::archives=$work/debs"
        openssh-server rsync munge slurmctld slurmd slurm-client) package name
    mkdir -p "$work"/{debs/partial,root/usr/{lib,bin,sbin}}
    { "${download[@]}" || { apt-get update && "${download[@]}"; }; } >"$work/apt.log" 2>&1 ||
        fail "cannot download the servers: $(tail --lines=1 "$work/apt.log")"
    for name in lib bin sbin; do ln -s "usr/$name" "$work/root/$name"; done
    for package in "$work"/debs/*.deb; do
        [[ -f $package ]] || continue
        dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink --directory="$work/root"
    done
    # An installation would make these links with update-alternatives.
    for name in "$work"/root/usr/{bin,sbin}/*-wlm; do
        [[ ! -f $name ]] || ln -s "${name##*/}" "${name%-wlm}"
    done
}

# Runs as the first process of the namespaces, so all servers end when it ends.
check_in_namespaces() {
    mkdir "$work/etc"
    # ssh finds its keys through passwd, not $HOME.
    printf '%s\n' "root:x:0:0::$HOME:/bin/bash" 'sshd:*:100:65534::/run/sshd:/bin/false' >"$work/etc/passwd"
    echo 'root:*:::::::' >"$work/etc/shadow"
    echo '127.0.0.1 localhost' >"$work/etc/hosts"
    mount -t overlay -o "lowerdir=$work/etc:/etc" overlay /etc
    mount -t overlay -o "lowerdir=$work/root/usr:/usr" overlay /usr
    mount -t tmpfs -o mode=755 tmpfs /run
    hostname localhost
    ip link set lo up
    # This is the second ssh host. Also, Slurm resolves no name while 127.0.0.1 is the only address.
    ip address add 127.0.0.2/8 dev lo
    check_ssh
    check_slurm
}

if [[ ${1-} == --in-namespaces ]]; then
    work=$2
    check_in_namespaces
    exit
fi

[[ -x ${1-} && ($# == 1 || ($# == 2 && $2 == --short)) ]] || fail "usage: check.sh PROGRAM [--short]"
command -v parallel >/dev/null || fail "GNU parallel is missing; install the Debian package parallel"
work=$(mktemp --directory)
trap 'rm -rf "$work"' EXIT
mkdir "$work"/{bin,home}
# A copy cannot be rebuilt between two shards.
cp "$1" "$work/program"
ln -s "$here/kill_once.sh" "$work/bin/redeliver"
export HOME=$work/home PATH=$work/bin:/usr/sbin:$PATH
unset HOSTS SSH_AUTH_SOCK

check_local
[[ ${2-} != --short ]] || exit 0
readonly namespaces=(unshare --net --mount --uts --pid --fork --kill-child --mount-proc)
"${namespaces[@]}" true || fail "the full form needs root and Linux namespaces; --short needs neither"
unpack_servers
"${namespaces[@]}" "$here/check.sh" --in-namespaces "$work"
