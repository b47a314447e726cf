"""A finding shows the cause of its bug, and the suggested fix makes the test pass. verdicts.sh runs this.

Each application in causes/ has a wrong form with one bug, and a repaired form that follows the suggested fix.
"""

import json
import shlex
import sys
from typing import NamedTuple

from test_applications import WithApplication, only, service
from test_verdicts import HERE


class Case(NamedTuple):
    module: str
    services: str
    fault: str
    # By default, the cause is the name of the application.
    cause: str = ""
    paths: tuple[str, ...] = ("orders/{key}",)
    options: tuple[str, ...] = ()
    postgres: bool = True


APPLICATIONS = {
    "two-transactions": Case("transactions", "api", "killed-before"),
    "key-after-work": Case("transactions", "api", "request-retried"),
    "check-then-act": Case("transactions", "api", "requests-overlap"),
    "lost-update": Case("transactions", "api", "requests-overlap", paths=("withdrawals",)),
    "no-outbox": Case("publishing", "api relay", "killed-before"),
    "publish-before-commit": Case("publishing", "api relay worker", "killed-before"),
    "marked-before-publish": Case("publishing", "api relay", "killed-before"),
    "skipped-row": Case("publishing", "api relay", "requests-overlap", options=("--horizon", "1m")),
    "unconfirmed-publish": Case("publishing", "api relay", "request-lost"),
    "ack-before-work": Case("consuming", "api worker", "killed-before"),
    "answer-before-work": Case("consuming", "api", "killed-before", cause="ack-before-work"),
    "swallowed-error": Case("consuming", "api worker", "request-lost"),
    "error-as-final": Case("consuming", "api worker", "answer-lost", cause="no-retry"),
    "error-as-decline": Case("consuming", "api", "answer-lost", cause="no-retry"),
    "not-idempotent": Case("consuming", "api worker", "killed-before"),
    "key-before-work": Case("consuming", "api worker", "killed-before"),
    "changing-key": Case("consuming", "api worker", "killed-before", postgres=False),
    "older-event-wins": Case(
        "consuming",
        "api worker",
        "requests-overlap",
        paths=("parcels/{key}/packed/1", "parcels/{key}/shipped/2"),
        options=("--horizon", "1m"),
    ),
    "exclusive-queue": Case("subscriptions", "api worker", "killed-before", cause="temporary-queue"),
    "random-group": Case(
        "subscriptions",
        "api worker",
        "killed-before",
        cause="anonymous-group",
        options=("--topic", "orders"),
    ),
    "no-reconnect": Case("subscriptions", "api worker", "request-lost"),
    "no-takeover": Case("jobs", "api worker", "killed-before"),
    "exit-during-job": Case("jobs", "api worker", "terminated"),
    "recovery-at-start": Case("scheduling", "api worker", "deployment", cause="exit-during-job"),
    "schedule-in-each-replica": Case("scheduling", "api", "second-replica"),
    "schedule-lost-at-restart": Case("scheduling", "api", "deployment"),
    "schedule-added-at-each-start": Case("scheduling", "api", "deployment"),
    "timer-in-memory": Case("scheduling", "api", "deployment"),
    "lost-in-batch": Case("scheduling", "api worker", "backlog"),
    "early-event-dropped": Case(
        "scheduling", "api", "swapped", paths=("parcels/{key}/created", "parcels/{key}/shipped")
    ),
    "run-repeats-work": Case("scheduling", "billing", "killed-before", paths=()),
    "run-not-resumed": Case("scheduling", "billing", "killed-before", paths=()),
    "error-ends-schedule": Case("scheduling", "billing", "request-lost", paths=(), postgres=False),
}


def application(name, form):
    case = APPLICATIONS[name]
    script = f"causes/{case.module}.py"
    set_up = shlex.join([sys.executable, str(HERE / script), name, form, "set_up"])
    options = ["--jobs", "1", *only(case.fault), *case.options]
    if case.postgres:
        options += ["--postgres", "empty", "--set-up", set_up]
    for each in case.services.split():
        options += service(each, script, name, form, each)
    for path in case.paths:
        options += ["--request", f"curl -sf -X POST localhost:5000/{path}"]
    return options


def make_test(name):
    def test(self):
        output = self.gives(1, [], "--json", *application(name, "wrong"))
        self.gives(0, [], "--json", *application(name, "repaired"))
        findings = json.loads(output[output.index("{\n") :])["findings"]
        self.assertEqual(
            {each.get("cause") for each in findings},
            {APPLICATIONS[name].cause or name},
            [(each["what"], each["sentence"]) for each in findings],
        )

    return test


class Causes(WithApplication):
    """Has one test for each application, such as test_no_outbox."""


for name in APPLICATIONS:
    setattr(Causes, "test_" + name.replace("-", "_"), make_test(name))


class Workers(WithApplication):
    def test_mistakes_of_a_stream_worker(self):
        for mistake, fault, cause in [
            ("acknowledges_first", "killed-after", "ack-before-work"),
            ("no_unique_key", "killed-before", "not-idempotent"),
            ("marks_first", "killed-after", "key-before-work"),
            ("reads_only_new", "killed-after", "no-takeover"),
            ("ends_when_cut", "request-lost", "uncaught-error"),
        ]:
            with self.subTest(mistake):
                options = ("--json", *only(fault), "--effects", "cat done.txt", "--first")
                worker = (sys.executable, str(HERE / "worker.py"), mistake, "{name}", ".")
                output = self.gives(1, [], *options, "--", *worker)
                findings = json.loads(output[output.index("{\n") :])["findings"]
                self.assertEqual({each.get("cause") for each in findings}, {cause}, findings)
