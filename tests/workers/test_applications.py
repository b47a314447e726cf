"""Whole applications get the right verdict from their data. verdicts.sh runs this."""

import gzip
import json
import os
import shlex
import shutil
import signal
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

from test_verdicts import HERE, InAFolder

SHOP_REQUEST = ("--request", "curl -sf -H Idempotency-Key:{key} -d @../order.json localhost:5000/orders")
PAID = "create table paid (id integer primary key auto_increment, order_id text, at datetime default now())"


def only(*kinds):
    return tuple(word for kind in kinds for word in ("--only", kind))


def service(name, script, *arguments):
    return ("--service", f"{name}: " + shlex.join([sys.executable, str(HERE / script), *arguments]))


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class WithApplication(InAFolder):
    def setUp(self):
        super().setUp()
        self.copies = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.copies.chmod(0o755)

    def begin(self, *arguments, **environment):
        path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
        return self.start(*arguments, PATH=path, TMPDIR=str(self.copies), **environment)

    def gives(self, code, texts, *arguments, **environment):
        output = self.expect_of(self.begin(*arguments, **environment), code, *texts)
        self.assertEqual(list(self.copies.iterdir()), [])
        if code == 1 and "REDELIVER_ALL_STEPS_LOG" in os.environ:
            self.record_all_steps(arguments)
        return output

    def record_all_steps(self, arguments):
        """Runs a wrong application again with every kind of fault at every step, for compare_plans.sh."""
        if {"--case", "--accept", "--shard", "--exhaustive"} & set(arguments):
            return
        words = ["--with" if word == "--only" else word for word in arguments if word != "--first"]
        log = os.environ["REDELIVER_ALL_STEPS_LOG"]
        self.begin("--all-steps", "--out", "all-steps", *words, REDELIVER_RUN_LOG=log).communicate()

    def finds(self, kinds, *arguments):
        """Expects exactly these findings, and returns them by their kind."""
        output = self.gives(1 if kinds else 0, [], "--json", *arguments)
        report = json.loads(output[output.index("{\n") :])
        self.assertGreater(len(report["tried"]), 0)
        found = {each["what"]: each for each in report["findings"] if each["confirmed"]}
        self.assertEqual(set(found), kinds, output)
        self.review_agrees(report)
        return found

    def review_agrees(self, report):
        """The stored evidence alone must give each trial the outcome that the run gave it."""
        if not (self.folder / "out/evidence.jsonl.gz").exists():
            return self.assertNotIn("baseline_changes", report)
        if any(note.startswith("wrote ") for note in report["notes"]):
            return None
        command = [os.environ["REDELIVER"], "review", "--json", "--out", "out/review"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.stderr, "")
        keys = ("as_expected", "tried", "not_tested")
        again = json.loads(done.stdout)
        return self.assertEqual([again[key] for key in keys], [report[key] for key in keys])

    def enter_shop(self, form):
        shutil.copytree(HERE.parents[1] / "examples/shop", self.folder / "shop")
        self.folder = self.folder / "shop" / form

    def serve(self, port, *command):
        """Starts a server that stands for one of the user's."""
        server = self.enterContext(
            subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        )
        self.addCleanup(server.kill)
        while server.poll() is None:
            with socket.socket() as client:
                if client.connect_ex(("127.0.0.1", port)) == 0:
                    return
            time.sleep(0.05)
        self.fail(f"{command[0]} did not start")


class Essentials(WithApplication):
    def test_half_done_order_in_a_copy_of_the_database(self):
        self.enter_shop("naive")
        url = os.environ["PG"].rpartition("/")[0] + "/original"
        psql = ("psql", "--quiet", "--no-align", "--tuples-only")
        subprocess.run([*psql, os.environ["PG"], "--command", "create database original"], check=True)
        subprocess.run([*psql, url, "--file", self.folder / "../schema.sql"], check=True)
        # The service names the original, with its password.
        secret_url = url.replace("@", ":hunter2@")
        api = ("--service", f"api: env DATABASE_URL={url} python3 shop.py api")
        texts = [
            "4 steps in api; adds 1 row to orders, 1 row to outbox and 1 row to requests",
            "HALF DONE A (gap): a failed request can lack writes to requests and outbox",
            "damage the request fails and leaves changes in orders",
            "if api stops after INSERT orders and before INSERT requests shop.py:",
            "missing in outbox: order_id=<new orders>",
            "INSERT orders must be committed together with INSERT requests",
        ]
        self.gives(1, texts, *api, "--postgres", secret_url, *SHOP_REQUEST, *only("killed-before"))
        count = subprocess.check_output([*psql, url, "--command", "select count(*) from orders"], text=True)
        self.assertEqual(count, "0\n")
        self.assertIn(
            "outbox, compared with the baseline", (self.folder / "out/half-done/report.html").read_text()
        )
        for file in (self.folder / "out").rglob("*.*"):
            data = gzip.decompress(file.read_bytes()) if file.suffix == ".gz" else file.read_bytes()
            self.assertNotIn(b"hunter2", data, file)
        self.gives(1, ["HALF DONE", "missing in outbox"], "--case", "out/half-done.json")

    def test_repaired_shop_survives_lost_replies(self):
        self.enter_shop("repaired")
        self.finds(set(), "worker.json", *only("answer-lost"))

    def test_bad_options(self):
        (self.folder / "Procfile").write_bytes(b"\xef\xbb\xbf# Services\r\n\r\nweb: sleep 1\r\nno colon\r\n")
        self.gives(64, ["Procfile:4: found 'no colon', expected a name"], "--procfile", "Procfile")
        web = ("--service", "web: sleep 100d")
        self.gives(64, ["--replicas: found 'wep'", "web"], *web, "--replicas", "wep=2")
        self.gives(64, ["--mysql: found 'db.test'"], *web, "--mysql", "mysql://me:secret@db.test/shop")
        self.gives(64, ["--relay: found 3306"], *web, "--mysql", "mysql://localhost/shop", "--relay", "3306")
        self.gives(64, ["the original SQLite file"], *web, "--sqlite", "a.db", "--no-isolation")
        self.gives(64, ["the --set-up command failed with exit code 3"], *web, "--set-up", "exit 3")
        self.gives(64, ["the --request command failed without any fault"], *web, "--request", "false")
        self.gives(64, ["the request changes no data"], *web, "--request", "true")

    def test_init_drafts_the_file(self):
        self.enter_shop("naive")
        subprocess.run(
            [os.environ["REDELIVER"], "init", "worker"], cwd=self.folder, check=True, capture_output=True
        )
        text = (self.folder / "worker.json").read_text()
        self.assertIn('\n  "services": ["api: python3 shop.py api", "relay: ', text)
        self.assertIn('\n  "set_up": "psql ', text)


class Shop(WithApplication):
    most_seconds = 1200

    def test_repaired_form_passes(self):
        self.enter_shop("repaired")
        self.gives(0, ["passed: no violation", "a mail is sent again"], "worker.json")


class Services(WithApplication):
    def test_call_between_services_and_redis_as_a_store(self):
        def options(habit):
            services = (
                *service("front", "web_service.py", "front", habit),
                *service("stock", "web_service.py", "stock", habit),
            )
            request = ("--request", "curl -sf -X POST localhost:5000/reserve/{key}")
            return (
                *services,
                "--replicas",
                "stock=2",
                "--set-up",
                "redis-cli set stock 10",
                *request,
                *only("answer-lost"),
            )

        found = self.finds({"DIFFERENT"}, *options("counts"))
        self.assertEqual(
            found["DIFFERENT"]["rows"], ["different in Redis stock: key=stock value=8 (should be 9)"]
        )
        self.assertIn("POST /reserve/{} in front", self.gives(0, ["passed"], *options("remembers")))

    def test_result_names_background_statements_beside_a_broker(self):
        worker = """import os, threading, time, psycopg, redis
from http.server import *
def finish_jobs():
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as database:
        while True:
            database.execute("delete from jobs where done")
            time.sleep(1)
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        redis.Redis().sadd("orders", "one")
        self.send_response(204)
        self.end_headers()
threading.Thread(target=finish_jobs).start()
HTTPServer(("127.0.0.1", 8080), Handler).serve_forever()"""
        database = (
            "--postgres",
            "empty",
            "--set-up",
            "psql $DATABASE_URL -c 'create table jobs (done bool)'",
        )
        options = ("--request", "curl -sf localhost:8080", *only("killed-before"), "--workers", "1")
        output = self.gives(0, [], *database, *options, "--", sys.executable, "-c", worker)
        self.assertIn("- polls and background requests: DELETE jobs", " ".join(output.split()))
        self.assertIn("not checked", output)

    def test_relay_to_a_server_of_the_user(self):
        port = free_port()
        self.serve(port, "redis-server", "--port", str(port), "--bind", "127.0.0.1", "--save", "")
        worker = f"""from redis import Redis
from http.server import *
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        Redis(port={port}, retry=None).incr("visits")
        Redis().incr("orders")
        self.send_response(204)
        self.end_headers()
HTTPServer(("127.0.0.1", 8080), Handler).serve_forever()"""
        options = ("--relay", str(port), "--request", "curl -sf localhost:8080", *only("killed-after"))
        texts = ["INCRBY visits", f"the server at port {port} has no private copy, and gets real writes"]
        self.gives(0, texts, *options, "--workers", "1", "--", sys.executable, "-c", worker)
        self.assertGreater(int(subprocess.check_output(["redis-cli", "-p", str(port), "get", "visits"])), 3)

    def test_copies_are_removed_after_any_end(self):
        arguments = (
            "--service",
            "web: sleep 100d",
            "--postgres",
            "empty",
            "--set-up",
            "touch begun; sleep 1000",
            "--allow-path",
            ".",
        )
        # A shell's background job ignores SIGINT, and its children would inherit that.
        signal.signal(signal.SIGINT, signal.default_int_handler)
        for ending in (signal.SIGKILL, signal.SIGINT):
            process = self.begin(*arguments)
            while not (self.folder / "begun").exists():
                self.assertIsNone(process.poll())
                time.sleep(0.05)
            (self.folder / "begun").unlink()
            (self.copies / "redeliver-copy-of-the-user").mkdir(exist_ok=True)
            # The user's folder and the sandbox's.
            self.assertEqual(len(list(self.copies.iterdir())), 2)
            process.send_signal(ending)
            process.wait()
        self.assertEqual([each.name for each in self.copies.iterdir()], ["redeliver-copy-of-the-user"])


class Stores(WithApplication):
    def check_both_forms(self, store, *options):
        faults = only("killed-before", "answer-lost", "published-twice")
        self.finds(set(), *options, *faults, *service("billing", "store_worker.py", store, "right"))
        found = self.finds(
            {"TWICE"}, *options, *faults, "--first", *service("billing", "store_worker.py", store, "wrong")
        )
        self.assertIn("paid has 2 new rows where the baseline has 1", found["TWICE"]["sentence"])

    def test_mariadb(self):
        port, data = free_port(), f"--datadir={self.folder}/data"
        settings = ("--no-defaults", data, "--user=root")
        subprocess.run(["mariadb-install-db", *settings], check=True, capture_output=True)
        address = (f"--port={port}", "--bind-address=127.0.0.1", f"--socket={self.folder}/socket")
        self.serve(port, "/usr/sbin/mariadbd", *settings, *address, "--skip-grant-tables")
        client = (
            "mariadb",
            "--no-defaults",
            f"--socket={self.folder}/socket",
            "--skip-column-names",
            "--execute",
        )
        old_row = "insert into paid (order_id) values ('it''s \\\\ é\\n')"
        subprocess.run([*client, f"create database shop; use shop; {PAID}; {old_row}"], check=True)
        self.check_both_forms("mysql", "--mysql", f"mysql://shop@localhost:{port}/shop")
        self.assertEqual(subprocess.check_output([*client, "select count(*) from shop.paid"]), b"1\n")

    def test_prepared_statements(self):
        options = ("--mysql", "empty", "--set-up", f"mariadb app --execute '{PAID}'", *only("killed-after"))
        texts = ["INSERT paid in billing", "COMMIT in billing", "TWICE"]
        self.gives(1, texts, *options, *service("billing", "store_worker.py", "prepared", "wrong"))

    def test_sqlite(self):
        with closing(sqlite3.connect(self.folder / "shop.db")) as database:
            database.executescript("pragma journal_mode = wal; create table paid (order_id text)")
        before = (self.folder / "shop.db").read_bytes()
        self.check_both_forms("sqlite", "--sqlite", "shop.db")
        self.assertEqual((self.folder / "shop.db").read_bytes(), before)

    def test_mail(self):
        worker = (
            "--smtp",
            "--messages",
            "1",
            *only("failed"),
            "--",
            sys.executable,
            HERE / "store_worker.py",
            "smtp",
        )
        self.finds(set(), *worker, "right")
        self.assertIn(
            "the mail server refuses send mail", self.finds({"LOST"}, *worker, "wrong")["LOST"]["sentence"]
        )


class Mongodb(Stores):
    test_mariadb = test_prepared_statements = test_sqlite = test_mail = None

    def test_mongodb(self):
        import pymongo

        port = free_port()
        self.serve(port, "mongod", "--dbpath", self.folder / "done", "--port", str(port), "--nounixsocket")
        with pymongo.MongoClient("127.0.0.1", port) as client:
            client.shop.paid.insert_one({"order_id": "old"})
            client.shop.paid.create_index("order_id")
            self.check_both_forms("mongodb", "--mongodb", f"mongodb://localhost:{port}/shop")
            self.assertEqual(client.shop.paid.count_documents({}), 1)
