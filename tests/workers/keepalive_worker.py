"""Blocks in XREADGROUP without any timeout: keepalive_worker.py on|off. Only TCP keepalive can wake it."""

import os
import sys
from pathlib import Path

from redis_client import Lost, Redis, Refused

redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"], keepalive=sys.argv[1] == "on")
while True:
    try:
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
