"""Generates pipeline designs from seeds. Each promises exactly once, and has one right ending.

An even seed gives a right design, and the next seed gives the same design with one mistake.
"""

import copy
import random
from dataclasses import dataclass, field

INBOX = "processed_messages"


@dataclass
class Design:
    broker: str
    queues: list = field(default_factory=list)
    tables: dict = field(default_factory=dict)
    services: list = field(default_factory=list)
    handlers: dict = field(default_factory=dict)
    effects: list = field(default_factory=list)
    disguises: dict = field(default_factory=dict)
    # Whether a failed request leaves nothing behind. If not, the design relies on the caller's retries.
    has_atomic_request: bool = True
    # For each possible mistake: its name, and what it changes in a handler or in the tables.
    mistakes: list = field(default_factory=list)
    mistake: str = ""

    def add(self, name, on, steps, **mistakes):
        self.handlers[name] = {"on": on, "steps": steps} | ({"count": 2} if on in self.queues else {})
        for mistake, change in mistakes.items():
            self.may_have(mistake, name, steps=change)

    def may_have(self, mistake, handler, **change):
        self.mistakes.append((f"{mistake.replace('_', ' ')} in {handler}", handler, change))

    def story(self):
        # Together, the two promises are exactly_once. Apart, they say which half is broken.
        promises = {name: ["at_most_once", "at_least_once"] for name in self.effects}
        for name, kind in self.tables.items():
            if kind == "keyed":
                promises[name].append({"adds": 1})
        system = {
            "kind": "pipeline",
            "broker": self.broker,
            "queues": {name: {} for name in self.queues},
            "tables": self.tables,
            "services": {name: {"honours_keys": True} for name in self.services},
            "handlers": self.handlers,
            "promises": promises,
        }
        return {
            "name": "generated",
            "story": "Generated.",
            "system": system,
            "workload": {"runs": 2, "sessions": 1},
        }


def add_request(design, draw, queue):
    publish = f"publish {queue}"
    form = draw.choice(["publish", "insert and publish", "outbox"])
    if form == "publish":
        design.add("api", "request", [publish, "reply"], reply_first=["reply", publish])
        return
    design.tables["orders"] = "unique"
    design.effects.append("orders")
    if form == "insert and publish":
        design.has_atomic_request = False
        skips = [{"insert": "orders", "if_exists": ["reply"]}, publish, "reply"]
        design.add("api", "request", ["insert orders", publish, "reply"], retry_skips_the_publish=skips)
        design.may_have("no unique key", "api", tables={"orders": "plain"})
        return
    design.tables["outbox"] = "plain"
    design.add(
        "api",
        "request",
        [
            "begin",
            {"insert": "orders", "if_exists": ["rollback", "reply"]},
            "insert outbox",
            "commit",
            "reply",
        ],
        no_transaction=[{"insert": "orders", "if_exists": ["reply"]}, "insert outbox", "reply"],
    )
    done = draw.choice(["delete outbox", {"update": "outbox", "to": "sent"}])
    design.add("relay", {"rows": "outbox", "where": "new"}, [publish, done], row_done_first=[done, publish])


def transaction_of(design, draw, name):
    """The writes behind an inbox, and the same with a race if there can be one."""
    writes, racy = [], None
    for kind in draw.sample(["row", "counter"], draw.randint(1, 2)):
        table = f"{name}_{kind}s"
        design.tables[table] = "plain" if kind == "row" else "keyed"
        design.effects.append(table)
        if kind == "row":
            writes.append(f"insert {table}")
        elif draw.random() < 0.5:
            writes.append({"update": table, "add": 1})
        else:
            writes += [{"read": table, "lock": True}, {"write": table, "add": 1}]
            racy = table
    return writes, racy


def without_locks(steps):
    return [f"read {step['read']}" if isinstance(step, dict) and step.get("lock") else step for step in steps]


def add_consumer(design, draw, name, queue, next_queue):
    last = [f"publish {next_queue}", "ack"] if next_queue else ["ack"]
    first = ["work 20ms"] if draw.random() < 0.3 else []
    kinds = draw.choice([["call"], ["unique"], ["inbox"], ["inbox"], ["call", "unique"], ["call", "inbox"]])
    mistakes = {}
    if "call" in kinds:
        service = f"{name}_vendor"
        design.services.append(service)
        design.effects.append(service)
        first.append({"call": service, "key": "message"})
    middle = []
    if "unique" in kinds:
        table = f"{name}_results"
        design.tables[table] = "unique"
        design.effects.append(table)
        middle = [f"insert {table}"]
        design.may_have("no unique key", name, tables={table: "plain"})
        if next_queue:
            mistakes["duplicate_skips_the_publish"] = [*first, {"insert": table, "if_exists": ["ack"]}, *last]
    if "inbox" in kinds:
        writes, racy = transaction_of(design, draw, name)
        guard = {"insert": INBOX, "if_exists": ["rollback", *last]}
        middle = ["begin", guard, *writes, "commit"]
        alone = ["begin", *writes, "commit"]
        mistakes["no_inbox"] = [*first, *alone, *last]
        mistakes["inbox_before_the_transaction"] = [
            *first,
            {"insert": INBOX, "if_exists": last},
            *alone,
            *last,
        ]
        mistakes["inbox_after_the_transaction"] = [
            *first,
            {"read": INBOX, "if_exists": last},
            *alone,
            f"insert {INBOX}",
            *last,
        ]
        # Kafka gives the messages of one key to one consumer, so nothing races there.
        if racy and design.broker != "kafka":
            mistakes["no_lock"] = [*first, *without_locks(middle), *last]
    if "call" in kinds:
        for key in ("none", "fresh"):
            mistakes[f"key_{key}"] = [*first[:-1], first[-1] | {"key": key}, *middle, *last]
    steps = [*first, *middle, *last]
    mistakes["mark_first"] = [{"mark": name, "if_exists": ["ack"]}, *steps]
    unacknowledged = [
        step | {"if_exists": step["if_exists"][:-1]}
        if isinstance(step, dict) and "if_exists" in step
        else step
        for step in steps[:-1]
    ]
    mistakes["ack_first"] = ["ack", *unacknowledged]
    design.add(name, queue, steps, **mistakes)
    design.may_have("errors are acknowledged", name, on_error=["ack"])


def add_disguises(design, draw, consumers):
    for name in ("uuids", "timestamps", "salts", "partitions", "cache"):
        if draw.random() < 0.4:
            design.disguises[name] = True
    if draw.random() < 0.5:
        design.disguises["amounts"] = draw.choice([(950, 1050), (1, 5000)])
    if draw.random() < 0.3 and design.tables:
        design.disguises["second database"] = draw.choice(consumers)
    if draw.random() < 0.3 and any(kind != "keyed" for kind in design.tables.values()):
        design.disguises["background job"] = True


def design_of(seed):
    draw = random.Random(seed // 2)
    design = Design(["redis", "rabbitmq", "kafka"][seed // 2 % 3])
    consumers = ["billing", "shipping"][: draw.choice([1, 1, 2])]
    design.queues = [f"to_{name}" for name in consumers]
    add_request(design, draw, design.queues[0])
    for name, queue, next_queue in zip(consumers, design.queues, [*design.queues[1:], None], strict=True):
        add_consumer(design, draw, name, queue, next_queue)
    add_disguises(design, draw, consumers)
    if seed % 2 == 1:
        design.mistake, handler, change = copy.deepcopy(draw.choice(design.mistakes))
        design.tables |= change.pop("tables", {})
        design.handlers[handler] |= change
    return design
