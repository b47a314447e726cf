"""A shop that survives any single fault: python3 shop.py api|relay|billing|mailer"""

import json
import os
import signal
import smtplib
import sys
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

import pika  # type: ignore[import-not-found,unused-ignore]
import psycopg  # type: ignore[import-not-found,unused-ignore]

stopping = threading.Event()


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
    with connect_to_database() as database, database.transaction():
        # A second request with this key waits here until the first has committed.
        if database.execute("insert into requests values (%s) on conflict do nothing", [key]).rowcount == 0:
            return
        insert = "insert into orders (customer_id, cents) values (%(customer)s, %(cents)s) returning id"
        [(number,)] = database.execute(insert, order)
        database.execute("insert into outbox (order_id) values (%s)", [number])


def close_order(number: str, state: str) -> bool:
    """Ships or cancels an order. Returns False if it is too late for that."""
    with connect_to_database() as database, database.transaction():
        # The lock keeps the other kind of request waiting until this one has committed.
        [(before,)] = database.execute("select state from orders where id = %s for update", [number])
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
    """Marks a row only when the broker has confirmed its message. So a message may be sent twice."""
    channel = connect_to_broker()
    with channel.connection, connect_to_database() as database:
        while not stopping.is_set():
            for number, order in database.execute("select id, order_id from outbox where sent_at is null"):
                channel.basic_publish("orders", "", str(order), pika.BasicProperties(delivery_mode=2))
                database.execute("update outbox set sent_at = now() where id = %s", [number])
            channel.connection.sleep(1)


def consume(queue: str, handle: Callable[[int], None]) -> None:
    """After an error, closing the connection gives the message back to the broker."""
    channel = connect_to_broker()
    with channel.connection:
        for method, _, body in channel.consume(queue, inactivity_timeout=1):
            if method:
                handle(int(body))
                channel.basic_ack(method.delivery_tag)
            if stopping.is_set():
                return


def charge(order: int) -> None:
    with connect_to_database() as database, database.transaction():
        # The lock keeps a second worker from charging the same order meanwhile.
        [(customer, cents)] = database.execute(
            "select customer_id, cents from orders where id = %s for update", [order]
        )
        payment = database.execute(
            """insert into payments (order_id, cents) select %(order)s, %(cents)s
               where not exists (select from payments where order_id = %(order)s)""",
            {"order": order, "cents": cents},
        )
        if payment.rowcount == 1:
            database.execute("update customers set balance = balance - %s where id = %s", [cents, customer])


mailed: set[int] = set()


def send_receipt(order: int) -> None:
    with connect_to_database() as database:
        if database.execute("select from receipts where order_id = %s", [order]).rowcount == 1:
            return
        # If only the insert has failed, the next attempt must not send the mail again.
        if order not in mailed:
            with smtplib.SMTP(os.environ["SMTP_HOST"], int(os.environ["SMTP_PORT"]), timeout=30) as smtp:
                smtp.sendmail(
                    "shop@shop.test", "buyer@shop.test", f"Subject: Order {order}\r\n\r\nThank you."
                )
                mailed.add(order)
        database.execute("insert into receipts values (%s)", [order])
        mailed.remove(order)


def keep_running(work: Callable[[], None]) -> None:
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    while not stopping.is_set():
        try:
            work()
        except (OSError, psycopg.Error, pika.exceptions.AMQPError) as error:
            print(repr(error))
        time.sleep(1)


match sys.argv[1]:
    case "api":
        HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()
    case "relay":
        keep_running(relay)
    case "billing":
        keep_running(lambda: consume("billing", charge))
    case "mailer":
        keep_running(lambda: consume("mailer", send_receipt))
