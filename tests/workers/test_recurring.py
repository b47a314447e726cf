"""Recurring work, backlogs and swapped events with real libraries. test_causes.py has small forms of each."""

import os
import shutil
import sys
from unittest import mock

from public_clients import SOURCES, installed, python
from test_applications import WithApplication, only
from test_causes import application
from test_reported_jobs import line, with_database

ORDER = "curl -sf -X POST localhost:5000/orders/{key}"
AT_SCHEDULE = only("second-replica", "deployment")


def fixed():
    return mock.patch.dict(os.environ, FIXED="1")


class Essentials(WithApplication):
    def test_job_in_each_replica_replays(self):
        found = self.finds({"TWICE"}, *application("schedule-in-each-replica", "wrong"))["TWICE"]
        self.gives(1, ["POST /invoice-runs that is due every hour"], "--case", found["case"])

    def test_bad_options(self):
        service = ("--service", "web: true")
        self.gives(64, ["--webhooks: this option needs --request"], *service, "--webhooks")
        self.gives(64, ["needs two --request"], *service, "--request", "true", *only("swapped"))
        self.gives(64, ["cannot be combined with --real-time"], *service, "--scheduled", "--real-time")


class Schedulers(WithApplication):
    def test_only_a_shard_passes_without_a_fault(self):
        options = (*application("schedule-in-each-replica", "wrong"), "--replicas", "api=1")
        self.gives(2, ["no fault was injected", "a second replica of a scheduler"], *options)
        self.gives(0, ["no fault belongs to it"], *options, "--shard", "1/2")

    def test_apscheduler(self):
        app = line(python("apscheduler_app.py", "apscheduler==3.11.* redis==8.2.1"))
        options = ("--service", f"web: {app}", "--request", ORDER)
        self.assertIn("due every day", self.finds({"TWICE"}, *options)["TWICE"]["sentence"])
        with fixed():
            self.finds(set(), *options)

    def test_celery_beat(self):
        app = line(python("celery_beat_app.py", "celery[redis]==5.5.3 packaging"))
        options = ("--service", f"worker: {app} worker --pool solo", "--request", f"{app} order {{key}}")
        options += ("--service", f"beat: {app} beat --schedule {{name}}", "--replicas", "worker=1")
        options += ("--replicas", "beat=2", *AT_SCHEDULE)
        self.finds({"TWICE"}, *options)
        with fixed():
            self.finds(set(), *options)


class Reports(WithApplication):
    most_seconds = 900

    def test_steady_queue_52(self):
        if not shutil.which("micromamba"):
            self.skipTest("Steady Queue needs Python 3.12, which micromamba installs")

        def project(version):
            folder = installed(
                "micromamba create --quiet --yes --prefix $PWD/venv --channel conda-forge python=3.12 pip && "
                f"venv/bin/pip install --quiet steady-queue=={version} 'psycopg[binary]==3.3.*'"
            )
            app = line([folder / "venv/bin/python3", folder / "steady_queue_app.py"])
            options = ("--postgres", "empty", "--set-up", f"{app} migrate", "--horizon", "1m", "--first")
            return (*options, "--service", f"queue: {app} steady_queue", *only("second-replica"))

        found = self.finds({"TWICE"}, *project("0.2.0"))["TWICE"]
        self.assertIn("if more than one replica of queue runs", found["title"])
        self.gives(0, [], "--case", found["case"], *project("0.2.1")[-4:-2])

    def test_dbos_546(self):
        def project(version):
            app = line(python("dbos_app.py", f"dbos=={version}"))
            return (*with_database("true", ORDER, web=app), *only("backlog"), "--horizon", "5m")

        self.assertEqual(self.finds({"STUCK"}, *project("2.7.0"))["STUCK"]["fault"]["kind"], "backlog")
        self.gives(0, ["work is lost after a deadlock error"], *project("2.8.0"))

    def test_ghost_members_240(self):
        tables = """create table events (id text primary key);
            create table subscriptions (id text primary key, status text, created int)"""
        app = line([sys.executable, SOURCES / "subscription_webhook.py"])
        send = "curl -sf -X POST localhost:5000/{key}"
        options = with_database(f"psql -c '{tables}'", f"{send}/incomplete/1", web=app)
        options += ["--request", f"{send}/active/2"]
        self.gives(0, ["the requests in another order (use --webhooks"], *options, *only("answer-lost"))
        found = self.finds({"DIFFERENT"}, *options, "--webhooks")["DIFFERENT"]
        self.assertEqual(found["fault"]["kind"], "swapped")
        with fixed():
            self.finds(set(), *options, "--webhooks")
