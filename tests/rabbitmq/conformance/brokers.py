"""Starts our broker and a real RabbitMQ on loopback, each with a clock that can jump ahead."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

# libfaketime deadlocks at the start of a program with jemalloc, so our broker gets this clock instead.
CLOCK = """
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec* now) {
    char offset[32] = "";
    const int file = open(CLOCK_FILE, O_RDONLY);
    if (read(file, offset, sizeof offset - 1) < 0) abort();
    close(file);
    if (syscall(SYS_clock_gettime, clock, now) != 0) return -1;
    now->tv_sec += atol(offset);
    return 0;
}
"""


class Failure(Exception):
    pass


class Broker:
    def __init__(self, folder: str) -> None:
        self.folder = Path(folder)
        self.port = 0
        self.offset = 0
        self.jump(0)

    def jump(self, seconds: int) -> None:
        self.offset += seconds
        (self.folder / "next").write_text(f"+{self.offset}\n")
        (self.folder / "next").replace(self.folder / "clock")

    def faketime(self) -> dict[str, str]:
        library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
        if library is None:
            raise Failure("libfaketime is missing: apt-get install libfaketime")
        clock = {"LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": str(self.folder / "clock")}
        return {"LANG": "C.UTF-8", **clock}


@contextmanager
def running(command: list[str | Path], **options: object) -> Iterator[subprocess.Popen]:
    with subprocess.Popen(command, start_new_session=True, stdin=subprocess.DEVNULL, **options) as process:
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)


def free_ports(count: int) -> list[int]:
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


@contextmanager
def modelled(program: Path) -> Iterator[Broker]:
    with tempfile.TemporaryDirectory() as folder:
        broker = Broker(folder)
        environment = {"LD_PRELOAD": f"{folder}/clock.so"}
        compiler = ["cc", "-shared", "-fPIC", f'-DCLOCK_FILE="{folder}/clock"', "-xc", "-"]
        subprocess.run([*compiler, "-o", environment["LD_PRELOAD"]], input=CLOCK, text=True, check=True)
        command = [program, "serve", "rabbitmq", "--port", "0"]
        with running(command, env=environment, stdout=subprocess.PIPE, text=True) as process:
            line = process.stdout.readline()
            if not line:
                raise Failure(f"{program} did not start")
            broker.port = int(line.rsplit(":", 1)[1])
            yield broker


@contextmanager
def real(prefix: Path) -> Iterator[Broker]:
    """`prefix` is /usr or a conda environment."""
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        broker = Broker(folder)
        broker.port, node_port, epmd_port = free_ports(3)
        (broker.folder / "plugins").write_text("[].\n")
        (broker.folder / "rabbitmq.conf").write_text(
            "disk_free_limit.absolute = 1MB\nraft.wal_max_size_bytes = 16000000\n"
        )
        environment = {
            **broker.faketime(),
            "FAKETIME_CACHE_DURATION": "1",
            "PATH": f"{prefix}/bin:{os.environ['PATH']}",
            "HOME": folder,
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(epmd_port),
            "RABBITMQ_NODENAME": "conformance@localhost",
            "RABBITMQ_NODE_IP_ADDRESS": "127.0.0.1",
            "RABBITMQ_NODE_PORT": str(broker.port),
            "RABBITMQ_DIST_PORT": str(node_port),
            "RABBITMQ_MNESIA_BASE": f"{folder}/data",
            "RABBITMQ_LOG_BASE": f"{folder}/log",
            "RABBITMQ_CONFIG_FILE": f"{folder}/rabbitmq",
            "RABBITMQ_ENABLED_PLUGINS_FILE": f"{folder}/plugins",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-kernel inet_dist_use_interface {127,0,0,1} "
            "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none",
        }
        server = next(prefix.glob("lib/rabbitmq/*bin/rabbitmq-server"))
        log = broker.folder / "output"
        # Erlang would start epmd as a daemon, which would outlive the test.
        with (
            log.open("w") as output,
            running([prefix / "bin/epmd"], env=environment),
            running([server], env=environment, cwd=folder, stdout=output, stderr=output) as process,
        ):
            deadline = time.monotonic() + 300
            while "completed with" not in log.read_text():
                if process.poll() is not None or time.monotonic() > deadline:
                    raise Failure(f"RabbitMQ did not start:\n{log.read_text()}")
                time.sleep(0.2)
            yield broker
