"""Builds small servers whose model of RabbitMQ has one wrong token. Objects are cached in build/rabbitmq."""

from __future__ import annotations

import hashlib
import subprocess
import tomllib
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from brokers import Failure

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = ROOT / "build/rabbitmq/wrong"
CORE = ROOT / "model/rabbitmq/core"
COMPILER = ["c++", "-std=c++23", "-O0", "-w", "-ffunction-sections", f"-I{ROOT}"]
SERVER = ["bridge/socket_server.cpp", "bridge/served_server.cpp", "model/rabbitmq/wire/*.cpp"]
SERVER += ["model/protocol.cpp", "model/table.cpp"]
SERVER += ["model/queue/core/*.cpp", "sim/ensure.cpp", "sim/time.cpp"]
MAIN = """
#include <iostream>
int main() {
    auto broker = redeliver::model::rabbitmq::wire::rabbitmq_protocol({.is_test = false});
    redeliver::bridge::SocketServer server(redeliver::bridge::served(std::move(broker), [](auto) {}), {});
    server.stop_on_signals();
    std::cout << "127.0.0.1:" << server.port() << std::endl;
    server.run();
}
"""


def run_compiler(*arguments: str | Path, source: str = "") -> str:
    done = subprocess.run([*COMPILER, *arguments], input=source, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure(f"a wrong model does not compile:\n{done.stderr}")
    return done.stdout


@cache
def compiled(source: str) -> Path:
    expanded = run_compiler("-E", "-xc++", "-", source=source)
    output = BUILD / f"{hashlib.sha256(expanded.encode()).hexdigest()[:16]}.o"
    if not output.exists():
        BUILD.mkdir(parents=True, exist_ok=True)
        run_compiler("-c", "-xc++", "-", "-o", output, source=source)
    return output


@dataclass(frozen=True)
class WrongModel:
    """The core with `token` replaced, at the one place in `file` where `context` stands."""

    name: str
    file: str
    context: str
    token: str
    replacement: str

    def text(self) -> str:
        source = (CORE / self.file).read_text()
        if source.count(self.context) != 1 or self.context.count(self.token) != 1:
            raise Failure(f"`{self.context}` must be in {self.file} once, and hold `{self.token}` once")
        return source.replace(self.context, self.context.replace(self.token, self.replacement))

    def build(self) -> Path:
        server = [file.read_text() for pattern in SERVER for file in sorted(ROOT.glob(pattern))]
        core = [self.text() if file.name == self.file else file.read_text() for file in CORE.glob("*.cpp")]
        objects = [compiled("".join(server) + MAIN), compiled("".join(core))]
        run_compiler(*objects, "-Wl,--gc-sections", "-lfmt", "-lpcre2-8", "-o", BUILD / "server")
        return BUILD / "server"


def load() -> list[WrongModel]:
    """Even the short form notices a wrong model that no longer fits the source."""
    entries = tomllib.loads((HERE / "wrong_models.toml").read_text())["wrong_models"]
    models = [WrongModel(**entry) for entry in entries]
    for model in models:
        model.text()
    return models
