"""A worker on a group of a stream, which is right, or has one of the mistakes below.

worker.py MISTAKE NAME FOLDER

It does a message by writing its order into FOLDER/done.txt, once: a file for each order stands for a
unique key. THRESHOLD_MS is how long a message has to be idle before it is claimed.
"""

import os
import signal
import sys
import threading
import time

from group import Group
from redis_client import Lost, Redis

MISTAKES = """
    none
    counts_in_one       and right too: counts and acknowledges in one transaction
    one_leads           and right too, also in their order: only who has a lock reads and claims
    claims_by_timer     and right too: another thread claims, five times in a second
    acknowledges_first  XACK, then the work
    no_unique_key       what is done again is written again
    marks_first         SET NX, then the work: whoever comes next takes it for done
    swallows_errors     acknowledges what has failed
    reads_only_new      neither claims nor reads what it had before it was killed
    comes_back_late     claims that one day, when later messages are done: right, but for their order
    begins_once         notes that it makes the group, makes it, and never looks whether it is there
    short_threshold     claims what others are still at work on
    steals              the same, however short they have had it
    steals_when_quiet   the same, but not while the stream has several messages
    deletes_consumer    at SIGTERM, with what it has not done yet
    ends_when_cut       with the first connection that is lost
    gives_up_early      sets aside what it begins for the third time, whoever was to blame
    keeps_dead_letters  writes a poisoned message to another stream, and does not acknowledge it
    charges_once        and right too: calls a payment service, with an idempotency key
    charges_again       the same without that key
""".split("\n")


class Worker:
    def __init__(self, mistake, name, folder):
        assert any(line.split()[:1] == [mistake] for line in MISTAKES), mistake
        self.mistake, self.name, self.folder = mistake, name, folder
        self.redis = Redis(os.environ["REDIS_HOST"], os.environ["REDIS_PORT"])
        self.group = Group(self.redis, name)
        self.is_stopping = False

    def has(self, mistake):
        return self.mistake == mistake

    def charge(self, order):
        import http.client  # Takes longer to load than the rest of a worker, which others do without.
        import json

        headers = {"Idempotency-Key": order} if self.has("charges_once") else {}
        service = http.client.HTTPConnection(os.environ["REDELIVER_SERVICE_URL"].removeprefix("http://"))
        try:
            service.request("POST", "/charges", json.dumps({"order": order}), headers)
            answer = service.getresponse()
            answer.read()
        except (OSError, http.client.HTTPException) as error:
            raise Lost(str(error)) from error
        if answer.status != 200:
            raise Lost(f"the service answers {answer.status}")

    def write(self, order):
        if self.mistake.startswith("charges"):
            return self.charge(order)
        if not self.has("no_unique_key"):
            try:
                os.close(os.open(f"{self.folder}/{order}", os.O_CREAT | os.O_EXCL))
            except FileExistsError:
                return None
        with open(f"{self.folder}/done.txt", "a") as done:
            done.write(order + "\n")
        return None

    def do(self, entry):
        number, fields = entry
        order = fields[fields.index("order") + 1]
        if "poison" in fields:
            return self.set_aside(number, order)
        if self.has("gives_up_early") and self.redis("INCR", "begun:" + order) > 2:
            return self.set_aside(number, order)
        if self.has("acknowledges_first"):
            self.group.acknowledge(number)
        if self.mistake in ("short_threshold", "steals", "steals_when_quiet"):
            time.sleep(0.1)
        if self.has("marks_first") and not self.redis("SET", "seen:" + order, 1, "NX", "EX", 86400):
            pass
        elif self.has("swallows_errors"):
            try:
                self.redis("SET", "state:" + order, "busy", "EX", 600)
                self.write(order)
            except Lost:
                pass
        else:
            self.write(order)
        if self.has("counts_in_one"):
            self.redis("MULTI")
            self.redis("INCR", "paid:" + order)
            self.group.acknowledge(number)
            self.redis("EXEC")
        elif not self.has("acknowledges_first"):
            self.group.acknowledge(number)
        return None

    def set_aside(self, number, order):
        self.redis("XADD", "dead", "*", "order", order)
        if not self.has("keeps_dead_letters"):
            self.group.acknowledge(number)

    def do_all(self, entries):
        for entry in entries:
            if self.is_stopping:
                break
            if entry[1]:
                self.do(entry)

    def look_back(self):
        """What was in hand when the last process of this name died."""
        while not self.is_stopping and (entries := self.group.read("0")):
            self.do_all(entries)

    def leads(self):
        if self.redis("GET", "leader") == self.name:
            return self.redis("PEXPIRE", "leader", 30000)
        return self.redis("SET", "leader", self.name, "NX", "PX", 30000)

    def look(self):
        if self.has("one_leads") and not self.leads():
            return time.sleep(0.01)
        if self.mistake not in ("reads_only_new", "claims_by_timer"):
            usual = os.environ.get("THRESHOLD_MS", 30000)
            threshold = {"short_threshold": 10, "steals": 0, "one_leads": 0}.get(self.mistake, usual)
            if self.has("steals_when_quiet") and self.redis("XLEN", "orders") <= 1:
                threshold = 10
            self.do_all(self.group.claim(threshold))
        return self.do_all(self.group.read(">", "BLOCK", 2000))

    def run(self):
        if not self.has("begins_once") or self.redis("SET", "has_begun", 1, "NX"):
            self.group.make()
        if self.has("claims_by_timer"):
            threading.Thread(target=self.claim_for_ever, daemon=True).start()
        looks_back = self.mistake not in ("reads_only_new", "comes_back_late", "one_leads")
        is_back = looks_back
        while not self.is_stopping:
            try:
                if is_back:
                    self.look_back()
                    is_back = False
                self.look()
            except Lost:
                if self.has("ends_when_cut"):
                    raise
                is_back = looks_back
        if self.has("deletes_consumer"):
            self.group.leave()

    def claim_for_ever(self):
        claimer = Worker("none", self.name, self.folder)
        while True:
            time.sleep(0.2)
            try:
                claimer.do_all(claimer.group.claim(30000))
            except Lost:
                pass

    def stop(self, *_):
        self.is_stopping = True


if __name__ == "__main__":
    worker = Worker(*sys.argv[1:4])
    signal.signal(signal.SIGTERM, worker.stop)
    worker.run()
