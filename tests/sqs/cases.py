"""Cases with fixed expectations. Each takes a client, and returns what it has observed."""

import hashlib
import threading
import time

from scripts import MESSAGE_ATTRIBUTES
from servers import Queue, outcome

CASES = {}
INVALID = "InvalidParameterValue"


def expect(*expected):
    def register(function):
        CASES[function.__name__] = (lambda sqs: list(function(sqs)), list(expected))

    return register


def in_flight(sqs, **settings):
    queue = Queue(sqs, **settings)
    queue.send("a")
    return queue, queue.receive()[0]


def received_twice(sqs):
    """A queue with a message in flight, and the first of its two receipts."""
    queue, first = in_flight(sqs)
    queue.change(first, 0)
    queue.receive(WaitTimeSeconds=5)
    return queue, first


@expect([], "2", True, True)
def visibility_timeout(sqs):
    queue, first = in_flight(sqs, VisibilityTimeout=3)
    yield queue.bodies()
    (second,) = queue.receive(WaitTimeSeconds=10)
    yield second["Attributes"]["ApproximateReceiveCount"]
    yield second["MessageId"] == first["MessageId"]
    yield second["ReceiptHandle"] != first["ReceiptHandle"]


@expect("ok", [])
def extension(sqs):
    queue, message = in_flight(sqs, VisibilityTimeout=3)
    return queue.change(message, 600), queue.bodies(WaitTimeSeconds=4)


@expect([0, 0, 1], [], ["a"])
def delay_of_the_queue(sqs):
    queue = Queue(sqs, DelaySeconds=3)
    queue.send("a")
    return queue.counts(), queue.bodies(), queue.bodies(WaitTimeSeconds=10)


@expect(["a"])
def zero_delay_overrides_the_queue(sqs):
    queue = Queue(sqs, DelaySeconds=600)
    queue.send("a", DelaySeconds=0)
    yield queue.bodies()


@expect([], True, ["a"], True)
def long_poll(sqs):
    queue = Queue(sqs, ReceiveMessageWaitTimeSeconds=1)
    began = time.monotonic()
    yield queue.bodies()
    yield time.monotonic() - began > 0.95
    threading.Timer(0.5, queue.send, ["a"]).start()
    yield queue.bodies(WaitTimeSeconds=20)
    yield time.monotonic() - began < 15


@expect([1, 0, 0], [0, 0, 0], [], "a", True)
def redrive_is_lazy(sqs):
    queue, first = in_flight(sqs, max_receives=1)
    queue.change(first, 0)
    time.sleep(0.1)
    yield from (queue.counts(), queue.dead_letters.counts(), queue.bodies(WaitTimeSeconds=1))
    (dead,) = queue.dead_letters.receive()
    yield from (dead["Body"], dead["MessageId"] == first["MessageId"])


@expect("2")
def receive_count_of_a_dead_letter(sqs):
    queue, first = in_flight(sqs, max_receives=1)
    queue.change(first, 0)
    queue.receive(WaitTimeSeconds=1)
    yield queue.dead_letters.receive()[0]["Attributes"]["ApproximateReceiveCount"]


@expect("ok", [0, 0, 0])
def delete_with_an_outdated_handle(sqs):
    queue, first = received_twice(sqs)
    return queue.delete(first), queue.counts()


@expect("ok", "ok")
def second_delete(sqs):
    queue, message = in_flight(sqs)
    return queue.delete(message), queue.delete(message)


@expect(INVALID)
def extension_with_an_outdated_handle(sqs):
    queue, first = received_twice(sqs)
    yield queue.change(first, 60)


@expect("ok", [])
def extension_of_a_visible_message(sqs):
    queue, message = in_flight(sqs)
    queue.change(message, 0)
    time.sleep(0.1)
    yield from (queue.change(message, 60), queue.bodies())


@expect(INVALID)
def extension_of_a_deleted_message(sqs):
    queue, message = in_flight(sqs)
    queue.delete(message)
    yield queue.change(message, 60)


@expect(INVALID)
def extension_beyond_twelve_hours(sqs):
    queue, message = in_flight(sqs)
    time.sleep(1.1)
    yield queue.change(message, 43200)


@expect(["b1"], [], ["a2"])
def fifo_group_is_locked(sqs):
    queue, first = in_flight(sqs, fifo=True)
    queue.send("a2")
    queue.send("b1", group="other")
    yield from (queue.bodies(), queue.bodies())
    queue.delete(first)
    yield queue.bodies()


@expect(["a1"])
def fifo_group_is_not_locked_by_a_later_message(sqs):
    queue = Queue(sqs, fifo=True)
    queue.send("a1")
    queue.send("a2")
    queue.change(queue.receive()[0], 0)
    time.sleep(0.1)
    yield queue.bodies()


@expect(["a1", "a2"])
def fifo_keeps_its_order_after_a_timeout(sqs):
    queue = Queue(sqs, fifo=True)
    queue.send("a1")
    queue.send("a2")
    queue.receive(VisibilityTimeout=1)
    time.sleep(1.25)
    yield queue.bodies()


@expect(INVALID, "ok", INVALID)
def fifo_delete_after_the_timeout(sqs):
    queue = Queue(sqs, fifo=True)
    queue.send("a")
    (first,) = queue.receive(VisibilityTimeout=1)
    time.sleep(1.25)
    yield queue.delete(first)
    yield from map(queue.delete, queue.receive())
    yield queue.delete(first)


@expect(["a"])
def fifo_purge_forgets_what_was_sent(sqs):
    queue = Queue(sqs, fifo=True)
    queue.send("a")
    queue.call("purge_queue")
    queue.send("a")
    yield queue.bodies()


@expect(1)
def fifo_prefers_one_group(sqs):
    queue = Queue(sqs, fifo=True)
    for body in ("a1", "b1", "a2", "b2"):
        queue.send(body, group=body[0])
    yield len({body[0] for body in queue.bodies(2)})


@expect([])
def fifo_deduplicates_after_a_delete(sqs):
    queue, message = in_flight(sqs, fifo=True)
    queue.delete(message)
    queue.send("a")
    yield queue.bodies()


@expect(True)
def fifo_dead_letter_has_its_id_as_deduplication_id(sqs):
    queue, first = in_flight(sqs, fifo=True, max_receives=1)
    queue.change(first, 0)
    queue.receive(WaitTimeSeconds=1)
    (dead,) = queue.dead_letters.receive()
    yield dead["Attributes"]["MessageDeduplicationId"] == dead["MessageId"]


@expect(["a"], ["a"], [])
def fifo_repeats_a_receive(sqs):
    queue = Queue(sqs, fifo=True)
    queue.send("a")
    for attempt in ("first", "first", "second"):
        yield queue.bodies(ReceiveRequestAttemptId=attempt)


@expect(["1", "2"])
def fifo_deduplicates_by_group(sqs):
    queue = Queue(sqs, fifo=True, DeduplicationScope="messageGroup", FifoThroughputLimit="perMessageGroupId")
    for body, group in ("1a", "2b", "3a"):
        queue.send(body, group, MessageDeduplicationId="same")
    yield sorted(queue.bodies())


@expect(True)
def fifo_deduplicates_by_content(sqs):
    queue = Queue(sqs, fifo=True, ContentBasedDeduplication="true")
    bodies = ["x" * size for size in (1, 55, 56, 64, 1000)]
    for body in bodies * 2:
        queue.call("send_message", MessageBody=body, MessageGroupId="g")
    ids = [message["Attributes"]["MessageDeduplicationId"] for message in queue.receive()]
    yield ids == [hashlib.sha256(body.encode()).hexdigest() for body in bodies]


@expect("0cc175b9c0f1b6a831c399e269772661", "f84718a88349d53ba9d1e498ab0ab2f3", True)
def message_attributes(sqs):
    queue = Queue(sqs)
    sent = queue.send("a", MessageAttributes=MESSAGE_ATTRIBUTES)
    yield from (sent["MD5OfMessageBody"], sent["MD5OfMessageAttributes"])
    yield queue.receive()[0]["MessageAttributes"] == MESSAGE_ATTRIBUTES


@expect(["shop.id", "text"], None)
def only_requested_attributes(sqs):
    queue = Queue(sqs)
    queue.send("a", MessageAttributes=MESSAGE_ATTRIBUTES | {"shop.id": MESSAGE_ATTRIBUTES["text"]})
    (message,) = queue.receive(MessageAttributeNames=["shop.*", "text"], AttributeNames=[])
    return sorted(message["MessageAttributes"]), message.get("Attributes") or None


@expect([["0"], ["1"]], ["a"])
def batch_fails_in_part(sqs):
    queue = Queue(sqs)
    yield queue.batch("send_message_batch", [{"MessageBody": "a"}, {"MessageBody": "b", "DelaySeconds": 901}])
    yield queue.bodies()


@expect(True, True, ["45"], [0, 0, 0], "NonExistentQueue")
def administration(sqs):
    queue, _ = in_flight(sqs)
    yield sqs.get_queue_url(QueueName=queue.name)["QueueUrl"] == queue.url
    yield sqs.list_queues(QueueNamePrefix=queue.name)["QueueUrls"] == [queue.url]
    queue.call("set_queue_attributes", Attributes={"VisibilityTimeout": "45"})
    yield queue.attributes("VisibilityTimeout")
    queue.send("b")
    queue.call("purge_queue")
    yield queue.counts()
    queue.call("delete_queue")
    yield outcome(queue.send, "c")


@expect("ok", "QueueAlreadyExists")
def second_create(sqs):
    name = Queue(sqs).name
    for seconds in ("600", "5"):
        yield outcome(sqs.create_queue, QueueName=name, Attributes={"VisibilityTimeout": seconds})


def refused(name, code, call, fifo=False):
    CASES[name] = (lambda sqs: [outcome(call, Queue(sqs, fifo))], [code])


def with_attribute(name, kind, value):
    return lambda q: q.send("a", MessageAttributes={name: {"DataType": kind, "StringValue": value}})


def batch_of(ids, body="a"):
    return lambda q: q.call("send_message_batch", Entries=[{"Id": i, "MessageBody": body} for i in ids])


refused("empty_body", "MissingParameter", lambda q: q.send(""))
refused("control_character", "InvalidMessageContents", lambda q: q.send("a\0"))
refused("largest_body", "ok", lambda q: q.send("x" * 2**20))
refused("too_large_body", INVALID, lambda q: q.send("x" * (2**20 + 1)))
refused("too_long_delay", INVALID, lambda q: q.send("a", DelaySeconds=901))
refused("too_many_messages", INVALID, lambda q: q.receive(11))
refused("too_long_poll", INVALID, lambda q: q.receive(WaitTimeSeconds=21))
refused("bad_handle", "ReceiptHandleIsInvalid", lambda q: q.call("delete_message", ReceiptHandle="bad"))
refused("reserved_attribute", INVALID, with_attribute("AWS.x", "String", "a"))
refused("bad_attribute_type", INVALID, with_attribute("x", "Date", "a"))
refused("bad_number", INVALID, with_attribute("x", "Number", "many"))
refused("empty_batch", "EmptyBatchRequest", batch_of(""))
refused("too_many_entries", "TooManyEntriesInBatchRequest", batch_of("abcdefghijk"))
refused("equal_entry_ids", "BatchEntryIdsNotDistinct", batch_of("aa"))
refused("bad_entry_id", "InvalidBatchEntryId", batch_of("!"))
refused("too_large_batch", "BatchRequestTooLong", batch_of("ab", "x" * 600_000))
refused("bad_queue_name", INVALID, lambda q: q.sqs.create_queue(QueueName="a b"))
refused("unknown_queue", "NonExistentQueue", lambda q: q.sqs.get_queue_url(QueueName="unknown"))
refused("unknown_queue_attribute", "InvalidAttributeName", lambda q: q.attributes("Colour"))
refused("bad_queue_attribute", "InvalidAttributeValue", lambda q: Queue(q.sqs, VisibilityTimeout=43201))
refused(
    "no_group",
    "MissingParameter",
    lambda q: q.call("send_message", MessageBody="a", MessageDeduplicationId="d"),
    fifo=True,
)
refused(
    "no_deduplication_id",
    INVALID,
    lambda q: q.call("send_message", MessageBody="a", MessageGroupId="g"),
    fifo=True,
)
refused("batch_entry_without_a_group", INVALID, batch_of("a"), fifo=True)
refused("standard_queue_with_fifo_false", "InvalidAttributeName", lambda q: Queue(q.sqs, FifoQueue="false"))
refused("fifo_message_delay", INVALID, lambda q: q.send("a", DelaySeconds=5), fifo=True)
