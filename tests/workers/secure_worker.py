"""A consumer whose addresses are its arguments: secure_worker.py BROKER_URL EFFECT_URL

It records a redelivered order again.
A Kafka URL with a password means SASL_SSL, and its user is the mechanism.
"""

import json
import os
import smtplib
import ssl
import sys
import time
import urllib.parse
import urllib.request

BROKER, EFFECT = (urllib.parse.urlsplit(each) for each in sys.argv[1:3])


def from_rabbitmq():
    import pika

    with pika.BlockingConnection(pika.URLParameters(BROKER.geturl())) as connection:
        channel = connection.channel()
        channel.queue_declare("orders", durable=True)
        for method, _, body in channel.consume("orders"):
            record(json.loads(body)["order"])
            channel.basic_ack(method.delivery_tag)


def from_kafka():
    import confluent_kafka

    settings = {"bootstrap.servers": f"{BROKER.hostname}:{BROKER.port}", "enable.auto.commit": False}
    if BROKER.password:
        settings |= {
            "security.protocol": "SASL_SSL",
            "sasl.mechanism": BROKER.username,
            "sasl.username": "shop",
            "sasl.password": BROKER.password,
        }
    consumer = confluent_kafka.Consumer(settings | {"group.id": "payment", "auto.offset.reset": "earliest"})
    try:
        consumer.subscribe(["orders"])
        while True:
            if (message := consumer.poll(1)) and not message.error():
                record(json.loads(message.value())["order"])
                consumer.commit(message, asynchronous=False)
    finally:
        consumer.close()


def from_redis():
    import redis

    client = redis.Redis.from_url(BROKER.geturl(), decode_responses=True)
    if not client.exists("orders"):
        client.xgroup_create("orders", "payment", mkstream=True)
    while True:
        read = client.xreadgroup("payment", "only", {"orders": ">"}, block=1000)
        claimed = client.xautoclaim("orders", "payment", "only", 60_000)[1]
        for entry, fields in (read[0][1] if read else []) + claimed:
            record(fields["order"])
            client.xack("orders", "payment", entry)


def from_sqs():
    import boto3

    sqs, queue = boto3.client("sqs", endpoint_url="https://" + BROKER.netloc), os.environ["QUEUE_URL"]
    while True:
        for message in sqs.receive_message(QueueUrl=queue, WaitTimeSeconds=20).get("Messages", []):
            record(json.loads(message["Body"])["order"])
            sqs.delete_message(QueueUrl=queue, ReceiptHandle=message["ReceiptHandle"])


def to_http(order):
    urllib.request.urlopen(EFFECT.geturl(), order.encode()).close()


def to_stripe(order):
    import stripe

    client = stripe.StripeClient("sk_test_invented", base_addresses={"api": "https://" + EFFECT.netloc})
    intent = client.v1.payment_intents.create({"amount": 999, "currency": "eur", "description": order})
    client.v1.payment_intents.capture(intent.id)


def to_postgres(order):
    import psycopg

    with psycopg.connect(EFFECT.geturl(), autocommit=True) as database:
        database.execute("insert into paid values (%s)", [order])


def to_mysql(order):
    import mysql.connector

    tls = {"ssl_ca": os.environ["REDELIVER_CA_FILE"], "ssl_verify_cert": True, "ssl_verify_identity": True}
    with mysql.connector.connect(host=EFFECT.hostname, user="shop", database="app", **tls) as database:
        database.cursor().execute("insert into paid values (%s)", [order])
        database.commit()


def to_mail(order):
    context = ssl.create_default_context()
    if EFFECT.scheme == "smtps":
        server = smtplib.SMTP_SSL(EFFECT.hostname, EFFECT.port, context=context)
    else:
        server = smtplib.SMTP(EFFECT.hostname, EFFECT.port)
        server.starttls(context=context)
    with server:
        server.login("shop", "secret")
        server.sendmail("shop@shop.test", order + "@buyer.test", "Subject: Thanks\r\n\r\n")


SOURCES = {"amqp": from_rabbitmq, "kafk": from_kafka, "redi": from_redis, "sqs": from_sqs}
EFFECTS = {"http": to_http, "stri": to_stripe, "post": to_postgres, "mysq": to_mysql, "smtp": to_mail}
record = EFFECTS[EFFECT.scheme[:4]]
while True:
    try:
        SOURCES[BROKER.scheme[:4]]()
    except Exception as error:
        print(repr(error))
        time.sleep(1)
