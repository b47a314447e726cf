"""An outbox in PostgreSQL and its relay: outbox_relay.py insert KEY... | kafka|redis [marks_first]"""

import os
import sys
import time

import psycopg
import redis
from confluent_kafka import KafkaException, Producer


def connect():
    database = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
    database.execute("create table if not exists outbox (id serial, payload text)")
    return database


def kafka_sender():
    producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]})

    def send(payload):
        errors = []
        producer.produce("orders", payload, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if errors[0]:
            raise KafkaException(errors[0])

    return send


def redis_sender():
    store = redis.Redis.from_url(os.environ["REDIS_URL"])
    return lambda payload: store.xadd("orders", {"order": payload})


def relay(database, send, marks_first):
    while True:
        for number, payload in database.execute("select id, payload from outbox order by id").fetchall():
            if marks_first:
                database.execute("delete from outbox where id = %s", [number])
            send(payload)
            if not marks_first:
                database.execute("delete from outbox where id = %s", [number])
        time.sleep(0.2)


if sys.argv[1] == "insert":
    connect().cursor().executemany(
        "insert into outbox (payload) values (%s)", [[key] for key in sys.argv[2:]]
    )
    sys.exit()
sender = kafka_sender() if sys.argv[1] == "kafka" else redis_sender()
while True:
    try:
        with connect() as connection:
            relay(connection, sender, "marks_first" in sys.argv)
    except (psycopg.Error, redis.RedisError, KafkaException):
        time.sleep(1)
