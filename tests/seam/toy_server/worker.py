"""A worker of the toy queue. With `drops`, it deletes a job that it cannot read."""

import http.client
import os
import socket
import sys
import time


def charge(order):
    service = http.client.HTTPConnection(os.environ["REDELIVER_SERVICE_URL"].removeprefix("http://"))
    service.request("POST", "/charges", order, {"Idempotency-Key": order})
    if service.getresponse().status != 200:
        raise OSError("the charge has failed")


def work():
    with socket.create_connection(("127.0.0.1", int(os.environ["TOY_PORT"]))) as queue:
        replies = queue.makefile()

        def ask(line):
            queue.sendall(f"{line}\n".encode())
            if not (reply := replies.readline()):
                raise OSError("the queue has closed the connection")
            return reply.split()

        while True:
            if not (job := ask("TAKE")):
                continue
            if job[1] != "###":
                charge(job[1])
            elif sys.argv[1] != "drops":
                continue
            ask(f"DONE {job[0]}")


while True:
    try:
        work()
    except OSError:
        time.sleep(1)
