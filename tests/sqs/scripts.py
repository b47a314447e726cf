"""Seeded scripts. Each returns its transcript, which must be the same on all servers.

A script keeps to what SQS specifies. It has at most ten messages and receives all that are visible, so the
order of a standard queue does not matter. A short timeout is always followed by a longer sleep, so neither
does the machine's speed. It avoids most of what differences.txt lists.
"""

import random
import time

from servers import Queue

PAST_ONE_SECOND = 1.25
SYSTEM_ATTRIBUTES = ["ApproximateReceiveCount", "MessageGroupId", "MessageDeduplicationId"]
MESSAGE_ATTRIBUTES = {
    "text": {"DataType": "String", "StringValue": 'Grüße "<&>" 😀'},
    "amount": {"DataType": "Number.cents", "StringValue": "1250"},
    "Bytes": {"DataType": "Binary", "BinaryValue": bytes(range(0, 256, 15))},
}


def suits(server, seed):
    """Half of the FIFO scripts let timeouts end, after which moto loses the order of a group."""
    return server != "moto" or seed % 4 != 3


class Script:
    def __init__(self, sqs, seed):
        self.random = random.Random(seed)
        self.queue = Queue(sqs, fifo=seed % 2 == 1, max_receives=self.random.choice([None, 1, 2, 3]))
        self.has_timeouts = seed % 4 != 1
        self.sent = 0
        self.stored = 0
        self.in_flight = []

    def entry(self):
        self.sent += 1
        self.stored += 1
        names = self.random.sample(sorted(MESSAGE_ATTRIBUTES), self.random.randrange(4))
        entry = {"MessageBody": f"m{self.sent:02} é" + "x" * self.random.randrange(70)}
        if names:
            entry["MessageAttributes"] = {name: MESSAGE_ATTRIBUTES[name] for name in names}
        if self.queue.fifo:
            entry["MessageGroupId"] = self.random.choice("abc")
            entry["MessageDeduplicationId"] = str(self.sent)
        return entry

    def send(self):
        if self.stored >= 10:
            return None
        entry = self.entry()
        delay = 0 if self.queue.fifo else self.random.choice([0, 0, 0, 0, 1, 600])
        response = self.queue.call("send_message", **entry, **({"DelaySeconds": delay} if delay else {}))
        if self.queue.fifo and self.random.random() < 0.3:
            self.queue.call("send_message", **entry | {"MessageBody": "a duplicate"})
        time.sleep(PAST_ONE_SECOND if delay == 1 else 0)
        return delay, response["MD5OfMessageBody"], response.get("MD5OfMessageAttributes")

    def send_batch(self):
        if self.stored > 7:
            return None
        return self.queue.batch("send_message_batch", [self.entry() for _ in range(3)])

    def receive(self, **arguments):
        messages = self.queue.receive(**arguments)
        # The sort is stable, so the order within a group is compared.
        messages.sort(key=self.unit_of)
        if not arguments:
            self.in_flight += messages
        return [
            [message.get(name) for name in ("Body", "MD5OfBody", "MD5OfMessageAttributes")]
            + [message["Attributes"].get(name) for name in SYSTEM_ATTRIBUTES]
            + sorted(message.get("MessageAttributes", {}).items())
            for message in messages
        ]

    def unit_of(self, message):
        return message["Attributes"]["MessageGroupId"] if self.queue.fifo else message["Body"]

    def time_out(self):
        if not self.has_timeouts:
            return None
        received = self.receive(VisibilityTimeout=1)
        time.sleep(PAST_ONE_SECOND if received else 0)
        return received

    def take(self):
        """A message in flight, or in a FIFO queue all of one group."""
        unit = self.unit_of(self.random.choice(self.in_flight))
        taken = [message for message in self.in_flight if self.unit_of(message) == unit]
        self.in_flight = [message for message in self.in_flight if message not in taken]
        return taken

    def delete(self):
        if not self.in_flight:
            return None
        first, *others = self.take()
        self.in_flight += others
        self.stored -= 1
        return first["Body"], self.queue.delete(first)

    def delete_batch(self):
        if not self.in_flight:
            return None
        handles = [message["ReceiptHandle"] for message in self.take()][:10]
        self.stored -= len(handles)
        return self.queue.batch(
            "delete_message_batch", [{"ReceiptHandle": h} for h in [*handles, "bad"][:10]]
        )

    def release(self):
        if not self.in_flight:
            return None
        seconds = self.random.choice([0, 0, 0, int(self.has_timeouts)])
        entries = [{"ReceiptHandle": m["ReceiptHandle"], "VisibilityTimeout": seconds} for m in self.take()]
        result = self.queue.batch("change_message_visibility_batch", entries)
        time.sleep(PAST_ONE_SECOND if seconds else 0.01)
        return result

    def extend(self):
        return self.queue.change(self.random.choice(self.in_flight), 900) if self.in_flight else None

    def count(self):
        dead_letters = getattr(self.queue, "dead_letters", None)
        return self.queue.counts(), dead_letters and dead_letters.counts()


def transcript(sqs, seed, length=40):
    script = Script(sqs, seed)
    weights = {"send": 5, "send_batch": 1, "receive": 7, "time_out": 1, "delete": 2, "delete_batch": 1}
    weights |= {"release": 5, "extend": 1, "count": 2}
    steps = [*script.random.choices(list(weights), list(weights.values()), k=length - 1), "count"]
    return [(step, getattr(script, step)()) for step in steps]
