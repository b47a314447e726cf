"""Runs ten trials with `redeliver test` and against Apache Kafka, and compares verdicts and effects."""

from __future__ import annotations

import json
import re
import subprocess
import tempfile
import time
from pathlib import Path

from brokers import Broker, Failure
from real_trial import CALL, COMMIT, END_TRANSACTION, FAULTY_MESSAGE, MESSAGES, Outcome, Trial, run_on_kafka

PASSED, LOST, TWICE = "passed", f"LOST {FAULTY_MESSAGE}", f"TWICE {FAULTY_MESSAGE}"
TRIALS = [
    Trial("right", "killed after", CALL, PASSED),
    Trial("right", "killed late", CALL, PASSED),
    Trial("no_key", "killed after", CALL, TWICE),
    Trial("no_key", "killed before", COMMIT, TWICE, "group.protocol=consumer"),
    Trial("no_key", "killed after", COMMIT, PASSED),
    Trial("auto_commit", "killed before", CALL, PASSED),
    Trial("auto_commit", "killed late", CALL, LOST),
    # This worker commits before its call.
    Trial("waits_unseen", "killed before", CALL, LOST),
    Trial("offsets_in_transaction", "killed after", END_TRANSACTION, PASSED),
    Trial("offsets_after_transaction", "killed after", END_TRANSACTION, TWICE),
]


def case_of(trial: Trial) -> dict:
    return {
        "worker_case": 5,
        "workers": 1,
        "messages": MESSAGES,
        "message": "order=o-{n}",
        "broker": "kafka",
        "patience_s": 10,
        "fault": {"kind": trial.kind, "command": trial.step, "message": FAULTY_MESSAGE, "occurrence": 1},
        # A case must name a violation. The replay reports what happens, so all trials name the same one.
        "breach": {"what": "STUCK", "message": 1},
    }


def run_on_ours(trial: Trial, redeliver: str) -> Outcome:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "case.json").write_text(json.dumps(case_of(trial)))
        command = [redeliver, "test", "--case", "case.json", "--", *trial.command("payment")]
        done = subprocess.run(command, capture_output=True, check=False, cwd=folder, text=True)
    keys = re.findall(r"(o-\d+) +published", done.stdout)[:MESSAGES]
    findings = re.findall(r"(?m)^([A-Z]+) +(o-\d+)", done.stdout)
    if done.returncode != (1 if findings else 0) or f"{trial.kind}: {trial.step}" not in done.stdout:
        raise Failure(f"the replay of {trial} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    verdict = ", ".join(f"{what} {keys.index(key) + 1}" for what, key in findings)
    return Outcome(
        verdict or PASSED, tuple(len(re.findall(f"{key} +takes effect", done.stdout)) for key in keys)
    )


def compare_trials(redeliver: str, real: Broker) -> bool:
    print(f"{'worker':26}{'fault at message 2':35}{'verdict':9}{'effects':9}{'ours':>6}{'Kafka':>8}")
    agreed, our_total, real_total = 0, 0.0, 0.0
    for trial in TRIALS:
        start = time.monotonic()
        ours = run_on_ours(trial, redeliver)
        middle = time.monotonic()
        theirs = run_on_kafka(trial, real)
        our_seconds, real_seconds = middle - start, time.monotonic() - middle
        our_total, real_total = our_total + our_seconds, real_total + real_seconds
        fault, effects = f"{trial.kind} {trial.step}", " ".join(map(str, ours.effects))
        print(
            f"{trial.habit:26}{fault:35}{ours.verdict:9}{effects:9}{our_seconds:4.1f} s{real_seconds:6.1f} s"
        )
        if ours == theirs and ours.verdict == trial.expected:
            agreed += 1
        else:
            print(f"  FAILED: expected {trial.expected}, and Kafka has {theirs}")
    print(
        f"trials: {agreed} of {len(TRIALS)} have the same verdict and effects; "
        f"ours took {our_total:.0f} s, Kafka {real_total:.0f} s"
    )
    return agreed == len(TRIALS)
