"""What only redeliver is asked: requests that no current SQS client sends."""

import json
import socket
import time

from servers import Queue, outcome


def post(body, target="AmazonSQS.ListQueues"):
    header = f"X-Amz-Target: {target}\r\n" if target else ""
    start = f"POST / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n{header}Content-Length: {len(body)}\r\n\r\n"
    return start.encode() + body


def answer(server, request):
    with socket.create_connection(("127.0.0.1", server.port), timeout=10) as connection:
        connection.sendall(request)
        return connection.makefile("rb").read().decode()


def problems(server):
    queue = Queue(server.sqs)

    def call(action, **members):
        return post(json.dumps({"QueueUrl": queue.url} | members).encode(), "AmazonSQS." + action)

    deep = b"[" * 200_000 + b"]" * 200_000
    answered = [
        (post(b"Action=ListQueues&Version=2012-11-05", None), "uses the query protocol"),
        (post(b"{}", None), "needs the header X-Amz-Target"),
        (post(b"{}", "AmazonSQS.StartMessageMoveTask"), "does not support the SQS action"),
        (b"hello\r\n\r\n", "not valid HTTP"),
        (post(b'{"QueueNamePrefix": "\xff"}'), "no JSON object"),
        (post(deep), "no JSON object"),
        (post(b'{"QueueNamePrefix": ' + deep + b"}"), "needs a JSON string"),
        (post(b"{}", "AmazonSQS.ReceiveMessage"), "must contain the parameter QueueUrl"),
        (call("ReceiveMessage", WaitTimeSeconds=1e300), "from 0 to 20"),
        (call("DeleteMessageBatch", Entries=[1]), "needs a JSON object"),
        (call("SendMessage", MessageBody="a", MessageAttributes={"a": []}), "needs a JSON object"),
        (call("SetQueueAttributes", Attributes={"RedrivePolicy": "{"}), "RedrivePolicy must be"),
    ]
    for request, expected in answered:
        if not (text := answer(server, request)).startswith("HTTP/1.1 400") or expected not in text:
            yield f"{request[:80]} should get 400 with '{expected}', and got {text!r}"

    reported = [
        (b"\x16\x03\x01\x02\x00", "calls SQS with TLS"),
        (b"POST / HTTP/1.1\r\nContent-Length: 9000000\r\n\r\n", "more than 8 MiB"),
        (b"POST / HTTP/1.1\r\nX: " + b"x" * 70_000, "more than 64 KiB"),
    ]
    for request, expected in reported:
        answer(server, request)
        deadline = time.monotonic() + 3
        while expected not in server.log.read_text() and time.monotonic() < deadline:
            time.sleep(0.05)
        if expected not in server.log.read_text():
            yield f"{request[:80]} should be reported with '{expected}'"

    if (code := outcome(server.client("sns").list_topics)) != "UnsupportedOperation":
        yield f"a call of SNS got {code}"
    if queue.counts() != [0, 0, 0]:
        yield "a bad request has changed the queue"
