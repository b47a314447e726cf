"""Runs the same worker on every broker, for the table in docs/systems/jobs.md."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

BROKERS = {
    "Redis Streams": ["broker=redis"],
    "Kafka": ["broker=kafka"],
    "RabbitMQ, classic": ["broker=rabbitmq", "x-queue-type=classic"],
    "RabbitMQ, quorum": ["broker=rabbitmq", "x-queue-type=quorum"],
    "SQS": ["broker=sqs"],
    "SQS, FIFO": ["broker=sqs", "fifo=true"],
    "RocketMQ, concurrent": ["broker=rocketmq"],
    "RocketMQ, orderly": ["broker=rocketmq", "listener=orderly"],
    "Pulsar, shared": ["broker=pulsar"],
    "Pulsar, key-shared": ["broker=pulsar", "subscriptionType=key_shared"],
    "Pulsar, failover": ["broker=pulsar", "subscriptionType=failover"],
}

# Runs a command of redeliver on one story and one broker, and returns its JSON.
Ask = Callable[..., Any]


def attempts(ask: Ask) -> str:
    trial = ask("replay", "--seed", "1")
    if any(step["kind"] in ("MessageDeadLettered", "RetriesExhausted") for step in trial["steps"]):
        return f"{trial['totals']['attempts']}, then dead-lettered"
    assert trial["totals"]["done"] == 0 and trial["totals"]["attempts"] > 30
    return "no limit"


def recovery(ask: Ask, *options: str) -> str:
    seconds = ask("sweep", "--vary", "workers=2", "--seeds", "3", *options)["rows"][0]["recovery_us"] / 1e6
    return "at once" if seconds < 0.1 else f"{seconds:.0f} s"


def recovery_of_machine(ask: Ask) -> str:
    return recovery(
        ask,
        "--set",
        'faults.pinned.0.crash={"of": "machine", "restart_after": "5m"}',
        "--set",
        "faults.until=10m",
    )


def order(ask: Ask) -> str:
    promises = ask("run", "--seeds", "5", "--explain-seconds", "0")["stories"][0]["promises"]
    verdicts = next(each["verdicts"] for each in promises if each["name"] == "done_in_order")
    assert verdicts["violated"] + verdicts["held"] == 5
    return "no" if verdicts["violated"] else "yes"


def late_acknowledgement(ask: Ask) -> str:
    # The story expects a second attempt, which RocketMQ does not make.
    totals = ask("replay", "--seed", "1", "--set", "expect.totals={}")["totals"]
    count = "1 attempt" if totals["attempts"] == 1 else f"{totals['attempts']} attempts"
    return f"{count}; {'an error' if totals['failed_acknowledgements'] else 'no error'}"


QUESTIONS: list[tuple[str, str, Callable[[Ask], str]]] = [
    ("attempts if a job always fails", "job-always-fails", attempts),
    ("attempts if it crashes its worker", "job-crashes-its-worker", attempts),
    ("recovery from a process crash", "worker-dies-with-a-job", recovery),
    ("recovery from a lost machine", "worker-dies-with-a-job", recovery_of_machine),
    ("order of one key after a failure", "jobs-of-one-key", order),
    ("a late acknowledgement", "late-acknowledgement", late_acknowledgement),
]
HEADER = "| broker | " + " | ".join(question for question, _, _ in QUESTIONS) + " |"


def asker(program: Path, story: str, settings: list[str]) -> Ask:
    def ask(command: str, *options: str) -> Any:
        sets = [word for each in settings for word in ("--set", each)]
        arguments = [str(program), command, story, "--json", *sets, *options]
        # A job that is retried without end violates a promise, which gives exit code 1.
        done = subprocess.run(arguments, check=False, capture_output=True, text=True)
        assert done.returncode in (0, 1), done.stderr
        return json.loads(done.stdout)

    return ask


def rows(program: Path) -> list[str]:
    return [
        f"| {broker} | "
        + " | ".join(answer(asker(program, story, settings)) for _, story, answer in QUESTIONS)
        + " |"
        for broker, settings in BROKERS.items()
    ]
