"""Runs a pipeline story as a real application, with PostgreSQL and the clients of Redis, RabbitMQ or Kafka.

    application.py set-up | background | HANDLER

It reads story.json and disguises.json from the current folder. It knows the steps that designs.py writes,
and shares no code with the simulator. A disguise changes how the data looks, and never what a fault does.
"""

import contextlib
import hashlib
import http.server
import json
import os
import secrets
import sys
import time
import urllib.request
import uuid
from pathlib import Path

import psycopg

SYSTEM = json.loads(Path("story.json").read_text())["system"]
DISGUISES = json.loads(Path("disguises.json").read_text())
INBOX = "processed_messages"
KEY = "account-1"


def redis_client():
    import redis

    return redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)


class Redis:
    def __init__(self):
        self.client = redis_client()

    def declare(self, queue):
        self.client.xgroup_create(queue, "workers", id="0", mkstream=True)

    def publish(self, queue, body):
        self.client.xadd(queue, {"body": body})

    def deliveries(self, queue):
        name = f"consumer-{os.getpid()}"
        while True:
            entries = self.client.xautoclaim(queue, "workers", name, 30_000, count=1)[1]
            if not entries:
                streams = self.client.xreadgroup("workers", name, {queue: ">"}, count=1, block=20_000)
                entries = streams[0][1] if streams else []
            for self.current, fields in entries:
                self.queue = queue
                yield fields["body"]

    def ack(self):
        self.client.xack(self.queue, "workers", self.current)

    def nack(self):
        pass

    def close(self):
        self.client.close()


class RabbitMq:
    def __init__(self):
        import pika

        self.persistent = pika.BasicProperties(delivery_mode=2)
        self.connection = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"] + "?heartbeat=0"))
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def declare(self, queue):
        self.channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})

    def publish(self, queue, body):
        self.channel.basic_publish("", queue, body, self.persistent)

    def deliveries(self, queue):
        self.channel.basic_qos(prefetch_count=1)
        for method, _, body in self.channel.consume(queue):
            self.current = method.delivery_tag
            yield body

    def ack(self):
        self.channel.basic_ack(self.current)

    def nack(self):
        self.channel.basic_nack(self.current)

    def close(self):
        self.connection.close()


class Kafka:
    def __init__(self):
        import confluent_kafka

        self.library = confluent_kafka
        self.settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
        self.producer = self.consumer = None

    def declare(self, queue):
        from confluent_kafka.admin import AdminClient, NewTopic

        admin = AdminClient(self.settings)
        admin.create_topics([NewTopic(queue, 3 if "partitions" in DISGUISES else 1)])[queue].result()

    def publish(self, queue, body):
        if self.producer is None:
            self.producer = self.library.Producer(self.settings | {"enable.idempotence": True})
        errors = []
        self.producer.produce(queue, body, KEY, on_delivery=lambda error, _: errors.append(error))
        self.producer.flush()
        if errors != [None]:
            raise OSError(errors)

    def deliveries(self, queue):
        group = {"group.id": f"{queue}_workers", "enable.auto.commit": False, "auto.offset.reset": "earliest"}
        self.consumer = self.library.Consumer(self.settings | group)
        self.consumer.subscribe([queue])
        while True:
            self.current = self.consumer.poll(20)
            if self.current is not None and not self.current.error():
                yield self.current.value()

    def ack(self):
        self.consumer.commit(self.current, asynchronous=False)

    def nack(self):
        record = self.current
        self.consumer.seek(self.library.TopicPartition(record.topic(), record.partition(), record.offset()))
        time.sleep(1)

    def close(self):
        if self.consumer is not None:
            self.consumer.close()


Broker = {"redis": Redis, "rabbitmq": RabbitMq, "kafka": Kafka}[SYSTEM["broker"]]


def connect(handler=None):
    is_second = handler == DISGUISES.get("second database", "")
    name = {"dbname": "second"} if is_second else {}
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, **name)


def create_tables(database):
    serial = "uuid default gen_random_uuid()" if "uuids" in DISGUISES else "bigserial"
    stamp = ", changed timestamptz default now()" if "timestamps" in DISGUISES else ""
    for name, kind in (SYSTEM["tables"] | {INBOX: "unique"}).items():
        if kind == "keyed":
            database.execute(f"create table {name} (key text primary key, counter bigint{stamp})")
            database.execute(f"insert into {name} values (%s, 0)", [KEY])
            continue
        unique = (
            ", unique (message, status)"
            if name == INBOX
            else ", unique (message)"
            if kind == "unique"
            else ""
        )
        columns = f"id {serial}, message text, status text, amount bigint, digest text{stamp}{unique}"
        if "partitions" not in DISGUISES:
            database.execute(f"create table {name} ({columns})")
            continue
        database.execute(f"create table {name} ({columns}) partition by hash (message)")
        for part in range(2):
            bounds = f"for values with (modulus 2, remainder {part})"
            database.execute(f"create table {name}_{part} partition of {name} {bounds}")


def set_up():
    if SYSTEM["tables"]:
        create_tables(connect())
    if "second database" in DISGUISES:
        connect().execute("create database second")
        create_tables(connect(DISGUISES["second database"]))
    for queue in SYSTEM["queues"]:
        Broker().declare(queue)


def background():
    """Writes to a table that the requests write to as well."""
    table = next(name for name, kind in SYSTEM["tables"].items() if kind != "keyed" and name != "outbox")
    while True:
        time.sleep(240)
        with contextlib.suppress(psycopg.Error), connect() as database:
            database.execute(
                f"insert into {table} (message, status) values (%s, 'audit')", [uuid.uuid4().hex]
            )


class Handler:
    """Runs the steps of one handler for one message after the other."""

    def __init__(self, name):
        self.name, self.design = name, SYSTEM["handlers"][name]
        self.database = self.publisher = self.cache = None
        self.answers = {}

    def sql(self, statement, *values):
        if self.database is None:
            self.database = connect(self.name)
        return self.database.execute(statement, values or None)

    def redis(self):
        self.cache = self.cache or redis_client()
        return self.cache

    def reset(self):
        """Closing a connection also rolls its transaction back."""
        for client in (self.database, self.publisher):
            with contextlib.suppress(Exception):
                client.close()
        self.database = self.publisher = None

    def handle(self, message, **answers):
        self.message, self.answers = message, answers
        # A retry has the same amount, and another request has another.
        low, high = DISGUISES.get("amounts", (10, 10))
        self.amount = low + int(hashlib.sha256(message.encode()).hexdigest(), 16) % (high - low + 1)
        if "cache" in DISGUISES:
            with contextlib.suppress(Exception):
                self.redis().set(f"cache:{self.name}:{message}", time.time(), ex=300)
        self.run(self.design["steps"], self.design.get("on_error", ["nack"]))

    def run(self, steps, on_error):
        for written in steps:
            step = dict([(*written.split(" ", 1), True)[:2]]) if isinstance(written, str) else written
            verb, argument = next(iter(step.items()))
            try:
                branch = self.perform(verb, argument, step)
            except Exception as error:
                print(f"{verb} failed: {error!r}", file=sys.stderr, flush=True)
                self.reset()
                return self.run(step.get("on_error", on_error), [])
            if branch is not None:
                return self.run(branch, on_error)
        return None

    def perform(self, verb, name, step):
        """Returns the steps that take the place of the later ones, if there are any."""
        message = self.message
        stamp = ", changed = now()" if "timestamps" in DISGUISES else ""
        if verb in ("ack", "nack", "reply"):
            answers, self.answers = self.answers, {}
            answers.get(verb, lambda: None)()
        elif verb in ("begin", "commit", "rollback"):
            self.sql(verb)
        elif verb == "work":
            time.sleep(int(name.removesuffix("ms")) / 1000)
        elif verb == "insert":
            salted = secrets.token_bytes(8) + message.encode()
            digest = hashlib.sha256(salted).hexdigest() if "salts" in DISGUISES else None
            row = (message, self.name if name == INBOX else "new", self.amount, digest)
            columns = "(message, status, amount, digest) values (%s, %s, %s, %s)"
            if self.sql(f"insert into {name} {columns} on conflict do nothing", *row).rowcount == 0:
                return step.get("if_exists")
        elif verb == "read" and SYSTEM["tables"].get(name) == "keyed":
            lock = " for update" if step.get("lock") else ""
            [self.counter] = self.sql(f"select counter from {name} where key = %s{lock}", KEY).fetchone()
        elif verb == "read":
            status = self.name if name == INBOX else "new"
            if self.sql(f"select 1 from {name} where message = %s and status = %s", message, status).rowcount:
                return step.get("if_exists")
        elif verb == "write":
            counter = self.counter + step["add"] * self.amount
            self.sql(f"update {name} set counter = %s{stamp} where key = %s", counter, KEY)
        elif verb == "update" and "add" in step:
            change = step["add"] * self.amount
            self.sql(f"update {name} set counter = counter + %s{stamp} where key = %s", change, KEY)
        elif verb == "update":
            self.sql(f"update {name} set status = %s{stamp} where message = %s", step["to"], message)
        elif verb == "delete":
            self.sql(f"delete from {name} where message = %s", message)
        elif verb == "mark":
            if not self.redis().set(f"{name}:{message}", 1, nx=True, ex=86400):
                return step.get("if_exists")
        elif verb == "call":
            self.call(name, step.get("key", "none"))
        elif verb == "publish":
            self.publisher = self.publisher or Broker()
            event = {"event": str(uuid.uuid4())} if "uuids" in DISGUISES else {}
            sent = {"sent": time.time()} if "timestamps" in DISGUISES else {}
            self.publisher.publish(name, json.dumps({"message": message} | event | sent))
        else:
            sys.exit(f"application.py does not know the step {verb}")
        return None

    def call(self, service, key):
        body = json.dumps({"order": self.message, "cents": self.amount}).encode()
        keys = {"message": f"{service}-{self.message}", "fresh": str(uuid.uuid4())}
        headers = {"Content-Type": "application/json"} | (
            {"Idempotency-Key": keys[key]} if key in keys else {}
        )
        request = urllib.request.Request(f"{os.environ['REDELIVER_SERVICE_URL']}/{service}", body, headers)
        urllib.request.urlopen(request, timeout=30).close()


def serve(handler):
    class Requests(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            handler.handle(self.path[1:], reply=lambda: self.answer(200), nack=lambda: self.answer(500))

        def answer(self, status):
            self.send_response(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Requests).serve_forever()


def consume(handler, queue):
    while True:
        broker = None
        try:
            broker = Broker()
            for body in broker.deliveries(queue):
                handler.handle(json.loads(body)["message"], ack=broker.ack, nack=broker.nack)
        except Exception as error:
            print(f"the consumer failed: {error!r}", file=sys.stderr, flush=True)
        with contextlib.suppress(Exception):
            broker.close()
        time.sleep(1)


def poll(handler, table):
    while True:
        try:
            for [message] in handler.sql(f"select message from {table} where status = 'new'").fetchall():
                handler.handle(message)
        except psycopg.Error:
            handler.reset()
        time.sleep(5)


def main(name):
    if name in ("set-up", "background"):
        return set_up() if name == "set-up" else background()
    handler = Handler(name)
    source = handler.design["on"]
    if source == "request":
        return serve(handler)
    return consume(handler, source) if isinstance(source, str) else poll(handler, source["rows"])


if __name__ == "__main__":
    main(sys.argv[1])
