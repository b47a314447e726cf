"""A shop that works as long as nothing fails: python3 shop.py api|relay|billing|mailer"""

import json
import os
import smtplib
import sys
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

import pika  # type: ignore[import-not-found,unused-ignore]
import psycopg  # type: ignore[import-not-found,unused-ignore]


def connect_to_database() -> psycopg.Connection[Any]:
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def connect_to_broker() -> Any:
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
    channel.confirm_delivery()
    channel.exchange_declare("orders", "fanout", durable=True)
    for queue in ("billing", "mailer"):
        channel.queue_declare(queue, durable=True)
        channel.queue_bind(queue, "orders")
    return channel


def place_order(order: dict[str, int], key: str) -> None:
    with connect_to_database() as database:
        if database.execute("select from requests where key = %s", [key]).rowcount == 1:
            return
        insert = "insert into orders (customer_id, cents) values (%(customer)s, %(cents)s) returning id"
        [(number,)] = database.execute(insert, order)
        database.execute("insert into outbox (order_id) values (%s)", [number])
        database.execute("insert into requests values (%s) on conflict do nothing", [key])


class Api(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        place_order(order, self.headers["Idempotency-Key"])
        self.send_response(201)
        self.end_headers()


def relay() -> None:
    channel = connect_to_broker()
    database = connect_to_database()
    while True:
        take = "update outbox set sent_at = now() where sent_at is null returning order_id"
        for (order,) in database.execute(take):
            channel.basic_publish("orders", "", str(order), pika.BasicProperties(delivery_mode=2))
        channel.connection.sleep(1)


def consume(queue: str, handle: Callable[[int], None]) -> None:
    channel = connect_to_broker()
    for method, _, body in channel.consume(queue):
        try:
            handle(int(body))
        except (OSError, psycopg.Error) as error:
            print(error)
        else:
            channel.basic_ack(method.delivery_tag)


def charge(order: int) -> None:
    with connect_to_database() as database:
        database.execute(
            """update customers set balance = balance - cents from orders
               where orders.id = %s and customers.id = customer_id""",
            [order],
        )
        database.execute(
            "insert into payments (order_id, cents) select id, cents from orders where id = %s", [order]
        )


def send_receipt(order: int) -> None:
    with smtplib.SMTP(os.environ["SMTP_HOST"], int(os.environ["SMTP_PORT"])) as smtp:
        smtp.sendmail("shop@shop.test", "buyer@shop.test", f"Subject: Order {order}\r\n\r\nThank you.")


def mailer() -> None:
    threading.Thread(target=consume, args=("mailer", send_receipt)).start()
    while True:
        print("mailer is healthy")
        time.sleep(600)


match sys.argv[1]:
    case "api":
        HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()
    case "relay":
        relay()
    case "billing":
        consume("billing", charge)
    case "mailer":
        mailer()
