"""An API and its client, which write each HTTP/1.1 message in a framing that a seed chooses.

http_framings.py serve right|wrong     Paying is atomic, and so is cancelling unless it is `wrong`.
http_framings.py SEED ORDER PATH...    Posts the order to each path.
"""

import gzip
import http.client
import json
import os
import random
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from redis_client import Lost, Redis

# With a seed for each of these, every request has had every framing.
REQUEST_FRAMINGS = ["length", "chunks", "expect", "upgrade", "gzip", "pipelined", "chunks gzip expect"]
REPLY_FRAMINGS = ["length", "chunks", "hints", "close", "gzip", "hints chunks gzip", "length"]
CLOSE = """local state = redis.call('GET', KEYS[1])
if state == 'open' then redis.call('SET', KEYS[1], ARGV[1]) end
return state"""


def in_chunks(body, chance):
    chunks = b""
    while body:
        size = chance.randint(1, len(body))
        chunks += b"%X%s\r\n%s\r\n" % (size, chance.choice([b"", b";a=b"]), body[:size])
        body = body[size:]
    return chunks + b"0\r\n" + chance.choice([b"", b"Trailer-Field: 1\r\n"]) + b"\r\n"


def framed(body, framing, chance):
    """Returns the last lines of the head, and the body."""
    fields = b"Content-Type: application/json\r\n"
    if "gzip" in framing:
        fields, body = fields + b"Content-Encoding: gzip\r\n", gzip.compress(body, mtime=0)
    if "chunks" in framing:
        return fields + b"Transfer-Encoding: chunked\r\n\r\n", in_chunks(body, chance)
    if "close" in framing:
        return fields + b"Connection: close\r\n\r\n", body
    return fields + b"content-LENGTH:  %d\r\n\r\n" % len(body), body


def send_in_packets(connection, data, chance):
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    cuts = sorted(chance.sample(range(len(data)), 3))
    for start, end in zip([0, *cuts], [*cuts, len(data)], strict=True):
        connection.sendall(data[start:end])
        time.sleep(0.001)


def close_order(store, order, state):
    if state == "paid" or sys.argv[2] == "right":
        before = store("EVAL", CLOSE, 1, f"order:{order}", state)
    elif (before := store("GET", f"order:{order}")) == "open":
        store("SET", f"order:{order}", state)
    return 200 if before in ("open", state) else 409


class Api(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def read_body(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers["Transfer-Encoding"]:
            while size := int(self.rfile.readline().split(b";")[0], 16):
                body += self.rfile.read(size + 2)[:-2]
            http.client.parse_headers(self.rfile)
        return gzip.decompress(body) if self.headers["Content-Encoding"] else body

    def reply(self, status):
        seed = int(self.headers.get("Seed", 0))
        chance, framing = random.Random(seed), REPLY_FRAMINGS[seed % len(REPLY_FRAMINGS)]
        hints = b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" if "hints" in framing else b""
        head = b"HTTP/1.1 %d \r\n" % status
        send_in_packets(self.connection, hints + head + b"".join(framed(b"{}", framing, chance)), chance)
        self.close_connection = "close" in framing

    def do_GET(self):
        self.reply(200)

    def do_POST(self):
        order = json.loads(self.read_body())["order"]
        store = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
        try:
            if self.path == "/orders":
                store("SETNX", f"order:{order}", "open")
            self.reply(200 if self.path == "/orders" else close_order(store, order, self.path[1:]))
        except Lost:
            self.reply(503)


def read_status(stream):
    status = int(stream.readline().split()[1])
    fields = http.client.parse_headers(stream)
    if status < 200:
        return status
    if fields["Transfer-Encoding"]:
        while size := int(stream.readline().split(b";")[0], 16):
            stream.read(size + 2)
        http.client.parse_headers(stream)
    else:
        stream.read(int(fields.get("Content-Length", -1)))
    return status


def post(path, order, seed):
    chance, framing = random.Random(seed), REQUEST_FRAMINGS[seed % len(REQUEST_FRAMINGS)]
    head = b"POST %s HTTP/1.1\r\nHost: shop.test\r\nSeed: %d\r\n" % (path.encode(), chance.randrange(100))
    if "upgrade" in framing:
        head += b"Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n"
    if "expect" in framing:
        head += b"Expect: 100-continue\r\n"
    if "pipelined" in framing:
        head = b"GET /health HTTP/1.1\r\nHost: shop.test\r\n\r\n" + head
    fields, body = framed(json.dumps({"order": order}).encode(), framing, chance)
    with socket.create_connection(("127.0.0.1", 5000)) as connection, connection.makefile("rb") as stream:
        if "expect" in framing:
            send_in_packets(connection, head + fields, chance)
            assert read_status(stream) == 100
            send_in_packets(connection, body, chance)
        else:
            send_in_packets(connection, head + fields + body, chance)
        if "pipelined" in framing:
            read_status(stream)
        while (status := read_status(stream)) < 200:
            continue
    assert status == 200


if __name__ == "__main__":
    if sys.argv[1] == "serve":
        ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Api).serve_forever()
    for number, each in enumerate(sys.argv[3:]):
        post(each, sys.argv[2], int(sys.argv[1]) + number)
