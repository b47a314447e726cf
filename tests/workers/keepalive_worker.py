"""Blocks in XREADGROUP without any timeout: keepalive_worker.py on|off. Only TCP keepalive can wake it."""

import os
import socket
import sys
from pathlib import Path

from redis_client import Lost, Redis, Refused

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
while True:
    try:
        redis("PING")
        if sys.argv[1] == "on":
            redis.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option, value in (
                (socket.TCP_KEEPIDLE, 60),
                (socket.TCP_KEEPINTVL, 10),
                (socket.TCP_KEEPCNT, 3),
            ):
                redis.socket.setsockopt(socket.IPPROTO_TCP, option, value)
        position = "0"
        while True:
            read = ("XREADGROUP", "GROUP", "billing", "only", "BLOCK", 0, "STREAMS", "orders", position)
            for entry, fields in redis(*read)[0][1]:
                Path("done", fields[1]).touch()
                redis("XACK", "orders", "billing", entry)
            position = ">"
    except Refused:
        redis("XGROUP", "CREATE", "orders", "billing", "0", "MKSTREAM")
    except Lost:
        continue
