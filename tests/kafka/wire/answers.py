"""Sends the same scripted requests to our broker and to Apache Kafka, and compares the decoded answers."""

from __future__ import annotations

import copy
import functools
import secrets
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import cluster_scripts
import group_scripts
import record_scripts
import transaction_scripts
from brokers import Broker, Failure, our_broker
from client import Client
from comparison import Difference, differences
from conversation import OFFERED, error_codes
from known_differences import KNOWN

Script = Callable[[Client], None]
SCRIPTS = (
    cluster_scripts.SCRIPTS | record_scripts.SCRIPTS | group_scripts.SCRIPTS | transaction_scripts.SCRIPTS
)
PARTITION = ("Responses", 0, "Partitions", 0)
# Each changes one field in one of our answers: the script, the request, its label, the field and the change.
PLANTED_ERRORS = [
    ("idempotence", "Produce", "gap", ("Responses", 0, "PartitionResponses", 0, "ErrorCode"), lambda _: 0),
    ("compressions", "Fetch", "lz4", (*PARTITION, "Records"), lambda data: data[:-1] + b"?"),
    ("commit_and_abort", "Fetch", "open, read committed", (*PARTITION, "LastStableOffset"), lambda n: n + 1),
    (
        "commit_and_abort",
        "Fetch",
        "aborted, read committed",
        (*PARTITION, "AbortedTransactions", 0, "ProducerId"),
        lambda n: n + 1,
    ),
    ("classic_rebalance", "JoinGroup", "second", ("Leader",), lambda _: "somebody"),
    ("coordinators", "FindCoordinator", "of a group", ("Coordinators", 0, "Port"), lambda port: port + 1),
]


@dataclass
class Side:
    """All scripts, as one broker has answered them."""

    runs: dict[tuple[str, int], Client]
    seconds: float


def run_script(script: Script, level: int, broker: Broker, prefix: str) -> Client:
    with Client(broker, f"{prefix}-{script.__name__}-{level}-", level) as client:
        try:
            script(client)
        except (Failure, OSError, LookupError, TypeError) as error:
            last = client.answers[-1] if client.answers else "nothing"
            raise Failure(
                f"{script.__name__} stopped at level {level} with {error!r}, after {last}"
            ) from error
    return client


def run_scripts(name: str, broker: Broker, prefix: str) -> Side:
    start = time.monotonic()
    try:
        runs = {
            (script.__name__, level): run_script(script, level, broker, prefix)
            for script, levels in SCRIPTS.items()
            for level in levels
        }
    except Failure as failure:
        raise Failure(f"against {name}, {failure}") from failure
    return Side(runs, time.monotonic() - start)


def is_unexpected(difference: Difference) -> bool:
    return not any(known.covers(difference) for known in KNOWN)


def unexpected_differences(found: list[Difference]) -> Iterator[str]:
    versions = defaultdict(set)
    for each in filter(is_unexpected, found):
        text = f"{each.field} is {each.ours!r}, and Kafka has {each.real!r}"
        versions[each.api, f"'{each.label}' in {each.script}: {text}"].add(each.version)
    for (api, text), numbers in versions.items():
        yield f"{api} v{','.join(map(str, sorted(numbers)))}, {text}"


def outdated_entries(found: list[Difference]) -> Iterator[str]:
    for known in KNOWN:
        if not any(map(known.covers, found)):
            yield f"this difference no longer occurs, so remove it from known_differences.py: {known}"


def uncovered_versions(side: Side) -> Iterator[str]:
    sent = {(answer.api, answer.version) for run in side.runs.values() for answer in run.answers}
    for api, offered in OFFERED.items():
        yield from (f"no script sends {api} v{version}" for version in offered if (api, version) not in sent)


def unnoticed_errors(ours: Side, real: Side) -> Iterator[str]:
    for script, api, label, (*parents, field), change in PLANTED_ERRORS:
        key = max(key for key in ours.runs if key[0] == script)
        wrong = copy.copy(ours.runs[key])
        wrong.answers = copy.deepcopy(wrong.answers)
        body = next(each.body for each in wrong.answers if (each.api, each.label) == (api, label))
        parent = functools.reduce(lambda value, step: value[step], parents, body)
        parent[field] = change(parent[field])
        if not any(
            is_unexpected(each) and each.label == label for each in differences(script, wrong, real.runs[key])
        ):
            yield f"a wrong {field} in {api} '{label}' was not noticed"


def unnoticed_wrong_broker(redeliver: str, real: Side, prefix: str) -> Iterator[str]:
    with our_broker(redeliver, "--partitions", "2") as broker:
        wrong = run_script(cluster_scripts.metadata, 0, broker, prefix)
    if not any(map(is_unexpected, differences("metadata", wrong, real.runs["metadata", 0]))):
        yield "a broker that gives new topics two partitions was not noticed"


def compare_answers(redeliver: str, real_broker: Broker) -> bool:
    prefix = secrets.token_hex(2)
    with our_broker(redeliver) as broker:
        ours = run_scripts("our broker", broker, prefix)
    real = run_scripts("Kafka", real_broker, prefix)
    found = [each for key, run in ours.runs.items() for each in differences(key[0], run, real.runs[key])]
    problems = [
        *unexpected_differences(found),
        *outdated_entries(found),
        *uncovered_versions(real),
        *unnoticed_errors(ours, real),
        *unnoticed_wrong_broker(redeliver, real, prefix),
    ]
    answers = [answer for run in real.runs.values() for answer in run.answers]
    equal = len(answers) - sum(
        len({(each.api, each.label) for each in differences(key[0], run, real.runs[key])})
        for key, run in ours.runs.items()
    )
    errors = {code for answer in answers for code in error_codes(answer.body)} - {0}
    print(
        f"answers: {len(answers)} compared, of {len(OFFERED)} request types in "
        f"{sum(map(len, OFFERED.values()))} versions, with {len(errors)} error codes; {equal} are equal"
    )
    print(f"answers: ours started in {broker.seconds_to_start:.2f} s and took {ours.seconds:.1f} s; ", end="")
    print(f"Kafka started in {real_broker.seconds_to_start:.1f} s and took {real.seconds:.1f} s")
    for problem in problems:
        print(f"answers: FAILED: {problem}")
    if not problems:
        print(
            f"answers: the others show {len(KNOWN)} intended differences; "
            f"all {len(PLANTED_ERRORS) + 1} planted errors were noticed"
        )
    return not problems
