"""Runs the cases and the scripts. Start it with check.sh."""

import argparse
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bad_requests
import servers
from botocore.exceptions import ClientError
from cases import CASES
from scripts import suits, transcript


def one_more_receive(request):
    if policy := request["Attributes"].get("RedrivePolicy"):
        policy = json.loads(policy)
        policy["maxReceiveCount"] += 1
        request["Attributes"]["RedrivePolicy"] = json.dumps(policy)


def replacing(name, value):
    return lambda request: request.update({name: value(request)} if name in request else {})


# Each changes the requests of one action on their way to redeliver, which then acts like a wrong broker.
WRONG_BROKERS = {
    "allows one more receive": ("CreateQueue", one_more_receive),
    "ignores delays": ("SendMessage", replacing("DelaySeconds", lambda _: 0)),
    "deduplicates by body": (
        "SendMessage",
        replacing("MessageDeduplicationId", lambda r: str(hash(r["MessageBody"]))),
    ),
    "drops message attributes": ("SendMessage", replacing("MessageAttributes", lambda _: {})),
    "ignores the timeout of a receive": ("ReceiveMessage", replacing("VisibilityTimeout", lambda _: 600)),
    "releases instead of extending": ("ChangeMessageVisibility", replacing("VisibilityTimeout", lambda _: 0)),
}


def in_parallel(function, items, threads):
    def result(item):
        try:
            return function(item)
        except (ClientError, LookupError, ValueError) as error:
            return [repr(error)]

    with ThreadPoolExecutor(threads) as pool:
        return dict(zip(items, pool.map(result, items), strict=True))


def listed_differences():
    """The pairs of a server and a case. The reasons are for people."""
    lines = Path(__file__).with_name("differences.txt").read_text().splitlines()
    heads = [line.split(":") for line in lines if line[:1].isalpha()]
    return {(server, case) for case, names in heads for server in names.split()}


def case_problems(server):
    listed = listed_differences()
    observed = in_parallel(lambda name: CASES[name][0](server.sqs), CASES, 6)
    agreed = [name for name in CASES if observed[name] == CASES[name][1]]
    print(f"{server.name}: {len(agreed)} of {len(CASES)} cases as expected")
    for name, (_, expected) in CASES.items():
        if name in agreed and (server.name, name) in listed:
            yield f"{server.name}, {name}: no longer differs, so remove it from differences.txt"
        elif name not in agreed and (server.name, name) not in listed:
            yield f"{server.name}, {name}: expected {expected}, and got {observed[name]}"


def transcripts(sqs, seeds):
    return in_parallel(lambda seed: transcript(sqs, seed), seeds, 12)


def script_differences(ours, theirs):
    for seed in sorted(ours.keys() & theirs.keys()):
        for number, (our, their) in enumerate(zip(ours[seed], theirs[seed], strict=False)):
            if our != their or isinstance(our, str):
                yield f"script {seed}, step {number}:\n  redeliver: {our}\n  emulator:  {their}"
                break


def script_problems(redeliver, emulators, count):
    ours = transcripts(redeliver.sqs, range(count))
    for emulator in emulators:
        theirs = transcripts(emulator.sqs, [seed for seed in ours if suits(emulator.name, seed)])
        steps = sum(step[1] is not None for script in theirs.values() for step in script)
        differences = list(script_differences(ours, theirs))
        agreed = len(theirs) - len(differences)
        print(f"{emulator.name}: {agreed} of {len(theirs)} scripts agree ({steps} steps)")
        yield from (f"{emulator.name}, {difference}" for difference in differences)

    seeds = range(min(count, 12))
    for name, (action, change) in WRONG_BROKERS.items():
        sqs = redeliver.client()
        sqs.meta.events.register(
            f"before-parameter-build.sqs.{action}", lambda params, change=change, **_: change(params)
        )
        caught = len(list(script_differences(transcripts(sqs, seeds), theirs)))
        print(f"a broker that {name}: caught by {caught} of {len(seeds)} scripts")
        if not caught:
            yield f"no script catches a broker that {name}"


def problems(arguments):
    with servers.redeliver(arguments.redeliver) as redeliver:
        yield from case_problems(redeliver)
        yield from bad_requests.problems(redeliver)
        if arguments.short:
            return
        with servers.moto() as moto, servers.elasticmq(arguments.jars) as elasticmq:
            yield from case_problems(moto)
            yield from case_problems(elasticmq)
            yield from script_problems(redeliver, [moto, elasticmq], arguments.scripts)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("redeliver")
    parser.add_argument("jars")
    parser.add_argument("--short", action="store_true")
    parser.add_argument("--scripts", type=int, default=100)
    failed = False
    for problem in problems(parser.parse_args()):
        print("FAILED:", problem)
        failed = True
    sys.exit(failed)


if __name__ == "__main__":
    main()
