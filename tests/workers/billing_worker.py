"""Stores each order from RabbitMQ in PostgreSQL: billing_worker.py TABLE

Only the table paid_once has a key, which keeps an order from being stored twice.
"""

import json
import os
import sys
import time

import pika
import psycopg


def handle(channel, method, _properties, body):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as database:
        statement = f"insert into {sys.argv[1]} values (%s) on conflict do nothing"
        database.execute(statement, [json.loads(body)["order"]])
    channel.basic_ack(method.delivery_tag)


while True:
    try:
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
            channel = connection.channel()
            channel.queue_declare("charges", durable=True)
            channel.basic_qos(prefetch_count=1)
            channel.basic_consume("charges", handle)
            channel.start_consuming()
    except (pika.exceptions.AMQPError, psycopg.OperationalError):
        time.sleep(0.5)
