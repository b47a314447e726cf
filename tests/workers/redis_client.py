"""Just enough of a Redis client for the workers here, so that tests need nothing to be installed."""

import socket


class Lost(Exception):
    """The connection is gone; nobody knows whether the last command was carried out."""


class Refused(Exception):
    """The broker answered with an error."""


class Redis:
    def __init__(self, host, port, keepalive=True):
        self.address = (host, int(port))
        self.keepalive = keepalive
        self.socket = None

    def __call__(self, *words):
        """Sends one command and returns its answer; connects where there is no connection."""
        try:
            if self.socket is None:
                self.socket = socket.create_connection(self.address)
                # A read timeout would also end the reads that are meant to block for ever.
                self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, self.keepalive)
                self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 60)
                self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 10)
                self.stream = self.socket.makefile("rb")
            request = b"*%d\r\n" % len(words)
            for word in words:
                data = str(word).encode()
                request += b"$%d\r\n%s\r\n" % (len(data), data)
            self.socket.sendall(request)
            return self.answer()
        except OSError as error:
            self.socket = None
            raise Lost(str(error)) from error

    def answer(self):
        line = self.stream.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the broker has closed the connection")
        kind, rest = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise Refused(rest)
        if kind == b"+":
            return rest
        size = int(rest)
        if kind == b":":
            return size
        if size < 0:
            return None
        if kind == b"$":
            return self.stream.read(size + 2)[:-2].decode()
        return [self.answer() for _ in range(size)]
