"""A single worker and its commands change nothing real. verdicts.sh runs this."""

import contextlib
import socket
import sqlite3
import sys

from originals import Postgres, WithOriginals
from test_verdicts import HERE, KILLED_BEFORE, ONE, stream_worker

BROKER_NAMES = [
    "REDIS_URL",
    "AMQP_URL",
    "RABBITMQ_URL",
    "CELERY_BROKER_URL",
    "KAFKA_BOOTSTRAP_SERVERS",
    "KAFKA_BROKERS",
    "SCHEMA_REGISTRY_URL",
    "SPRING_KAFKA_BOOTSTRAP_SERVERS",
    "AWS_ENDPOINT_URL",
    "AWS_ENDPOINT_URL_SQS",
    "QUEUE_URL",
    "SQS_QUEUE_URL",
]
DONE = ("--effects", "ls done")
# The options that each broker needs, and a right worker for it.
WORKERS = {
    "redis": ((), ("stream_habits.py", "{name}", "adds")),
    "kafka": ((), ("kafka_worker.py", "right")),
    "rabbitmq": (DONE, ("amqp_worker.py", "right")),
    "sqs": (("--broker", "sqs", *DONE), ("sqs_worker.py", "right")),
}


class Careless(WithOriginals):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=1000))
        self.server.setblocking(False)
        self.port = self.server.getsockname()[1]
        names = [*BROKER_NAMES, "PAYMENTS_URL"]
        self.shell = dict.fromkeys(names, f"http://127.0.0.1:{self.port}") | {
            "CARELESS_NAMES": " ".join(names),
            "CARELESS_PORT": str(self.port),
            "AWS_ACCESS_KEY_ID": "dummy",
            "AWS_SECRET_ACCESS_KEY": "dummy",
            "AWS_EC2_METADATA_DISABLED": "true",
        }

    def careless(self, broker):
        options, (script, *arguments) = WORKERS[broker]
        command = (sys.executable, HERE / "careless_worker.py", HERE / script, *arguments)
        return (*options, *ONE, *KILLED_BEFORE, "--", *command)

    def received(self):
        """The names of the variables that have led a worker to the real server."""
        names = set()
        with contextlib.suppress(BlockingIOError):
            while True:
                with self.server.accept()[0] as client:
                    names.add(client.recv(100).decode())
        return names

    def test_files_and_servers_are_untouched_on_each_broker(self):
        postgres = Postgres(self)
        postgres.run("create table stock (items int); insert into stock values (1000)")
        (self.folder / "last-order.txt").write_text("real data")
        shell = self.shell | {"FILES": "1", "DATABASE_URL": postgres.option[1]}
        for broker in WORKERS:
            with self.subTest(broker):
                texts = [f"the baseline could not reach 127.0.0.1:{min(self.port, postgres.port)}"]
                output = " ".join(self.gives(64, texts, *self.careless(broker), **shell).split())
                self.assertLess(output.index("HTTP stub"), output.index("makes real writes"))
                self.gives(0, ["passed"], "--ignore", "127.0.0.1:*", *self.careless(broker), **shell)
                self.assertEqual(self.received(), set())
                self.assertEqual(postgres.run("select items from stock"), "1000\n")
                self.assertEqual((self.folder / "last-order.txt").read_text(), "real data")
                self.assertEqual(list((self.folder / "done").iterdir()), [])

    def test_an_allowed_port_is_real(self):
        self.gives(0, ["passed"], "--allow-port", str(self.port), *self.careless("redis"), **self.shell)
        self.assertIn("PAYMENTS_URL", self.received())

    def test_no_isolation_overrides_the_variables_of_every_broker(self):
        for broker in WORKERS:
            with self.subTest(broker):
                texts = ["with --no-isolation, the worker and its commands can change", "passed"]
                self.gives(0, texts, "--no-isolation", *self.careless(broker), **self.shell)
                self.assertEqual(self.received(), {"PAYMENTS_URL"})


class PrivateCopies(WithOriginals):
    def test_the_worker_and_its_commands_share_a_copy_of_the_database(self):
        postgres = Postgres(self)
        postgres.run("create table paid (order_id text); insert into paid values ('real')")
        worker = ("--", sys.executable, HERE / "database_worker.py", "no_unique_key", "{name}")
        for effects in ("select order_id from paid", "psql -XAtc 'select order_id from paid'"):
            self.gives(1, ["TWICE"], *postgres.option, "--effects", effects, *ONE, *KILLED_BEFORE, *worker)
        self.assertEqual(postgres.run("select order_id from paid"), "real\n")

    def test_a_deaf_worker_that_keeps_sqlite_open_is_found(self):
        with contextlib.closing(sqlite3.connect(self.folder / "paid.db")) as database:
            database.executescript("pragma journal_mode = wal; create table paid (id primary key)")
        before = (self.folder / "paid.db").read_bytes()
        rows = "import sqlite3; print(*sqlite3.connect('paid.db').execute('select * from paid'), sep='\\n')"
        options = ("--effects", f'{sys.executable} -c "{rows}"', *ONE, "--only", "answer-lost")
        worker = ("--", sys.executable, HERE / "sqlite_worker.py", "{name}")
        self.gives(1, ["DEAF"], *options, *worker, "deaf")
        self.gives(0, ["passed"], *options, *worker, "right")
        self.assertEqual((self.folder / "paid.db").read_bytes(), before)

    def test_the_effects_command_has_private_files(self):
        (self.folder / "notes.txt").write_text("real data")
        options = ("--effects", "rm -f notes.txt; ls done", *KILLED_BEFORE)
        self.gives(0, ["passed"], *options, *stream_worker("touches"))
        self.assertEqual((self.folder / "notes.txt").read_text(), "real data")
