"""A worker with a queue in a list of Redis, as Sidekiq and Celery have them.

queue_worker.py MISTAKE NAME
queue_worker.py publish KEY...
"""

import os
import sys

from redis_client import Lost, Redis

MISTAKES = """
    none        keeps a message in a list of its own while it is at work on it
    pops        and has the message alone: it dies with its worker
    forgets     never looks at the list of its own again
""".split("\n")


class Worker:
    def __init__(self, mistake, name):
        assert any(line.split()[:1] == [mistake] for line in MISTAKES), mistake
        self.pops = mistake == "pops"
        self.forgets = mistake == "forgets"
        self.mine = f"mine:{name}"
        self.redis = None

    def work(self):
        self.redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
        # What it had in hand when it died, or when its connection did.
        while not self.forgets and self.redis("LMOVE", self.mine, "jobs", "RIGHT", "RIGHT"):
            pass
        while True:
            if self.pops:
                job = self.redis("BRPOP", "jobs", 0)[1]
            else:
                job = self.redis("BLMOVE", "jobs", self.mine, "RIGHT", "LEFT", 0)
            self.redis("SADD", "paid", job)
            if not self.pops:
                self.redis("LREM", self.mine, 1, job)

    def run(self):
        while True:
            try:
                self.work()
            except Lost as error:
                print(error, flush=True)


if __name__ == "__main__":
    if sys.argv[1] == "publish":
        Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])("LPUSH", "jobs", *sys.argv[2:])
    else:
        Worker(*sys.argv[1:3]).run()
