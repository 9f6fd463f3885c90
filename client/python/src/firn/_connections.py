"""The connections of a client. Each process has its own, and each serves one request at a time.

httpcore's pool does work that is quadratic in its size for every request (httpx issue 3215). So
every request in flight borrows a whole httpx client, whose pool has one connection for each node.
"""

import os
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from ipaddress import ip_address
from typing import Any, Generic, TypeVar
from urllib.request import getproxies
from weakref import WeakSet

import httpx

from ._queues import Queues
from ._stop import Sockets
from ._turns import Turns

H = TypeVar("H", httpx.Client, httpx.AsyncClient)

_IDLE_MAX = 64

_pools: "WeakSet[Pool[Any]]" = WeakSet()
# One entry for each fork. A child neither closes nor finalizes these pools: that could end the
# parent's TLS sessions, or take sockets out of the selector that both processes share.
_inherited: "list[list[Pool[Any]]]" = []

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: _inherited.append(list(_pools)))


def process() -> tuple[int, int]:
    """Neither is enough alone: process ids are reused, and a fork in C may skip Python's hooks."""
    return os.getpid(), len(_inherited)


@dataclass(eq=False)
class Connection(Generic[H]):
    pool: "Pool[H]"
    http: H
    proxied: bool
    response: httpx.Response | None = None
    chunks: Any = None  # iterates over a streamed response
    sockets: Sockets = field(default_factory=Sockets)  # only of the blocking client


class Pool(Generic[H]):
    """What one process has of a client, including all locks."""

    def __init__(self, connect: Callable[[bool], H]) -> None:
        self.turns = Turns()
        self.decisions = Queues()
        self._connect: Callable[[bool], H] = connect
        self._owner = process()
        self._lock = threading.RLock()  # the garbage collector may end an iterator at any point
        self._all: set[Connection[H]] = set()
        self._idle: dict[bool, list[Connection[H]]] = {False: [], True: []}
        _pools.add(self)

    @property
    def inherited(self) -> bool:
        return self._owner != process()

    def borrow(self, proxied: bool) -> Connection[H]:
        with self._lock:
            if self._idle[proxied]:
                return self._idle[proxied].pop()
            connection = Connection(self, self._connect(proxied), proxied)
            self._all.add(connection)
            return connection

    def give_back(self, connection: Connection[H]) -> bool:
        """Returns whether the pool keeps it. If not, the caller closes it."""
        connection.response = connection.chunks = None
        with self._lock:
            idle = self._idle[connection.proxied]
            if len(idle) < _IDLE_MAX:
                idle.append(connection)
                return True
            self._all.discard(connection)
            return False

    def clients(self) -> list[H]:
        with self._lock:
            return [connection.http for connection in self._all.copy()]


class Connections(Generic[H]):
    """`connect` makes an httpx client, and is told whether it may use the environment's proxies."""

    def __init__(self, connect: Callable[[bool], H]) -> None:
        self._connect: Callable[[bool], H] = connect
        self._pools: dict[tuple[int, int], Pool[H]] = {}
        self._has_proxies = bool(getproxies())  # on macOS, this look-up is not safe after a fork
        self._closed = False

    def pool(self) -> Pool[H]:
        owner = process()
        return self._pools.get(owner) or self._pools.setdefault(owner, Pool(self._connect))

    def borrow(self, host: str) -> Connection[H]:
        if self._closed:
            raise RuntimeError("the client has been closed; create a new client")
        return self.pool().borrow(self._has_proxies and not _is_loopback(host))

    def close(self) -> list[H]:
        """Refuses further requests, and returns what the caller has to close."""
        self._closed = True
        return self.pool().clients()


def _is_loopback(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host.rstrip(".") == "localhost"
