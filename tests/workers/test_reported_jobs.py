"""Public bug reports about job queues and applications.

Each is found with the default faults. Its fixed form then passes the kind of fault that found it.
"""

import json
import os
import shlex
from unittest import mock

from public_clients import node, python
from test_applications import WithApplication, only

CELERY = "celery[redis]==5.5.3 psycopg[binary]==3.3.*"
PAYMENTS = "psql -c 'create table payments (key text primary key)'"


def line(words):
    return shlex.join(map(str, words))


def with_database(set_up, request, **services):
    options = ["--postgres", "empty", "--set-up", set_up, "--request", request]
    for name, command in services.items():
        options += ["--service", f"{name}: {command}"]
    return options


class WithReport(WithApplication):
    most_seconds = 900

    def shows(self, what, kind, *options):
        """Returns the sentence of the first finding."""
        output = self.gives(1, [], "--json", "--first", *options)
        [found] = [
            each for each in json.loads(output[output.index("{\n") :])["findings"] if each["what"] == what
        ]
        self.assertTrue(found["confirmed"])
        self.assertEqual(found.get("fault", {}).get("kind"), kind)
        return found["sentence"]

    def is_fixed(self, kind, *options):
        with mock.patch.dict(os.environ, FIXED="1"):
            self.expect_of(self.begin(*only(kind), *options), 0, "passed: no violation")


class Webhooks(WithReport):
    def webhook(self, name, constraint=""):
        tables = f"create table events (key text {constraint}); create table accounts as select 0 as balance"
        request = f"curl -sf -X POST localhost:5000/{name}/{{key}}"
        return with_database(f"psql -c '{tables}'", request, web=line(node("webhook_app.cjs", "pg@8.16.3")))

    def test_opencode_28402(self):
        self.shows("TWICE", "request retried", *self.webhook("credit"))
        self.finds(set(), *self.webhook("credit", "unique"))

    def test_cezar_72(self):
        self.shows("TWICE", "requests overlap", *self.webhook("triage"))
        self.finds(set(), *self.webhook("triage", "unique"))


class Queues(WithReport):
    def test_job_without_retries_that_is_stored_after_the_answer(self):
        tables = "create table links as select 1 as id, 0 as hits; create table visits (path text)"
        server = line(node("bullmq_visits.mjs", "bullmq@5.1.1 ioredis@5.3.2 pg@8.16.3"))
        options = ("--postgres", "empty", "--set-up", f"psql -qc '{tables}'", "--horizon", "10m", "--json")
        options += ("--service", f"web: {server}", "--request", "curl -sf localhost:5000/{key}")
        output = self.gives(1, [], *options, *only("request-lost", "killed-before"))
        titles = {each.get("title") for each in json.loads(output[output.index("{\n") :])["findings"]}
        self.assertIn("writes to links can be lost if web gets an error at UPDATE links (hits)", titles)
        self.assertRegex("\n".join(titles), "writes to links and visits can be lost if web stops before EVAL")

    def test_bullmq_2464(self):
        def flow(version):
            worker = node("bullmq_flow.mjs", f"bullmq@{version} ioredis@5.3.2")
            return (
                "--publish",
                line(worker) + " {keys}",
                "--effects-in",
                "shipped:{}",
                "--messages",
                "1",
                "--",
                *worker,
            )

        self.assertIn("waiting-children", self.shows("STUCK", "killed twice", *flow("5.1.1")))
        self.gives(0, ["given up, with a record in"], *only("killed-twice"), *flow("5.7.2"))

    def test_pgqueuer_475(self):
        def queue(version):
            app = line(python("pgqueuer_app.py", f"pgqueuer=={version} asyncpg==0.30.0"))
            options = with_database(f"{app} install", app + " {key}", worker=f"{app} work")
            return (*options, "--ignore", "pgqueuer*", "--restart", "--horizon", "5m")

        self.assertIn(
            "payments has no new row",
            self.gives(1, ["STUCK", "left in pgqueuer"], "--first", *queue("0.25.0")),
        )
        self.is_fixed("killed-before", *queue("0.25.1"))

    def test_graphile_worker_185(self):
        def queue(version):
            worker = node("graphile_app.cjs", f"graphile-worker@{version}")
            schema = f"{worker[1].parent}/node_modules/.bin/graphile-worker --schema-only && {PAYMENTS}"
            job = "select graphile_worker.add_job('pay', json_build_object('order', '{key}'))"
            options = with_database(schema, f'psql -c "{job}"', worker=line(worker))
            return (*options, "--restart", "--horizon", "5h")

        def long_outage_while_idle(*options):
            output = self.gives(1, [], "--json", *options)
            tried = json.loads(output[output.index("{\n") :])["tried"]
            return [
                each["outcome"]
                for each in tried
                if each["fault"]["command"].startswith("idle") and each["fault"]["kind"] == "long outage"
            ]

        self.assertEqual(long_outage_while_idle(*queue("0.11.1")), ["broken"])
        self.assertEqual(long_outage_while_idle(*only("long-outage"), *queue("0.16.6")), ["as_promised"])


class Applications(WithReport):
    def celery(self, action):
        program, script = python("celery_app.py", CELERY)
        tables = "create table imports (key text primary key, state text); create table reminders (key text)"
        worker = line(
            [program, "-m", "celery", "--workdir", script.parent, "-A", "celery_app", "worker", "-c", "1"]
        )
        request = f"curl -sf -X POST localhost:5000/{action}/{{key}}"
        return with_database(f"psql -c '{tables}'", request, web=line([program, script]), worker=worker)

    def test_django_import_export_celery_46(self):
        # Of the default faults, the others show that Celery can lose a task that it has just fetched.
        self.assertIn(
            "held before COMMIT in web",
            self.shows("DIFFERENT", "requests overlap", *only("requests-overlap"), *self.celery("import")),
        )
        self.is_fixed("requests-overlap", *self.celery("import"))

    def test_celery_7009(self):
        self.shows("TWICE", None, *self.celery("remind"))
        # The report needs no fault, and this kind has no injection point here.
        with mock.patch.dict(os.environ, FIXED="1"):
            options = (*only("failed"), *self.celery("remind"), "--horizon", "5h")
            self.gives(2, ["adds 1 row to reminders", "no fault was injected"], *options)

    def test_django_q_183(self):
        app = line(python("django_q_app.py", "django-q2==1.8.0 django==5.2.* psycopg[binary]==3.3.*"))
        options = with_database(f"{app} migrate", app + " send {key}", worker=f"{app} qcluster")
        # Its polls make the default horizon take minutes.
        options += ["--horizon", "15m"]
        self.assertIn("2 mails", self.shows("TWICE", None, *options))
        self.is_fixed("requests-overlap", *options, "--ignore", "django_q_*")

    def test_lokole_1(self):
        program, script = python(
            "scheduler_app.py", "apscheduler==3.11.0 gunicorn==23.0.0 psycopg[binary]==3.3.*"
        )
        web = line([program, "-m", "gunicorn", "--pythonpath", script.parent, "-w", "4", "scheduler_app:app"])
        table = "psql -c 'create table outbox (key text primary key, sent bool default false)'"
        options = with_database(table, "curl -sf -X POST localhost:5000/{key}", web=web)
        self.assertIn("mails are sent", self.shows("TWICE", None, *options))
        self.is_fixed("answer-lost", *options)


class Pools(WithReport):
    def test_celery_1628(self):
        program, script = python("celery_pool.py", CELERY)
        worker = (
            program,
            "-m",
            "celery",
            "--workdir",
            script.parent,
            "-A",
            "celery_pool",
            "worker",
            "-c",
            "1",
        )
        # A killed Celery leaves its own temporary folders, which must not count as ours.
        worker = ("env", f"TMPDIR={self.folder}", *worker)
        options = (
            "--publish",
            line([program, script]) + " {keys}",
            "--effects-in",
            "done:{}",
            "--messages",
            "1",
            "--workers",
            "1",
            "--",
            *worker,
        )
        self.shows("LOST", "child killed", *only("child-killed"), *options)
        self.is_fixed("child-killed", *options)
