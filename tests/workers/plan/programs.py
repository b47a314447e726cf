"""Programs for test_plan.py: programs.py PROGRAM [HABIT...]"""

import contextlib
import json
import os
import select
import sys
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, HTTPServer

program, *habits = sys.argv[1:]


def call(path, key=None, body=""):
    headers = {"Idempotency-Key": f"{key}{path}"} if key else {}
    url = os.environ["REDELIVER_SERVICE_URL"] + path
    urllib.request.urlopen(urllib.request.Request(url, (key or body).encode(), headers), timeout=10).close()


def connect_to_redis(**options):
    import redis

    return redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, **options), redis.RedisError


def rabbitmq():
    """Its habit says what it does after a failed call."""
    import pika

    def on_message(channel, method, properties, body):
        order = json.loads(body)["order"]
        try:
            call("/charges", order)
        except OSError:
            attempts = (properties.headers or {}).get("attempts", 1)
            again = ("", "orders", body, pika.BasicProperties(headers={"attempts": attempts + 1}))
            if "forgets" in habits:
                return
            if attempts == 5:
                channel.basic_reject(method.delivery_tag, requeue=False)
                return
            channel.connection.sleep(20 * 60 if "ponders" in habits else 30)
            if "acks_first" in habits:
                channel.basic_ack(method.delivery_tag)
                channel.basic_publish(*again)
                return
            channel.basic_publish(*again)
        channel.basic_ack(method.delivery_tag)

    while True:
        with (
            contextlib.suppress(pika.exceptions.AMQPError),
            pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection,
        ):
            channel = connection.channel()
            channel.confirm_delivery()
            channel.queue_declare("dead", durable=True)
            to_dead = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}
            channel.queue_declare("orders", durable=True, arguments=to_dead)
            channel.basic_qos(prefetch_count=1)
            channel.basic_consume("orders", on_message)
            channel.start_consuming()
        time.sleep(2)


def stream():
    """Charges and ships. With `patient`, only Linux's own keepalive ends a read."""
    patient = {"socket_timeout": None, "socket_keepalive": True, "socket_keepalive_options": {}}
    store, failure = connect_to_redis(**(patient if "patient" in habits else {"socket_timeout": 10}))
    with contextlib.suppress(failure):
        store.xgroup_create("orders", "billing", id="0", mkstream=True)
    while True:
        try:
            entries = store.xautoclaim("orders", "billing", "me", min_idle_time=30_000)[1]
            found = [] if entries else store.xreadgroup("billing", "me", {"orders": ">"}, block=5000)
            for entry, fields in found[0][1] if found else entries:
                call("/charges", fields["order"])
                with contextlib.suppress(OSError if "ships_once" in habits else ()):
                    call("/parcels", fields["order"])
                store.xack("orders", "billing", entry)
        except (failure, OSError):
            time.sleep(1)


def listener():
    """Learns of new jobs only from PostgreSQL's notifications."""
    import psycopg

    keepalive = {"keepalives_idle": 30, "keepalives_interval": 10, "keepalives_count": 3}
    options = keepalive if "checks" in habits else {"keepalives": 0} if "never_checks" in habits else {}
    while True:
        with (
            contextlib.suppress(psycopg.Error),
            psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, **options) as db,
        ):
            db.execute("listen jobs")
            while True:
                db.execute("with job as (delete from jobs returning name) insert into invoices table job")
                select.select([db], [], [])
                db.pgconn.consume_input()
        time.sleep(5)


def push():
    connect_to_redis()[0].lpush("queue", *habits)


def circles():
    """A job that finds its lock taken comes again after a moment."""
    store, failure = connect_to_redis()
    while True:
        with contextlib.suppress(failure):
            for job in store.zrangebyscore("later", 0, time.time()):
                store.pipeline().zrem("later", job).lpush("queue", job).execute()
            job = store.lindex("working", 0) or store.lmove("queue", "working", "RIGHT", "LEFT")
            if not job:
                time.sleep(5)
            elif store.setnx(f"lock:{job}", 1):
                store.expire(f"lock:{job}", 60)
                store.pipeline().set(f"paid:{job}", 1).delete(f"lock:{job}").lrem("working", 1, job).execute()
            else:
                store.pipeline().zadd("later", {job: time.time() + 1}).lrem("working", 1, job).execute()


def web():
    """Schedules a job for as many seconds ahead as its habit says."""
    store, _ = connect_to_redis()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            due = {self.path[1:]: time.time() + int(habits[0])}
            store.pipeline().zadd("due", due, nx=True).rpush("wake", 1).execute()
            self.send_response(202)
            self.end_headers()

    HTTPServer(("localhost", 5000), Handler).serve_forever()


def deposits():
    """Reads a balance and writes it back."""
    store, failure = connect_to_redis()
    while True:
        with contextlib.suppress(failure):
            for job in store.zrangebyscore("due", 0, time.time()):
                if store.set(f"lock:{job}", 1, nx=True, ex=600):
                    if "adds" in habits:
                        store.incrby("balance", 10)
                    else:
                        store.set("balance", int(store.get("balance") or 0) + 10)
                    store.zrem("due", job)
        time.sleep(1)


def reminds():
    """Sleeps in a blocking read until its job is due. With `resends`, a break begins that read anew."""
    store, failure = connect_to_redis(socket_timeout=None, retry=None)
    wait = 0
    while True:
        try:
            store.blpop("wake", wait)
        except failure:
            if "resends" in habits:
                continue
        with contextlib.suppress(failure):
            for job in store.zrangebyscore("due", 0, time.time()):
                call("/reminders", job)
                store.zrem("due", job)
            wait = next(
                (int(due - time.time()) + 1 for _, due in store.zrange("due", 0, 0, withscores=True)), 0
            )


def polls():
    """Refreshes each subscription every hour for ever, and greets a new one once."""
    store, failure = connect_to_redis()
    while True:
        with contextlib.suppress(failure, OSError):
            for feed in store.zrangebyscore("due", 0, time.time()):
                if not store.exists(f"greeted:{feed}"):
                    call("/greetings", feed)
                    store.set(f"greeted:{feed}", 1)
                store.zadd("due", {feed: time.time() + 3600})
        time.sleep(600)


def kafka():
    """Sends its rows in batches. With `flushes`, it also does so before it gives up a partition."""
    from confluent_kafka import Consumer, KafkaException

    batch = []

    def flush(*_):
        while batch:
            call("/rows", body=batch[0].value().decode())
            with contextlib.suppress(KafkaException):
                consumer.commit(batch.pop(0), asynchronous=False)

    settings = {"group.id": "rows", "enable.auto.commit": False, "auto.offset.reset": "earliest"}
    settings["bootstrap.servers"] = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    protocol = {"group.protocol": "consumer"} if habits[0] == "consumer" else {}
    consumer = Consumer(settings | (protocol or {"partition.assignment.strategy": habits[0]}))
    consumer.subscribe(["orders"], on_revoke=flush if "flushes" in habits else lambda *_: None)
    while True:
        end = time.time() + 30
        while time.time() < end:
            if (record := consumer.poll(1)) and not record.error():
                batch.append(record)
        flush()


globals()[program]()
