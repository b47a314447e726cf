#!/usr/bin/env bash
# Runs a campaign as a Slurm array job. Submit it from a folder that all nodes share:
#
#   job=$(sbatch --parsable --array=1-32 slurm.sbatch run standard --seeds 10000000)
#   sbatch --dependency="afterok:$job" --kill-on-invalid-dep=yes --wrap 'redeliver merge shards --out report'
#
# After a time limit, submit the whole array again: each shard continues its journal.
#SBATCH --job-name=redeliver
#SBATCH --cpus-per-task=4
#SBATCH --time=04:00:00
#SBATCH --requeue
#SBATCH --open-mode=append

redeliver "$@" --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" --jobs "$SLURM_CPUS_PER_TASK" --out shards
status=$?

# Slurm itself requeues after preemption or a node failure, but not after a SIGKILL of the program.
if ((status == 137 && ${SLURM_RESTART_COUNT:-0} < 3)); then
    scontrol requeue "${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID"
fi
exit "$status"
