"""A consumer of RabbitMQ: store_worker.py mysql|prepared|mongodb|sqlite|smtp right|wrong

A wrong worker records a redelivered order again. With `smtp`, it drops a mail that the server has refused.
"""

import json
import os
import smtplib
import sqlite3
import sys
import time
from contextlib import closing

import pika

STORE, HABIT = sys.argv[1:3]
IS_RIGHT = HABIT == "right"
INSERT = "insert into paid (order_id) select ? " + (
    "where not exists (select 1 from paid where order_id = ?)" if IS_RIGHT else "where ? is not null"
)


def mysql(order):
    import mysql.connector

    address = {name: os.environ["MYSQL_" + name.upper()] for name in ("host", "port", "user", "database")}
    with mysql.connector.connect(**address, use_pure=True) as database:
        statement = INSERT.replace("select ?", "select ? from dual").replace("?", "%s")
        database.cursor(prepared=STORE == "prepared").execute(statement, (order, order))
        database.commit()


def mongodb(order):
    import pymongo

    with pymongo.MongoClient(os.environ["MONGODB_URI"]) as client:
        paid = client.get_default_database().paid
        if IS_RIGHT:
            paid.update_one({"order_id": order}, {"$set": {"cents": 999}}, upsert=True)
        else:
            paid.insert_one({"order_id": order, "cents": 999})


def sqlite(order):
    with closing(sqlite3.connect("shop.db")) as database, database:
        database.execute(INSERT, (order, order))


def smtp(order):
    try:
        with smtplib.SMTP("127.0.0.1", int(os.environ["SMTP_PORT"])) as server:
            server.login("shop", "secret")
            server.sendmail("shop@shop.test", order + "@buyer.test", "Subject: Thanks\r\n\r\n")
    except OSError:
        if IS_RIGHT:
            raise


record = {"mysql": mysql, "prepared": mysql, "mongodb": mongodb, "sqlite": sqlite, "smtp": smtp}[STORE]
while True:
    try:
        with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
            channel = connection.channel()
            channel.queue_declare("orders", durable=True)
            for method, _, body in channel.consume("orders"):
                record(json.loads(body)["order"])
                channel.basic_ack(method.delivery_tag)
    except Exception as error:
        print(repr(error))
        time.sleep(1)
