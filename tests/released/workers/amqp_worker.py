"""A RabbitMQ consumer of 'orders', without a client library: amqp_worker.py right | no_unique_key

An effect is a line in done.txt. It exits when anything goes wrong.
"""

import json
import os
import socket
import struct
import sys
from pathlib import Path
from urllib.parse import urlsplit

url = urlsplit(os.environ["AMQP_URL"])
stream = socket.create_connection((url.hostname, url.port)).makefile("rwb")
NO_TABLE = bytes(4)


def text(value):
    return bytes([len(value)]) + value


def send(channel, kind, method, arguments):
    payload = struct.pack(">HH", kind, method) + arguments
    stream.write(struct.pack(">BHI", 1, channel, len(payload)) + payload + b"\xce")
    stream.flush()


def receive():
    return stream.read(struct.unpack(">BHI", stream.read(7))[2] + 1)[:-1]


def call(*method):
    send(*method)
    receive()


stream.write(b"AMQP\0\0\x09\x01")
stream.flush()
receive()
login = b"\0guest\0guest"
call(0, 10, 11, NO_TABLE + text(b"PLAIN") + struct.pack(">I", len(login)) + login + text(b"en_US"))
send(0, 10, 31, struct.pack(">HIH", 1, 131072, 0))  # connection.tune-ok, without heartbeats
call(0, 10, 40, text(b"/") + b"\0\0")  # connection.open
call(1, 20, 10, b"\0")  # channel.open
call(1, 60, 10, struct.pack(">IHB", 0, 1, 0))  # basic.qos
call(1, 60, 20, b"\0\0" + text(b"orders") + text(b"w") + b"\0" + NO_TABLE)  # basic.consume

done = Path("done.txt")
done.touch()
while (delivery := receive())[:4] == struct.pack(">HH", 60, 60):
    receive()  # The header of the content.
    order = json.loads(receive())["order"]
    if sys.argv[1] == "no_unique_key" or order not in done.read_text().split():
        with done.open("a") as file:
            print(order, file=file)
    send(1, 60, 80, delivery[6:14] + b"\0")  # basic.ack
