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


def close_order(number: str, state: str) -> bool:
    """Ships or cancels an order. Returns False if it is too late for that."""
    with connect_to_database() as database, database.transaction():
        [(before,)] = database.execute("select state from orders where id = %s", [number])
        if before not in ("open", state):
            return False
        database.execute("update orders set state = %s where id = %s", [state, number])
        if state == "shipped":
            database.execute("insert into shipments values (%s) on conflict do nothing", [number])
        return True


def value_of(statement: str, *values: str) -> Any:
    with connect_to_database() as database:
        [(value,)] = database.execute(statement, values)
        return value


class Api(BaseHTTPRequestHandler):
    def serve(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        status, reply = 200, ""
        match self.command, *self.path.split("/")[1:]:
            case "POST", "customers":
                sign_up = """insert into customers (email, balance) values (%s, 10000)
                             on conflict (email) do update set email = excluded.email returning id"""
                reply = value_of(sign_up, body)
            case "PUT", "customers", number, "address":
                value_of("update customers set address = %s where id = %s returning id", body, number)
            case "GET", "customers", number, "last-order":
                reply = value_of("select max(id) from orders where customer_id = %s", number)
            case "POST", "orders":
                place_order(json.loads(body), self.headers["Idempotency-Key"])
                status = 201
            case "POST", "orders", number, "ship":
                status = 200 if close_order(number, "shipped") else 409
            case "POST", "orders", number, "cancel":
                status = 200 if close_order(number, "cancelled") else 409
            case _:
                status = 404
        self.send_response(status)
        self.end_headers()
        self.wfile.write(str(reply).encode())

    do_GET = do_POST = do_PUT = serve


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
