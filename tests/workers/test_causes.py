"""Each bug lies inside the window of its finding, and its repair makes the test pass. verdicts.sh runs this.

Each application in causes/ has a wrong form with one bug, and a form with the manual's repair.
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
    "answer-before-work": Case("consuming", "api", "killed-before"),
    "swallowed-error": Case("consuming", "api worker", "request-lost"),
    "error-as-final": Case("consuming", "api worker", "answer-lost"),
    "error-as-decline": Case("consuming", "api", "answer-lost"),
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
    "exclusive-queue": Case("subscriptions", "api worker", "killed-before"),
    "random-group": Case(
        "subscriptions",
        "api worker",
        "killed-before",
        options=("--topic", "orders"),
    ),
    "no-reconnect": Case("subscriptions", "api worker", "request-lost"),
    "no-takeover": Case("jobs", "api worker", "killed-before"),
    "exit-during-job": Case("jobs", "api worker", "terminated"),
    "recovery-at-start": Case("scheduling", "api worker", "deployment"),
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


# The shape, and the effects that the bug lies between. Damage that comes at no step has no bounds.
WINDOWS = {
    "two-transactions": ("gap", "COMMIT (orders)", "COMMIT (invoices)"),
    "key-after-work": ("repeat", "INSERT payments", "INSERT seen"),
    "check-then-act": ("race", "the start", "INSERT payments"),
    "lost-update": ("race", "the start", "COMMIT (accounts)"),
    "no-outbox": ("gap", "COMMIT (orders)", "basic.publish orders"),
    "publish-before-commit": ("gap", "basic.publish orders", "COMMIT (orders)"),
    "marked-before-publish": ("gap", "UPDATE outbox (sent)", "basic.publish orders"),
    "skipped-row": ("race", "the start", "COMMIT (orders, outbox)"),
    "unconfirmed-publish": ("error", "the start", "basic.publish orders"),
    "ack-before-work": ("gap", "basic.ack orders", "INSERT invoices"),
    "answer-before-work": ("gap", "the start", "INSERT invoices"),
    "swallowed-error": ("error", "basic.deliver orders", "INSERT invoices"),
    "error-as-final": ("POST /charges", "UPDATE charges (status)"),
    "error-as-decline": ("POST /charges", "UPDATE charges (status)"),
    "not-idempotent": ("repeat", "INSERT payments", "basic.ack orders"),
    "key-before-work": ("gap", "INSERT seen", "INSERT payments"),
    "changing-key": ("repeat", "POST /charges", "basic.ack orders"),
    "older-event-wins": ("race", "basic.deliver orders", "INSERT parcels"),
    "exclusive-queue": ("gap", "the start", "INSERT invoices"),
    "random-group": ("stall", "the start", "INSERT invoices"),
    "no-reconnect": ("stall", "the start", "basic.ack orders"),
    "no-takeover": ("gap", "UPDATE jobs (state)", "COMMIT (invoices, jobs)"),
    "exit-during-job": ("gap", "LPOP jobs", "COMMIT (invoices)"),
    "recovery-at-start": ("stall", "POST /shipments", "DELETE outbox"),
    "schedule-in-each-replica": (),
    "schedule-lost-at-restart": (),
    "schedule-added-at-each-start": (),
    "timer-in-memory": (),
    "lost-in-batch": (),
    "early-event-dropped": (),
    "run-repeats-work": ("repeat", "POST /charges", "UPDATE customers (due)"),
    "run-not-resumed": ("gap", "UPDATE customers (due)", "POST /charges"),
    "error-ends-schedule": ("error", "the start", "POST /reports"),
}


def window_of(finding):
    return tuple(finding[key] for key in ("shape", "after", "before") if key in finding)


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
        self.assertEqual(len({each.get("window") for each in findings}), 1, findings)
        self.assertEqual(window_of(findings[0]), WINDOWS[name], findings[0])

    return test


class Causes(WithApplication):
    """Has one test for each application, such as test_no_outbox."""


for name in APPLICATIONS:
    setattr(Causes, "test_" + name.replace("-", "_"), make_test(name))


class Workers(WithApplication):
    def test_mistakes_of_a_stream_worker(self):
        for mistake, fault, window in [
            ("acknowledges_first", "killed-after", ("gap", "XACK")),
            ("no_unique_key", "killed-before", ("repeat", "XREADGROUP")),
            ("marks_first", "killed-after", ("gap", "SET seen:{}")),
            ("reads_only_new", "killed-after", ("stall", "XREADGROUP")),
            ("ends_when_cut", "request-lost", ("stall", "the start")),
        ]:
            with self.subTest(mistake):
                options = ("--json", *only(fault), "--effects", "cat done.txt", "--first")
                worker = (sys.executable, str(HERE / "worker.py"), mistake, "{name}", ".")
                output = self.gives(1, [], *options, "--", *worker)
                findings = json.loads(output[output.index("{\n") :])["findings"]
                self.assertEqual({window_of(each)[:2] for each in findings}, {window}, findings)
