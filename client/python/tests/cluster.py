"""Three nodes, each a process of its own."""

import random
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

import httpx

from firn import Firn
from firn.testing import binary


def until(holds: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not holds():
        assert time.monotonic() < end, "waited in vain"
        time.sleep(0.02)


def reserved_ports() -> Iterator[int]:
    """Claims blocks as internal/loopback does. A port that the system chooses could go to `firn up` too."""
    with ExitStack() as locks:
        for block in random.sample(range(10_000, 32_000, 500), 44):
            with suppress(OSError):
                locks.enter_context(socket.create_server(("127.0.0.1", block)))
                for port in range(block + 1, block + 500):
                    socket.create_server(("127.0.0.1", port)).close()
                    yield port


PORTS = reserved_ports()


def free_addresses(count: int) -> list[str]:
    return [f"127.0.0.1:{next(PORTS)}" for _ in range(count)]


class Cluster:
    def __init__(self, directory: Path, *flags: str, token: str | None = None) -> None:
        addresses = free_addresses(9)
        self.directory, self.flags, self.token = directory, flags, token
        self.clients, self.peers, self.https = addresses[:3], addresses[3:6], addresses[6:]
        self.urls = [f"http://{address}" for address in self.https]
        self.nodes: dict[int, subprocess.Popen[bytes]] = {}

    def start(self) -> None:
        """Starts the nodes that are not running."""
        members = ",".join(f"n{i}={peer}" for i, peer in enumerate(self.peers))
        for i in {0, 1, 2} - set(self.nodes):
            command = [
                binary(),
                "serve",
                f"--id=n{i}",
                f"--dir={self.directory}/n{i}",
                f"--bootstrap={members}",
                *self.flags,
            ]
            command += [f"--listen={self.clients[i]}", f"--peer={self.peers[i]}", f"--http={self.https[i]}"]
            with (self.directory / f"n{i}.log").open("ab") as log:
                self.nodes[i] = subprocess.Popen(command, stdout=log, stderr=log)
        for url in self.urls:
            with Firn(url, token=self.token) as db:
                db.head()
        until(lambda: all(node["http"] for node in self.status()["nodes"]) and self.status()["version"] >= 4)

    def status(self) -> Any:
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        return httpx.get(f"{self.urls[0]}/v1/cluster", headers=headers, timeout=30).json()

    def leader(self) -> int:
        while not (name := self.status()["leader"]):
            time.sleep(0.02)
        return int(name[1:])

    def kill(self, *nodes: int) -> None:
        for i in nodes:
            self.nodes[i].kill()
            self.nodes.pop(i).wait()
