#!/usr/bin/env python3
"""Compares stories of the order system with the same faults on three real Kafka brokers.

Stories.java starts the brokers on loopback, stops and kills them and a consumer with signals, and reports
which promises held. Each story must give the same verdicts in all its trials. Timings are not compared.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from programs import JVM_OPTIONS, Failure, class_path, run  # noqa: E402

SECONDS_FOR_ALL_STORIES = 900
COMPARED = {
    "crash-before-offset-commit": ["charged_at_most_once", "charged_none_lost"],
    "commit-before-work": ["charged_at_most_once", "charged_none_lost"],
    "failed-send-is-delivered": ["rejected_orders_are_not_paid"],
    "acks-1": ["charged_none_lost"],
    "acks-all": ["charged_at_most_once", "charged_none_lost"],
    "unclean-election": ["charged_none_lost"],
    "clean-election": ["charged_none_lost"],
}


def simulated_verdicts(redeliver: Path) -> dict[tuple[str, str], str]:
    """For each story and promise, the verdicts that its trials gave, such as `held` or `held+violated`."""
    verdicts = {}
    for story in COMPARED:
        done = subprocess.run(
            [redeliver, "run", story, "--json"], capture_output=True, check=False, text=True
        )
        if not done.stdout:
            raise Failure(f"`redeliver run {story}` ended with {done.returncode}: {done.stderr.strip()}")
        for promise in json.loads(done.stdout)["stories"][0]["promises"]:
            given = [verdict for verdict, trials in promise["verdicts"].items() if trials]
            verdicts[story, promise["name"]] = "+".join(given)
    return verdicts


def real_verdicts(folder: Path) -> dict[tuple[str, str], tuple[str, str]]:
    """For each story and promise, the verdict and the orders that it rests on."""
    jars = class_path()
    run("javac", "-nowarn", "-proc:none", "-d", folder, "-cp", jars, *sorted(HERE.glob("*.java")))
    quiet = "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"
    with (folder / "stdout").open("w") as out, (folder / "stderr").open("w") as errors:
        # The brokers join this JVM's process group, so none of them outlives the test.
        jvm = subprocess.Popen(
            ["java", *JVM_OPTIONS, quiet, "-cp", f"{folder}:{jars}", "cluster.Stories", folder],
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=errors,
            process_group=0,
        )
    try:
        jvm.wait(SECONDS_FOR_ALL_STORIES)
    except subprocess.TimeoutExpired:
        raise Failure(f"the real brokers took more than {SECONDS_FOR_ALL_STORIES} s") from None
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(jvm.pid, signal.SIGKILL)
        jvm.wait()
    if jvm.returncode:
        raise Failure(f"the stories did not finish on the real brokers:\n{(folder / 'stderr').read_text()}")
    lines = (line.split(maxsplit=3) for line in (folder / "stdout").read_text().splitlines())
    return {(story, promise): (verdict, details) for story, promise, verdict, details in lines}


def check(redeliver: Path) -> None:
    began = time.monotonic()
    simulated = simulated_verdicts(redeliver)
    with tempfile.TemporaryDirectory(dir="/dev/shm", ignore_cleanup_errors=True) as folder:
        real = real_verdicts(Path(folder))
    differences = []
    for story, promises in COMPARED.items():
        print(f"  {story}: {real[story, promises[0]][1]}")
        for promise in promises:
            theirs, ours = real[story, promise][0], simulated.get((story, promise), "not checked")
            print(f"    {promise}: {theirs} on Kafka, {ours} in the simulation")
            if theirs != ours:
                differences.append(f"{promise} in {story}")
    if differences:
        raise Failure(f"the verdicts differ: {', '.join(differences)}")
    print(f"cluster: {len(COMPARED)} stories agree with real brokers ({time.monotonic() - began:.0f} s)")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("redeliver", type=Path, help="the built program")
    redeliver = parser.parse_args().redeliver.resolve()
    if not (redeliver.is_file() and os.access(redeliver, os.X_OK)):
        parser.error(f"{redeliver} is not a program; build it with ./dev run")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # So that the brokers are ended too.
    try:
        check(redeliver)
    except Failure as failure:
        print(f"cluster: FAILED: {failure}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
