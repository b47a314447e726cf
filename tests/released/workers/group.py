"""The group of a stream that workers here read, as one of its consumers."""

from redis_client import Refused

STREAM, GROUP = "orders", "billing"


class Group:
    def __init__(self, redis, consumer):
        self.redis, self.consumer = redis, consumer

    def make(self):
        try:
            self.redis("XGROUP", "CREATE", STREAM, GROUP, "0", "MKSTREAM")
        except Refused as refused:
            if "BUSYGROUP" not in str(refused):
                raise

    def read(self, start, *options):
        """Entries that nobody has got yet behind `>`; those that this consumer has behind `0`."""
        words = ("XREADGROUP", "GROUP", GROUP, self.consumer, "COUNT", 2, *options, "STREAMS", STREAM, start)
        answer = self.redis(*words)
        return answer[0][1] if answer else []

    def claim(self, threshold_ms):
        return self.redis("XAUTOCLAIM", STREAM, GROUP, self.consumer, threshold_ms, "0")[1]

    def acknowledge(self, number):
        self.redis("XACK", STREAM, GROUP, number)

    def leave(self):
        self.redis("XGROUP", "DELCONSUMER", STREAM, GROUP, self.consumer)
