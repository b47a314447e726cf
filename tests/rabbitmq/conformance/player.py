"""Runs a script through pika, and describes all that a client can see after each command."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

import pika
from pika.exceptions import ChannelClosedByBroker, NackError, UnroutableError

REPLY_TO = "amq.rabbitmq.reply-to"


def connect(port: int) -> pika.BlockingConnection:
    return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", port, heartbeat=0))


def settings(words: tuple[str, ...]) -> dict[str, str]:
    return dict(word.split("=") for word in words if "=" in word)


class Channel:
    def __init__(self, connection: pika.BlockingConnection, events: list[str], number: str) -> None:
        self.number = number
        self.tags: list[int] = []
        self.consumer: str | None = None
        self.amqp = connection.channel()
        self.amqp.confirm_delivery()
        self.amqp.add_on_cancel_callback(lambda _: events.append(f"{number} cancelled"))

        def on_close(_: object, reason: Exception) -> None:
            if isinstance(reason, ChannelClosedByBroker):
                events.append(f"{number} closed {reason.reply_code}")

        self.amqp._impl.add_on_close_callback(on_close)

    def take(self, index: str, multiple: bool) -> int:
        """One of the unacknowledged tags, which the caller settles."""
        tag = self.tags[int(index) % len(self.tags)]
        self.tags = [each for each in self.tags if each > tag or (each < tag and not multiple)]
        return tag


class Player:
    """Names get a prefix, because all scripts share one broker. A closed channel opens again when used."""

    def __init__(self, port: int, prefix: str, major_version: int) -> None:
        self.ignored = () if major_version >= 4 else ("x-last-death", "x-delivery-count")
        self.connection = connect(port)
        self.prefix = prefix
        self.observer = self.connection.channel()
        self.channels: dict[str, Channel] = {}
        self.queues: dict[str, bool] = {}  # Whether it is a quorum queue.
        self.events: list[str] = []
        self.published = 0
        self.consumers = 0
        self.answer: object = None
        self.acting: Channel | None = None

    def run(self, line: str) -> None:
        self.events.clear()
        self.answer = self.acting = None
        if line == "jump":
            return
        name, number, *words = line.split()
        if number not in self.channels or not self.channels[number].amqp.is_open:
            self.channels[number] = Channel(self.connection, self.events, number)
        self.acting = self.channels[number]
        with suppress(ChannelClosedByBroker):
            self.answer = getattr(self, name)(self.acting, *words)

    def observe(self) -> str:
        """The last answer, the events since the command, and the state of each queue."""
        # On the acting channel, this also waits for an acknowledgement, which has no reply.
        channel = self.acting.amqp if self.acting and self.acting.amqp.is_open else self.observer
        try:
            channel.exchange_declare("amq.direct", passive=True)
            states = [channel.queue_declare(self.prefix + name, passive=True).method for name in self.queues]
            self.connection.process_data_events(0)
        except ChannelClosedByBroker:
            if not self.observer.is_open:
                raise
            return self.observe()
        # A quorum queue counts each basic.get that is not settled as a consumer, and our broker does not.
        counts = " ".join(
            f"{name}:{state.message_count}" + ("" if is_quorum else f"/{state.consumer_count}")
            for (name, is_quorum), state in zip(self.queues.items(), states, strict=True)
        )
        events = sorted(self.events, key=lambda event: event.split()[0])
        return " | ".join([str(self.answer), *events, counts]).replace(self.prefix, "")

    def receive(self, channel: Channel, is_auto: bool, method, properties, body: bytes) -> None:
        if not is_auto:
            channel.tags.append(method.delivery_tag)
        headers = dict(properties.headers or {})
        deaths = [
            " ".join(f"{key}={value}" for key, value in sorted(death.items()) if key != "time")
            for death in headers.pop("x-death", [])
        ]
        words = [channel.number, body.decode(), f"tag={method.delivery_tag}"]
        words.append(f"via={method.exchange}/{method.routing_key}")
        words += ["redelivered"] * method.redelivered
        words += [f"expiration={properties.expiration}"] * bool(properties.expiration)
        words += [
            f"{key}={value}" for key, value in sorted(headers.items()) if not key.startswith(self.ignored)
        ]
        self.events.append(" ".join(words + [f"death({death})" for death in deaths]))

    def exchange(self, channel: Channel, name: str, kind: str) -> None:
        channel.amqp.exchange_declare(self.prefix + name, kind, durable=True)

    def declare(self, channel: Channel, name: str, *words: str) -> None:
        arguments: dict[str, object] = {}
        for key, value in settings(words).items():
            if key == "dead":
                arguments |= {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": self.prefix + value}
            else:
                arguments[key] = int(value) if value[-1].isdigit() else value == "true" or value
        channel.amqp.queue_declare(self.prefix + name, durable=True, arguments=arguments)
        self.queues[name] = "x-queue-type=quorum" in words

    def delete(self, channel: Channel, queue: str) -> int:
        del self.queues[queue]
        return channel.amqp.queue_delete(self.prefix + queue).method.message_count

    def purge(self, channel: Channel, queue: str) -> int:
        return channel.amqp.queue_purge(self.prefix + queue).method.message_count

    def bind(self, channel: Channel, queue: str, exchange: str, key: str) -> None:
        channel.amqp.queue_bind(self.prefix + queue, self.prefix + exchange, key)

    def unbind(self, channel: Channel, queue: str, exchange: str, key: str) -> None:
        channel.amqp.queue_unbind(self.prefix + queue, self.prefix + exchange, key)

    def publish(self, channel: Channel, exchange: str, key: str, *words: str) -> str:
        """The exchange `-` is the default exchange."""
        self.published += 1
        target = ("", self.prefix + key) if exchange == "-" else (self.prefix + exchange, key)
        values: dict[str, Any] = settings(words)
        if "priority" in values:
            values["priority"] = int(values["priority"])
        keys = {name: [self.prefix + values.pop(name)] for name in ("CC", "BCC") if name in values}
        properties = pika.BasicProperties(delivery_mode=2, headers=keys or None, **values)
        try:
            channel.amqp.basic_publish(*target, f"m{self.published}", properties, "mandatory" in words)
        except UnroutableError:
            return "returned"
        except NackError:
            return "nacked"
        return "confirmed"

    def get(self, channel: Channel, queue: str, *words: str) -> int | str:
        method, properties, body = channel.amqp.basic_get(self.prefix + queue, "auto" in words)
        if method is None:
            return "empty"
        self.receive(channel, "auto" in words, method, properties, body)
        # A quorum queue still counts a next message that has expired.
        return "ok" if self.queues[queue] else method.message_count

    def drain(self, channel: Channel, queue: str) -> None:
        for _ in range(100):
            if self.get(channel, queue, "auto") == "empty":
                return

    def consume(self, channel: Channel, queue: str, prefetch: str, *words: str) -> None:
        if channel.consumer is None:
            self.consumers += 1
            channel.amqp.basic_qos(prefetch_count=int(prefetch))
            channel.consumer = channel.amqp.basic_consume(
                self.prefix + queue,
                lambda _, *message: self.receive(channel, "auto" in words, *message),
                auto_ack="auto" in words,
                exclusive="exclusive" in words,
                arguments={key: int(value) for key, value in settings(words).items()},
                consumer_tag=f"c{self.consumers:03}",  # A quorum queue sorts by it.
            )

    def await_replies(self, channel: Channel, *words: str) -> None:
        """Consumes from the pseudo-queue of direct reply-to."""

        def on_reply(_channel: object, _method: object, _properties: object, body: bytes) -> None:
            self.events.append(f"{channel.number} reply {body.decode()}")

        channel.amqp.basic_consume(REPLY_TO, on_reply, auto_ack="auto" in words)

    def declare_reply_to(self, channel: Channel) -> tuple[int, int]:
        state = channel.amqp.queue_declare(REPLY_TO).method
        return state.message_count, state.consumer_count

    def respond(self, channel: Channel, queue: str) -> None:
        """Answers the next request in the queue, if its sender is still there."""
        _, properties, body = channel.amqp.basic_get(self.prefix + queue, auto_ack=True)
        channel.amqp.queue_declare(properties.reply_to, passive=True)
        channel.amqp.basic_publish("", properties.reply_to, body)

    def cancel(self, channel: Channel) -> None:
        if channel.consumer is not None:
            channel.amqp.basic_cancel(channel.consumer)
            channel.consumer = None

    def close(self, channel: Channel) -> None:
        channel.amqp.close()

    def ack(self, channel: Channel, index: str, *words: str) -> None:
        if channel.tags:
            channel.amqp.basic_ack(channel.take(index, "multiple" in words), "multiple" in words)

    def wrong_ack(self, channel: Channel) -> None:
        channel.amqp.basic_ack(9999)

    def nack(self, channel: Channel, index: str, *words: str) -> None:
        if channel.tags:
            multiple = "multiple" in words
            channel.amqp.basic_nack(channel.take(index, multiple), multiple, "requeue" in words)

    def reject(self, channel: Channel, index: str, *words: str) -> None:
        if channel.tags:
            channel.amqp.basic_reject(channel.take(index, False), "requeue" in words)
